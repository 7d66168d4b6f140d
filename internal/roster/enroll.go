package roster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Start has the fields of host.Config that a named node finds out by itself.
type Start struct {
	ID    machine.NodeID
	Peers map[machine.NodeID]string
	Join  bool
}

// enrollment is the decision of an empty node.
type enrollment struct {
	// waits is why the node cannot start yet. If it is "", start is valid.
	waits string
	start Start
	// proposal, if not nil, replaces that on the node's card.
	proposal []machine.NodeID
}

func wait(format string, args ...any) enrollment {
	return enrollment{waits: fmt.Sprintf(format, args...)}
}

// unknownAddress stands for that of an initial member which does not respond.
// No node listens there.
const unknownAddress = "0.0.0.0:0"

// enroll decides what a node with an empty data directory does.
func enroll(self card, s survey, joinOnly bool) enrollment {
	if twins := where(s.cards, func(c card) bool { return c.Name == self.Name }); len(twins) > 0 {
		return enrollment{waits: sameName(self, twins[0])}
	}
	members := where(s.cards, func(c card) bool { return c.Cluster.exists() && !c.Cluster.superseded(s.cards) })
	switch {
	case len(members) > 0:
	case slices.Contains(self.Met.Nodes, self.ID): // it has agreed to found that cluster
		return resume(self, self.Met, s)
	case joinOnly:
		return wait("no member responds, and this node must not found a cluster (flag -join-only)")
	default:
		return found(self, s)
	}
	existing := members[0].Cluster
	if others := where(members, func(c card) bool { return !c.Cluster.equal(existing) }); len(others) > 0 {
		return enrollment{waits: twoClusters(members[0], others[0])}
	}
	if !slices.Contains(existing.Nodes, self.ID) {
		return enrollment{start: Start{ID: self.ID, Peers: addresses(append(members, self)), Join: true}}
	}
	// Another founder was the first to see that all agree.
	return resume(self, existing, s)
}

// resume starts a node that belongs to a cluster. A founder lists all initial
// members, because a host takes them from Peers until a start has succeeded.
func resume(self card, c cluster, s survey) enrollment {
	peers := addresses([]card{self})
	if c.Origin == "" && slices.Contains(c.Nodes, self.ID) {
		known := addresses(where(s.cards, func(other card) bool { return !other.Cluster.exists() || other.Cluster.equal(c) }))
		for _, id := range c.Nodes {
			peers[id] = cmp.Or(peers[id], known[id], unknownAddress)
		}
	}
	return enrollment{start: Start{ID: self.ID, Peers: peers}}
}

// found decides for a node that reaches no cluster. It takes two rounds, because
// a founder that was empty when it responded may have founded a cluster since.
// That cannot be a different cluster than the one that it has last proposed.
func found(self card, s survey) enrollment {
	all := append(slices.Clone(s.cards), self)
	witnesses := where(all, func(c card) bool { return c.Met.exists() })
	switch {
	case len(witnesses) > 0:
		return wait("no member responds, but the node %q has met one: start a member, or empty that node's data directory to found a new cluster", witnesses[0].Name)
	case s.blind:
		return wait("a lookup of the seeds has failed, and none has had an answer, so a cluster may exist: repair the lookup, or correct the seeds")
	case len(s.mute) > 0:
		return wait("the node at %s may have data, but has no name or does not respond: all nodes need names", s.mute[0])
	case !slices.Contains(self.Founders, self.Name):
		return wait("no member responds, and this node is not among the founders %q", self.Founders)
	}
	var founders []card
	var proposal []machine.NodeID
	for _, name := range self.Founders {
		named := where(all, func(c card) bool { return c.Name == name })
		switch {
		case len(named) == 0:
			return wait("the founder %q does not respond, and a new cluster needs all of %q", name, self.Founders)
		case len(named) > 1:
			return enrollment{waits: sameName(named[0], named[1])}
		case !slices.Equal(named[0].Founders, self.Founders):
			return wait("the founders are %q here and %q at node %q: make them equal", self.Founders, named[0].Founders, name)
		}
		founders, proposal = append(founders, named[0]), append(proposal, named[0].ID)
	}
	slices.Sort(proposal)
	for _, f := range founders {
		if !slices.Equal(f.Proposal, proposal) {
			return enrollment{waits: fmt.Sprintf("the founder %q has not reached all founders yet", f.Name), proposal: proposal}
		}
	}
	return enrollment{start: Start{ID: self.ID, Peers: addresses(founders)}}
}

// precedingTwin returns a node that has restored the same backup as a cluster of its
// own, and has either started it, or has a lower name.
func precedingTwin(self card, cards []card) (card, bool) {
	for _, c := range cards {
		if c.Cluster.twin(self.Cluster) && (!c.Untried || c.Name < self.Name) {
			return c, true
		}
	}
	return card{}, false
}

// silentFounder returns the name of a founder that does not respond, or "".
func silentFounder(self card, cards []card) string {
	for _, name := range self.Founders {
		if name != self.Name && !slices.ContainsFunc(cards, func(c card) bool { return c.Name == name }) {
			return name
		}
	}
	return ""
}

func addresses(cards []card) map[machine.NodeID]string {
	peers := map[machine.NodeID]string{}
	for _, c := range cards {
		peers[c.ID] = c.Address
	}
	return peers
}
