// Package wire has the building blocks of Tenet's canonical binary encodings,
// for protocol authors within this module. Numbers are uvarints in their
// shortest form, strings and lists follow their length, and a bool is one byte.
// So each value has exactly one encoding.
//
// The Append functions allocate only to grow their buffer.
//
// A [Reader] decodes untrusted bytes. It keeps its first error and returns zero
// values after it, so a decoder reads all fields and checks once, with
// [Reader.End] or [Finish]. It allocates only for [Reader.String]: once per
// string, once in all after [Reader.ShareStrings], and never if it comes from
// [InPlace] or [OfString].
package wire

import (
	"errors"
	"fmt"
	"math"
	"unsafe"

	"github.com/tenet-go/tenet/machine"
)

// ErrMalformed matches every error of [Reader.End] with errors.Is.
var ErrMalformed = errors.New("malformed encoding")

// Reader reads one encoding from front to back.
type Reader struct {
	all []byte
	// at is how many bytes were read.
	at int
	// shared is a copy of the last bytes of all. String returns parts of it. It
	// is "" if String copies.
	shared string
	// copyLong means that String copies a long string although shared has it.
	copyLong bool
	// err is the first error, without the sentinel that End adds.
	err error
}

// NewReader returns a reader of b, which must not change while it is read.
func NewReader(b []byte) *Reader { return &Reader{all: b} }

// InPlace returns a reader of b whose strings are parts of b, which must not
// change as long as one of them is in use.
func InPlace(b []byte) *Reader {
	return &Reader{all: b, shared: unsafe.String(unsafe.SliceData(b), len(b))}
}

// OfString returns a reader of s whose strings are substrings of s.
func OfString(s string) *Reader {
	return &Reader{all: unsafe.Slice(unsafe.StringData(s), len(s)), shared: s}
}

// left returns the number of unread bytes.
func (r *Reader) left() int { return len(r.all) - r.at }

// Fail records an error at the current position, unless there is one already.
func (r *Reader) Fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("before byte %d of %d: %s", r.at, len(r.all), fmt.Sprintf(format, args...))
	}
	r.at = len(r.all)
}

// Failed reports whether there is an error. A loop that reads a long list can
// stop then.
func (r *Reader) Failed() bool { return r.err != nil }

// Byte reads one byte.
func (r *Reader) Byte(what string) byte {
	if r.left() == 0 {
		r.Fail("%s is missing", what)
		return 0
	}
	r.at++
	return r.all[r.at-1]
}

// Uvarint reads an unsigned number in its shortest form. Longer forms are
// errors, since they would be second encodings of the same number.
func (r *Reader) Uvarint(what string) uint64 {
	if r.at < len(r.all) && r.all[r.at] < 0x80 {
		r.at++
		return uint64(r.all[r.at-1])
	}
	return r.long(what)
}

// long is Uvarint for numbers of several bytes, and for errors.
func (r *Reader) long(what string) uint64 {
	n, shift := uint64(0), 0
	for i, b := range r.all[r.at:] {
		if b >= 0x80 && i < maxUvarint-1 {
			n |= uint64(b&0x7f) << shift
			shift += 7
			continue
		}
		switch {
		case i == maxUvarint-1 && b > 1:
			r.Fail("%s has more than 64 bits", what)
			return 0
		case i > 0 && b == 0:
			r.Fail("%s is not in its shortest form", what)
			return 0
		}
		r.at += i + 1
		return n | uint64(b)<<shift
	}
	r.Fail("%s is cut off", what)
	return 0
}

// maxUvarint is how many bytes a number takes at most. The last of these bytes
// has only the highest bit of the number.
const maxUvarint = 10

// AtMost reads an unsigned number that must not exceed limit.
func (r *Reader) AtMost(what string, limit uint64) uint64 {
	n := r.Uvarint(what)
	if n > limit {
		r.Fail("%s is %d, expected at most %d", what, n, limit)
		return 0
	}
	return n
}

// Node reads a node ID.
func (r *Reader) Node() machine.NodeID { return machine.NodeID(r.AtMost("a node", math.MaxUint32)) }

// Count reads the length of a list whose elements take at least one byte each.
func (r *Reader) Count(what string) int { return r.CountOf(what, 1) }

// CountOf reads the length of a list whose elements take at least size bytes
// each. So the memory for a list of that length is at most a multiple of the
// input.
func (r *Reader) CountOf(what string, size int) int {
	n := r.Uvarint(what)
	if n > uint64(r.left()/size) {
		r.Fail("%s is %d, but %d bytes follow", what, n, r.left())
		return 0
	}
	return int(n)
}

// ShareStrings copies what is left to read. All strings that are read from then
// on are parts of that one copy, which stays in memory as long as any of them
// does: it is for many small strings that are dropped together.
func (r *Reader) ShareStrings() {
	if r.shared == "" {
		r.shared = string(r.all[r.at:])
	}
}

// LongString is the length from which a string costs little more to allocate
// than to copy.
const LongString = 128

// ShareShortStrings is like ShareStrings for a list of count strings, but each
// string of at least LongString bytes gets memory of its own. So whoever keeps
// a long string need not copy it again to let go of the others.
func (r *Reader) ShareShortStrings(count int) {
	if r.shared != "" {
		return
	}
	// The shared copy would consist mostly of long strings, which do not use it.
	if r.left() >= count*LongString {
		return
	}
	r.ShareStrings()
	r.copyLong = true
}

// String reads a length and as many bytes.
func (r *Reader) String(what string) string {
	n := r.length(what)
	var s string
	alone := r.copyLong && n >= LongString
	if r.shared != "" && !alone {
		at := len(r.shared) - r.left()
		s = r.shared[at : at+n]
	} else {
		s = string(r.all[r.at : r.at+n])
	}
	r.at += n
	return s
}

// length reads the length of a string. It builds the text of an error only if
// there is one.
func (r *Reader) length(what string) int {
	n := r.Uvarint(what)
	if n > uint64(r.left()) {
		r.Fail("the length of %s is %d, but %d bytes follow", what, n, r.left())
		return 0
	}
	return int(n)
}

// Bool reads a byte that is 0 or 1.
func (r *Reader) Bool(what string) bool {
	b := r.Byte(what)
	if b > 1 {
		r.Fail("%s is %d, expected 0 or 1", what, b)
	}
	return b == 1
}

// More reports whether something is left to read, such as an optional field.
func (r *Reader) More() bool { return r.left() > 0 }

// End returns the first error, or an error if bytes are left to read.
func (r *Reader) End() error { return r.EndAs(ErrMalformed) }

// EndAs is End for a package that exports its own sentinel error. The error
// matches malformed instead of [ErrMalformed].
func (r *Reader) EndAs(malformed error) error {
	if r.left() > 0 {
		r.Fail("the encoding has ended, but %d bytes follow", r.left())
	}
	if r.err != nil {
		return fmt.Errorf("%w, %w", malformed, r.err)
	}
	return nil
}

// Finish ends a decoder. It returns v, or else the zero value and the error of
// [Reader.End] after prefix.
func Finish[T any](r *Reader, prefix string, v T) (T, error) {
	if err := r.End(); err != nil {
		var zero T
		return zero, fmt.Errorf("%s: %w", prefix, err)
	}
	return v, nil
}
