package group

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// Shutdown stops the node gracefully: it rejects new requests and waits for
// those in flight. If ctx ends first, it stops the node at once. It does not
// wait for Change, or for writes that other nodes have forwarded.
//
// With a WriteQuorum of 1, this node may have the only copy of a write. So it first tries
// for up to 5 s to send each peer that is not suspected the keys in which the two differ.
// If a peer may still lack a write, it logs a warning, and returns no error for that.
func (s *Store) Shutdown(ctx context.Context) error {
	defer s.Close()
	s.stopping.Store(true)
	if s.quorums().Write == 1 && !s.isEmpty() {
		s.flush(ctx)
	}
	return s.runner.Shutdown(ctx)
}

// enter is like [host.Runner.Enter], but also fails during flush, which needs the runner.
func (s *Store) enter(ctx context.Context) (context.Context, error) {
	if s.stopping.Load() {
		return nil, outcome.NotApplied(host.ErrClosed)
	}
	if err := s.awaitCluster(ctx); err != nil {
		return nil, outcome.NotApplied(err)
	}
	return s.runner.Enter(ctx)
}

// isEmpty reports whether the node still waits for its cluster.
func (s *Store) isEmpty() bool { return s.host.Internal(private.Key{}).Waiting() != nil }

// awaitCluster waits for the cluster of an empty node, but no longer than for a quorum.
func (s *Store) awaitCluster(ctx context.Context) error {
	if !s.isEmpty() {
		return nil
	}
	ctx, cancel := s.rt.WithTimeout(ctx, s.timeout)
	defer cancel()
	return s.group.AwaitCluster(ctx)
}

// Done returns a channel that is closed when the node has stopped.
func (s *Store) Done() <-chan struct{} { return s.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (s *Store) Err() error { return s.runner.Err() }

// Health reports the node's readiness, problems and metrics. The node is ready while it
// reaches a quorum for at least one partition. The problems include the partitions
// without a quorum, and those that have lost all owners since the node started.
//
// With Sloppy, any nodes can form that quorum. The node is not ready while it
// shuts down, or if a majority has other quorum settings.
func (s *Store) Health(ctx context.Context) host.Health {
	var joining atomic.Int64
	h := s.group.Health(ctx, func(m machine.Machine) error {
		joining.Store(int64(s.status(m.(*eventual.Node)).Joining))
		return nil
	})
	v := s.peers.view.Load()
	unavailable := s.unavailable(v.suspects)
	if len(v.suspects) > 0 {
		h.Problems = append(h.Problems, fmt.Sprintf("the nodes %v do not respond, which leaves %d partitions without a quorum of owners", v.suspects, unavailable))
	}
	if n := joining.Load(); n > 0 {
		h.Problems = append(h.Problems, fmt.Sprintf("the node is still receiving %d partitions", n))
	}
	if shortfall := s.shortfall(v.ring); shortfall != "" {
		h.Problems = append(h.Problems, shortfall)
	}
	if lost, is := s.lost.Load().([]int); is {
		h.Problems = append(h.Problems, fmt.Sprintf("the eventual keys of %d partitions are lost, except for stray copies: all their owners were removed while down", len(lost)))
	}
	standIns := s.config.Sloppy && len(v.ring.Nodes)-len(v.suspects) >= max(s.quorums().Read, s.quorums().Write)
	if unavailable == s.config.Partitions && !standIns {
		h.Fail(fmt.Errorf("no eventual key has a quorum: %w", ErrUnavailable))
	}
	if err := s.outvoted.Load(); err != nil {
		h.Fail(*err)
	}
	if s.stopping.Load() {
		h.Fail(host.ErrClosed)
	}
	return h
}
