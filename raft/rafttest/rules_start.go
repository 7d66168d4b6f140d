package rafttest

import (
	"slices"

	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// prehistory returns rule applications that lead from empty disks to those of
// an initial world. In each term, the node with the most entries of that term
// is elected, and replicates them. It returns false if such a node lacks the
// votes of a majority, or if a log begins with a change of the members.
func prehistory(w *raftmodel.World, joint bool) ([]rules.Application, bool) {
	m := mapping{joint: joint}
	committed := &w.History().Committed
	logs, lastTerm := make([][]raft.Entry, len(w.Nodes)), raft.Term(0)
	for k, n := range w.Nodes {
		s := raftmodel.StorageOf(n)
		base, _ := s.Base()
		for i := range base {
			logs[k] = append(logs[k], committed.At(i+1).Entry)
		}
		logs[k], lastTerm = append(logs[k], s.Entries()...), max(lastTerm, s.Term())
		if len(logs[k]) > 0 && logs[k][0].Kind == raft.Members {
			return nil, false
		}
	}
	// end returns the index and term of the last entry up to term t of a node.
	end := func(id machine.NodeID, t raft.Term) (i raft.Index, term raft.Term) {
		for _, e := range logs[id-1] {
			if e.Term <= t {
				i, term = i+1, e.Term
			}
		}
		return i, term
	}
	for t := raft.Term(1); t <= lastTerm; t++ {
		present := slices.DeleteFunc(raftmodel.First(len(logs)), func(id machine.NodeID) bool { return raftmodel.StorageOf(w.Nodes[id-1]).Term() < t })
		leader, last := raft.None, raft.Index(0)
		for _, id := range present {
			if i, term := end(id, t); term == t && i > last {
				leader, last = id, i
			}
		}
		for _, id := range present {
			if id == leader {
				m.do("Campaign", id, t)
			} else {
				m.do("AdvanceTerm", id, t)
			}
			m.do("SyncTerm", id, t)
		}
		if leader == raft.None {
			continue
		}
		prev, prevTerm := end(leader, t-1)
		m.do("RequestVotes", leader, t, prev, prevTerm)
		var voters, holders []machine.NodeID
		for _, id := range present {
			if i, term := end(id, t-1); term < prevTerm || term == prevTerm && i <= prev {
				voters = append(voters, id)
				m.do("Vote", id, t, leader)
			}
		}
		if len(voters) < raftmodel.QuorumSize(len(logs)) {
			return nil, false
		}
		m.do("BecomeLeader", leader, voters)
		for i := prev; i < last; i++ {
			m.appendEntry(leader, i+1, logs[leader-1][i])
		}
		for _, id := range present {
			if i, term := end(id, t); term == t {
				m.do("SyncEntries", id, prev, i)
				m.do("Acknowledge", id, t, i)
				if i >= committed.Len() {
					holders = append(holders, id)
				}
			}
		}
		if i := committed.Len(); i > 0 && committed.At(i).Term == t {
			m.do("Commit", leader, i, holders)
		}
		for _, id := range present {
			m.do("Crash", id)
		}
	}
	for _, n := range w.Nodes {
		m.do("SyncSnapshot", n.ID, raftmodel.StorageOf(n).Snapshot().Index)
		m.do("Crash", n.ID)
	}
	return m.all, true
}
