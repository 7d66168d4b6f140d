package client

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

var markTentative = sched.NewMark("shard: keys are read before leadership is confirmed")

// maxConcurrentReads is how many keys one transaction reads at a time.
const maxConcurrentReads = 64

// ReadKeys returns the pairs of those keys that exist, for kv.Txn.ReadKeys.
func (t *transaction) ReadKeys(ctx context.Context, keys []string) (pairs []kv.Pair, _ error) {
	err := t.acrossHandoffs(ctx, func() (err error) {
		pairs, err = t.readKeys(ctx, keys)
		return err
	})
	if err != nil {
		return nil, err
	}
	t.reads.keys = appendKeyReads(t.reads.keys, keys, pairs)
	return pairs, nil
}

// readKeys is ReadKeys on the current driver.
func (t *transaction) readKeys(ctx context.Context, keys []string) ([]kv.Pair, error) {
	pairs := make([]kv.Pair, 0, len(keys))
	for some := range slices.Chunk(keys, maxConcurrentReads) {
		if t.err == nil && t.Stage == shard.Running {
			t.Driver.ReadKeys(some)
		}
		a, err := t.result(ctx)
		if err != nil {
			return nil, err
		}
		for i := range a.Results {
			pairs = append(pairs, a.Results[i].Pairs...)
		}
	}
	return pairs, nil
}

// readTentatively executes tentative reads without confirming leadership, if this
// node leads all their shards. A follower's lag would often fail the attempt. If it
// reports false, the requests must be executed as usual.
func (t *transaction) readTentatively(ctx context.Context) ([]shard.Answer, bool) {
	if !t.Tentative() || slices.ContainsFunc(t.Requests, t.needsRoute) {
		return nil, false
	}
	answers := make([]shard.Answer, len(t.Requests))
	for i, r := range t.Requests {
		a, err := t.table.routes[r.Shard].replica.ask(ctx, r.Command.(shard.Question))
		if err != nil || a.Outcome != shard.Done {
			return nil, false
		}
		answers[i] = a
	}
	t.store.rt.Reach(markTentative)
	return answers, true
}

// needsRoute reports whether a read is for a shard that this node does not lead, or
// has a read set so large that the route's shard.Peek is cheaper.
func (t *transaction) needsRoute(r shard.Request) bool {
	look, local := r.Command.(shard.Look), t.table.routes[r.Shard].local()
	_, large := look.Peek()
	return large || local == nil || !t.store.node.leads(local)
}
