//go:build proof

package raft

// What is true of a node's inputs, and must be true of its effects.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// sent is true of every message in the network, from the time when it is sent.
func sent(from, to machine.NodeID, m machine.Message) {
	switch m := m.(type) {
	case VoteRequest:
		proof.Assert("a request for a vote is one of the rules",
			m.Pre || proof.Holds(`<<$1, $2, $3, $4>> \in requests`, from, m.Term, m.LastIndex, m.LastTerm))
	case VoteResponse:
		proof.Assert("a granted vote is one of the rules",
			m.Pre || !m.Granted || proof.Holds(`<<$1, $2, $3>> \in votes`, from, m.Term, to))
	case AppendRequest:
		proof.Assert("the leader has the entry before those that it sends", leaderHas(m.Term, position{m.PrevIndex, m.PrevTerm}))
		areLeaders(m.Term, m.PrevIndex, m.Entries)
		proof.Assert("the leader sends a commit index that was reached", proof.Holds(`Announced($1, $2)`, m.Term, m.Commit))
	case AppendResponse:
		proof.Assert("an acknowledgment is one of the rules",
			m.Rejected || proof.Holds(`Reaches($2, $3) /\ Acked($1, $2, $3)`, from, m.Term, m.Index))
	case SnapshotRequest:
		m.Snapshot.isCommitted(m.Term)
	case Heartbeat:
		proof.Assert("a heartbeat's round has begun", proof.Holds(`$2 <= round[$1]`, m.Term, m.Round))
	case HeartbeatResponse:
		proof.Assert("a response to a heartbeat is one of the rules", proof.Holds(`$3 <= echoed[$1][$2]`, from, m.Term, m.Round))
	case ReadRequest:
		proof.Assert("a forwarded read has begun", proof.Holds(`HasBegun($1)`, readOf(from, m.ID)))
	case ReadResponse:
		proof.Assert("a leader has confirmed the read", proof.Holds(`<<$1, $2>> \in answers`, readOf(to, m.ID), m.Index))
	case loss:
		m.at.isLost()
	case BareSnapshot:
		proof.Assert("no message is for a witness", false)
	}
}

func (s SnapshotMeta) isCommitted(t Term) {
	bounded(s.Index)
	s.hasConfig()
	proof.Assert("the leader has the snapshot's last entry", leaderHas(t, s.end()))
	proof.Assert("the snapshot is committed", proof.Holds(`Announced($1, $2)`, t, s.Index))
}

// waitsForDisk says that what needs the disk waits for all batches in flight.
func (n *Node) waitsForDisk(out *machine.Output) {
	issued, durable := n.journal.Counts()
	proof.Each(0, len(out.Sends), func(i int) {
		s := out.Sends[i]
		proof.Assert("votes and acknowledgments wait for the disk", !needsDisk(s.Message) || s.After == issued || issued == durable)
	})
}

// countsTerms says that terms rise one by one, also in the messages that the rules
// ignore. A jump to the assumed bound would make all later steps vacuous.
func (n *Node) countsTerms(old Term, in machine.Input, out *machine.Output) {
	receive, _ := in.(machine.Receive)
	heard := termOf(decoded(receive.Message))
	proof.Assert("a node enters the next term, or one that it has heard of", n.currentTerm <= max(old+1, heard))
	proof.Each(0, len(out.Sends), func(i int) {
		t := termOf(out.Sends[i].Message)
		proof.Assert("a message has no later term", t <= max(old+1, heard))
	})
}

// termOf returns the term that a message makes known, or 0.
func termOf(m machine.Message) Term {
	switch m := m.(type) {
	case VoteRequest:
		return m.Term
	case VoteResponse:
		return m.Term
	case AppendRequest:
		return m.Term
	case AppendResponse:
		return m.Term
	case SnapshotRequest:
		return m.Term
	case SnapshotResponse:
		return m.Term
	case Heartbeat:
		return m.Term
	case HeartbeatResponse:
		return m.Term
	case TimeoutNow:
		return m.Term
	case SleepRequest:
		return m.Term
	case RepairResponse:
		return m.Term
	}
	return 0
}

// keepsTransfer says that a pending transfer has the ID of the request for it.
func (n *Node) keepsTransfer(old machine.RequestID, in machine.Input) {
	request, _ := in.(machine.Request)
	id := n.pendingTransfer()
	proof.Assert("only its request begins a transfer", id == 0 || id == old || id == request.ID && is[TransferLeadership](request.Op))
}

