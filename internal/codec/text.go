package codec

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// byteEscape plus a byte from 0x80 on is the lone surrogate that stands for that byte.
const byteEscape = 0xdc00

// appendString appends s as a JSON string.
func appendString(b []byte, s string) []byte {
	b = append(b, '"')
	copied := 0
	for i := 0; i < len(s); {
		c := s[i]
		if c >= ' ' && c < utf8.RuneSelf && c != '"' && c != '\\' {
			i++
			continue
		}
		if _, size := utf8.DecodeRuneInString(s[i:]); size > 1 {
			i += size
			continue
		}
		b = append(b, s[copied:i]...)
		b = appendEscape(b, c)
		i++
		copied = i
	}
	b = append(b, s[copied:]...)
	return append(b, '"')
}

func appendEscape(b []byte, c byte) []byte {
	const hex = "0123456789abcdef"
	switch {
	case c == '"' || c == '\\':
		return append(b, '\\', c)
	case c < ' ':
		b = append(b, `\u00`...)
	default:
		b = append(b, `\udc`...)
	}
	return append(b, hex[c>>4], hex[c&0xf])
}

// unescape returns the string for the text between two quotes. The result shares no
// memory with the text, which would keep the whole snapshot alive.
func unescape(text string) (string, error) {
	var s strings.Builder
	s.Grow(len(text))
	for {
		before, rest, escaped := strings.Cut(text, `\`)
		s.WriteString(before)
		if !escaped {
			return s.String(), nil
		}
		size := writeEscaped(&s, text[len(before):])
		if size == 0 {
			return "", fmt.Errorf(`a string has the invalid escape \%.5s`, rest)
		}
		text = text[len(before)+size:]
	}
}

// writeEscaped decodes the escape that begins text. It returns its size, or 0 if it is invalid.
func writeEscaped(s *strings.Builder, text string) int {
	const size = len(`\u0000`)
	r, isCode := codeUnit(text)
	switch {
	case !isCode:
		// A backslash is never last, since it would have escaped the closing quote.
		i := strings.IndexByte(`"\/bfnrt`, text[1])
		if i < 0 {
			return 0
		}
		s.WriteByte("\"\\/\b\f\n\r\t"[i])
		return 2
	case !utf16.IsSurrogate(r):
		s.WriteRune(r)
		return size
	case r >= byteEscape+utf8.RuneSelf && r <= byteEscape+math.MaxUint8:
		s.WriteByte(byte(r - byteEscape))
		return size
	}
	low, _ := codeUnit(text[size:])
	pair := utf16.DecodeRune(r, low)
	if pair == utf8.RuneError {
		return 0
	}
	s.WriteRune(pair)
	return 2 * size
}

// codeUnit parses \uXXXX at the start of text.
func codeUnit(text string) (rune, bool) {
	digits, ok := strings.CutPrefix(text, `\u`)
	if !ok || len(digits) < 4 {
		return 0, false
	}
	unit, err := strconv.ParseUint(digits[:4], 16, 16)
	return rune(unit), err == nil
}

// appendFloat appends the shortest text that parses as f.
func appendFloat(b []byte, f float64, bits int) []byte {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return appendString(b, strconv.FormatFloat(f, 'g', -1, bits))
	}
	// These are the limits of encoding/json. Whole numbers within them look like integers.
	if abs := math.Abs(f); abs != 0 && (abs < 1e-6 || abs >= 1e21) {
		return strconv.AppendFloat(b, f, 'e', -1, bits)
	}
	return strconv.AppendFloat(b, f, 'f', -1, bits)
}

// parseFloat fails for a number that a wider type has written, and that would be rounded.
func parseFloat(text string, bits int) (float64, bool) {
	switch text {
	case `"NaN"`:
		return math.NaN(), true
	case `"+Inf"`:
		return math.Inf(1), true
	case `"-Inf"`:
		return math.Inf(-1), true
	}
	f, err := strconv.ParseFloat(text, bits)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
		return 0, false
	}
	shortest := strconv.FormatFloat(f, 'f', -1, bits)
	if isInteger := !strings.ContainsAny(text, ".eE"); isInteger {
		return f, shortest == text
	}
	// Both have just been parsed or formatted, so they are valid.
	stored, _ := strconv.ParseFloat(text, 64)
	kept, _ := strconv.ParseFloat(shortest, 64)
	return f, stored == kept
}
