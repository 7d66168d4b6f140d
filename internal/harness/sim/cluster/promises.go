package cluster

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/recovery/vr"
)

// backed reports whether a node's durable storage has the vote or the entries that a
// message claims. A later term supersedes any claim.
func (c *Cluster) backed(durable machine.Durable, to machine.NodeID, m machine.Message) bool {
	switch s := durable.(type) {
	case *raft.Storage:
		switch m := m.(type) {
		case raft.VoteRequest:
			return m.Pre || s.Term() >= m.Term
		case raft.VoteResponse:
			return m.Pre || !m.Granted || s.Term() > m.Term || s.Term() == m.Term && s.VotedFor() == to
		case raft.AppendResponse:
			return m.Rejected || s.Term() > m.Term || stored(s) >= m.Index
		}
	case *multipaxos.Storage:
		switch m := m.(type) {
		case multipaxos.Promise:
			return s.Promised().Compare(m.Ballot) >= 0
		case multipaxos.Accepted:
			return m.Last == m.After || stored(s) >= m.Last
		}
	case *vr.Storage:
		if m, ok := m.(vr.PrepareOK); ok && c.w.Setting("log") != "chain" { // a chain acknowledges commits
			return s.View() > m.View || stored(s) >= m.Op
		}
	}
	return true
}

// stored returns the last index in a log.
func stored(durable machine.Durable) (last uint64) {
	switch s := durable.(type) {
	case *raft.Storage:
		base, _ := s.Base()
		last = base + uint64(len(s.Entries()))
	case *multipaxos.Storage:
		last = max(s.Base(), s.Chosen())
		for _, v := range s.Votes() {
			last = max(last, v.First+uint64(len(v.Entries))-1)
		}
	case *vr.Storage:
		last = s.Stamp().Op
	}
	return last
}
