// Package register declares the compare-and-swap register in the log of a store's
// first shard, in which package kv/cluster decides its members.
package register

import "context"

// Register is a replicated string, which is empty at first.
type Register interface {
	// Value returns the last value that this node has applied. It does not block.
	Value() string
	// Swap replaces old with next, and reports whether old was still current. It
	// fails with replicated.ErrVersion until all members support it.
	Swap(ctx context.Context, old, next string) (bool, error)
}
