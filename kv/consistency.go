package kv

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Consistency says what the readers of a key may see. Each consistency has keys
// of its own: "a" with Causal is not "a" with Strong. docs/consistency.md
// compares them.
type Consistency uint8

// The consistencies.
const (
	// Strong is linearizable: a read sees all that was acknowledged before it.
	// It needs a majority of the nodes.
	Strong Consistency = iota
	// Causal shows no write without those that its writer had seen, and a
	// [Session] never sees less than before. It needs one node.
	Causal
	// Eventual promises that the replicas of a key agree when they can talk. It
	// needs as many nodes as the quorums that were configured.
	Eventual
)

func (c Consistency) String() string {
	if c > Eventual {
		return fmt.Sprintf("consistency %d", uint8(c))
	}
	return [...]string{"strong", "causal", "eventual"}[c]
}

// ErrConsistency means that a call is not possible with the consistency of its
// keys, or that a store does not have that consistency.
var ErrConsistency = errors.New("not possible with this consistency")

// Source is where typed maps and references have their values: a [Store], a
// [Mixed], or the [Txn] that a transaction's function is given.
type Source interface {
	// Get is that of Store.
	Get(ctx context.Context, get Op, age time.Duration) (Answer, error)
}

// Mixed is a store with all consistencies. Package kv/cluster has one.
type Mixed interface {
	Source
	// Strong returns the keys that are Strong.
	Strong() Store
	// Weak returns the keys that are Causal or Eventual, and nil for any other
	// consistency.
	Weak(Consistency) Weak
}
