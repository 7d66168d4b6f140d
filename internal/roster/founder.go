package roster

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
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

// missesFounder reports whether the only founder may be about to start on an empty disk.
// It looks for a cluster for loneTime, so the next survey must come sooner.
func (r *Roster) missesFounder(self card, s survey) bool {
	members := within(self.Cluster, s.cards)
	isFounder := func(c card) bool { return c.Name == r.loneFounder() }
	if !r.followsFounder() || slices.ContainsFunc(members, isFounder) {
		return false
	}
	// If all seeds lead to members, the founder has no address there, and would find those.
	return len(s.failures) > 0 || len(members) < len(s.cards)
}

// watchFounder causes a survey whenever the connection to the only founder is lost. That
// node may restart and found a cluster between two regular surveys.
func (r *Roster) watchFounder(ctx context.Context, h *host.Host) {
	wasConnected := false
	for ctx.Err() == nil {
		r.mu.Lock()
		founder := r.stored.Founder
		r.mu.Unlock()
		connected := h.Peer(founder).Connected
		if wasConnected && !connected {
			r.hurry()
		}
		wasConnected = connected
		r.sleep(ctx, busyInterval, nil)
	}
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
