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
// copy. So the write waits for the handoff instead.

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
