//go:build proof

package twopc

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

//proof:node
//proof:split (*Participant).subject
//proof:split requested
//proof:split (*Participant).request
//proof:split (*Participant).handlePrepare
//proof:split (*Participant).prepare
func participant() proof.Kind[*participantNode, focus] {
	return proof.Kind[*participantNode, focus]{
		Network:       network(),
		New:           constructor(),
		Begins:        func(*participantNode) { proof.Assume(begins, proof.Holds(`Init`)) },
		Configured:    (*participantNode).configured,
		Expects:       (*participantNode).expects,
		Invariant:     (*participantNode).invariant,
		Stored:        func(n *participantNode, _ focus) { sorted(n.Storage.branches) },
		Subject:       (*participantNode).subject,
		MachineMemory: (*participantNode).owns,
		StorageMemory: func(n *participantNode) { proof.Own(n.Storage.branches) },
		Crash:         func(n *participantNode) { proof.Rule(`CrashParticipant($1)`, n.ID) },
		Recovered:     (*participantNode).recovered,
		Stepped:       (*participantNode).stepped,
		Synced:        (*participantNode).synced,

		MaxRecords: 1,
		Records: proof.Outputs[*participantNode, focus, proof.Write]{
			Ruled:   proof.List(PreparedRecord{}, CommittedRecord{}, AbortedRecord{}, ForgottenRecord{}),
			Rule:    (*participantNode).writes,
			Subject: recorded,
		},
		Messages: proof.Outputs[*participantNode, focus, machine.Send]{
			Ruled: proof.List(Vote{}, Ack{}, Decision{}, Inquiry{}),
			Rule:  (*participantNode).sends,
		},
		Replies: proof.Outputs[*participantNode, focus, machine.Reply]{
			Ruled:    proof.List(Enlisted{}, Ended{}),
			Harmless: proof.List(Forgotten{}),
			Rule:     (*participantNode).answers,
		},
		Commands: proof.Outputs[*participantNode, focus, machine.Apply]{
			Ruled:    proof.List(CommitBranch{}, AbortBranch{}, ReleaseBranch{}),
			Harmless: proof.List(RestoreBranch{}), // the rules have no locks
			Rule:     (*participantNode).commands,
			Subject:  committed,
			Release:  (*participantNode).executes,
		},
		Errors: proof.Outputs[*participantNode, focus, proof.Refusal]{
			Ruled: proof.List(&Error{}),
			Rule:  (*participantNode).refuses,
		},
	}
}

func (n *participantNode) owns() {
	proof.Own(n.Machine.branches)
	proof.Own(n.Machine.journal.records)
}

//proof:loop (*Participant).inquire 1
func inquiries(t Txn, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages are inquiries", out.Sends[i].Message == Inquiry{t})
	})
}

func (n *participantNode) configured() {
	proof.Assume(configured, proof.Holds(`$1 \in Participant`, n.ID) && n.Protocol.participants.lists(n.ID))
}

func (n *participantNode) expects(in machine.Input) {
	request, _ := in.(machine.Request)
	switch op := request.Op.(type) {
	case Enlist:
		proof.Assume("a client enlists a branch at most once, and before it asks to commit",
			branchOf(n.Machine.branches, op.Txn).State != BranchAbsent ||
				proof.Holds(`~Enlisted($1, $2) /\ $2 \notin closed`, n.ID, proof.Name(op.Txn)))
	case Forget:
		proof.Assume("an application asks to `Forget` a committed branch only after its `CommitBranch`",
			branchOf(n.Machine.branches, op.Txn).State != BranchCommitted || isApplied(n.ID, op.Txn, Committed))
	}
}

func (n *participantNode) recovered(out *machine.Output) {
	proof.Assert("a participant's recovery writes nothing", len(out.Records) == 0)
	n.batches = noBatches()
}

//proof:loop recoverParticipant 1
func recoveredBranches(p *Participant, storage *ParticipantStorage, done int, out *machine.Output, key focus) {
	u := key.txn
	proof.Assert("the branches so far are in new memory", proof.Fresh(proof.Entry(), p.branches))
	at, stored := search(storage.branches, u)
	b, found := lookUp(p.branches, u)
	proof.Assert("the branches so far are as on the disk", found == (stored && at < done) && (!found || b.State == storage.branches[at].State))
	proof.Each(0, len(out.Applies), func(i int) {
		proof.Assert("no command of a recovery waits", out.Applies[i].After == 0)
		proof.Assert("a recovery restores, commits and aborts", proof.List(RestoreBranch{}, CommitBranch{}, AbortBranch{}).Has(out.Applies[i].Command))
		mayExecute(p.id, out.Applies[i].Command, u)
	})
	staysSorted(p.branches)
	storage.invariant(p.id, u)
}

