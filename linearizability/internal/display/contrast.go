package display

import "unicode/utf8"

// Contrast shortens two texts so that the place where they first differ remains,
// with some context. Texts of at most 80 bytes are returned as they are.
func Contrast(a, b string) (string, string) {
	if len(a) <= longest && len(b) <= longest {
		return a, b
	}
	at := CommonPrefix(a, b)
	return around(a, at), around(b, at)
}

// CommonPrefix returns the number of bytes with which both texts begin.
func CommonPrefix(a, b string) int {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// around keeps the beginning of s and the bytes near an offset.
func around(s string, at int) string {
	const head, context = 12, 20
	text := s
	if end := boundary(s, at+context); end < len(s)-len("…") {
		text = s[:end] + "…"
	}
	if from, to := boundary(s, head), boundary(s, at-context); to-from > len("…") {
		text = text[:from] + "…" + text[to:]
	}
	return text
}

// boundary returns an offset near i at which s may be cut. It prefers the start
// of a word, so that a number in a list stays whole.
func boundary(s string, i int) int {
	const longestWord = 8
	if i <= 0 || i >= len(s) {
		return max(0, min(i, len(s)))
	}
	for start := i; start > 0 && start > i-longestWord; start-- {
		if s[start-1] == ' ' {
			return start
		}
	}
	for i > 0 && !utf8.RuneStart(s[i]) {
		i--
	}
	return i
}
