package resulthash

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/typedresult"
)

// Releases up to 6 have stored only exact hashes, and may have been built with Go 1.26. Its
// package json writes a byte that is not UTF-8 as the escape \ufffd, and Go 1.27 writes the
// character U+FFFD. Today's result does not show which of these characters were escapes, so
// its former bytes are unknown. Nor does a rejection show how Go 1.26 has worded an error of
// package json. Such a result is compared only by its loose hash.

// jsonErrors begin the errors of package json that have another text in Go 1.26.
var jsonErrors = []string{"json: ", "invalid character ", "invalid escape sequence "}

// HasTwoSpellings reports whether Go 1.26 may have written a result of Typed differently.
func HasTwoSpellings(result string) bool {
	if strings.Contains(result, "\ufffd") {
		return true
	}
	if !strings.HasPrefix(result, typedresult.Rejected) {
		return false
	}
	// The application may have wrapped the error.
	return slices.ContainsFunc(jsonErrors, func(text string) bool { return strings.Contains(result, text) })
}

// Incomparable reports whether the hashes of one command's result can neither agree nor
// differ: one node has only an exact hash, and the other only a loose one. A node has the
// loose hash in place of the exact one if the result has two spellings.
func (p Pair) Incomparable(other Pair) bool {
	if !HasResult(p.Exact) || !HasResult(other.Exact) || CommandsDiffer(p.Exact, other.Exact) {
		return false
	}
	return p.isOnlyLoose() && other.isOnlyExact() || p.isOnlyExact() && other.isOnlyLoose()
}

func (p Pair) isOnlyLoose() bool { return IsLoose(p.Exact) }
func (p Pair) isOnlyExact() bool { return !IsLoose(p.Loose) }
