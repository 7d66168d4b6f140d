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
func (t *transaction) ReadKeys(ctx context.Context, keys []string) ([]kv.Pair, error) {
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
// node leads all their shards. A follower's lag would often fail the attempt.
func (t *transaction) readTentatively() ([]shard.Answer, bool) {
	if !t.Tentative() {
		return nil, false
	}
	answers := make([]shard.Answer, len(t.Requests))
	for i, r := range t.Requests {
		look, local := r.Command.(shard.Look), t.table.routes[r.Shard].local()
		if _, large := look.Peek(); large || local == nil || !t.store.node.leads(local) {
			return nil, false
		}
		local.view(func(s *shard.State) { answers[i], _ = s.Ask(look) })
		if answers[i].Outcome != shard.Done {
			return nil, false
		}
	}
	t.store.rt.Reach(markTentative)
	return answers, true
}
