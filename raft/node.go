package raft

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/quorum"
)

// Role is the role of a node in its term.
type Role uint8

// The roles (Raft figure 4, thesis §9.6).
const (
	Follower Role = iota
	PreCandidate
	Candidate
	Leader
)

var roles = [...]string{"follower", "precandidate", "candidate", "leader"}

func (r Role) String() string { return roles[r] }

// Node is the machine. Make it with Protocol.Recover.
type Node struct {
	config *Config
	id     machine.NodeID

	// The state of the storage after all writes that are in flight. A leader's
	// log also has entries that are not written yet.
	currentTerm Term
	votedFor    machine.NodeID
	snapshot    SnapshotMeta
	log         log
	incoming    Incoming
	standing    Standing
	members     *members // follow from snapshot and log

	role        Role
	leader      machine.NodeID   // of currentTerm, None if it is not known or has been silent
	votes       []machine.NodeID // granted to a candidate, in order
	commitIndex Index
	proposals   []Proposal
	lead        *leadership // nil unless the node leads

	quiet      bool          // no timer is pending
	readmitted Index         // the entry with which a repair ends, 0 if it is not known
	barrier    time.Duration // until then another node may have a lease
	now        time.Duration // of this step; not part of the state

	journal machine.Journal
	batches []batch // in flight
}

// batch is what a node learns when a batch of records is durable, if it is
// still in the term in which it wrote the batch.
type batch struct {
	term    Term  // the node's
	voted   bool  // it holds the node's vote for itself
	written Index // up to where a leader's log is durable then, 0 if the node did not lead
}

// waits is the After of effects that wait for everything written so far.
const waits = pending.AllWrites

// Step gives the node an input, either as a value or as a pointer. The host may
// reuse the memory behind the pointer, which saves an allocation for each
// input.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	term, votedFor, quiet := n.currentTerm, n.votedFor, n.quiet
	n.now, in = machine.Reading(in)
	switch in := machine.Value(in).(type) {
	case machine.Receive:
		n.receive(in.From, in.Message, out)
	case machine.Request:
		n.request(in.ID, in.Op, out)
	case machine.Persisted:
		n.persist(in.Seq, out)
	case machine.Flush:
		n.flush(out)
	case machine.Fire:
		n.fire(in.Timer, out)
	}
	if quiet && out.Action != "" {
		n.wake(out)
	}
	if n.currentTerm != term || n.votedFor != votedFor {
		out.Records = slices.Insert(out.Records, 0, machine.Record(HardState{n.currentTerm, n.votedFor}))
	}
	n.write(out)
}

// receive gives a message to its handler. The sender need not be a member: it
// may know newer members than this node (R35 in mutants/scenarios.md).
func (n *Node) receive(from machine.NodeID, m machine.Message, out *machine.Output) {
	if from == n.id || from == None || n.standing.Removed {
		return
	}
	if n.Repairing() && n.readmitted == 0 {
		n.receiveUnadmitted(from, m, out)
		return
	}
	switch m := m.(type) {
	case AppendRequest:
		n.handleAppendRequest(from, m, out)
	case AppendResponse:
		n.handleAppendResponse(from, m, out)
	case *AppendRequest: // the memory of a Decoder
		n.handleAppendRequest(from, *m, out)
	case *AppendResponse:
		n.handleAppendResponse(from, *m, out)
	case VoteRequest:
		n.receiveVoteRequest(from, m, out)
	case VoteResponse:
		if m.Pre {
			n.handlePreVoteResponse(from, m, out)
		} else {
			n.handleVoteResponse(from, m, out)
		}
	case SnapshotRequest:
		n.handleSnapshotRequest(from, m, out)
	case SnapshotResponse:
		n.handleSnapshotResponse(from, m, out)
	case Heartbeat:
		n.handleHeartbeat(from, m, out)
	case HeartbeatResponse:
		n.handleHeartbeatResponse(from, m, out)
	case TimeoutNow:
		n.handleTimeoutNow(m, out)
	case ReadRequest:
		n.handleReadRequest(from, m, out)
	case ReadResponse:
		n.handleReadResponse(m, out)
	case BareSnapshot:
		n.handleSnapshotRequest(from, SnapshotRequest{Term: m.Term, Snapshot: m.Snapshot.bare()}, out)
	case Call:
		if n.isGone(from) {
			n.dismiss(from, out)
		} else {
			n.handleCall(out)
		}
	case Dismissal:
		n.handleDismissal(out)
	case SleepRequest:
		n.handleSleepRequest(from, m, out)
	case RepairRequest:
		n.handleRepairRequest(from, m, out)
	}
}

// receiveVoteRequest does not ask whether this node is a voter: it may have been
// promoted without knowing it (R12 in mutants/scenarios.md).
func (n *Node) receiveVoteRequest(from machine.NodeID, m VoteRequest, out *machine.Output) {
	switch {
	case n.isGone(from):
		n.dismiss(from, out)
	case n.Repairing():
	case m.Pre && n.quiet:
		n.handleCall(out)
	case m.Pre:
		n.handlePreVoteRequest(from, m, out)
	default:
		n.handleVoteRequest(from, m, out)
	}
}

