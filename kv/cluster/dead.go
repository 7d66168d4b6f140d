package cluster

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// replaceDead enforces Config.ReplaceDead for the eventual keys while p is the plan. It
// takes silent members out of the ring, and puts them back when they return.
func (s *Store) replaceDead(ctx context.Context, p plan) {
	var silent map[machine.NodeID]time.Time
	for s.pause(ctx, time.Second) {
		if p.Serial == 0 { // the first decision needs the versions of all members, so make it while they live
			_ = s.decide(ctx, p) // it fails until all have announced them
			continue
		}
		status, err := s.eventual.Status(ctx)
		if err != nil {
			return
		}
		next := p
		if next.Ring == nil {
			next.Ring = status.Nodes
		}
		silent = s.trackSilence(silent, slices.Concat(status.Suspects, s.unreachable(idsOf(next.Ring))))
		alive, dead := partition(next.Ring, func(id machine.NodeID) bool {
			since, is := silent[id]
			return is && s.rt.Since(since) >= s.deadAfter
		})
		// A node cannot hand off its old data while an owner is dead, but may be its only spare.
		// The death of a member never lowers the number of copies.
		replicas := s.eventualQuorums(len(next.Ring) + len(p.Dead)).Replicas
		needsSpare := len(dead) > 0 && len(alive) < replicas
		absent, returned := partition(p.Dead, func(id machine.NodeID) bool {
			running, empty := s.probe(ctx, id)
			return slices.Contains(s.memberIDs(), id) && (empty || running && needsSpare)
		})
		switch {
		case len(returned) > 0:
			next.Ring, next.Dead = slices.Concat(next.Ring, returned), absent
		case len(dead) > 0 && len(alive) >= replicas && status.Unavailable == 0: // only an operator gives up a quorum
			next.Ring, next.Dead = alive, slices.Concat(p.Dead, dead)
		default:
			continue
		}
		if s.decide(ctx, next) == nil {
			s.server.Config().Logger.Warn("moving the eventual keys to the members that respond", "owners", idsOf(next.Ring), "dead", idsOf(next.Dead))
		}
	}
}

// approveSalvage is the eventual store's approver. It needs the current plan, because a ring
// can reach this node before the plan that has caused it.
func (s *Store) approveSalvage(silent []machine.NodeID) bool {
	if len(silent) == 0 {
		return true
	}
	ctx, cancel := s.rt.WithTimeout(context.Background(), 5*s.server.Config().ElectionTimeout)
	defer cancel()
	p, err := s.currentPlan(ctx)
	return err == nil && !slices.ContainsFunc(silent, p.awaits)
}

// trackSilence returns since when each of the silent nodes has been silent.
func (s *Store) trackSilence(before map[machine.NodeID]time.Time, silent []machine.NodeID) map[machine.NodeID]time.Time {
	after := map[machine.NodeID]time.Time{}
	for _, id := range silent {
		if after[id] = before[id]; after[id].IsZero() {
			after[id] = s.rt.Now()
		}
	}
	return after
}

// unreachable returns those of some nodes to which there is no connection.
func (s *Store) unreachable(nodes []machine.NodeID) []machine.NodeID {
	peers := s.server.Host().Peers()
	return slices.DeleteFunc(slices.Clone(nodes), func(id machine.NodeID) bool { return id == s.id || peers[id].Connected })
}

// probe reports whether a node outside the ring is running, and whether it is empty: it
// has stored that ring, so its disk works, and has handed off its eventual keys.
func (s *Store) probe(ctx context.Context, id machine.NodeID) (running, empty bool) {
	if len(s.unreachable([]machine.NodeID{id})) > 0 {
		return false, false
	}
	ctx, cancel := s.rt.WithTimeout(ctx, s.server.Config().ElectionTimeout)
	defer cancel()
	c := s.peerClient()
	defer c.calls.Close()
	empty, err := s.askHasLeft(ctx, c, id)
	return err == nil, empty
}

func (s *Store) isEmpty(ctx context.Context, id machine.NodeID) bool {
	_, empty := s.probe(ctx, id)
	return empty
}
