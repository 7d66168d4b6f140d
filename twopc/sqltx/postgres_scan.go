package sqltx

import (
	"slices"
	"strings"
)

// endsTransaction reports whether any statement of query would end the
// transaction. PostgreSQL would execute it, and commit each later statement at
// once. Procedures and DO blocks need no check: the server refuses their COMMIT
// inside a transaction block.
func (*postgres) endsTransaction(query string) bool {
	head := make([]string, 0, 3) // the first tokens of a statement
	for query != "" {
		n, significant := scan(query)
		switch token := query[:n]; {
		case token == ";":
			if isEnding(head) {
				return true
			}
			head = head[:0]
		case significant && len(head) < cap(head):
			head = append(head, strings.ToUpper(token))
		}
		query = query[n:]
	}
	return isEnding(head)
}

func isEnding(head []string) bool {
	if len(head) == 0 {
		return false
	}
	switch head[0] {
	case "COMMIT", "END", "ABORT":
		return true
	case "ROLLBACK":
		return !slices.Contains(head, "TO") // a savepoint
	case "PREPARE":
		return slices.Contains(head, "TRANSACTION")
	}
	return false
}

// scan returns the length of the first token of s. Comments and white space are
// not significant. It assumes standard_conforming_strings, the default.
func scan(s string) (n int, significant bool) {
	switch {
	case strings.HasPrefix(s, "--"):
		return span(s, func(c byte) bool { return c != '\n' && c != '\r' }), false
	case strings.HasPrefix(s, "/*"):
		return scanComment(s), false
	case s[0] == '\'' || s[0] == '"':
		return scanQuoted(s, s[:1]), true // a doubled quote starts another token
	case strings.HasPrefix(s, "E'") || strings.HasPrefix(s, "e'"):
		return scanEscaped(s), true
	case s[0] == '$':
		n = 1 + span(s[1:], isWord)
		if strings.HasPrefix(s[n:], "$") {
			return scanQuoted(s, s[:n+1]), true
		}
		return n, true // a parameter
	case isWord(s[0]):
		return span(s, func(c byte) bool { return isWord(c) || c == '$' }), true
	}
	return 1, s[0] > ' '
}

func isWord(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '_' || c >= 0x80
}

// span returns the number of leading bytes that match.
func span(s string, matches func(byte) bool) (n int) {
	for n < len(s) && matches(s[n]) {
		n++
	}
	return n
}

func scanQuoted(s, quote string) int {
	_, rest, _ := strings.Cut(s[len(quote):], quote)
	return len(s) - len(rest)
}

func scanEscaped(s string) int {
	for i := len("E'"); i < len(s); i++ {
		if s[i] == '\\' || strings.HasPrefix(s[i:], "''") {
			i++
		} else if s[i] == '\'' {
			return i + 1
		}
	}
	return len(s)
}

// scanComment scans a block comment, which may contain others.
func scanComment(s string) int {
	i := len("/*")
	for depth := 1; depth > 0 && i < len(s); {
		switch {
		case strings.HasPrefix(s[i:], "/*"):
			depth, i = depth+1, i+2
		case strings.HasPrefix(s[i:], "*/"):
			depth, i = depth-1, i+2
		default:
			i++
		}
	}
	return i
}
