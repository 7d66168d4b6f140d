// Package terminal escapes control characters in the output of Tenet's own
// commands, so that text from a file or a server cannot control the terminal.
package terminal

import (
	"fmt"
	"io"
	"sync"
	"unicode"
	"unicode/utf8"
)

// Writer writes control characters (C0, DEL, C1, bidirectional controls) as
// \u001b, and bytes that are not UTF-8 as \x9b. Tabs, LF and CRLF pass through.
// JSON keeps its value, because it has the same escapes. A Writer is safe for
// concurrent use.
type Writer struct {
	mu   sync.Mutex
	out  io.Writer
	tail []byte // a CR or an incomplete character at the end of the last write
}

// NewWriter returns a Writer that writes to out. Call Flush after the last
// write.
func NewWriter(out io.Writer) *Writer { return &Writer{out: out} }

// Raw returns the writer underneath w, or w if it is not a [Writer]. Use it for
// the program's own control sequences and for binary data.
func Raw(w io.Writer) io.Writer {
	if escaping, ok := w.(*Writer); ok {
		return escaping.out
	}
	return w
}

// Write implements [io.Writer].
func (w *Writer) Write(p []byte) (int, error) {
	if err := w.write(p, false); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Flush writes what Write has held back.
func (w *Writer) Flush() error { return w.write(nil, true) }

func (w *Writer) write(p []byte, last bool) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	p = append(w.tail, p...)
	text := make([]byte, 0, len(p))
	for len(p) > 0 && (last || utf8.FullRune(p) && string(p) != "\r") {
		r, size := utf8.DecodeRune(p)
		switch {
		case r == utf8.RuneError && size == 1:
			text = fmt.Appendf(text, `\x%02x`, p[0])
		case r == '\t', r == '\n', r == '\r' && len(p) > 1 && p[1] == '\n':
			text = append(text, p[0])
		case unicode.IsControl(r), r > unicode.MaxASCII && unicode.Is(unicode.Bidi_Control, r):
			text = fmt.Appendf(text, `\u%04x`, r)
		default:
			text = append(text, p[:size]...)
		}
		p = p[size:]
	}
	if w.tail = append([]byte(nil), p...); len(text) == 0 {
		return nil
	}
	_, err := w.out.Write(text)
	return err
}
