package roster

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// This file is about a cluster with a single founder. On an empty disk, that node needs
// no other to found a second cluster, and its seeds may lead only to itself. So the
// members have to find it.

// loneFounder returns the name of the only founder, or "" if there are several.
func (r *Roster) loneFounder() string {
	if len(r.config.Founders) != 1 {
		return ""
	}
	return r.config.Founders[0]
}

// followsFounder reports whether another node is the only founder.
func (r *Roster) followsFounder() bool {
	return r.loneFounder() != "" && r.loneFounder() != r.config.Name
}

// watchFounder calls the only founder while it is missing. On an empty disk, it looks for
// a cluster for loneTime, which is shorter than the time between two surveys.
func (r *Roster) watchFounder(ctx context.Context, h *host.Host) {
	wasConnected := false
	for ctx.Err() == nil {
		r.mu.Lock()
		stored, last := r.stored, r.last
		r.mu.Unlock()

		connected := h.Peer(stored.Founder).Connected
		if wasConnected && !connected {
			r.hurry() // the last survey has found it
		}
		wasConnected = connected
		if r.missesFounder(stored.Cluster, last) {
			r.callOtherSeeds(ctx, last.members)
		}
		r.sleep(ctx, busyInterval, nil)
	}
}

// missesFounder reports whether the only founder may be about to start on an empty disk.
func (r *Roster) missesFounder(own clusterid.Cluster, s survey) bool {
	members := within(own, s.cards)
	if slices.ContainsFunc(members, func(c card) bool { return c.Name == r.loneFounder() }) {
		return false
	}
	// If all seeds lead to members, the founder has no address there, and would find those.
	return len(s.failures) > 0 || len(members) < len(s.cards)
}

// callOtherSeeds sends this node's card to the seeds, except for some addresses. A founder
// may be gone for good, so this must cost less than a survey of all members.
func (r *Roster) callOtherSeeds(ctx context.Context, except []string) {
	seeds, _ := r.resolve(ctx) // the surveys report failures
	self := r.card()
	var calls sched.WaitGroup
	for _, address := range seeds {
		if address == r.config.Advertise || slices.Contains(except, address) {
			continue
		}
		// A node that gets the card surveys this one, so the response is not needed.
		calls.Go(r.rt, func() { _, _ = r.ask(ctx, address, self) })
	}
	calls.Wait(r.rt)
}

// founderID returns record.Founder after a survey.
func (r *Roster) founderID(members []card) machine.NodeID {
	for _, c := range members {
		if c.Name == r.loneFounder() && !c.Joining && !c.Entering {
			return c.ID
		}
	}
	return r.stored.Founder
}

// predecessor returns clusterid.Report.Predecessor for a node of another cluster.
func (r *Roster) predecessor(c card) machine.NodeID {
	if r.loneFounder() != r.config.Name || !slices.Equal(c.Founders, r.config.Founders) {
		return 0
	}
	return c.Founder
}

// call is the card of a node that has called this one.
type call struct {
	card
	at time.Time
}

// callLifetime is how long a node counts as a caller. It spans three of its surveys.
const callLifetime = 3 * idleInterval

// noteSeeker records the call of a node of another cluster, if that cluster had a founder
// with this node's name. It reports whether the caller is new. r.mu must be held.
func (r *Roster) noteSeeker(c card) (isNew bool) {
	if r.predecessor(c) == 0 {
		return false
	}
	now := r.rt.Now()
	r.seekers = slices.DeleteFunc(r.seekers, func(old call) bool { return now.Sub(old.at) > callLifetime })
	i := slices.IndexFunc(r.seekers, func(old call) bool { return old.Address == c.Address })
	if i >= 0 {
		r.seekers[i] = call{card: c, at: now}
		return false
	}
	if len(r.seekers) >= maxRivals {
		return false
	}
	r.seekers = append(r.seekers, call{card: c, at: now})
	return true
}

// withSeekers adds to some cards those that noteSeeker has recorded lately.
func (r *Roster) withSeekers(cards []card) []card {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, seeker := range r.seekers {
		present := slices.ContainsFunc(cards, func(c card) bool { return sameNode(c, seeker.card) })
		if !present && r.rt.Since(seeker.at) <= callLifetime {
			cards = append(cards, seeker.card)
		}
	}
	return cards
}
