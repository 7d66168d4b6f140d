// Package jsonread reads a JSON value from a connection, with calls of Read
// that do not depend on the version of Go.
//
// The simulated network draws a random number in each Read, to fragment the
// stream. A json.Decoder chooses the sizes of its reads, and those of Go 1.26
// and Go 1.27 differ. With a Decoder directly on a connection, a seed would
// give another run in each version.
package jsonread

import (
	"bufio"
	"encoding/json"
	"io"
)

// readBytes is the size of each Read, unless the limit is nearer.
const readBytes = 4096

// Value decodes the first JSON value of r into v, like json.Decoder.Decode. It
// reads at most limit bytes, and discards those that it has read beyond the
// value.
func Value(r io.Reader, limit int64, v any) error {
	buffered := bufio.NewReaderSize(io.LimitReader(r, limit), readBytes)
	return json.NewDecoder(alwaysBuffered{buffered}).Decode(v)
}

// alwaysBuffered reads only through the buffer. A bufio.Reader alone passes a
// large Read on, with the caller's size.
type alwaysBuffered struct{ in *bufio.Reader }

func (a alwaysBuffered) Read(b []byte) (int, error) {
	if _, err := a.in.Peek(1); err != nil {
		return 0, err
	}
	return a.in.Read(b)
}
