package transport

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/tenet-go/tenet/internal/sched"
)

// A frame is
//
//	length of the payload   4 bytes, little endian
//	its complement          4 bytes: detects a corrupt length early
//	CRC-32C of the payload  4 bytes
//	payload
//
// An empty payload keeps the connection alive.
const (
	headerSize = 12
	// maxPayload bounds what one frame may hold, in bytes.
	maxPayload = 64 << 20
	// keptBuffer is the size up to which buffers are kept for the next frame.
	keptBuffer = 1 << 20
	// readSize is the size of the buffer with which a connection begins.
	readSize = 64 << 10
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// errDamaged means that a frame was corrupted in transit.
var errDamaged = errors.New("corrupt frame")

// keepAlive is an empty frame.
var keepAlive = seal(make([]byte, headerSize))

// seal fills in the header of the frame b.
func seal(b []byte) []byte {
	payload := b[headerSize:]
	length := uint32(len(payload))
	binary.LittleEndian.PutUint32(b, length)
	binary.LittleEndian.PutUint32(b[4:], ^length)
	binary.LittleEndian.PutUint32(b[8:], crc32.Checksum(payload, castagnoli))
	return b
}

// frameReader reads frames. Its memory grows with the bytes that have arrived,
// not with the lengths that they claim.
type frameReader struct {
	r          io.Reader
	buffer     []byte
	start, end int // of what was read into buffer and not yet returned
}

func newFrameReader(r io.Reader) *frameReader {
	return &frameReader{r: r, buffer: make([]byte, sched.Of(r).Buffer(readSize))}
}

// next returns the payload of the next frame, which is valid until the next
// call. The error is io.EOF only between frames.
func (f *frameReader) next() ([]byte, error) {
	if err := f.fill(headerSize); err != nil {
		return nil, err
	}
	header := f.buffer[f.start:]
	length := binary.LittleEndian.Uint32(header)
	if length != ^binary.LittleEndian.Uint32(header[4:]) {
		return nil, fmt.Errorf("%w: its length is unreadable", errDamaged)
	}
	if length > maxPayload {
		return nil, fmt.Errorf("a frame of %d bytes: at most %d are allowed", length, maxPayload)
	}
	sum := binary.LittleEndian.Uint32(header[8:])
	size := headerSize + int(length)
	if err := f.fill(size); err != nil {
		if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		return nil, err
	}
	payload := f.buffer[f.start+headerSize : f.start+size : f.start+size]
	if crc32.Checksum(payload, castagnoli) != sum {
		return nil, fmt.Errorf("%w: the checksum of its %d bytes is wrong", errDamaged, length)
	}
	f.start += size
	return payload, nil
}

// fill reads until n bytes are there.
func (f *frameReader) fill(n int) error {
	for f.end-f.start < n {
		f.makeRoom(n)
		read, err := f.r.Read(f.buffer[f.end:])
		f.end += read
		if err != nil && f.end-f.start < n {
			if errors.Is(err, io.EOF) && f.end > f.start {
				err = io.ErrUnexpectedEOF
			}
			return err
		}
	}
	return nil
}

// makeRoom makes room for more bytes after those already in the buffer. n is
// how many bytes are needed in all.
func (f *frameReader) makeRoom(n int) {
	there := f.buffer[f.start:f.end]
	switch {
	case len(there) == 0 && len(f.buffer) > keptBuffer:
		f.buffer = make([]byte, readSize)
	case len(there) == 0: // start over, so that the next frame need not be moved
	case f.start+n <= len(f.buffer), f.start == 0 && f.end < len(f.buffer):
		return
	case len(there) == len(f.buffer):
		f.buffer = make([]byte, min(2*len(f.buffer), n))
	}
	f.start, f.end = 0, copy(f.buffer, there)
}
