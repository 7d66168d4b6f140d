package paxoscommit

import (
	"encoding/binary"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// The actions, as spec/paxoscommit/PaxosCommit.tla names them. Each has a
// handler of the same name.
const (
	ActionRecover        machine.Action = "Recover"
	ActionPersist        machine.Action = "Persist"
	ActionBegin          machine.Action = "Begin"
	ActionRequestCommit  machine.Action = "RequestCommit"
	ActionHandleAck      machine.Action = "HandleAck"
	ActionResendDecision machine.Action = "ResendDecision"
	ActionEnlist         machine.Action = "Enlist"
	ActionAbandon        machine.Action = "Abandon"
	ActionHandlePrepare  machine.Action = "HandlePrepare"
	ActionHandleDecision machine.Action = "HandleDecision"
	ActionForget         machine.Action = "Forget"
	ActionHandleVote     machine.Action = "HandleVote"
	ActionHandleClaim    machine.Action = "HandleClaim"
	ActionHandleProposal machine.Action = "HandleProposal"
	ActionResolve        machine.Action = "Resolve"
	ActionTakeOver       machine.Action = "TakeOver"
	ActionRepeatBallot   machine.Action = "RepeatBallot"
	ActionHandleReport   machine.Action = "HandleReport"
	ActionHandleGone     machine.Action = "HandleGone"
	ActionInquire        machine.Action = "Inquire"
	ActionHandleInquiry  machine.Action = "HandleInquiry"
	ActionHandleHorizon  machine.Action = "HandleHorizon"
)

// Node is the machine: coordinator of the transactions that begin at it,
// participant, leader of ballots, and acceptor if the configuration says so.
// Make it with Protocol.Recover.
type Node struct {
	protocol *Protocol
	id       machine.NodeID
	journal  machine.Journal

	// As a coordinator.
	next     twopc.Txn
	txns     table[Transaction]
	outcomes []twopc.Outcome // of the last transactions before next
	// As a participant.
	branches table[Branch]
	// As a leader.
	round uint64 // the highest that it has used
	leads table[Lead]

	acceptor acceptor
}

// recoverNode makes a node from its storage (action Recover in
// spec/paxoscommit/PaxosCommit.tla). The application is told to take the locks
// of branches in doubt again, and how the other branches have ended. What is
// undecided is taken over when its timer fires.
func (p *Protocol) recoverNode(id machine.NodeID, s *Storage, out *machine.Output) *Node {
	out.Action = ActionRecover
	n := &Node{
		protocol: p, id: id, next: twopc.Txn{Coordinator: id, Epoch: s.epoch + 1, Number: 1},
		round: s.round, acceptor: s.acceptor.clone(),
	}
	for _, b := range s.Branches() {
		n.restore(b, out)
		n.retime(b.Txn, timers{}, out)
	}
	for _, r := range s.open {
		n.txns.put(Transaction{Txn: r.Txn, Phase: Voting, Voters: r.Voters})
		n.retime(r.Txn, timers{}, out)
	}
	for _, coordinator := range p.nodes {
		n.retime(twopc.Txn{Coordinator: coordinator}, timers{}, out)
	}
	p.stamp.addTo(out)
	return n
}

// Step gives the node an input.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		if t := n.subject(in.Op); n.Check(in.Op) == nil {
			pending := n.timers(t)
			n.request(in.ID, in.Op, out)
			n.retime(t, pending, out)
		}
	case machine.Receive:
		m, accepted := n.protocol.stamp.strip(in.Message)
		if t := n.subject(m); accepted && n.protocol.nodes.Has(t.Coordinator) && n.protocol.nodes.Has(in.From) {
			pending := n.timers(t)
			n.receive(in.From, m, out)
			n.retime(t, pending, out)
		}
	case machine.Fire:
		if timer, ok := in.Timer.(Timer); ok {
			n.fire(timer, out)
		}
	case machine.Persisted:
		n.persist(in.Seq, out)
	}
	n.protocol.stamp.addTo(out)
}

