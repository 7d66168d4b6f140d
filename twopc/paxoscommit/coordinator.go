package paxoscommit

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Phase is the state of a transaction at its coordinator.
type Phase uint8

// The phases.
const (
	// Absent means that the transaction has ended, or did not begin here.
	Absent Phase = iota
	// Active means that its commit has not been asked for.
	Active
	// Voting means that the coordinator does not know the outcome yet.
	Voting
	// Committed means that some voter has not acknowledged the commit.
	Committed
)

func (p Phase) String() string { return [...]string{"absent", "active", "voting", "committed"}[p] }

// Transaction is what a coordinator knows of a transaction.
type Transaction struct {
	Txn   twopc.Txn
	Phase Phase
	// Voters are all voters while the phase is Voting, and those that have not
	// acknowledged while it is Committed.
	Voters twopc.NodeSet
}

// AppendTo appends the canonical encoding to b.
func (t Transaction) AppendTo(b []byte) []byte {
	return t.Voters.AppendTo(t.Txn.AppendTo(append(b, byte(t.Phase))))
}

// Next returns the transaction that begins next at this node.
func (n *Node) Next() twopc.Txn { return n.next }

// Transactions returns those that the node coordinates, in order.
func (n *Node) Transactions() []Transaction { return slices.Clone(n.txns) }

// Phase returns the phase of t at this node.
func (n *Node) Phase(t twopc.Txn) Phase {
	if txn := n.txns.find(t); txn != nil {
		return txn.Phase
	}
	return Absent
}

// begin names a transaction (action Begin in spec/paxoscommit/PaxosCommit.tla).
// The name leaves when its epoch is durable: otherwise it might be given again
// after a crash.
func (n *Node) begin(id machine.RequestID, out *machine.Output) {
	out.Action = ActionBegin
	t := n.next
	if t.Number == 1 {
		n.write(EpochRecord{t.Epoch}, out)
	}
	n.advance()
	n.txns.put(Transaction{Txn: t, Phase: Active})
	out.Reply(id, twopc.Began{Txn: t}, n.written())
}

// requestCommit starts the vote, and leads its ballot 0 (Gray and Lamport,
// section 4.2; action RequestCommit in spec/paxoscommit/PaxosCommit.tla). The
// participants need not wait for the coordinator's record, because nothing
// commits without the coordinator's own vote, which does wait.
func (n *Node) requestCommit(id machine.RequestID, op twopc.Commit, out *machine.Output) {
	out.Action = ActionRequestCommit
	t, voters := op.Txn, op.Participants.With(n.id)
	n.txns.put(Transaction{t, Voting, voters})
	n.leads.put(Lead{Txn: t, Request: id, Proposing: true, Values: Values{voters, voters}})
	n.write(VotersRecord{t, voters}, out)
	sendAll(op.Participants, Prepare{t, voters}, 0, out)
	if !op.Participants.Has(n.id) {
		n.vote(t, voters, out)
	}
}

// conclude is what the coordinator does when it learns an outcome. It keeps a
// commit until all voters have it. Its own branch needs no acknowledgement: that
// record precedes the end record.
func (n *Node) conclude(t twopc.Txn, outcome twopc.Outcome, out *machine.Output) {
	txn := n.txns.find(t)
	switch {
	case txn == nil || txn.Phase == Committed:
	case outcome == twopc.Aborted:
		n.end(txn, outcome, out)
	case txn.Phase == Voting:
		txn.Phase = Committed
		n.acknowledged(txn, n.id, out)
	}
}

// handleAck notes that a voter has made a commit durable (action HandleAck in
// spec/paxoscommit/PaxosCommit.tla).
func (n *Node) handleAck(from machine.NodeID, t twopc.Txn, out *machine.Output) {
	if txn := n.txns.find(t); txn != nil && txn.Phase == Committed && txn.Voters.Has(from) {
		out.Action = ActionHandleAck
		n.acknowledged(txn, from, out)
	}
}

func (n *Node) acknowledged(txn *Transaction, by machine.NodeID, out *machine.Output) {
	if txn.Voters = txn.Voters.Without(by); len(txn.Voters) == 0 {
		n.end(txn, twopc.Committed, out)
	}
}

// end drops a transaction, which puts it behind the horizon.
func (n *Node) end(txn *Transaction, outcome twopc.Outcome, out *machine.Output) {
	t := txn.Txn
	if txn.Phase != Active {
		n.write(EndRecord{t}, out)
	}
	n.txns.drop(t)
	if place := n.placeOf(t); place != nil {
		*place = outcome
	}
}

// resendDecision tells a commit again to the voters that have not acknowledged
// it (action ResendDecision in spec/paxoscommit/PaxosCommit.tla).
func (n *Node) resendDecision(t twopc.Txn, out *machine.Output) {
	out.Action = ActionResendDecision
	sendAll(n.txns.find(t).Voters, twopc.Decision{Txn: t, Outcome: twopc.Committed}, 0, out)
}
