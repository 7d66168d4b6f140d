package multipaxos

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Role is what a node does besides voting.
type Role uint8

// The roles.
const (
	// Follower means that the node follows a leader, or waits for one.
	Follower Role = iota
	// Canvassing means that the node asks who would promise its next ballot.
	Canvassing
	// Preparing means that the node has begun a ballot, and asks for promises.
	Preparing
	// Leader means that a quorum of phase 1 has promised the node's ballot.
	Leader
)

var roles = [...]string{"follower", "canvassing", "preparing", "leader"}

func (r Role) String() string { return roles[r] }

// Node is the machine. It is proposer, acceptor and learner. Make it with
// Protocol.Recover.
type Node struct {
	config *Config
	id     machine.NodeID

	// The state of the storage after all writes that are in flight. A leader's
	// log also has entries that are not written yet.
	life           uint64
	promised       paxos.Ballot
	snapshot       machine.Blob
	snapshotRoster string
	log            log
	incoming       Incoming

	chosen    Index // up to where the node knows what is chosen
	role      Role
	leader    machine.NodeID // of the promised ballot, None if it is not known or has been silent
	proposals []Proposal

	roster  *Roster           // of the slots after chosen
	changed machine.RequestID // a change whose roster is chosen, and which waits for its end
	removed bool

	grant Grant
	now   time.Duration // of the present step; not a part of the state

	// While the node tries to lead: who supports or promises its ballot and, in
	// phase 1, the highest votes for the slots after chosen.
	answers quorum.Set
	highest findings

	lead *leadership // nil unless the node leads

	journal machine.Journal
	batches []batch // in flight
}

// batch is what a node learns when a batch of records is durable, if its
// promise is still the same.
type batch struct {
	promised paxos.Ballot
	written  Index // up to where a leader's votes are durable then, 0 if the node did not lead
}

// waits is the After of effects that wait for everything written so far.
const waits = pending.AllWrites

// Step gives the node an input, either as a value or as a pointer. The host may
// reuse the memory behind the pointer, which saves an allocation for each input.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	promised, chosen := n.promised, n.chosen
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
	if n.promised != promised {
		out.Records = slices.Insert(out.Records, 0, machine.Record(Promised{n.promised, chosen}))
		if promised == (paxos.Ballot{}) && n.life != 0 {
			out.Records = slices.Insert(out.Records, 0, machine.Record(Joined{n.life}))
		}
	}
	n.write(out)
}

// receive gives a message to its handler. It ignores messages that no other node
// can have sent.
func (n *Node) receive(from machine.NodeID, m machine.Message, out *machine.Output) {
	if from == n.id || from == None {
		return
	}
	switch m := m.(type) {
	case Accept:
		n.handleAccept(from, m, out)
	case Accepted:
		n.handleAccepted(from, m, out)
	case *Accept: // the memory of a Decoder
		n.handleAccept(from, *m, out)
	case *Accepted:
		n.handleAccepted(from, *m, out)
	case Heartbeat:
		if of(m.Ballot, from) {
			n.handleHeartbeat(from, m, out)
		}
	case HeartbeatResponse:
		n.handleHeartbeatResponse(from, m, out)
	case ReadRequest:
		n.handleReadRequest(from, m, out)
	case ReadResponse:
		n.handleReadResponse(m, out)
	default:
		n.receiveRare(from, m, out)
	}
}

// receiveRare is receive for messages that are only sent when the leader changes
// or a node has missed much.
func (n *Node) receiveRare(from machine.NodeID, m machine.Message, out *machine.Output) {
	switch m := m.(type) {
	case Canvass:
		if of(m.Ballot, from) {
			n.handleCanvass(from, m, out)
		}
	case Support:
		n.handleSupport(from, m, out)
	case Prepare:
		if of(m.Ballot, from) {
			n.handlePrepare(from, m, out)
		}
	case Promise:
		n.handlePromise(from, m, out)
	case Reject:
		n.handleReject(m, out)
	case TakeOver:
		if of(m.Ballot, from) {
			n.handleTakeOver(m, out)
		}
	case SnapshotRequest:
		if of(m.Ballot, from) {
			n.handleSnapshotRequest(from, m, out)
		}
	case SnapshotResponse:
		n.handleSnapshotResponse(from, m, out)
	case Dismiss:
		n.handleDismiss(out)
	}
}

// of reports whether b can be a ballot of that proposer.
func of(b paxos.Ballot, proposer machine.NodeID) bool {
	return b.Proposer == proposer && b.Round > 0 && b.Round <= paxos.MaxRound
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
	case Change:
		n.changeMembers(id, op, out)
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
	case StartTimer:
		n.startTimeout(out)
	}
}

// write numbers the batch of this step, if there is one. Effects that wait for
// the disk then wait for the newest batch in flight.
func (n *Node) write(out *machine.Output) {
	if len(out.Records) > 0 {
		out.Seq = n.journal.Next()
		b := batch{promised: n.promised}
		if n.lead != nil {
			b.written = n.lead.written
		}
		n.batches = append(n.batches, b)
	}
	pending.Resolve(out, n.journal.Last())
}

// persist notes that the oldest batch is durable (action Persist in
// spec/multipaxos/MultiPaxos.tla). Then a node that has begun a ballot counts its
// own promise, and a leader its own votes. Other effects that wait for the disk
// are held back by the host.
//
// A node leads only when everything is durable that it wrote before its ballot,
// because Prepare has waited for that.
func (n *Node) persist(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	n.journal.Acknowledge(seq)
	b := n.batches[0]
	n.batches = n.batches[:copy(n.batches, n.batches[1:])]
	switch {
	case b.promised != n.promised:
	case n.role == Preparing:
		n.countPromise(n.own(), out)
	case n.role == Leader && b.written > n.lead.stable:
		n.lead.tally.add(n.lead.self, n.lead.stable, b.written)
		n.lead.stable = b.written
		n.advance(out)
	}
}

// send sends a message at once. respond sends it when everything written so far
// is durable, because the answer may depend on it.
func (n *Node) send(to machine.NodeID, m machine.Message, out *machine.Output) { out.Send(to, m, 0) }

func (n *Node) respond(to machine.NodeID, m machine.Message, out *machine.Output) {
	out.Send(to, m, waits)
}

// Clone returns a node with the same state.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.log, c.highest = n.log.clone(), n.highest.clone()
	c.proposals = slices.Clip(n.proposals)
	c.batches = slices.Clone(n.batches)
	c.lead = n.lead.clone()
	return &c
}

// AppendTo appends the canonical encoding of the state to b.
func (n *Node) AppendTo(b []byte) []byte {
	b = wire.AppendUint(n.promised.AppendTo(wire.AppendUint(b, n.id)), n.chosen)
	b = wire.AppendUint(wire.AppendUint(append(b, byte(n.role)), n.leader), uint64(n.answers))
	b = n.highest.appendTo(n.incoming.appendTo(n.log.appendTo(appendBlob(b, n.snapshot))))
	b = wire.AppendString(wire.AppendUint(b, n.life), n.snapshotRoster) // roster follows from this and the log
	b = n.grant.appendTo(wire.AppendBool(wire.AppendUint(b, n.changed), n.removed))
	b = wire.AppendUint(b, uint64(len(n.proposals)))
	for _, p := range n.proposals {
		b = p.appendTo(b)
	}
	b = wire.AppendUint(b, uint64(len(n.batches)))
	for _, batch := range n.batches {
		b = wire.AppendUint(batch.promised.AppendTo(b), batch.written)
	}
	return n.lead.appendTo(b)
}
