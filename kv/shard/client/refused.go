package client

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// A full or frozen shard rejects a write only after its log has replicated it. With
// immediate retries, each step of the shard's handoff would queue behind another
// copy. So the write waits for the handoff instead, and a large one is first
// checked against the local replica.

const (
	// largeWrite is the size from which a refused write costs more than a read.
	largeWrite = 64 << 10
	// maxScanned bounds the pairs that are scanned to show that a shard is full.
	maxScanned = 20_000
)

// refuseEarly returns the response to a large write if a linearizable read of the
// local replica shows that the shard refuses it.
func (t *transaction) refuseEarly(ctx context.Context, number int, c *shard.Commit) (a shard.Answer, refused bool) {
	size := blindBytes(c)
	if size < largeWrite || t.claimed.Load() != nil { // only the log releases claims
		return a, false
	}
	local := t.table.routes[number].local()
	if local == nil {
		return a, false
	}
	check := func(s *shard.State) { a, refused = refusalOf(s, c.Part.Txn.Then, size) }
	local.view(check)
	// During a handoff, the replica is likely to lag, and the shard to be full.
	worthwhile := refused || t.table.HandoffOf(number) != nil
	if !worthwhile || local.catchUp(ctx) != nil {
		return a, false
	}
	local.view(check)
	return a, refused
}

// blindBytes returns the size of a commit that consists of unconditional puts to
// one shard, and otherwise 0.
func blindBytes(c *shard.Commit) (size uint64) {
	if len(c.Votes) > 0 || len(c.Part.Txn.If) > 0 || c.Part.Seen.Spans.Len() > 0 {
		return 0
	}
	for _, o := range c.Part.Txn.Then {
		if o != kv.Put(o.Key, o.Value) {
			return 0
		}
		size += kv.Pair{Key: o.Key, Value: o.Value}.Size()
	}
	return size
}

// refusalOf returns the response to puts of a given size, if it is certain to be
// Moved or Full.
func refusalOf(s *shard.State, puts []kv.Op, size uint64) (shard.Answer, bool) {
	for _, put := range puts {
		count := kv.Get(put.Span)
		count.Without = kv.WithoutPairs
		if a, _ := s.Ask(shard.Look{Get: count}); a.Outcome != shard.Done {
			return a, a.Outcome == shard.Moved
		}
	}
	keys := s.Keys()
	full := kv.Answer{Outcome: kv.Full, Revision: keys.Revision(), Compacted: keys.Compacted()}
	return shard.Answer{Outcome: shard.Done, Era: s.Era(), Keys: full}, lacksRoom(keys, size)
}

// lacksRoom reports whether size bytes are certain not to fit, even without the history.
func lacksRoom(keys *kv.State, size uint64) bool {
	limit := keys.Limits().Total
	if keys.Usage().Total+size <= limit {
		return false
	}
	scanned := 0
	for p := range keys.Pairs(kv.Get(kv.Prefix(""))) { //nolint:errcheck // a state in memory does not fail
		size += p.Size()
		if scanned++; scanned == maxScanned {
			break
		}
	}
	return size > limit
}

// noteRefusals records the shards that have responded Full or Moved.
func (t *transaction) noteRefusals(answers []shard.Answer) {
	for i := range answers {
		if a := &answers[i]; a.Outcome == shard.Moved || a.Outcome == shard.Full || a.Keys.Outcome == kv.Full {
			t.refused = append(t.refused, t.Requests[i].Shard)
		}
	}
}

// awaitSuccessors waits for the current handoffs of some shards, and reports whether
// all these shards have been replaced.
func (s *Store) awaitSuccessors(ctx context.Context, numbers []int) bool {
	for _, number := range numbers {
		t, err := s.tableWhen(ctx, func(t *table) bool { return t.HandoffOf(number) == nil })
		if err != nil || slices.Contains(t.numbers, number) {
			return false
		}
	}
	return true
}

// yieldFactor is how much longer than its last attempt a transaction waits for a
// handoff, at most. The bound is for a table that cannot be updated.
const yieldFactor = 10

// yield leaves the links to the handoffs of some shards, after an attempt that took
// the given time.
func (s *Store) yield(ctx context.Context, numbers []int, took time.Duration) {
	ctx, cancel := s.rt.WithTimeout(ctx, yieldFactor*took)
	defer cancel()
	s.awaitSuccessors(ctx, numbers)
}
