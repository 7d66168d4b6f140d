package kv

// Pair is one version of a key and its value.
type Pair struct {
	Key, Value string
	// CreateRevision is the revision that created the key, and ModRevision is the
	// revision that last modified it.
	CreateRevision, ModRevision uint64
	// Version counts the puts since the key was created, starting at 1. It is 0
	// if ModRevision deleted the key; Value, CreateRevision and Lease are then
	// zero too.
	Version uint64
	// Lease is the ID of the lease that the key is attached to, or 0.
	Lease uint64
}

// pairOverhead is what a pair takes in memory besides its key and value, with
// its places in the index and among the changes. A test measures it.
const pairOverhead = 200

// size is how much memory a pair is counted for, in bytes.
func (p *Pair) size() uint64 { return pairOverhead + uint64(len(p.Key)+len(p.Value)) }

// Span is the key range [Key, End). If End is empty, it is the single key Key.
// If End is [Last], it has no upper bound.
type Span struct{ Key, End string }

// Last is the End of a span that has no upper bound.
const Last = "\x00"

// Prefix returns the span of all keys that begin with p.
func Prefix(p string) Span {
	for i := len(p) - 1; i >= 0; i-- {
		if p[i] < 0xff {
			return Span{p, p[:i] + string([]byte{p[i] + 1})}
		}
	}
	return Span{p, Last}
}

// Contains reports whether a key is in the span.
func (s Span) Contains(key string) bool {
	if s.End == "" {
		return key == s.Key
	}
	return key >= s.Key && !s.endsBefore(key)
}

// endsBefore reports whether the span has an end, at the key or before it.
func (s Span) endsBefore(key string) bool { return s.End != Last && key >= s.End }
