package tla

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"github.com/tenet-go/tenet/tla/syntax"
)

// maxNesting is the deepest nesting of sets that config.Parse accepts.
const maxNesting = 1001

// checkNesting refuses a configuration whose brackets are nested too deeply.
// config.Parse refuses it too, but only after it has made tokens of the whole
// text, which takes seconds for a few megabytes of braces.
func checkNesting(file string, text []byte) error {
	at := tooDeep(text)
	if at < 0 {
		return nil
	}
	lineStart := bytes.LastIndexByte(text[:at], '\n') + 1
	pos := syntax.Pos{Line: bytes.Count(text[:at], []byte("\n")) + 1, Col: utf8.RuneCount(text[lineStart:at]) + 1}
	message := fmt.Sprintf("brackets are nested more than %d deep: define the value in the module, and assign it with <-", maxNesting)
	return syntax.NewError(file, text[:at+1], pos, message)
}

// tooDeep returns the offset of the first bracket of any kind that exceeds
// maxNesting, or -1. Brackets in comments and strings do not count.
func tooDeep(text []byte) int {
	depth, comments := 0, 0
	for at := 0; at < len(text); at++ {
		switch rest := text[at:]; {
		case bytes.HasPrefix(rest, []byte("(*")):
			comments++
			at++
		case comments > 0:
			if bytes.HasPrefix(rest, []byte("*)")) {
				comments--
				at++
			}
		case bytes.HasPrefix(rest, []byte(`\*`)):
			length := bytes.IndexAny(rest, "\r\n")
			if length < 0 {
				return -1
			}
			at += length
		case rest[0] == '"':
			at += closingQuote(rest)
		case bytes.HasPrefix(rest, []byte(">>")):
			depth--
			at++
		case bytes.HasPrefix(rest, []byte("<<")):
			depth++
			at++
		case rest[0] == '}', rest[0] == ']', rest[0] == ')':
			depth--
		case rest[0] == '{', rest[0] == '[', rest[0] == '(':
			depth++
		}
		if depth > maxNesting {
			return at
		}
	}
	return -1
}

// closingQuote returns the offset of the quote that ends the string at the start
// of text, or the length of text if there is none.
func closingQuote(text []byte) int {
	for at := 1; at < len(text); at++ {
		switch text[at] {
		case '\\':
			at++
		case '"':
			return at
		}
	}
	return len(text)
}
