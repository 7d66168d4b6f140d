package raftmodel

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// MembersEntry returns an entry for Config.Disks and Config.Committed: a phase of
// the first change of a cluster.
func MembersEntry(term raft.Term, phase raft.Phase, from, to []replog.Member) raft.Entry {
	c := raft.Configuration{Phase: phase, Old: from, New: to}
	for _, m := range from {
		if _, stays := replog.Find(to, m.ID); !stays && phase == raft.Final {
			c.Gone = append(c.Gone, m.ID)
		}
	}
	return raft.Entry{Term: term, Kind: raft.Members, Data: c.Data()}
}

// DecodeConfiguration decodes the data of an entry that a node has made.
func DecodeConfiguration(data string) raft.Configuration {
	c, err := raft.DecodeConfiguration(data)
	if err != nil {
		panic(err) // a node has made it
	}
	return c
}

// OfKind returns the members of some kinds.
func OfKind(members []replog.Member, kinds ...replog.Kind) (ids []machine.NodeID) {
	for _, m := range members {
		if slices.Contains(kinds, m.Kind) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// isWitness reports whether a node knows that it is a witness.
func isWitness(n *raft.Node) bool {
	c, _ := n.Configuration()
	was, _ := replog.Find(c.Old, n.ID())
	is, _ := replog.Find(c.New, n.ID())
	return was.Kind == replog.Witness || is.Kind == replog.Witness || n.Snapshot().Bare
}

func hasWitnesses(n *raft.Node) bool {
	m := n.Membership()
	return len(OfKind(slices.Concat(m.Members, m.Outgoing), replog.Witness)) > 0
}

// committedIsDurable looks at the last committed entry. Logs match: a node that
// has it has all of them. What follows a joint configuration may have been
// committed by the final one.
func committedIsDurable(w *World, first []machine.NodeID) error {
	log := &w.History().Committed
	switch c := log.members; {
	case log.Len() == 0:
		return nil
	case c == nil:
		return majorityHolds(w, first)
	case c.Phase == raft.CatchingUp || c.Phase == raft.Joint && log.At(log.Len()).Kind == raft.Members:
		if err := majorityHolds(w, OfKind(c.Old, replog.Voter, replog.Witness)); err != nil || c.Phase == raft.CatchingUp {
			return err
		}
	}
	return majorityHolds(w, OfKind(log.members.New, replog.Voter, replog.Witness))
}

// majorityHolds counts a node under repair as one that has the entry, since it
// does not vote.
func majorityHolds(w *World, voting []machine.NodeID) error {
	committed := &w.History().Committed
	last, holders := committed.Len(), 0
	for _, id := range voting {
		s := StorageOf(w.Nodes[id-1])
		if log := StoredView(s); last <= s.Snapshot().Index || log.has(last, committed.At(last).Entry) || s.Standing().Repair != 0 {
			holders++
		}
	}
	if enough := QuorumSize(len(voting)); holders < enough {
		return fmt.Errorf("the entry at %d is committed, but is durable on only %d nodes, expected %d", last, holders, enough)
	}
	return nil
}

func removalIsCommitted(w *World) error {
	c := w.History().Committed.members
	for id, n := range w.Running() {
		if n.Standing().Removed && (c == nil || !slices.Contains(c.Gone, id)) {
			return fmt.Errorf("node %d has stopped, but its removal is not committed", id)
		}
	}
	return nil
}

// WithoutRemovedSleepers leaves out the nodes that were quiet when they missed their
// removal. They have no timer, and learn of it only when they are woken.
func WithoutRemovedSleepers(w *explore.World) *explore.World {
	c := (&World{w}).History().Committed.members
	return &explore.World{Ghost: w.Ghost, Nodes: slices.DeleteFunc(slices.Clone(w.Nodes), func(n *explore.Node) bool {
		return c != nil && slices.Contains(c.Gone, n.ID) && n.Up() && NodeOf(n).Quiet()
	})}
}

// changeRequest is the ID of all requests for Config.Changes.
const changeRequest = 1 << 21

// changeOffers returns Changes as requests to each node.
func (c *Config) changeOffers() (offers []explore.Offer) {
	for _, members := range c.Changes {
		for _, id := range c.nodes() {
			offers = append(offers, explore.Offer{Node: id, Request: machine.Request{ID: changeRequest, Op: raft.ChangeMembers{Members: members}}})
		}
	}
	return offers
}

// OffersChanges reports whether the clients of g ask for membership changes.
func OffersChanges(g *Ghost) bool { return g.changes != nil }

// withoutChanges returns a step without the answers to Config.Changes, of which
// clients know nothing.
func withoutChanges(step *explore.Step) *explore.Step {
	answers := func(r machine.Reply) bool { return r.ID == changeRequest }
	if !slices.ContainsFunc(step.Replies, answers) {
		return step
	}
	rest := *step
	rest.Replies = slices.DeleteFunc(slices.Clone(step.Replies), answers)
	return &rest
}
