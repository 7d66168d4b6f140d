// Package register gives package kv/cluster the compare-and-swap register in the
// log of a store's first shard, which is not part of the store's public API.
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

// Of returns the register of a *client.Store from client.Start. Package
// kv/shard/client sets it.
var Of func(store any) Register
