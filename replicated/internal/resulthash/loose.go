package resulthash

import "github.com/tenet-go/tenet/internal/typedresult"

// A result has two hashes. The exact one covers its bytes, and is the only one that
// releases up to 6 stored. The loose one covers the meaning of a result of Typed:
// see package typedresult. For any other result, the two are equal.

// Loose returns the loose hash of a result that has this exact hash.
func Loose(index, exact uint64, result string) uint64 {
	meaning, isTyped := typedresult.Meaning(result)
	if !isTyped {
		return exact
	}
	return WithMeaning(exact, Mix(Mix(index)^meaning))
}

// CertainSkip returns the loose hash of an entry whose result "?", or whose Skips, are from
// Typed. It is the only loose hash with these bits of a result.
func CertainSkip(hash uint64) uint64 { return hash &^ exactBit }

// WithMeaning returns a loose hash that has the command of one hash, and the result of
// another.
func WithMeaning(command, result uint64) uint64 {
	return result&^commandBits | command&commandBits&^exactBit
}

// IsLoose reports whether the hash of one result is not an exact one.
func IsLoose(hash uint64) bool { return HasResult(hash) && hash&exactBit == 0 }

// Pair has both hashes of a result, or both digests of a range of results.
type Pair struct{ Exact, Loose uint64 }

// Same reports whether two nodes agree. Equal bytes always suffice, because a node may
// lack the loose hash: it has loaded what such a release has stored.
func (p Pair) Same(other Pair) bool { return p.Exact == other.Exact || p.Loose == other.Loose }
