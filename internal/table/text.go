package table

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// MaxLine is the maximum size of a line, and of a row that spans lines.
const MaxLine = 1 << 20

// Error is an error in the input, as opposed to a failure to read it.
type Error struct {
	Line int
	Err  error
}

func (e *Error) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }
func (e *Error) Unwrap() error { return e.Err }

// Errorf returns an [Error] for a line.
func Errorf(line int, format string, args ...any) error {
	return &Error{line, fmt.Errorf(format, args...)}
}

// Decode returns the text of r as UTF-8, without a byte order mark. It detects
// UTF-16 by the mark, or by the zero bytes of the first two characters.
func Decode(r io.Reader) *bufio.Reader {
	in := bufio.NewReader(r)
	var b [4]byte
	start, err := in.Peek(len(b))
	if err != nil && !errors.Is(err, io.EOF) {
		return bufio.NewReader(&utf16Reader{err: err})
	}
	copy(b[:], start)
	switch {
	case b[0] == 0xff && b[1] == 0xfe, b[0] != 0 && b[1] == 0 && b[2] != 0 && b[3] == 0:
		in = bufio.NewReader(&utf16Reader{in: in, order: binary.LittleEndian})
	case b[0] == 0xfe && b[1] == 0xff, b[0] == 0 && b[1] != 0 && b[2] == 0 && b[3] != 0:
		in = bufio.NewReader(&utf16Reader{in: in, order: binary.BigEndian})
	}
	if start, _ := in.Peek(len(bom)); string(start) == bom {
		_, _ = in.Discard(len(bom))
	}
	return in
}

const bom = "\ufeff"

// utf16Reader converts UTF-16 to UTF-8. Its error is sticky.
type utf16Reader struct {
	in      io.Reader
	order   binary.ByteOrder
	unit    [2]byte
	pending []byte
	err     error
}

func (u *utf16Reader) Read(p []byte) (int, error) {
	for len(u.pending) < len(p) && u.err == nil {
		r := u.next()
		if utf16.IsSurrogate(r) {
			r = utf16.DecodeRune(r, u.next())
		}
		if u.err == nil {
			u.pending = utf8.AppendRune(u.pending, r)
		}
	}
	if len(u.pending) == 0 {
		return 0, u.err
	}
	n := copy(p, u.pending)
	u.pending = append(u.pending[:0], u.pending[n:]...)
	return n, nil
}

func (u *utf16Reader) next() rune {
	if _, u.err = io.ReadFull(u.in, u.unit[:]); errors.Is(u.err, io.ErrUnexpectedEOF) {
		u.err = ErrTruncated
	}
	return rune(u.order.Uint16(u.unit[:]))
}

// ErrTruncated is the error of a reader from [Decode] for incomplete UTF-16.
var ErrTruncated = errors.New("the UTF-16 text ends in the middle of a character")

// Lines reads lines that end in LF, CRLF or CR, from UTF-8 or UTF-16 text.
type Lines struct {
	// Number is the number of the last line read, from 1.
	Number  int
	scanner *bufio.Scanner
}

// NewLines returns a reader of the lines of r.
func NewLines(r io.Reader) *Lines {
	scanner := bufio.NewScanner(Decode(r))
	scanner.Buffer(nil, MaxLine)
	scanner.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		switch i := bytes.IndexAny(data, "\r\n"); {
		case i >= 0 && bytes.HasPrefix(data[i:], []byte("\r\n")):
			return i + 2, data[:i], nil
		case i >= 0 && (data[i] == '\n' || i+1 < len(data) || atEOF):
			return i + 1, data[:i], nil
		case atEOF && len(data) > 0:
			return len(data), data, nil
		}
		return 0, nil, nil
	})
	return &Lines{scanner: scanner}
}

// Next returns the next line without its ending, or [io.EOF]. It rejects binary
// data, and a line longer than [MaxLine] without reading the rest of it.
func (l *Lines) Next() (string, error) {
	if !l.scanner.Scan() {
		switch err := l.scanner.Err(); {
		case err == nil:
			return "", io.EOF
		case errors.Is(err, bufio.ErrTooLong):
			return "", Errorf(l.Number+1, "longer than %d MiB: expected one record per line", MaxLine>>20)
		case errors.Is(err, ErrTruncated):
			return "", &Error{max(l.Number, 1), err}
		default:
			return "", err
		}
	}
	l.Number++
	line := l.scanner.Text()
	if strings.IndexByte(line, 0) >= 0 {
		return "", Errorf(l.Number, "the input is not text: unpack an archive, or save a workbook as CSV")
	}
	return strings.TrimPrefix(line, bom), nil // concatenated files have several marks
}
