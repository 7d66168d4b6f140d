package etcdsnapshot

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"runtime"
	"slices"
)

// scratch creates a temporary file in dir. The file is unlinked at once, so
// that not even a crash leaves it behind. Windows cannot do that, and gets a
// file in its temporary directory.
func scratch(dir string) (_ *os.File, discard func(), err error) {
	if runtime.GOOS == "windows" {
		dir = ""
	}
	f, err := os.CreateTemp(dir, "etcd-snapshot")
	if err != nil {
		return nil, nil, err
	}
	linked := os.Remove(f.Name()) != nil
	return f, func() {
		if _ = f.Close(); linked {
			_ = os.Remove(f.Name())
		}
	}, nil
}

// runBytes is how much a sorter holds in memory. Tests lower it.
var runBytes = 32 << 20

// sorter is a stable external merge sort. While merging, it holds one record
// and a small buffer for each runBytes of input. Less input needs no file.
type sorter struct {
	dir     string // of file
	file    *os.File
	discard func()
	pending []record
	size    int     // of pending
	ends    []int64 // of the sorted runs in file
}

type record struct{ key, value []byte }

// add takes ownership of key and value.
func (s *sorter) add(key, value []byte) error {
	s.pending = append(s.pending, record{key, value})
	if s.size += 64 + len(key) + len(value); s.size < runBytes {
		return nil
	}
	return s.flush()
}

func (s *sorter) close() {
	if s.file != nil {
		s.discard()
	}
}

func (s *sorter) sortPending() {
	slices.SortStableFunc(s.pending, func(a, b record) int { return bytes.Compare(a.key, b.key) })
}

func (s *sorter) flush() (err error) {
	if s.file == nil {
		if s.file, s.discard, err = scratch(s.dir); err != nil {
			return err
		}
	}
	s.sortPending()
	w := bufio.NewWriterSize(s.file, 1<<16)
	for _, r := range s.pending {
		for _, field := range [][]byte{r.key, r.value} {
			_, _ = w.Write(binary.AppendUvarint(w.AvailableBuffer(), uint64(len(field)))) // Flush returns the error
			_, _ = w.Write(field)
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	end, err := s.file.Seek(0, io.SeekCurrent)
	s.pending, s.size, s.ends = nil, 0, append(s.ends, end)
	return err
}

// run is a sorted run with its next record.
type run struct {
	record
	number int
	in     *bufio.Reader
}

// each passes all records to f in key order. f must not change them.
func (s *sorter) each(f func(key, value []byte) error) error {
	if s.file != nil {
		return s.merge(f)
	}
	s.sortPending()
	for _, r := range s.pending {
		if err := f(r.key, r.value); err != nil {
			return err
		}
	}
	return nil
}

func (s *sorter) merge(f func(key, value []byte) error) error {
	if err := s.flush(); err != nil {
		return err
	}
	var queue []*run // the smallest record is last
	advance := func(r *run) error {
		for _, field := range []*[]byte{&r.key, &r.value} {
			n, err := binary.ReadUvarint(r.in)
			if errors.Is(err, io.EOF) && field == &r.key {
				return nil
			} else if err != nil {
				return err
			}
			*field = make([]byte, n)
			if _, err := io.ReadFull(r.in, *field); err != nil {
				return err
			}
		}
		at, _ := slices.BinarySearchFunc(queue, r, func(a, b *run) int {
			if order := bytes.Compare(b.key, a.key); order != 0 {
				return order
			}
			return b.number - a.number
		})
		queue = slices.Insert(queue, at, r)
		return nil
	}
	start := int64(0)
	for i, end := range s.ends {
		if err := advance(&run{number: i, in: bufio.NewReaderSize(io.NewSectionReader(s.file, start, end-start), 1<<15)}); err != nil {
			return err
		}
		start = end
	}
	for len(queue) > 0 {
		r := queue[len(queue)-1]
		queue = queue[:len(queue)-1]
		if err := f(r.key, r.value); err != nil {
			return err
		}
		if err := advance(r); err != nil {
			return err
		}
	}
	return nil
}
