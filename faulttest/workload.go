package faulttest

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/tenet-go/tenet/linearizability/history"
)

// Workload is a mix of operations with the check of their history. [Register],
// [CompareAndSet], [Counter], [Set], [Queue], [Lock], [Bank] and [ListAppend]
// create one. [Custom] and [Porcupine] create one from the user's own operations.
type Workload struct {
	checker
	connect func(context.Context, *Node) (any, error)
	step    func(context.Context, *client)
	// read observes the state of a key. It is nil if the workload has no reads.
	read func(ctx context.Context, c *client, key int) error
	// unobserved is what went wrong if no client has observed a write.
	unobserved string
}

// operation records calls of the user's client conn, and stops at the first error.
type operation[C any] func(ctx context.Context, c *client, conn C, key int) error

// mix returns a workload with equal shares of two operations on the current key.
// After the faults, final runs on every key.
func mix[C any](check checker, connect func(context.Context, *Node) (C, error), write, other, final operation[C]) Workload {
	if connect == nil {
		check.err = errors.Join(check.err, errors.New("the Workload's connect function is nil: pass one that connects a client to a node"))
	}
	return Workload{
		checker:    check,
		unobserved: "no operation observed a write",
		connect:    func(ctx context.Context, n *Node) (any, error) { return connect(ctx, n) },
		step: func(ctx context.Context, c *client) {
			conn, key := c.conn.(C), c.run.key()
			if c.coin() {
				_ = other(ctx, c, conn, key) // the history has the outcome
				return
			}
			began := c.run.recorder.elapsed()
			if write(ctx, c, conn, key) == nil {
				c.run.writes.Add(1)
				c.lastWrite.Store(int64(began))
			}
		},
		read: func(ctx context.Context, c *client, key int) error { return final(ctx, c, c.conn.(C), key) },
	}
}

// The clients move to the next key after keyBudget successful operations, which
// keeps the search for a linearization small. An unknown outcome counts for more,
// because it overlaps all later operations.
const keyBudget, unknownCost = 48, 6

// generator provides the keys and values of a run.
type generator struct{ spent, values atomic.Int64 }

func (g *generator) key() int { return int(g.spent.Load() / keyBudget) }

func (g *generator) uniqueValue() int { return int(g.values.Add(1)) }

func integer(n int) history.Value { return history.Int(int64(n)) }

func integers(list []int) history.Value {
	values := make([]history.Value, len(list))
	for i, n := range list {
		values[i] = integer(n)
	}
	return history.List(values...)
}

// observe notes whether a result shows the effect of a write.
func (c *client) observe(effect bool, err error) { c.observed = c.observed || effect && err == nil }