func (n *participantNode) stepped(in machine.Input, out *machine.Output) {
	if request, ok := in.(machine.Request); ok && out.Action == ActionEnlist {
		op := request.Op.(Enlist)
		proof.Rule(`Enlist($1, $2, $3)`, n.ID, proof.Name(op.Txn), mode(op.ReadOnly))
	}
	proof.Separately(func() {
		proof.Each(0, len(out.Replies), func(i int) { addresses(out.Replies[i], in) })
	})
	n.log(n.write(out))
	if len(out.Sends) > 0 && out.Sends[0].After <= n.Synced {
		n.send(out.Sends[0].Message)
	}
}

// addresses says that a participant answers a request at once, and about its branch.
func addresses(reply machine.Reply, in machine.Input) {
	request, _ := in.(machine.Request)
	var result machine.Result
	switch op := request.Op.(type) {
	case Enlist:
		result = Enlisted{op.Txn}
	case Abort:
		result = Ended{op.Txn, Aborted}
	case Forget:
		result = Forgotten(op)
	}
	proof.Assert("a reply is the one that its request asks for", result != nil && reply.ID == request.ID && reply.Result == result)
}

// log applies the rules of a record that was written.
func (n *participantNode) log(e entry) {
	switch t := proof.Name(e.txn); e.kind {
	case "prepared":
		proof.Rule(`Prepare($1, $2)`, n.ID, t)
	case "committed":
		proof.Rule(`CommitBranch($1, $2)`, n.ID, t)
	case "aborted":
		proof.Rule(`AbortBranch($1, $2)`, n.ID, t)
		proof.Rule(`Apply($1, $2, "aborted")`, n.ID, t)
	case "forgotten":
		proof.Rule(`Forget($1, $2)`, n.ID, t)
	}
}

// send applies the rule of a message that may leave.
func (n *participantNode) send(m machine.Message) {
	switch m := m.(type) {
	case Vote:
		if m.Choice == Yes {
			proof.Rule(`VoteYes($1, $2)`, n.ID, proof.Name(m.Txn))
		} else if m.Choice == ReadOnly {
			proof.Rule(`VoteReadOnly($1, $2)`, n.ID, proof.Name(m.Txn))
		}
	case Ack:
		proof.Rule(`Acknowledge($1, $2)`, n.ID, proof.Name(m.Txn))
	case Decision:
		proof.Rule(`AnswerPeer($1, $2, $3)`, n.ID, proof.Name(m.Txn), m.Outcome.inRules())
	}
}

// subject returns the transaction of an input, and the next batch that the host
// will acknowledge.
func (n *participantNode) subject(in machine.Input, key focus) focus {
	t := n.Machine.subject(in)
	oneBranch(n.Machine.branches, t, key.txn)
	return focus{t, n.Acknowledged + 1}
}

// requested returns the transaction of a request that a participant knows.
func requested(op machine.Op) (t Txn, ok bool) {
	switch op := op.(type) {
	case Enlist:
		return op.Txn, true
	case Abort:
		return op.Txn, true
	case Forget:
		return op.Txn, true
	}
	return Txn{}, false
}

// subject returns the transaction that an input is about.
func (p *Participant) subject(in machine.Input) Txn {
	switch in := in.(type) {
	case machine.Request:
		t, _ := requested(in.Op)
		return t
	case machine.Receive:
		switch m := in.Message.(type) {
		case Prepare:
			return m.Txn
		case Decision:
			return m.Txn
		case Inquiry:
			return m.Txn
		}
	case machine.Fire:
		switch timer := in.Timer.(type) {
		case BranchTimer:
			return timer.Txn
		case InquiryTimer:
			return timer.Txn
		}
	case machine.Persisted:
		switch r := p.journal.records[0].(type) {
		case PreparedRecord:
			return r.Txn
		case CommittedRecord:
			return r.Txn
		}
	}
	return Txn{}
}

// synced applies the rules of a durable record, and of the messages that wait for it.
func (n *participantNode) synced(w proof.Write) {
	e := entryOf(w.Record)
	proof.Rule(`Sync($1, $2, $3)`, n.ID, proof.Name(e.txn), e.kind)
	switch e.kind {
	case "prepared":
		n.send(Vote{e.txn, Yes})
	case "committed":
		n.send(Ack{e.txn})
	}
}

// committed returns the key of a CommitBranch.
func committed(a machine.Apply, key focus) focus {
	if c, ok := a.Command.(CommitBranch); ok {
		key.txn = c.Txn
	}
	return key
}

// executes passes a command to the application. Unlike messages, a CommitBranch
// enters the rules only now: Durability takes it as proof that the work is done.
func (n *participantNode) executes(a machine.Apply) {
	if c, ok := a.Command.(CommitBranch); ok && !isApplied(n.ID, c.Txn, Committed) {
		proof.Rule(`Apply($1, $2, "committed")`, n.ID, proof.Name(c.Txn))
	}
}
