package multipaxos

import (
	"iter"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// ID returns the node's number.
func (n *Node) ID() machine.NodeID { return n.id }

// Role returns what the node does besides voting.
func (n *Node) Role() Role { return n.role }

// Promised returns the ballot below which the node takes part in none.
func (n *Node) Promised() paxos.Ballot { return n.promised }

// Leader returns the leader of the promised ballot, or None if it is not known or
// has been silent.
func (n *Node) Leader() machine.NodeID { return n.leader }

// Chosen returns the slot up to which the node knows what is chosen. The
// application has been told to apply these entries.
func (n *Node) Chosen() Index { return n.chosen }

// Base returns the slot after which the node has votes.
func (n *Node) Base() Index { return n.log.base }

// Last returns the last slot for which the node has a vote, or the leader has a
// proposal.
func (n *Node) Last() Index { return n.log.last() }

// Written returns the slot up to which the votes are written. The write may still
// be in flight. Only a leader has entries after this slot.
func (n *Node) Written() Index {
	if n.lead == nil || n.lead.stop != 0 {
		return n.log.last()
	}
	return n.lead.written
}

// Stable returns the slot up to which a leader counts its own votes, or 0 if the
// node does not lead.
func (n *Node) Stable() Index {
	if n.lead == nil {
		return 0
	}
	return n.lead.stable
}

// Votes returns the votes for the slots after Base, in order. They must not be
// changed.
func (n *Node) Votes() []Votes { return n.log.all() }

// Highest returns the highest votes that phase 1 has found so far for the slots
// after Chosen, in order. They must not be changed.
func (n *Node) Highest() []Votes { return n.highest.all() }

// Answers returns the nodes that support the next ballot of this node, while it is
// Canvassing, or have promised its ballot, while it is Preparing.
func (n *Node) Answers() []machine.NodeID { return n.roster.nodes.Nodes(n.answers) }

// Snapshot returns the newest snapshot. Its Index is 0 if there is none.
func (n *Node) Snapshot() machine.Blob { return n.snapshot }

// Incoming returns the snapshot that has arrived in part.
func (n *Node) Incoming() Incoming { return n.incoming }

// Proposals returns the proposals of this node that wait for an answer.
func (n *Node) Proposals() []Proposal { return slices.Clone(n.proposals) }

// Start returns the last slot for which phase 1 has found something, or 0 if the
// node does not lead.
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

// Accepted returns the acceptors whose votes in its ballot a leader has counted
// for a slot after Chosen.
func (n *Node) Accepted(i Index) []machine.NodeID {
	if n.lead == nil {
		return nil
	}
	return n.roster.nodes.Nodes(n.lead.tally.of(i))
}

// Progress is what a leader knows of another node.
type Progress struct {
	ID machine.NodeID
	// Sending says what the leader sends to it.
	Sending Sending
	// Match is the slot up to which it has accepted everything in the leader's
	// ballot, as far as the leader knows.
	Match Index
	// Next is the next slot to send, or 0 if Sending is not Replicate.
	Next Index
	// Round is the newest round that it has answered.
	Round uint64
	// Offset is the next byte of the snapshot to send, while Sending is Snapshot.
	Offset uint64
	// Told is the last value of Chosen that it was sent.
	Told Index
	// Late says that, at the last heartbeat, entries were on their way to it, of
	// which it has accepted none since.
	Late bool
	// Paused says that a chunk of a snapshot is on its way, and Stalled that it was
	// already on its way at the last quorum timeout.
	Paused, Stalled bool
	// Active says that it has answered since the last quorum timeout.
	Active bool
	// Lost says that it lacks entries that it had accepted: its storage was lost,
	// or an old answer came late.
	Lost bool
	// Life is that of its answers. If they do not count, Goal is the slot with which
	// it has caught up.
	Life uint64
	Goal Index
}

func (f *follower) progress() Progress {
	return Progress{
		ID: f.id, Sending: f.sending, Match: f.match, Next: f.next, Round: f.round, Offset: f.offset, Told: f.told,
		Late: f.late, Paused: f.paused, Stalled: f.stalled, Active: f.active, Lost: f.lost, Life: f.life, Goal: f.goal,
	}
}

// Followers returns what a leader knows of the other nodes, in the order of their
// numbers.
func (n *Node) Followers() iter.Seq[Progress] {
	return func(yield func(Progress) bool) {
		if n.lead == nil {
			return
		}
		for _, f := range n.lead.followers {
			if !yield(f.progress()) {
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
	// Index must be chosen, and Round answered by a quorum, before the read is
	// answered. Round is 0 if the read has no round yet.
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

// Roster returns the roster of the slots after Chosen.
func (n *Node) Roster() *Roster { return n.roster }

// SnapshotRoster returns the encoded roster of the snapshot, "" for the first one.
func (n *Node) SnapshotRoster() string { return n.snapshotRoster }

// Life returns the Config.Join with which the node's storage began.
func (n *Node) Life() uint64 { return n.life }

// Repairing reports whether the node, as far as it knows, is a voter whose seat
// belongs to storage that it has lost.
func (n *Node) Repairing() bool { return n.roster.nodes.Has(n.id) && n.own() == 0 }

// Stop returns the slot of the roster with which a leader's ballot ends, or 0.
func (n *Node) Stop() Index {
	if n.lead == nil {
		return 0
	}
	return n.lead.stop
}

// Changes returns the requests for changes that wait, or 0: one for its roster to be
// chosen, and one for a slot after its roster.
func (n *Node) Changes() (taken, chosen machine.RequestID) {
	if n.lead == nil {
		return 0, n.changed
	}
	return n.lead.change.id, n.changed
}

// Leases returns what the node has granted and, if it leads, was granted.
func (n *Node) Leases() (Grant, Lease) {
	if n.lead == nil {
		return n.grant, Lease{}
	}
	return n.grant, n.lead.lease
}
