package raft

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
)

// A witness has the terms of the entries and the members, but no commands. It
// refuses its vote to a shorter log like any other node. So if only the leader
// and a witness have an entry, the cluster waits for that leader, and does not
// lose the entry (R36 in mutants/scenarios.md). To keep that rare, a witness is
// sent only committed entries as long as the voters alone make a quorum.

// Reliance says whether a leader needs its witnesses to commit.
type Reliance struct {
	On bool
	// Due is the entry that a quorum of voters must have at the end of this
	// election timeout, or else the leader relies on witnesses in the next one.
	Due Index
}

func (n *Node) isWitness(id machine.NodeID) bool { return slices.Contains(n.members.witnesses, id) }

// firstReliance returns the reliance of a candidate that has won. If it has
// needed a witness for that, it does not wait for the other voters.
func (n *Node) firstReliance() Reliance {
	if len(n.members.witnesses) == 0 {
		return Reliance{}
	}
	voted := func(id machine.NodeID) bool { return slices.Contains(n.votes, id) && !n.isWitness(id) }
	return Reliance{!n.quorum().Holds(voted), n.log.last() + 1}
}

// nextReliance returns the reliance of a leader after an election timeout.
func (n *Node) nextReliance() Reliance {
	if len(n.members.witnesses) == 0 {
		return Reliance{}
	}
	keepsUp := func(id machine.NodeID) bool {
		f := n.lead.follower(id)
		return f == nil || f.Match >= n.lead.reliance.Due && !n.isWitness(id)
	}
	return Reliance{!n.quorum().Holds(keepsUp), n.lead.written}
}

// sendable returns the last entry that a follower may be sent. A witness
// gets nothing that the leader could lose in a crash: it would then refuse its
// vote to that node, which may be the only voter left.
func (n *Node) sendable(f *progress.Follower) Index {
	switch {
	case !n.isWitness(f.ID):
		return n.lead.written
	case n.lead.reliance.On:
		return n.lead.stable
	default:
		return n.commitIndex
	}
}

// sendToWitness sends entries without their commands. The commit index is told
// only after the entry from which the node knows that it is a witness, and must
// apply nothing.
func (n *Node) sendToWitness(to machine.NodeID, prev Index, entries []Entry, out *machine.Output) {
	m := AppendRequest{Term: n.currentTerm, PrevIndex: prev, PrevTerm: n.log.term(prev), Entries: slices.Clone(entries)}
	for i, e := range entries {
		if e.Kind == Command {
			m.Entries[i] = Entry{Term: e.Term, Kind: Withheld}
		}
	}
	if prev >= n.members.index {
		m.Commit = n.commitIndex
	}
	n.send(to, m, out)
}

// commitAsWitness raises the commit index. No application takes snapshots at a
// witness, so it drops committed entries by itself.
func (n *Node) commitAsWitness(index Index, out *machine.Output) {
	n.commitIndex = index
	if index-n.snapshot.Index > n.config.TrailingEntries {
		n.snapshot = n.snapshotAt(index).bare()
		n.log.compact(index)
		out.Records = append(out.Records, Compact{n.snapshot, index})
	}
}

func (s SnapshotMeta) bare() SnapshotMeta {
	s.Size, s.Handle, s.Bare = 0, 0, true
	return s
}

// lacksData reports whether commands were withheld from this storage.
func (s *Storage) lacksData() bool {
	return s.snapshot.Bare || slices.ContainsFunc(s.log.entries, func(e Entry) bool { return e.Kind == Withheld })
}
