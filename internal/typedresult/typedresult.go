// Package typedresult lets a node compare the results of replicated.Typed by their
// meaning: a JSON value without the order of its fields, and a rejection by its
// sentinel error. Only the text of a result decides whether it is one of those.
package typedresult

import (
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/undecoded"
)

// revisedMark begins a result whose value release 7 has changed or refused. Logs have the
// hash of that release's text, and its nodes may be peers. So the result has both texts:
// the mark, the length of the former text, a colon, the former text, and the current one.
const revisedMark = "%tenet-result%"

// Revised returns a result that callers read as current, and that replicas compare as former.
func Revised(former, current string) string {
	return revisedMark + strconv.Itoa(len(former)) + ":" + former + current
}

// split is the inverse of Revised. Any other result is both texts.
func split(result string) (former, current string) {
	rest, isRevised := strings.CutPrefix(result, revisedMark)
	if !isRevised {
		return result, result
	}
	digits, texts, _ := strings.Cut(rest, ":")
	length, err := strconv.Atoi(digits)
	if err != nil || length < 0 || length > len(texts) {
		return result, result
	}
	return texts[:length], texts[length:]
}

// Compared returns the text of a result that replicas and replays compare.
func Compared(result string) string {
	former, _ := split(result)
	return undecoded.WithoutComplaint(former)
}

// Current returns the text of a result that its caller reads.
func Current(result string) string {
	_, current := split(result)
	return current
}

// Equal reports whether replicas accept two results as the same.
func Equal(a, b string) bool {
	a = Compared(a)
	b = Compared(b)
	if a == b {
		return true
	}
	meaningOfA, aHasOne := Meaning(a)
	meaningOfB, bHasOne := Meaning(b)
	return aHasOne && bHasOne && meaningOfA == meaningOfB
}
