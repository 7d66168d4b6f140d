package raft

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Protocol is a replog.Protocol, and Node its replog.Node: those who need a
// replicated log can use Raft without knowing it. This file translates.
var (
	_ replog.Changeable     = (*Protocol)(nil)
	_ replog.ChangeableNode = (*Node)(nil)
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
func (p *Protocol) TakeSnapshot(s machine.Blob) machine.Op {
	return TakeSnapshot{Index: s.Index, Size: s.Size, Handle: s.Handle}
}

// ReplaceSnapshot returns the request ReplaceSnapshot.
func (p *Protocol) ReplaceSnapshot(s machine.Blob) machine.Op {
	return ReplaceSnapshot{Index: s.Index, Size: s.Size, Handle: s.Handle}
}

// TransferLeadership returns the request TransferLeadership.
func (p *Protocol) TransferLeadership(to machine.NodeID) machine.Op { return TransferLeadership{to} }

// Change returns the request ChangeMembers.
func (p *Protocol) Change(members []replog.Member) machine.Op { return ChangeMembers{members} }

// Seed returns the records of a node that begins with a snapshot. The members
// are those of Config.
func (p *Protocol) Seed(s machine.Blob, term uint64) []machine.Record {
	return []machine.Record{
		HardState{Term: Term(term)},
		Install{SnapshotMeta{Index: s.Index, Term: Term(term), Size: s.Size, Handle: s.Handle}},
	}
}

// ErrWitness means that a node cannot go on alone, because a witness knows of
// entries whose commands it does not have.
var ErrWitness = errors.New("a witness has no commands")

// Survive returns the records of own, unless another node has a newer log. They
// name no members: those of Config count when the node recovers. If a witness has
// the newest log, committed entries may be lost, and the error is ErrWitness. To
// go on all the same, leave the witness out.
func (p *Protocol) Survive(own machine.Durable, others []machine.Durable) ([]machine.Record, error) {
	s := *own.(*Storage)
	var lost error
	if s.lacksData() {
		return nil, fmt.Errorf("raft: this node cannot continue alone: %w", ErrWitness)
	}
	for i, other := range others {
		if o := other.(*Storage); o.log.lastTerm() > s.log.lastTerm() || o.log.lastTerm() == s.log.lastTerm() && o.log.last() > s.log.last() {
			if !o.lacksData() {
				return nil, &replog.BehindError{Other: i}
			}
			lost = fmt.Errorf("raft: the log ends at %d:%d here, and at %d:%d at a witness: %w; omit the witness to continue without these entries",
				s.log.last(), s.log.lastTerm(), o.log.last(), o.log.lastTerm(), ErrWitness)
		}
	}
	if lost != nil {
		return nil, lost
	}
	s.standing, s.snapshot.Members, s.snapshot.MembersIndex = Standing{}, "", 0
	s.log.entries = slices.Clone(s.log.entries)
	for i, e := range s.log.entries {
		if e.Kind == Members {
			s.log.entries[i] = Entry{Term: e.Term, Kind: NoOp}
		}
	}
	return s.Records(), nil
}

// Membership returns the newest members in the node's log.
func (n *Node) Membership() replog.Membership {
	m := n.members
	is := replog.Membership{Index: m.index, Members: m.all, Changing: m.Phase != Final || m.index > n.commitIndex, Removed: n.standing.Removed}
	if m.Phase == Joint {
		is.Members, is.Outgoing = m.New, m.Old
	}
	return is
}

// Reign returns Leader and Term.
func (n *Node) Reign() (leader machine.NodeID, term uint64) { return n.leader, uint64(n.currentTerm) }

// State returns what the node knows, in terms that all replicated logs share.
func (n *Node) State() replog.State {
	s := replog.State{
		Role: n.role.String(), Leader: n.leader, Term: uint64(n.currentTerm),
		Committed: n.commitIndex, Last: n.log.last(), LastTerm: uint64(n.log.lastTerm()), Snapshot: n.snapshot.blob(),
	}
	for f := range n.Followers() {
		s.Followers = append(s.Followers, replog.Follower{ID: f.ID, State: f.State.String(), Match: f.Match, Lost: f.Lost})
	}
	return s
}

// Committed yields the entries, with the requests that wait for them.
func (c ApplyEntries) Committed() iter.Seq[replog.Entry] {
	return func(yield func(replog.Entry) bool) {
		requests := c.Requests
		for i := range c.Entries {
			e := replog.Entry{Index: c.First + Index(i), Data: c.Entries[i].Data, Internal: c.Entries[i].Kind != Command}
			if e.Internal {
				e.Data = ""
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
func (c RestoreSnapshot) Restored() machine.Blob { return c.Snapshot.blob() }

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

// Answer says that the members are committed.
func (r MembersChanged) Answer() replog.Answer {
	return replog.Answer{Outcome: replog.Done, Index: r.Index}
}
