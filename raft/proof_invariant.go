//go:build proof

package raft

// The coupling invariants, which tie a node and its storage to the rules.

import (
	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
)

func (s *Storage) invariant(id machine.NodeID) {
	s.log.isWellFormed(s.snapshot)
	s.log.descends(s.log.end())
	s.snapshot.hasConfig()
	s.image().isOnDisk(id)
}

func (n *Node) invariant() {
	n.isWellFormed()
	n.log.descends(n.writtenEnd())
	n.snapshot.hasConfig()
	n.hasMembers()
	n.view().invariant()
	n.countsVotes()
	if n.lead == nil {
		return
	}
	proof.Assert("a leader counts only its durable entries", n.lead.stable <= n.lead.written && n.isAckedBy(n.id, n.lead.stable))
	proof.Assert("a leader counts few idle timeouts", n.lead.idle <= idleTimeouts)
	n.unwrittenAreOwn()
	n.knows(n.lead.followers)
	n.readsWait()
}

// knows is true of what a leader has noted about its followers.
func (n *Node) knows(followers []progress.Follower) {
	proof.Each(0, len(followers), func(i int) {
		f := &followers[i]
		n.tracks(f)
		n.hasMatch(f)
		n.hasRound(f)
	})
}

// isWellFormed is the part of the invariant that does not mention the rules.
func (n *Node) isWellFormed() {
	proof.Assert("the node has an ID and no lease", n.id != None && n.config.hasNoLeases() && n.barrier == 0)
	proof.Assert("a node that is removed or under repair follows", n.role == Follower || n.standing == Standing{} && n.readmitted == 0)
	proof.Assert("only a node under repair is readmitted", n.readmitted == 0 || n.standing.Repair != 0)
	proof.Assert("exactly a leader has a leadership", n.role <= Leader && (n.role == Leader) == (n.lead != nil))
	proof.Assert("a candidate or leader has voted for itself", n.role < Candidate || n.currentTerm > 0 && n.votedFor == n.id)
	issued, durable := n.journal.Counts()
	proof.Assert("each batch in flight has a meaning", durable <= issued && uint64(issued-durable) == uint64(len(n.batches)))
	n.log.isWellFormed(n.snapshot)
	proof.Assert("the commit index is in the written log",
		n.snapshot.Index <= n.commitIndex && n.commitIndex <= n.writtenEnd() && n.writtenEnd() <= n.log.end())
}

func (n *Node) countsVotes() {
	if n.role == Candidate {
		proof.Each(0, len(n.votes), func(i int) {
			proof.Assert("a candidate counts only votes of its term", n.hasVoteOf(n.votes[i]))
		})
	}
}

func (n *Node) hasVoteOf(id machine.NodeID) bool {
	return view{id: n.id, term: n.currentTerm}.hasVoteOf(id)
}

func (n *Node) isAckedBy(id machine.NodeID, i Index) bool {
	return view{term: n.currentTerm}.isAckedBy(id, i)
}

func (n *Node) unwrittenAreOwn() {
	proof.Each(n.lead.written-n.log.base, Index(len(n.log.entries)), func(k Index) {
		e := n.log.entries[k]
		proof.Assert("unwritten entries have the leader's term", e.Term == n.currentTerm)
		proof.Assert("only the last configuration is unwritten", e.Kind != Members || n.log.base+1+k == n.members.index)
	})
}

func (n *Node) tracks(f *progress.Follower) {
	proof.Assert("a follower's progress is well formed, and in the written log", f.Next <= n.lead.written+1 &&
		f.State <= progress.Snapshot && (f.State == progress.Snapshot || f.Next > 0) && f.Inflight.InBounds())
}

func (n *Node) hasMatch(f *progress.Follower) {
	proof.Assert("a follower has acknowledged its match index", f.Match <= n.lead.written && n.isAckedBy(f.ID, f.Match))
}

func (n *Node) hasRound(f *progress.Follower) {
	proof.Assert("a follower has responded to its round", proof.Holds(`Echoed($1, $2, $3)`, f.ID, n.currentTerm, f.Round))
}

func (n *Node) readsWait() {
	reads := &n.lead.reads
	proof.Each(0, len(reads.Waiting), func(i int) {
		r := reads.Waiting[i]
		proof.Assert("a read waits for a round after its arrival",
			proof.Holds(`<<$1, $2, $3, $4>> \in waiting`, readOf(r.From, r.ID), n.currentTerm, r.Index, arrival(r, reads.Round)))
	})
}

// arrival returns the round in which a read arrived.
func arrival(r pending.Read, current uint64) uint64 {
	if r.Round == 0 {
		return current
	}
	return r.Round - 1
}

// readOf names a read by the node of its client and its ID.
func readOf(node machine.NodeID, id machine.RequestID) proof.Atom {
	return proof.Name([2]uint64{uint64(node), uint64(id)})
}
