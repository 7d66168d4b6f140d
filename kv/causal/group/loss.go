package group

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// lossCheckPause is the time between two loss checks of a call that waits.
const lossCheckPause = time.Second

// lossCheck gets the writes that a call waits for. It returns a description of one that
// no member will ever send, or nil if it cannot show that.
type lossCheck = func(ctx context.Context, missing clock.Vector) error

// SetLossCheck is for Tenet's own kv/cluster, whose members are agreed. A store by itself
// does not know whether a node is gone, since each node has its own list of peers.
func (s *Store) SetLossCheck(_ private.Key, check lossCheck) { s.lossCheck.Store(&check) }

// ShownAt is for Tenet's own kv/cluster. It returns the writes that this node or one of
// the given nodes shows, and fails unless all of them respond.
func (s *Store) ShownAt(ctx context.Context, _ private.Key, nodes []machine.NodeID) (clock.Vector, error) {
	var all clock.Vector
	err := s.survey(ctx, nodes, func(r report) bool {
		all.Merge(r.shown)
		return true
	})
	if err == nil {
		err = s.await(ctx, clock.Vector{}, func() { all.Merge(s.shown.Seen()) })
	}
	return all, err
}

func lostSession(loss error) error {
	return fmt.Errorf("%w: %w: start a new session", kv.ErrToken, loss)
}
func lostContext(loss error) error { return fmt.Errorf("%w: %w: read the key again", ErrContext, loss) }

// awaitUnlessLost is await for a vector from a client. If that has a lost write, it
// returns the result of refuse.
func (s *Store) awaitUnlessLost(ctx context.Context, v clock.Vector, refuse func(loss error) error, f func()) error {
	check := s.lossCheck.Load()
	if check == nil || v.Len() == 0 {
		return s.await(ctx, v, f)
	}
	for {
		missing := s.missing(v)
		if missing.Len() == 0 {
			return s.await(ctx, v, f)
		}
		if loss := (*check)(ctx, missing); loss != nil {
			return outcome.NotApplied(refuse(loss))
		}
		// The writer may be removed while the call waits.
		soon, cancel := s.rt.WithTimeout(ctx, lossCheckPause)
		err := s.await(soon, v, f)
		cancel()
		if !errors.Is(err, causal.ErrBehind) || outcome.ContextErr(ctx) != nil {
			return err
		}
	}
}

// missing returns the entries of a vector that the node does not show.
func (s *Store) missing(v clock.Vector) (missing clock.Vector) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for node, count := range v.All() {
		if last := (clock.Dot{Node: node, Count: count}); !s.shown.Seen().Has(last) {
			missing.Learn(last)
		}
	}
	return missing
}
