package paxoscommit

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Branch is what a participant knows of its part of a transaction.
type Branch struct {
	// Enlist is the request that has opened the branch. ReadOnly is kept while
	// the branch is enlisted, and Work until it ends.
	twopc.Enlist
	// State is enlisted, prepared, committed or aborted. The record of that
	// state may be in flight.
	State twopc.BranchState
	// Voters are known while the branch is prepared.
	Voters twopc.NodeSet
}

// AppendTo appends the canonical encoding to b.
func (b Branch) AppendTo(to []byte) []byte {
	return b.Voters.AppendTo(b.Enlist.AppendTo(append(to, byte(b.State))))
}

func ended(t twopc.Txn, state twopc.BranchState) Branch {
	return Branch{Enlist: twopc.Enlist{Txn: t}, State: state}
}

// Branches returns the branches that the node knows, in order.
func (n *Node) Branches() []Branch { return slices.Clone(n.branches) }

// State returns the state of this node's branch of t.
func (n *Node) State(t twopc.Txn) twopc.BranchState {
	if b := n.branches.find(t); b != nil {
		return b.State
	}
	return twopc.BranchAbsent
}

// enlist opens a branch (action Enlist in spec/paxoscommit/PaxosCommit.tla).
func (n *Node) enlist(id machine.RequestID, op twopc.Enlist, out *machine.Output) {
	out.Action = ActionEnlist
	n.branches.put(Branch{Enlist: op, State: twopc.BranchEnlisted})
	out.Reply(id, twopc.Enlisted{Txn: op.Txn}, 0)
}

// abandon aborts what has not voted at this node, when its time is over or its
// client gives up (action Abandon in spec/paxoscommit/PaxosCommit.tla).
func (n *Node) abandon(t twopc.Txn, out *machine.Output) {
	out.Action = ActionAbandon
	n.endBranch(t, twopc.Aborted, out)
	if n.Phase(t) == Active {
		n.conclude(t, twopc.Aborted, out)
	}
}

// handlePrepare votes (Gray and Lamport, section 4.2; action HandlePrepare in
// spec/paxoscommit/PaxosCommit.tla). An aborted branch says so: that outcome
// needs no consensus. An absent branch is silent, because it may have voted yes
// and left since. If it has not, the next ballot chooses no for it.
func (n *Node) handlePrepare(m Prepare, out *machine.Output) {
	t := m.Txn
	switch b := n.branches.find(t); {
	case b == nil || b.State == twopc.BranchPrepared || b.State == twopc.BranchCommitted:
		return
	case b.State == twopc.BranchAborted:
		out.Send(t.Coordinator, twopc.Decision{Txn: t, Outcome: twopc.Aborted}, 0)
	case b.ReadOnly:
		n.branches.drop(t)
		out.Apply(twopc.ReleaseBranch{Txn: t}, 0)
		n.vote(t, m.Voters, out)
	default:
		b.State, b.Voters = twopc.BranchPrepared, m.Voters
		n.write(twopc.PreparedRecord{Txn: t, Peers: m.Voters, Work: b.Work}, out)
		n.vote(t, m.Voters, out)
	}
	out.Action = ActionHandlePrepare
}

// vote proposes yes in ballot 0 of this node's instance. The vote is a promise,
// so it waits for the disk.
func (n *Node) vote(t twopc.Txn, voters twopc.NodeSet, out *machine.Output) {
	sendAll(n.protocol.acceptors, Vote{t, voters}, n.written(), out)
}

// handleDecision learns an outcome from another node (action HandleDecision in
// spec/paxoscommit/PaxosCommit.tla). A coordinator passes an abort on, because
// the sender may have told nobody else.
func (n *Node) handleDecision(from machine.NodeID, m twopc.Decision, out *machine.Output) {
	if m.Outcome != twopc.Committed && m.Outcome != twopc.Aborted {
		return
	}
	out.Action = ActionHandleDecision
	if txn := n.txns.find(m.Txn); txn != nil && m.Outcome == twopc.Aborted {
		sendAll(txn.Voters.Without(n.id, from), m, 0, out)
	}
	n.learn(m.Txn, m.Outcome, out)
}

// learn carries out an outcome in all roles of this node. A commit is
// acknowledged even if the branch has ended before, or is forgotten.
func (n *Node) learn(t twopc.Txn, outcome twopc.Outcome, out *machine.Output) {
	n.resign(t, outcome, out)
	n.endBranch(t, outcome, out)
	n.conclude(t, outcome, out)
	if outcome == twopc.Committed && t.Coordinator != n.id {
		out.Send(t.Coordinator, twopc.Ack{Txn: t}, n.written())
	}
}

// endBranch commits or aborts the branch of t, if it is open. Nothing waits for
// the record of an abort: without it, the branch is aborted all the same.
func (n *Node) endBranch(t twopc.Txn, outcome twopc.Outcome, out *machine.Output) {
	switch state := n.State(t); {
	case outcome == twopc.Committed && state == twopc.BranchPrepared:
		n.write(twopc.CommittedRecord{Txn: t}, out)
		out.Apply(twopc.CommitBranch{Txn: t, Work: n.branches.find(t).Work}, n.written())
		n.branches.put(ended(t, twopc.BranchCommitted))
	case outcome == twopc.Aborted && (state == twopc.BranchEnlisted || state == twopc.BranchPrepared):
		n.write(twopc.AbortedRecord{Txn: t}, out)
		out.Apply(twopc.AbortBranch{Txn: t}, 0)
		n.branches.put(ended(t, twopc.BranchAborted))
	}
}

// forget drops a branch that has ended (action Forget in
// spec/paxoscommit/PaxosCommit.tla).
func (n *Node) forget(id machine.RequestID, t twopc.Txn, out *machine.Output) {
	out.Action = ActionForget
	n.branches.drop(t)
	n.write(twopc.ForgottenRecord{Txn: t}, out)
	out.Reply(id, twopc.Forgotten{Txn: t}, n.written())
}

// restore takes a branch from storage, and tells the application about it.
func (n *Node) restore(b twopc.Branch, out *machine.Output) {
	n.branches.put(ended(b.Txn, b.State))
	switch b.State {
	case twopc.BranchPrepared:
		n.branches.put(Branch{twopc.Enlist{Txn: b.Txn, Work: b.Work}, b.State, b.Peers})
		out.Apply(twopc.RestoreBranch{Txn: b.Txn, Work: b.Work}, 0)
	case twopc.BranchCommitted:
		out.Apply(twopc.CommitBranch{Txn: b.Txn, Work: b.Work}, 0)
	default:
		out.Apply(twopc.AbortBranch{Txn: b.Txn}, 0)
	}
}
