package kv

import "context"

// Weak is a store whose replicas accept writes without agreeing on their order.
// Concurrent writes to a key leave several values, called siblings, until a
// later write replaces them. A Weak is safe for concurrent use.
type Weak interface {
	// Read returns the values of a key. A missing key has no values.
	Read(ctx context.Context, key string) (Siblings, error)
	// Write replaces values of a key. Every error matches rsm.ErrNotApplied or
	// rsm.ErrUnknown. After the latter, the write can appear even after a read
	// that does not show it, and a retry can leave two values.
	Write(ctx context.Context, w Write) error
	// Keys returns the existing keys under a prefix, in order. The result is not
	// a consistent snapshot.
	Keys(ctx context.Context, prefix string) ([]string, error)
}

// Siblings are the values of a key that no write has replaced.
type Siblings struct {
	// Values are in the same order on every replica, with the latest last.
	Values []string
	// Context identifies the writes that the reader has seen. It is opaque and
	// valid only for this key.
	Context string
}

// Write is a put or delete in a [Weak] store.
type Write struct {
	Key, Value string
	// Delete removes values and adds none.
	Delete bool
	// Context is the Siblings.Context of the values to replace, or "" to replace
	// none.
	Context string
	// Blind ignores Context and replaces the values that a read would return now.
	Blind bool
}
