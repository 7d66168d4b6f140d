package kvsnapshot

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
)

// The parts of a snapshot.
const (
	partHeader = iota
	partLeases
	partBase
	partChanges
	partEnd
)

// Writer is a [Sink] that encodes a snapshot. It does not validate the records.
// After an error, every call returns that error.
type Writer struct {
	out     *bufio.Writer
	part    int
	record  []byte
	written int64
	err     error
}

// NewWriter returns a Writer. Call Header first, and Finish last.
func NewWriter(out io.Writer) *Writer {
	return &Writer{out: bufio.NewWriterSize(out, 1<<16), record: make([]byte, 4)}
}

// Header implements Sink.
func (w *Writer) Header(h Header) error {
	w.write([]byte(Format))
	w.emit(partHeader, h.Append(w.record[:4]))
	w.part = partLeases
	return w.err
}

// Lease implements Sink.
func (w *Writer) Lease(l Lease) error { w.emit(partLeases, l.Append(w.record[:4])); return w.err }

// Base implements Sink.
func (w *Writer) Base(p Pair) error { w.emit(partBase, p.append(w.record[:4])); return w.err }

// Change implements Sink.
func (w *Writer) Change(p Pair) error { w.emit(partChanges, p.append(w.record[:4])); return w.err }

// Finish ends the snapshot, flushes it, and returns its size in bytes.
func (w *Writer) Finish() (int64, error) {
	if w.advance(partEnd); w.err == nil {
		w.err = w.out.Flush()
	}
	return w.written, w.err
}

// emit writes a record whose first 4 bytes are reserved for its length.
func (w *Writer) emit(part int, record []byte) {
	w.advance(part)
	binary.BigEndian.PutUint32(record, uint32(len(record)-4))
	w.record = record
	w.write(record)
}

// advance ends the lists before part.
func (w *Writer) advance(part int) {
	if w.err == nil && (part < w.part || w.part == partHeader && part != partHeader) {
		w.err = errors.New("snapshot records out of order, expected a header, leases, base pairs and changes")
	}
	for ; w.part < part; w.part++ {
		w.write([]byte{0, 0, 0, 0})
	}
}

func (w *Writer) write(b []byte) {
	if w.err == nil {
		var n int
		n, w.err = w.out.Write(b)
		w.written += int64(n)
	}
}

// Write encodes the records of a source, and returns their size in bytes.
func Write(out io.Writer, source Source) (int64, error) {
	w := NewWriter(out)
	if err := source.Send(w); err != nil {
		return w.written, err
	}
	return w.Finish()
}