// receiveUnadmitted is receive for a node that waits to be readmitted.
func (n *Node) receiveUnadmitted(from machine.NodeID, m machine.Message, out *machine.Output) {
	switch m := m.(type) {
	case AppendRequest:
		n.askForRepair(from, m.Term, out)
	case *AppendRequest:
		n.askForRepair(from, m.Term, out)
	case RepairResponse:
		n.handleRepairResponse(from, m, out)
	case Dismissal:
		n.handleDismissal(out)
	}
}

func (n *Node) request(id machine.RequestID, op machine.Op, out *machine.Output) {
	if n.Check(op) != nil {
		return
	}
	switch op := op.(type) {
	case Propose:
		n.reserve(1)
		n.propose(id, op.Data, out)
	case ProposeAll:
		n.reserve(len(op.Data))
		for i, data := range op.Data {
			n.propose(id+machine.RequestID(i), data, out)
		}
	case Read:
		if n.role == Leader {
			n.read(id, out)
		} else {
			n.forwardRead(id, out)
		}
	case TakeSnapshot:
		n.takeSnapshot(id, op, out)
	case ReplaceSnapshot:
		n.takeSnapshot(id, TakeSnapshot(op), out)
	case TransferLeadership:
		n.transferLeadership(id, op, out)
	case ChangeMembers:
		n.changeMembers(id, op, out)
	}
	if n.quiet && n.role != Leader {
		n.call(out)
	}
}

func (n *Node) fire(timer machine.Timer, out *machine.Output) {
	switch timer {
	case LeaderTimer:
		n.leaderTimeout(out)
	case ElectionTimer:
		n.electionTimeout(out)
	case HeartbeatTimer:
		n.heartbeatTimeout(out)
	case QuorumTimer:
		n.quorumTimeout(out)
	}
}

// write numbers the batch of this step, if there is one. Effects that wait for
// the disk then wait for the newest batch in flight.
func (n *Node) write(out *machine.Output) {
	if len(out.Records) > 0 {
		out.Seq = n.journal.Next()
		n.batches = append(n.batches, n.meaning(out.Records))
	}
	pending.Resolve(out, n.journal.Last())
}

func (n *Node) meaning(records []machine.Record) batch {
	b := batch{term: n.currentTerm}
	if n.lead != nil {
		b.written = n.lead.written
	}
	if hard, ok := records[0].(HardState); ok {
		b.voted = hard.VotedFor == n.id
	}
	return b
}

// persist notes that the oldest batch is durable (action Persist in
// spec/raft/Raft.tla). A candidate then counts its own vote, and a leader the
// entries in its own log (thesis §10.2.1).
//
// Acknowledgements have no other effect on the node: messages that wait for the
// disk are held back by the host. A node leads only when everything that it
// wrote before its term is durable, because its requests for votes have waited
// for that. So a leader never gets an acknowledgement of entries that were
// overwritten later (R26 in mutants/scenarios.md).
func (n *Node) persist(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	n.journal.Acknowledge(seq)
	b := n.batches[0]
	n.batches = n.batches[:copy(n.batches, n.batches[1:])]
	switch {
	case b.term != n.currentTerm:
	case n.role == Candidate && b.voted:
		n.countVote(n.id, out)
	case n.role == Leader:
		n.lead.stable = max(n.lead.stable, b.written)
		n.advanceCommit(out)
	}
}

// written returns the index up to which the log is written. The write may still
// be in flight.
func (n *Node) written() Index {
	if n.lead != nil {
		return n.lead.written
	}
	return n.log.last()
}

// send sends a message at once. respond sends it when everything written so far
// is durable, because the answer may depend on it.
func (n *Node) send(to machine.NodeID, m machine.Message, out *machine.Output) { out.Send(to, m, 0) }

func (n *Node) respond(to machine.NodeID, m machine.Message, out *machine.Output) {
	out.Send(to, m, waits)
}

func (n *Node) quorum() quorum.Joint { return n.members.quorum }

// Clone returns a node with the same state.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.log = n.log.clone()
	c.votes = slices.Clip(n.votes)
	c.proposals = slices.Clip(n.proposals)
	c.batches = slices.Clone(n.batches)
	c.lead = n.lead.clone()
	return &c
}

// AppendTo appends the canonical encoding of the state to b.
func (n *Node) AppendTo(b []byte) []byte {
	b = slices.Grow(b, 128)
	for _, v := range [...]uint64{
		uint64(n.id), uint64(n.currentTerm), uint64(n.votedFor), uint64(n.role), uint64(n.leader), n.commitIndex, uint64(len(n.votes)),
	} {
		b = binary.AppendUvarint(b, v)
	}
	for _, id := range n.votes {
		b = binary.AppendUvarint(b, uint64(id))
	}
	b = wire.AppendBool(wire.AppendUint(binary.AppendVarint(n.standing.AppendTo(b), int64(n.barrier)), n.readmitted), n.quiet)
	b = n.incoming.appendTo(n.log.appendTo(n.snapshot.appendTo(append(b, n.snapshot.extended(), n.incoming.Snapshot.extended()))))
	b = binary.AppendUvarint(b, uint64(len(n.proposals)))
	for _, p := range n.proposals {
		b = p.appendTo(b)
	}
	b = binary.AppendUvarint(b, uint64(len(n.batches)))
	for _, batch := range n.batches {
		b = wire.AppendBool(wire.AppendUint(wire.AppendUint(b, batch.term), batch.written), batch.voted)
	}
	return n.lead.appendTo(b)
}
