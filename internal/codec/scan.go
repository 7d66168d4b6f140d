package codec

import (
	"fmt"
	"strings"
)

// scanner reads the tokens of a snapshot.
type scanner struct {
	text   string
	offset int
}

const whitespace = " \t\r\n"

func (s *scanner) skipSpace() {
	for s.offset < len(s.text) && s.text[s.offset] <= ' ' && strings.IndexByte(whitespace, s.text[s.offset]) >= 0 {
		s.offset++
	}
}

// accept consumes a literal if it comes next.
func (s *scanner) accept(literal string) bool {
	s.skipSpace()
	if !strings.HasPrefix(s.text[s.offset:], literal) {
		return false
	}
	s.offset += len(literal)
	return true
}

// expected returns the error for a snapshot that is not well-formed.
func (s *scanner) expected(what string) error {
	if s.offset == len(s.text) {
		return fmt.Errorf("the snapshot ends at offset %d, expected %s", s.offset, what)
	}
	return fmt.Errorf("the snapshot has %#.20q at offset %d, expected %s", s.text[s.offset:], s.offset, what)
}

// end fails unless only whitespace is left.
func (s *scanner) end() error {
	s.skipSpace()
	if s.offset < len(s.text) {
		return s.expected("its end")
	}
	return nil
}

// token consumes the text up to the next delimiter, such as a number.
func (s *scanner) token() string {
	s.skipSpace()
	start := s.offset
	for s.offset < len(s.text) && strings.IndexByte(",]}"+whitespace, s.text[s.offset]) < 0 {
		s.offset++
	}
	return s.text[start:s.offset]
}

// restOfString consumes a string after its opening quote, and returns it with its escapes.
func (s *scanner) restOfString() (string, error) {
	start := s.offset
	for i := start; i < len(s.text); i++ {
		switch s.text[i] {
		case '\\':
			i++
		case '"':
			s.offset = i + 1
			return s.text[start:i], nil
		}
	}
	s.offset = len(s.text)
	return "", s.expected("the end of a string")
}

// unquote is restOfString, and decodes the escapes.
func (s *scanner) unquote() (string, error) {
	text, err := s.restOfString()
	if err != nil {
		return "", err
	}
	return unescape(text)
}

// raw consumes one value of any type. It only matches brackets, and validates nothing.
func (s *scanner) raw() (string, error) {
	s.skipSpace()
	start := s.offset
	for depth := 0; ; {
		switch {
		case s.accept(`"`):
			if _, err := s.restOfString(); err != nil {
				return "", err
			}
		case s.accept("{") || s.accept("["):
			depth++
		case depth == 0:
			s.token()
		case s.accept("}") || s.accept("]"):
			depth--
		case s.offset == len(s.text):
			return "", s.expected("a closing bracket")
		default:
			s.offset++
		}
		if depth == 0 {
			return s.text[start:s.offset], nil
		}
	}
}

// list calls item for each item of an array or object whose opening bracket was consumed.
func (s *scanner) list(closing string, item func() error) error {
	if s.accept(closing) {
		return nil
	}
	for {
		if err := item(); err != nil {
			return err
		}
		if s.accept(closing) {
			return nil
		}
		if !s.accept(",") {
			return s.expected("a comma or " + closing)
		}
	}
}

// members is list for an object. member gets each name, and must consume its value.
func (s *scanner) members(member func(name string) error) error {
	return s.list("}", func() error {
		if !s.accept(`"`) {
			return s.expected("a name")
		}
		name, err := s.unquote()
		if err != nil {
			return err
		}
		if !s.accept(":") {
			return s.expected("a colon")
		}
		return member(name)
	})
}
