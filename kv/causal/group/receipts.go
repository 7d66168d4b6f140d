package group

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

const (
	// receiptTimeout bounds the wait for a peer that is connected, but sends no
	// digest: its store may be closed.
	receiptTimeout = 5 * time.Second
	receiptPause   = 10 * time.Millisecond
)

// receipts is a codec that records how many of this node's writes a peer has.
type receipts struct {
	causal.Codec
	self uint64
	// count is the highest one in any digest.
	count atomic.Uint64
}

// DecodeMessage implements machine.Codec.
func (r *receipts) DecodeMessage(b []byte) (machine.Message, error) {
	m, err := r.Codec.DecodeMessage(b)
	if d, is := m.(causal.Digest); is && err == nil {
		count := d.Have.Count(r.self)
		for old := r.count.Load(); old < count; old = r.count.Load() {
			r.count.CompareAndSwap(old, count)
		}
	}
	return m, err
}

// awaitReceipt waits until a peer has all writes of this node, or returns why none has.
func (s *Store) awaitReceipt(ctx context.Context) error {
	ctx, cancel := s.rt.WithTimeout(ctx, receiptTimeout)
	defer cancel()
	for {
		idle, written := s.writers.Load() == 0, uint64(0)
		err := s.await(ctx, clock.Vector{}, func() { written = s.shown.Seen().Count(uint64(s.id)) })
		if err != nil || idle && written <= s.receipts.count.Load() {
			return err
		}
		if !s.connected() {
			return errors.New("no peer is connected")
		}
		select {
		case <-sched.Case(s.rt, s.rt.After(receiptPause)):
		case <-sched.Wait(s.rt, ctx.Done()):
			return ctx.Err()
		}
	}
}

func (s *Store) connected() bool {
	peers := s.host.Peers()
	return slices.ContainsFunc(*s.others.Load(), func(id machine.NodeID) bool { return peers[id].Connected })
}
