package kv

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Consistency is a consistency level. Each level has its own key space: the
// Causal key "a" is unrelated to the Strong key "a".
// [docs/build/consistency.md] compares the levels.
//
// [docs/build/consistency.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/consistency.md
type Consistency uint8

// The consistency levels.
const (
	// Strong is linearizable: a read sees every write that was acknowledged before
	// it began. Operations need a majority of the nodes.
	Strong Consistency = iota
	// Causal makes a write visible only after the writes it depends on, and gives
	// a [Session] monotonic reads. Operations need only one node.
	Causal
	// Eventual guarantees that the replicas of a key converge once they can
	// communicate. Operations need the configured read and write quorums.
	Eventual
)

func (c Consistency) String() string {
	if c > Eventual {
		return fmt.Sprintf("consistency %d", uint8(c))
	}
	return [...]string{"strong", "causal", "eventual"}[c]
}

// ErrConsistency means that the consistency level does not support the call, or
// that the store does not offer that level.
var ErrConsistency = errors.New("not supported at this consistency level")

// Source is the storage behind a [Map] or [Ref]: a [Store], a [Mixed], or the
// [Txn] passed to a transaction function.
type Source interface {
	// Get is the same as [Store.Get].
	Get(ctx context.Context, get Op, age time.Duration) (Answer, error)
}

// Mixed is a store that offers every consistency level. Package kv/cluster
// implements it.
type Mixed interface {
	Source
	// Strong returns the store for Strong keys.
	Strong() Store
	// Weak returns the store for Causal or Eventual keys, and nil for any other
	// level.
	Weak(Consistency) Weak
}
