package kv

import "context"

// Weak is a store that accepts writes without agreeing on their order. Writes to
// one key that do not know of each other leave several values, until a later
// write replaces them. Its methods may be called by several goroutines at once.
type Weak interface {
	// Read returns the values of a key. A key that is not there has none.
	Read(ctx context.Context, key string) (Siblings, error)
	// Write replaces values of a key. An error is rsm.ErrNotApplied or
	// rsm.ErrUnknown.
	Write(ctx context.Context, w Write) error
	// Keys returns the keys that begin with a prefix and have a value, in order.
	// They need not be those of one moment.
	Keys(ctx context.Context, prefix string) ([]string, error)
}

// Siblings are the values of a key that no write has replaced.
type Siblings struct {
	// Values have the same order at every replica, the one that was written last
	// at the end.
	Values []string
	// Context names the writes that the reader has seen. It is opaque, and for
	// this key only.
	Context string
}

// Write is a change of a key of a Weak store.
type Write struct {
	Key, Value string
	// Delete removes values and adds none.
	Delete bool
	// Context is that of the Siblings that are replaced, "" for none.
	Context string
	// Blind replaces the values that a read would return now, instead of those of
	// Context.
	Blind bool
}