// subject returns the transaction whose timers a request or a message may
// change.
func (n *Node) subject(d machine.Data) twopc.Txn {
	switch d := d.(type) {
	case twopc.Enlist:
		return d.Txn
	case twopc.Commit:
		return d.Txn
	case twopc.Abort:
		return d.Txn
	case twopc.Forget:
		return d.Txn
	case Resolve:
		return d.Txn
	case Prepare:
		return d.Txn
	case Vote:
		return d.Txn
	case Claim:
		return d.Txn
	case Proposal:
		return d.Txn
	case Report:
		return d.Txn
	case Gone:
		return d.Txn
	case twopc.Decision:
		return d.Txn
	case twopc.Ack:
		return d.Txn
	case Horizon:
		return d.Next
	}
	return n.next
}

func (n *Node) request(id machine.RequestID, op machine.Op, out *machine.Output) {
	switch op := op.(type) {
	case twopc.Begin:
		n.begin(id, out)
	case twopc.Enlist:
		n.enlist(id, op, out)
	case twopc.Commit:
		if n.Phase(op.Txn) == Active {
			n.requestCommit(id, op, out)
		} else {
			n.resolve(id, op.Txn, out)
		}
	case Resolve:
		n.resolve(id, op.Txn, out)
	case twopc.Abort:
		n.abandon(op.Txn, out)
		out.Reply(id, twopc.Ended{Txn: op.Txn, Outcome: twopc.Aborted}, 0)
	case twopc.Forget:
		n.forget(id, op.Txn, out)
	}
}

func (n *Node) receive(from machine.NodeID, m machine.Message, out *machine.Output) {
	switch m := m.(type) {
	case Prepare:
		n.handlePrepare(m, out)
	case Report:
		n.handleReport(from, m, out)
	case Gone:
		n.handleGone(m.Txn, out)
	case twopc.Decision:
		n.handleDecision(from, m, out)
	case twopc.Ack:
		n.handleAck(from, m.Txn, out)
	case Inquiry:
		n.handleInquiry(from, out)
	}
	if !n.protocol.acceptors.Has(n.id) {
		return
	}
	switch m := m.(type) {
	case Vote:
		n.handleVote(from, m, out)
	case Claim:
		n.handleClaim(from, m, out)
	case Proposal:
		n.handleProposal(from, m, out)
	case Horizon:
		n.handleHorizon(m, out)
	}
}

// persist notes that the oldest batch in flight is durable (action Persist in
// spec/paxoscommit/PaxosCommit.tla). The host carries out what waited for it.
func (n *Node) persist(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	n.journal.Acknowledge(seq)
}

// write adds a record to the batch of this step.
func (n *Node) write(r machine.Record, out *machine.Output) {
	if len(out.Records) == 0 {
		out.Seq = n.journal.Next()
	}
	out.Records = append(out.Records, r)
}

// written is the After of an effect that waits for all records so far.
func (n *Node) written() machine.Seq { return n.journal.Last() }

func sendAll(to twopc.NodeSet, m machine.Message, after machine.Seq, out *machine.Output) {
	for _, id := range to {
		out.Send(id, m, after)
	}
}

// Clone returns a node with the same state.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.txns, c.outcomes, c.branches = slices.Clone(n.txns), slices.Clone(n.outcomes), slices.Clone(n.branches)
	c.leads, c.acceptor = slices.Clone(n.leads), n.acceptor.clone()
	return &c
}

// AppendTo appends the canonical encoding of the state to b.
func (n *Node) AppendTo(b []byte) []byte {
	b = n.txns.appendTo(n.next.AppendTo(n.journal.AppendTo(b)))
	b = binary.AppendUvarint(b, uint64(len(n.outcomes)))
	for _, o := range n.outcomes {
		b = append(b, byte(o))
	}
	b = n.leads.appendTo(binary.AppendUvarint(n.branches.appendTo(b), n.round))
	return n.acceptor.appendTo(b)
}
