package group

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/rsm"
)

// admit waits until a write may begin. The caller must pass its result to leave.
//
// A write whose key may have no quorum gets no slot: it would hold that until its
// timeout, and so delay the writes of other keys.
func (s *Store) admit(ctx context.Context, op eventual.Write) (leave func(error), _ error) {
	begun := s.rt.Now()
	permit, err := s.writes.Enter(ctx, deadline.Of(ctx), len(op.Key)+len(op.Value))
	switch {
	case err != nil:
		return nil, err
	case s.mayLackQuorum(op.Key):
		s.writes.Leave(permit, rsm.ErrNotApplied)
		return func(error) {}, nil
	case s.stuck.Load() && s.rt.Since(begun) > 2*s.timeout: // or the timeouts of a long queue would add up
		s.writes.Leave(permit, rsm.ErrNotApplied)
		return nil, outcome.NotApplied(fmt.Errorf("%w to earlier writes", ErrUnavailable))
	}
	return func(err error) {
		if err == nil || errors.Is(err, ErrUnavailable) {
			s.stuck.Store(err != nil)
		}
		s.writes.Leave(permit, err)
	}, nil
}

// mayLackQuorum reports whether a key has no quorum without the owners that are
// suspected, or are still receiving any partition.
func (s *Store) mayLackQuorum(key string) bool {
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	v, ready := s.peers.view.Load(), 0
	for _, id := range v.placement.Owners(v.placement.Partition(key)) {
		peer := s.peers.all[id]
		if id == s.id && !s.joins.Load() || peer != nil && !peer.last.joins && !slices.Contains(v.suspects, id) {
			ready++
		}
	}
	return ready < max(s.quorums().Read, s.quorums().Write)
}
