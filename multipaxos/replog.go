package multipaxos

import (
	"iter"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Protocol is a replog.Protocol, and Node its replog.Node: those who need a
// replicated log can use Multi-Paxos without knowing it. This file translates.
// What the contract calls a term is the round of a ballot.
var (
	_ replog.Changeable     = (*Protocol)(nil)
	_ replog.ChangeableNode = (*Node)(nil)
	_ machine.Leaseholder   = (*Node)(nil)
	_ replog.Committed      = ApplyEntries{}
	_ replog.Restored       = RestoreSnapshot{}
)

// Codec returns a Codec.
func (p *Protocol) Codec() machine.Codec { return Codec{} }

// Propose returns the request Propose.
func (p *Protocol) Propose(data string) machine.Op { return Propose{data} }

// ReadIndex returns the request Read.
func (p *Protocol) ReadIndex() machine.Op { return Read{} }

// TakeSnapshot returns the request TakeSnapshot.
func (p *Protocol) TakeSnapshot(s machine.Blob) machine.Op { return TakeSnapshot{s} }

// ReplaceSnapshot returns the request ReplaceSnapshot.
func (p *Protocol) ReplaceSnapshot(s machine.Blob) machine.Op { return ReplaceSnapshot{s} }

// TransferLeadership returns the request TransferLeadership.
func (p *Protocol) TransferLeadership(to machine.NodeID) machine.Op { return TransferLeadership{to} }

// Change returns the request Change. The quorums of the members are majorities.
func (p *Protocol) Change(members []replog.Member) machine.Op {
	return Change{Members: slices.Clone(members)}
}

// Survive returns the records of own with the highest vote for each slot that any
// of the nodes has. What is chosen is among them, unless only lost nodes had voted
// for it. What comes after a slot without any vote is left out: it would be applied
// without what was before it. Rosters become no-ops: the members are those of
// Config again.
func (p *Protocol) Survive(own machine.Durable, others []machine.Durable) ([]machine.Record, error) {
	s := own.Clone().(*Storage)
	for i, other := range others {
		o := other.(*Storage)
		if o.log.base > s.chosen { // and what came before its base is known by its snapshot only
			return nil, &replog.BehindError{Other: i}
		}
		if o.promised.Compare(s.promised) > 0 {
			s.promised = o.promised
		}
		for _, v := range o.log.all() {
			s.log.merge(v.after(s.chosen))
		}
	}
	s.log.truncate(s.log.complete(s.chosen))
	s.life, s.roster = 0, ""
	s.log.entries = slices.Clone(s.log.entries) // own shares them
	for i, e := range s.log.entries {
		if e.IsRoster() {
			s.log.entries[i] = Entry{}
		}
	}
	return s.Records(), nil
}

// Membership returns the members of the newest roster that the node knows to be
// chosen. A leader also shows the nodes that it is adding, as learners.
func (n *Node) Membership() replog.Membership {
	m := replog.Membership{Index: n.roster.Index, Members: n.roster.Members, Changing: n.changing(), Removed: n.removed}
	if m.Changing {
		m.Outgoing = n.roster.Outgoing
	}
	if l := n.lead; l != nil && (l.change.id != 0 || l.stop != 0) {
		m.Members, m.Changing = l.members, true
	}
	return m
}

// PossibleRosters is for Tenet's own services. It returns the last roster that the
// node knows to be chosen, and the later ones for which it has voted. The other
// nodes may have moved on to one of those.
func (n *Node) PossibleRosters(private.Key) []*Roster {
	rosters := []*Roster{n.roster}
	for slot := max(n.chosen, n.log.base) + 1; slot <= n.log.last(); slot++ {
		entry := n.log.between(slot, slot)[0]
		if !entry.IsRoster() {
			continue
		}
		if roster, err := DecodeRoster(entry.Data); err == nil { // or else it is never adopted
			rosters = append(rosters, roster)
		}
	}
	return rosters
}

// Reign returns the leader, and the round of the promised ballot.
func (n *Node) Reign() (leader machine.NodeID, term uint64) { return n.leader, n.promised.Round }

// State returns what the node knows, in terms that all replicated logs share.
// Last is the slot up to which the node has a vote for every slot.
func (n *Node) State() replog.State {
	last := n.log.complete(n.chosen)
	s := replog.State{
		Role: [...]string{"follower", "precandidate", "candidate", "leader"}[n.role], Leader: n.leader, Term: n.promised.Round,
		Committed: n.chosen, Last: last, LastTerm: n.log.ballot(last).Round, Snapshot: n.snapshot,
	}
	for f := range n.Followers() {
		s.Followers = append(s.Followers, replog.Follower{ID: f.ID, State: f.Sending.String(), Match: f.Match, Lost: f.Lost})
	}
	return s
}

// Committed yields the entries, with the requests that wait for them.
func (c ApplyEntries) Committed() iter.Seq[replog.Entry] {
	return func(yield func(replog.Entry) bool) {
		requests := c.Requests
		for i := range c.Entries {
			e := replog.Entry{Index: c.First + Index(i), Data: c.Entries[i].Data}
			if c.Entries[i].Ballot.Round == 0 {
				e.Data, e.Internal = "", true
			}
			if len(requests) > 0 && requests[0].Index == e.Index {
				e.Request, requests = requests[0].ID, requests[1:]
			}
			if !yield(e) {
				return
			}
		}
	}
}

// Restored names the bytes of the snapshot.
func (c RestoreSnapshot) Restored() machine.Blob { return c.Snapshot }

// Answer says that the command has no effect.
func (NotApplied) Answer() replog.Answer { return replog.Answer{Outcome: replog.Nothing} }

// Answer says that the outcome is unknown.
func (Unknown) Answer() replog.Answer { return replog.Answer{} }

// Answer has the index of the read.
func (r ReadAt) Answer() replog.Answer { return replog.Answer{Outcome: replog.Done, Index: r.Index} }

// Answer says that there is no answer to the read.
func (ReadFailed) Answer() replog.Answer { return replog.Answer{Outcome: replog.Nothing} }

// Answer says that the snapshot is taken.
func (r SnapshotTaken) Answer() replog.Answer {
	return replog.Answer{Outcome: replog.Done, Index: r.Index}
}

// Answer says that the node no longer leads.
func (LeadershipTransferred) Answer() replog.Answer { return replog.Answer{Outcome: replog.Done} }

// Answer says that the node continues to lead.
func (TransferFailed) Answer() replog.Answer { return replog.Answer{Outcome: replog.Nothing} }

// Answer says that the members have changed.
func (Changed) Answer() replog.Answer { return replog.Answer{Outcome: replog.Done} }
