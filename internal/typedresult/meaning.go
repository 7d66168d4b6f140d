package typedresult

import (
	"math/bits"
	"strings"
)

// The first byte of a result of Typed.
const (
	// Value precedes the encoded value.
	Value = "="
	// Rejected precedes the quoted text of the sentinel error, and the message.
	Rejected = "!"
	// Unencodable precedes the reason why the value could not be encoded.
	Unencodable = "#"
)

// IsDecoded reports whether a result may be that of a command which Typed has decoded.
func IsDecoded(result string) bool {
	result = Compared(result)
	return strings.HasPrefix(result, Value) || strings.HasPrefix(result, Rejected+`"`) || result == Unencodable
}

// Package json writes U+FFFD for each byte of a string that is not UTF-8. Go 1.27 writes the
// character itself. Release 7 may have been built with the package of Go 1.26, which writes an
// escape. Its stored hashes must match either way.
const (
	replacement        = "\ufffd"
	escapedReplacement = `\ufffd`
)

// hasVariants reports whether another text may have the meaning of this one. That is so
// for a value with fields to reorder, or with a character that has two spellings.
func hasVariants(result string) bool {
	if strings.HasPrefix(result, Value) {
		return strings.Contains(result, "{") || strings.Contains(result, replacement) || strings.Contains(result, escapedReplacement)
	}
	return strings.HasPrefix(result, Rejected+`"`)
}

// Meaning hashes what replicas must agree on in a result of Typed. Nodes store and
// exchange this hash, so it must never change. It returns false if only the same bytes have
// the same meaning.
func Meaning(result string) (_ uint64, ok bool) {
	if !hasVariants(result) {
		return 0, false
	}
	// The first value of a rejection is its sentinel, so the message is left out.
	s := scanner{rest: result[1:]}
	hash := combine(uint64(result[0]), s.value(0))
	// Text after a value is not from the default codec, and the hash would not cover it.
	return hash, s.rest == "" || strings.HasPrefix(result, Rejected)
}

// maxDepth bounds the recursion. It is the depth that encoding/json can decode. Deeper
// values are hashed as bytes.
const maxDepth = 10_000

// scanner hashes JSON without white space, as json.Marshal writes it. It does not
// validate: each step consumes at least one byte, and stops at the end of the text.
type scanner struct{ rest string }

func (s *scanner) value(depth int) uint64 {
	switch {
	case s.rest == "":
		return 0
	case depth > maxDepth:
		return s.take(len(s.rest))
	case s.skip('{'):
		return s.object(depth + 1)
	case s.skip('['):
		return s.array(depth + 1)
	case s.rest[0] == '"':
		return s.quoted()
	}
	return s.take(literalLength(s.rest))
}

// object adds the hashes of the fields, since a sum does not depend on their order.
func (s *scanner) object(depth int) uint64 {
	var sum uint64
	for s.rest != "" && !s.skip('}') {
		name := s.value(depth)
		s.skip(':')
		sum += combine(name, s.value(depth))
		s.skip(',')
	}
	return combine('{', sum)
}

func (s *scanner) array(depth int) uint64 {
	hash := uint64('[')
	for s.rest != "" && !s.skip(']') {
		hash = combine(hash, s.value(depth))
		s.skip(',')
	}
	return hash
}

// unescaper gives U+FFFD one spelling. Its first pair passes over an escaped backslash,
// which begins no escape.
var unescaper = strings.NewReplacer(`\\`, `\\`, escapedReplacement, replacement)

// quoted consumes a string literal.
func (s *scanner) quoted() uint64 {
	n := quotedLength(s.rest)
	literal := s.rest[:n]
	s.rest = s.rest[n:]
	if strings.Contains(literal, escapedReplacement) { // Replace always allocates
		literal = unescaper.Replace(literal)
	}
	return hashOf(literal)
}

// skip consumes the next byte if it is this one.
func (s *scanner) skip(b byte) bool {
	if s.rest == "" || s.rest[0] != b {
		return false
	}
	s.rest = s.rest[1:]
	return true
}

// take consumes n bytes, and returns their hash.
func (s *scanner) take(n int) uint64 {
	hash := hashOf(s.rest[:n])
	s.rest = s.rest[n:]
	return hash
}

// hashOf is FNV-1a.
func hashOf(text string) uint64 {
	hash := uint64(0xcbf29ce484222325)
	for i := range len(text) {
		hash = (hash ^ uint64(text[i])) * 0x100000001b3
	}
	return hash
}

// quotedLength returns the length of the string literal with which a text begins.
func quotedLength(text string) int {
	for i := 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++ // the escaped byte may be a quote
		case '"':
			return i + 1
		}
	}
	return len(text)
}

// literalLength returns the length of the number or keyword with which a text begins.
func literalLength(text string) int {
	for i := 1; i < len(text); i++ {
		switch text[i] {
		case ',', '}', ']':
			return i
		}
	}
	return len(text)
}

// combine hashes an ordered pair. It ends with the output function of SplitMix64, so that
// two fields cannot trade their values without changing the sum.
func combine(a, b uint64) uint64 {
	x := bits.RotateLeft64(a*0x9e3779b97f4a7c15, 32) + b
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