func (n *Node) pendingTransfer() machine.RequestID {
	if n.lead == nil {
		return 0
	}
	return n.lead.transfer.id
}

// keepsChange says the same of a change of the members.
func (n *Node) keepsChange(old machine.RequestID, in machine.Input) {
	request, _ := in.(machine.Request)
	id := n.pendingChange()
	proof.Assert("only its request begins a change", id == 0 || id == old || id == request.ID && is[ChangeMembers](request.Op))
}

func (n *Node) pendingChange() machine.RequestID {
	if n.lead == nil {
		return 0
	}
	return n.lead.change
}

func needsDisk(m machine.Message) bool {
	switch m := m.(type) {
	case VoteRequest:
		return !m.Pre
	case VoteResponse:
		return !m.Pre && m.Granted
	case AppendResponse:
		return !m.Rejected
	}
	return false
}

// maySendNow describes the messages that do not wait for the disk.
func (n *member) maySendNow(to machine.NodeID, m machine.Message) {
	switch m := m.(type) {
	case AppendRequest, SnapshotRequest, Heartbeat, ReadResponse:
		n.speaksAsLeader()
		n.Machine.leads(to, m, n.round())
	case HeartbeatResponse:
		proof.Assert("a node responds to a round of its term",
			m.Term == n.Machine.currentTerm && proof.Holds(`$2 <= round[$1]`, m.Term, m.Round))
	default:
		sent(n.ID, to, m)
	}
}

// speaksAsLeader says that the node leads, or has retired in this step.
func (n *member) speaksAsLeader() {
	proof.Assert("only a leader sends this message", n.Machine.lead != nil || n.retires())
	if n.retires() {
		v := n.Machine.view()
		v.round = n.round()
		v.speaksForTerm()
	}
}

// leads describes the messages of a leader that has begun at most some round.
func (n *Node) leads(to machine.NodeID, m machine.Message, round uint64) {
	switch m := m.(type) {
	case AppendRequest:
		proof.Assert("a leader sends its term, its commit index and written entries of its log",
			m.Term == n.currentTerm && m.Commit == n.commitIndex && n.hasWritten(m))
	case SnapshotRequest:
		proof.Assert("a leader sends its snapshot", m.Term == n.currentTerm && m.Snapshot == n.snapshot)
	case Heartbeat:
		proof.Assert("a leader sends its round", m.Term == n.currentTerm && m.Round <= round)
	case ReadResponse:
		proof.Assert("a quorum has confirmed a forwarded read", n.confirms(to, m.ID, m.Index, round))
	default:
		proof.Assert("a leader's loops send nothing else", is[Dismissal](m))
	}
}

func (n *Node) hasWritten(m AppendRequest) bool {
	l, count := &n.log, Index(len(m.Entries))
	return l.holds(m.PrevIndex, m.PrevTerm) && m.PrevIndex+count <= n.writtenEnd() &&
		(cap(m.Entries) == 0 || proof.Same(m.Entries, l.part(m.PrevIndex+1, m.PrevIndex+count)))
}

func (n *member) mayEndRead(id machine.RequestID, i Index) {
	if !proof.Holds(`<<$1, $2>> \in answers`, readOf(n.ID, id), i) {
		n.speaksAsLeader()
		proof.Assert("a quorum has confirmed a read", n.Machine.confirms(n.ID, id, i, n.round()))
	}
}

func (n *Node) confirms(from machine.NodeID, id machine.RequestID, i Index, round uint64) bool {
	return i <= n.commitIndex &&
		proof.Holds(`Confirmed($1, $2, $3, $4, $5, $6)`, n.id, n.currentTerm, readOf(from, id), i, round, n.members.entry().command)
}

// applies says that a step takes the application from the old commit index to
// the new one, without a gap.
func (n *Node) applies(old Index, out *machine.Output) {
	if len(out.Applies) == 0 {
		proof.Assert("the application gets all that is committed", n.commitIndex == old)
		return
	}
	proof.Assert("a step has one command for the application", len(out.Applies) == 1 && n.commitIndex > old)
	proof.Assert("a command does not wait for the disk, so none overtakes it", out.Applies[0].After == 0)
	if c, ok := out.Applies[0].Command.(ApplyEntries); ok {
		proof.Assert("the application gets the newly committed entries", c.First == old+1)
	}
}
