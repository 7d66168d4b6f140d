package json

import (
	"bytes"
	"errors"
	"io"
)

// source is the input of a Decoder. It finds the lines of offsets, and limits the
// size of a top-level value.
type source struct {
	r io.Reader
	// err is the error of r, unless that is io.EOF.
	err  error
	read int64
	// form is the offset of the current top-level value, and limit its greatest size.
	form, limit int64

	// breaks[passed:] has the offsets of the line breaks that position has not passed yet.
	breaks []int64
	passed int
	// line is the number of the line that begins at the offset lineStart.
	line      int
	lineStart int64
}

var errTooLong = errors.New("the value is too long")

func (s *source) Read(p []byte) (int, error) {
	// A decoder reads only when it has used up its buffer.
	if s.read-s.form > s.limit {
		return 0, errTooLong
	}
	n, err := s.r.Read(p)
	if err != nil && err != io.EOF { // an error that wraps io.EOF is a failure, not the end
		s.err = err
	}

	s.breaks = s.breaks[:copy(s.breaks, s.breaks[s.passed:])]
	s.passed = 0
	for at := 0; ; at++ {
		distance := bytes.IndexByte(p[at:n], '\n')
		if distance < 0 {
			break
		}
		at += distance
		s.breaks = append(s.breaks, s.read+int64(at))
	}
	s.read += int64(n)
	return n, err
}

// position returns the line and the column of an offset, both from 1. Offsets must not decrease.
func (s *source) position(offset int64) (line, column int) {
	for s.passed < len(s.breaks) && s.breaks[s.passed] < offset {
		s.lineStart = s.breaks[s.passed] + 1
		s.line++
		s.passed++
	}
	return s.line, int(max(offset-s.lineStart, 0)) + 1
}
