package logrules

import (
	"bytes"
	"errors"
	"reflect"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Backed reports whether a node's durable storage has the vote or the entries that a
// message claims. A later term supersedes any claim. chain is Group.Chain.
func Backed(durable machine.Durable, to machine.NodeID, m machine.Message, chain bool) bool {
	switch s := durable.(type) {
	case *raft.Storage:
		switch m := m.(type) {
		case raft.VoteRequest:
			return m.Pre || s.Term() >= m.Term
		case raft.VoteResponse:
			return m.Pre || !m.Granted || s.Term() > m.Term || s.Term() == m.Term && s.VotedFor() == to
		case raft.AppendResponse:
			return m.Rejected || holds(s, uint64(m.Term), m.Index)
		}
	case *multipaxos.Storage:
		switch m := m.(type) {
		case multipaxos.Prepare:
			return s.Promised().Compare(m.Ballot) >= 0
		case multipaxos.Promise:
			return s.Promised().Compare(m.Ballot) >= 0
		case multipaxos.Accepted:
			return m.Last == m.After || holds(s, m.Ballot.Round, m.Last)
		}
	case *vr.Storage:
		switch m := m.(type) {
		case vr.StartViewChange:
			return s.View() >= m.View
		case vr.DoViewChange:
			return s.View() >= m.View
		case vr.PrepareOK:
			return chain || holds(s, m.View, m.Op) // a chain acknowledges commits
		case vr.Prepare:
			return !chain || holds(s, m.View, m.After+uint64(len(m.Entries)))
		case vr.NewState:
			return !chain || s.View() > m.View || s.Stamp().Op >= m.After+uint64(len(m.Entries))
		}
	}
	return true
}

// holds reports whether a storage has an entry at an index that counts in a term, or has a later term.
func holds(durable machine.Durable, term, index uint64) bool {
	switch s := durable.(type) {
	case *raft.Storage:
		base, _ := s.Base()
		return uint64(s.Term()) > term || uint64(s.Term()) == term && base+uint64(len(s.Entries())) >= index
	case *multipaxos.Storage:
		return s.Chosen() >= index || slices.ContainsFunc(s.Votes(), func(v multipaxos.Votes) bool {
			return v.Ballot.Round >= term && v.First <= index && index < v.First+uint64(len(v.Entries))
		})
	case *vr.Storage:
		return s.View() > term || s.Stamp().Normal == term && s.Stamp().Op >= index
	}
	return false
}

// checkStorage checks that a node without writes in flight has in memory what it has on disk.
func (n *Node) checkStorage(in machine.Input, m replog.Node, out *machine.Output) {
	if p, ok := in.(machine.Persisted); ok {
		n.persisted = p.Seq
		if p.Seq == max(n.unusual, 1) && n.summaries < maxSummaries {
			n.checkSummary()
		}
	}
	if len(out.Records) > 0 {
		n.written = out.Seq
		if !isRoutine(out.Records[0]) {
			n.unusual = out.Seq
		}
	}
	if n.persisted < n.written {
		return
	}
	switch s := n.durable.(type) {
	case *raft.Storage:
		m := m.(*raft.Node)
		base, _ := s.Base()
		compare(n, "term", m.Term(), s.Term())
		compare(n, "vote", m.VotedFor(), s.VotedFor())
		compare(n, "last index", m.Written(), base+uint64(len(s.Entries())))
		compare(n, "snapshot", m.Snapshot(), s.Snapshot())
		compare(n, "incoming snapshot", m.Incoming(), s.Incoming())
		if s.Term() > 0 { // or else the recovery may have written it, which is no step
			compare(n, "standing", m.Standing(), s.Standing())
		}
	case *multipaxos.Storage:
		m := m.(*multipaxos.Node)
		compare(n, "promise", m.Promised(), s.Promised())
		compare(n, "base", m.Base(), s.Base())
		compare(n, "snapshot", m.Snapshot(), s.Snapshot())
		compare(n, "snapshot's roster", m.SnapshotRoster(), s.SnapshotRoster())
		compare(n, "incoming snapshot", m.Incoming(), s.Incoming())
		if s.Promised().Round > 0 { // it is written with the first promise
			compare(n, "life", m.Life(), s.Life())
		}
	case *vr.Storage:
		compare(n, "view", n.last.term, s.View())
	}
}

func compare[T comparable](n *Node, what string, memory, disk T) {
	if memory != disk {
		n.failf("memory matches the disk", "has the %s %#v, but has stored %#v", what, memory, disk)
	}
}

// maxSummaries bounds the cost of checkSummary for one incarnation.
const maxSummaries = 16

// checkSummary checks that the records of a rewritten log would add up to the same storage.
func (n *Node) checkSummary() {
	rebuilt := reflect.New(reflect.TypeOf(n.durable).Elem()).Interface().(machine.Durable)
	var err error
	for _, r := range n.durable.(machine.Summarized).Records() {
		err = errors.Join(err, rebuilt.Add(r))
	}
	n.summaries++
	if err != nil || !bytes.Equal(rebuilt.AppendTo(nil), n.durable.AppendTo(nil)) {
		n.failf("a restart keeps what was durable", "would rewrite its log with records that add up to another storage (error: %v)", err)
	}
}

// isRoutine reports whether a record only adds entries or compacts them.
func isRoutine(r machine.Record) bool {
	switch r.(type) {
	case raft.Append, raft.Compact, multipaxos.Voted, multipaxos.Compact, vr.Logged, vr.Checkpoint:
		return true
	}
	return false
}
