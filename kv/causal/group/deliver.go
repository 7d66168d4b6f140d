package group

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// offerPause is the least time between two offers of writes to one member. A member
// requests the rest by itself, so a further offer only replaces a lost message.
const offerPause = time.Second

// Deliver is for Tenet's own kv/cluster. A node that has been removed calls it to send
// its writes, and those of others that it has, to the members. It returns nil once all of
// that is durable on more than half of them.
func (s *Store) Deliver(ctx context.Context, _ private.Key, members []machine.NodeID) error {
	var all clock.Vector
	if err := s.await(ctx, clock.Vector{}, func() { all = s.shown.Seen().Clone() }); err != nil {
		return fmt.Errorf("causal: deliver the writes of node %d: %w", s.id, err)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	missing := len(members)/2 + 1
	offered := map[machine.NodeID]time.Time{}
	err := s.survey(ctx, members, func(r report) bool {
		if causal.Covers(r.shown, all) {
			missing--
			if missing == 0 {
				cancel()
			}
			return true
		}
		if last, again := offered[r.from]; !again || s.rt.Since(last) >= offerPause {
			offered[r.from] = s.rt.Now()
			s.offerTo(r)
		}
		return false
	})
	if missing > 0 {
		return fmt.Errorf("causal: deliver the writes of node %d: %w", s.id, err)
	}
	return nil
}

// offerTo makes the machine send a member what that lacks. Members send no digests to
// a node that is not their peer. But the vector that a member has reported is one that it
// could have sent in a digest, so to the protocol this is a delayed message.
func (s *Store) offerTo(member report) {
	digest := causal.Digest{Have: member.shown}
	s.host.Internal(private.Key{}).Receive(s.number, member.from, digest)
}
