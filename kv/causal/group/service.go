package group

import (
	"context"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
)

// Shutdown stops the node gracefully: it rejects new writes and waits for those
// in flight. If ctx ends first, it stops the node at once. A call that is still
// waiting for the writes that its session or Write.Context depends on fails
// with ErrNotApplied.
//
// While a peer is connected, Shutdown also waits up to 5 s for a peer to confirm
// this node's writes. If none does, it logs a warning, and returns no error for
// that. A peer confirms before its sync, so before removing a node for good, call
// [Store.HandOver].
func (s *Store) Shutdown(ctx context.Context) error {
	s.stopping.Store(true)
	hasCluster := s.host.Internal(private.Key{}).Waiting() == nil
	if hasCluster && len(*s.others.Load()) > 0 && s.group.Err() == nil {
		if err := s.awaitReceipt(ctx); err != nil {
			s.logger.Warn("no peer has confirmed this node's last causal writes: restart the node to pass them on", "error", err)
		}
	}
	return s.runner.Shutdown(ctx)
}

// Done returns a channel that is closed when the node has stopped.
func (s *Store) Done() <-chan struct{} { return s.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (s *Store) Err() error { return s.runner.Err() }

// Health reports the node's readiness, problems and metrics. The node is ready while it
// accepts writes, for which it needs no peer.
// It is not ready while it shuts down, or once it has detected an old copy of
// its disk.
func (s *Store) Health(ctx context.Context) host.Health {
	h := s.group.Health(ctx, nil)
	_, halted := s.try(clock.Vector{}, func() {})
	h.Fail(halted)
	if s.stopping.Load() {
		h.Fail(host.ErrClosed)
	}
	return h
}
