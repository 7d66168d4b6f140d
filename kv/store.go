package kv

import (
	"context"
	"iter"
	"time"
)

// Store is the client interface of a strongly consistent key-value store.
// Package kv/client implements it.
type Store interface {
	// Txn executes a transaction. The transaction takes effect at most once.
	Txn(ctx context.Context, t Txn) (Answer, error)
	// Get executes a read operation built by the package-level function [Get]. The
	// response has one result. If age is 0, the read is linearizable. Otherwise
	// the read may be stale by up to age: it sees every write that was
	// acknowledged more than age before the call.
	Get(ctx context.Context, get Op, age time.Duration) (Answer, error)
	// Watch yields the changes to a span, starting at revision from, or at the
	// next revision if from is 0. Each element holds all changes of one revision,
	// so a new watch can resume at the following revision. The sequence ends with
	// an error, such as ctx's error, or ErrCompacted if the watcher fell too far
	// behind.
	Watch(ctx context.Context, s Span, from uint64) iter.Seq2[Change, error]
}

// Change holds the changes made by one revision.
type Change struct {
	Revision uint64
	// Pairs lists the changes in order. A deleted key has Version 0.
	Pairs []Pair
}
