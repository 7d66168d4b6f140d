package checkpoint

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

const (
	magic     = "tenet spec check: checkpoint\n"
	frameSize = 64 << 10 // the greatest payload
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// ErrCorrupt means that a file is not a whole checkpoint.
var ErrCorrupt = errors.New("it is corrupt")

// Writer writes the contents of a checkpoint. After an error it writes nothing.
type Writer struct {
	out   io.Writer
	frame []byte // room for the length, and the payload so far
	sum   uint32
	err   error
}

func newWriter(out io.Writer) *Writer {
	w := &Writer{out: out, frame: make([]byte, 4, 4+frameSize+4)}
	_, w.err = io.WriteString(out, magic)
	return w
}

// Word writes a number.
func (w *Writer) Word(word uint64) {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], word)
	w.write(b[:])
}

// Bytes writes b with its length.
func (w *Writer) Bytes(b []byte) {
	w.Word(uint64(len(b)))
	w.write(b)
}

func (w *Writer) write(b []byte) {
	for len(b) > 0 {
		n := min(len(b), 4+frameSize-len(w.frame))
		if w.frame, b = append(w.frame, b[:n]...), b[n:]; len(w.frame) == 4+frameSize {
			w.flush()
		}
	}
}

func (w *Writer) flush() {
	if w.err == nil {
		binary.LittleEndian.PutUint32(w.frame, uint32(len(w.frame)-4))
		w.sum = crc32.Update(w.sum, castagnoli, w.frame)
		_, w.err = w.out.Write(binary.LittleEndian.AppendUint32(w.frame, w.sum))
	}
	w.frame = w.frame[:4]
}

func (w *Writer) close() error {
	if len(w.frame) > 4 {
		w.flush()
	}
	w.flush()
	return w.err
}

// Reader reads what a Writer wrote. After an error it returns zeros, so a loop
// over a number that it has returned must check Err.
type Reader struct {
	in     io.Reader
	offset int64
	buffer []byte
	rest   []byte // of the payload
	sum    uint32
	err    error
}

func newReader(in io.Reader) *Reader {
	r := &Reader{in: in, buffer: make([]byte, frameSize+4)}
	if first := r.buffer[:len(magic)]; r.fill(first) && string(first) != magic {
		r.Corrupt("it does not begin like a checkpoint")
	}
	return r
}

// Err returns the first error.
func (r *Reader) Err() error { return r.err }

// Corrupt ends the reading with ErrCorrupt and a reason.
func (r *Reader) Corrupt(format string, args ...any) {
	r.Fail(fmt.Errorf("%w: %s", ErrCorrupt, fmt.Sprintf(format, args...)))
}

// Fail ends the reading with an error, unless it is nil.
func (r *Reader) Fail(err error) {
	if r.err == nil && err != nil {
		r.err, r.rest = err, nil
	}
}

// Word reads a number.
func (r *Reader) Word() uint64 {
	var b [8]byte
	if read := r.read(b[:0], 8); len(read) == 8 {
		return binary.LittleEndian.Uint64(read)
	}
	return 0
}

// Bytes reads bytes with their length.
func (r *Reader) Bytes() []byte { return r.read(nil, r.Word()) }

// read appends n bytes to b. It allocates only for bytes that the file has.
func (r *Reader) read(b []byte, n uint64) []byte {
	for n > 0 {
		if len(r.rest) == 0 {
			if r.advance(); len(r.rest) == 0 {
				r.Corrupt("its contents end early")
				return nil
			}
		}
		some := min(n, uint64(len(r.rest)))
		b, r.rest, n = append(b, r.rest[:some]...), r.rest[some:], n-some
	}
	return b
}

// advance reads and verifies the next frame.
func (r *Reader) advance() {
	at, header := r.offset, r.buffer[:4]
	if !r.fill(header) {
		return
	}
	n := binary.LittleEndian.Uint32(header)
	if n > frameSize {
		r.Corrupt("the frame at byte %d has %d bytes, expected at most %d", at, n, frameSize)
		return
	}
	r.sum = crc32.Update(r.sum, castagnoli, header)
	if !r.fill(r.buffer[:n+4]) {
		return
	}
	r.rest = r.buffer[:n]
	if r.sum = crc32.Update(r.sum, castagnoli, r.rest); r.sum != binary.LittleEndian.Uint32(r.buffer[n:]) {
		r.Corrupt("the frame at byte %d has a wrong checksum", at)
	}
}

func (r *Reader) fill(b []byte) bool {
	if r.err != nil {
		return false
	}
	n, err := io.ReadFull(r.in, b)
	if r.offset += int64(n); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		r.Corrupt("it is truncated at byte %d", r.offset)
	}
	r.Fail(err)
	return r.err == nil
}

// close verifies that all contents were read, and that the file ends with them.
func (r *Reader) close() error {
	if len(r.rest) == 0 {
		r.advance()
	}
	if r.err != nil {
		return r.err
	}
	if more, _ := io.ReadFull(r.in, r.buffer[:1]); len(r.rest) > 0 || more > 0 {
		r.Corrupt("it has bytes after its contents")
	}
	return r.err
}
