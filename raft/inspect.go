package raft

import (
	"iter"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
)

// ID returns the node's number.
func (n *Node) ID() machine.NodeID { return n.id }

// Role returns the role of the node in its term.
func (n *Node) Role() Role { return n.role }

// Term returns the current term.
func (n *Node) Term() Term { return n.currentTerm }

// VotedFor returns the node that this node has voted for in Term, or None.
func (n *Node) VotedFor() machine.NodeID { return n.votedFor }

// Leader returns the leader of Term, or None if it is not known or has been
// silent.
func (n *Node) Leader() machine.NodeID { return n.leader }

// Commit returns the index up to which entries are known to be committed. The
// application has been told to apply them.
func (n *Node) Commit() Index { return n.commitIndex }

// Stable returns the index up to which a leader counts its own log as durable,
// or 0 if the node does not lead.
func (n *Node) Stable() Index {
	if n.lead == nil {
		return 0
	}
	return n.lead.stable
}

// Written returns the index up to which the log is written. The write may still
// be in flight. Only a leader has entries after this index.
func (n *Node) Written() Index { return n.written() }

// Last returns the index and the term of the last entry.
func (n *Node) Last() (Index, Term) { return n.log.last(), n.log.lastTerm() }

// Base returns the index and the term of the entry before the first one that
// the node has.
func (n *Node) Base() (Index, Term) { return n.log.base, n.log.baseTerm }

// Entries returns the entries after Base. They must not be changed.
func (n *Node) Entries() []Entry { return n.log.between(n.log.base+1, n.log.last()) }

// Snapshot returns the newest snapshot.
func (n *Node) Snapshot() SnapshotMeta { return n.snapshot }

// Incoming returns the snapshot that has arrived in part.
func (n *Node) Incoming() Incoming { return n.incoming }

// Votes returns the nodes that have voted for this candidate, in the order of
// their numbers.
func (n *Node) Votes() []machine.NodeID { return slices.Clone(n.votes) }

// Proposals returns the proposals of this node that wait for an answer.
func (n *Node) Proposals() []Proposal { return slices.Clone(n.proposals) }

// Start returns the index of the leader's first entry, or 0 if the node does
// not lead.
func (n *Node) Start() Index {
	if n.lead == nil {
		return 0
	}
	return n.lead.start
}

// Round returns the newest round in which the leader has asked whether it still
// leads.
func (n *Node) Round() uint64 {
	if n.lead == nil {
		return 0
	}
	return n.lead.reads.Round
}

// Followers returns what a leader knows of the other members, in the order of
// their numbers.
func (n *Node) Followers() iter.Seq[progress.Follower] {
	return func(yield func(progress.Follower) bool) {
		if n.lead == nil {
			return
		}
		for i := range n.lead.followers {
			if !yield(n.lead.followers[i].Clone()) {
				return
			}
		}
	}
}

// Transferring reports whether a leadership transfer is under way, and to which
// node. None means the first follower that answers that it has all entries.
func (n *Node) Transferring() (to machine.NodeID, ok bool) {
	if n.lead == nil {
		return None, false
	}
	return n.lead.transfer.to, n.lead.transfer.id != 0
}

// PendingRead is a read that waits at a leader.
type PendingRead struct {
	ID machine.RequestID
	// From is the node that has asked: the leader itself for its own clients.
	From machine.NodeID
	// Index must be committed, and Round answered by a quorum, before the read
	// is answered. Round is 0 if the read has no round yet.
	Index Index
	Round uint64
}

// Reads returns the reads that wait at a leader, in the order in which they came.
func (n *Node) Reads() []PendingRead {
	if n.lead == nil {
		return nil
	}
	reads := make([]PendingRead, len(n.lead.reads.Waiting))
	for i, r := range n.lead.reads.Waiting {
		reads[i] = PendingRead(r)
	}
	return reads
}

// Configuration returns the newest configuration in the log and its index, or
// that of Config and 0. Its slices must not be changed.
func (n *Node) Configuration() (Configuration, Index) {
	return n.members.Configuration, n.members.index
}

// Standing returns what keeps the node from taking part.
func (n *Node) Standing() Standing { return n.standing }

// Repairing reports whether the node may have lost storage, and does not vote.
func (n *Node) Repairing() bool { return n.standing.Repair != 0 }

// Readmitted returns the entry with which the node's repair ends, or 0 if it
// knows none.
func (n *Node) Readmitted() Index { return n.readmitted }

// Quiet reports whether the node has stopped its timers. See Config.Quiet.
func (n *Node) Quiet() bool { return n.quiet }

// Barrier returns the reading of the node's clock before which it would commit
// nothing as a leader. It is negative if the node has received no entry since
// it recovered: then the wait begins with its election.
func (n *Node) Barrier() time.Duration { return n.barrier }

// Duties is what a leader keeps besides its followers and reads.
type Duties struct {
	// Change is the request that waits for the final members, or 0.
	Change       machine.RequestID
	Readmissions []Readmission
	Reliance     Reliance
	Lease        Lease
	// Idle counts the quorum timeouts since the last work, with Config.Quiet.
	Idle int
}

// Duties returns those of a leader, and the zero value at other nodes.
func (n *Node) Duties() Duties {
	l := n.lead
	if l == nil {
		return Duties{}
	}
	return Duties{l.change, slices.Clone(l.readmissions), l.reliance, l.lease, int(l.idle)}
}
