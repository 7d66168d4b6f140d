//go:build proof

package twopc

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

//proof:loop (*Participant).inquire 1
func inquiries(t Txn, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages are inquiries", out.Sends[i].Message == Inquiry{t})
	})
}

//proof:theorem
func participantStarts(p Protocol, id machine.NodeID, u Txn) *ParticipantStorage {
	proof.Assume(begins, proof.Holds(`Init`))
	proof.Assume(configured, proof.Holds(`$1 \in Participant`, id) && p.participants.Has(id) && !p.coordinators.Has(id))
	storage := p.Empty(id).(*ParticipantStorage)
	storage.invariant(id, u)
	return storage
}

// participantRecovers covers each start, including the first.
//
//proof:theorem
func participantRecovers(protocol Protocol, id machine.NodeID, disk ParticipantStorage, out *machine.Output, seq machine.Seq, u Txn) *participantNode {
	proof.Given(func() { disk.invariant(id, u) })
	proof.Assume(configured, protocol.participants.Has(id))
	cleared(out)
	proof.Rule(`CrashParticipant($1)`, id)
	n := &participantNode{batches: noBatches(), disk: disk}
	n.Participant = *protocol.Recover(id, &n.disk, out).(*Participant)
	proof.Assert("a participant recovers with its ID, and writes nothing", n.id == id && len(out.Records) == 0)
	n.holds(waiting{seq: seq}, u)
	n.emits(out, u)
	return n
}

//proof:loop recoverParticipant 1
func recoveredBranches(p *Participant, storage *ParticipantStorage, done int, out *machine.Output, u Txn) {
	proof.Assert("the branches so far are in new memory", proof.Fresh(proof.Entry(), p.branches))
	at, stored := storage.branches.place(u)
	b, found := lookUp(p.branches, u)
	proof.Assert("the branches so far are as on the disk", found == (stored && at < done) && (!found || b.State == storage.branches[at].State))
	proof.Each(0, len(out.Applies), func(i int) {
		proof.Assert("no command of a recovery waits", out.Applies[i].After == 0)
		mayExecute(p.id, out.Applies[i].Command, u)
	})
	staysSorted(p.branches)
	storage.invariant(p.id, u)
}

// participantSteps covers any input.
//
//proof:theorem
//proof:split (*Participant).subject
//proof:split (*Participant).request
//proof:split (*Participant).handlePrepare
//proof:split (*Participant).prepare
func participantSteps(n *participantNode, w waiting, in machine.Input, out *machine.Output, u Txn, i int) {
	proof.Given(func() {
		sorted(n.branches)
		n.holds(w, u)
		_, acknowledged := n.journal.numbers.Counts()
		n.keeps(acknowledged + 1)
	})
	input := n.offer(&n.journal, in, out)
	t := n.subject(input)
	proof.Given(func() {
		stores(n.id, t, branchOf(n.disk.branches, t))
		n.tracks(t, branchOf(n.branches, t))
	})
	oneBranch(n.branches, t, u)
	disk, onDisk := sampleOf(n.disk.branches, i), branchOf(n.disk.branches, u)
	id, before, was := n.id, n.journal.numbers, n.State(t)
	n.Step(in, out)
	proof.Assert("the participant keeps its ID", n.id == id)
	if request, ok := input.(machine.Request); ok && out.Action == ActionEnlist {
		n.enlisted(request.Op.(Enlist))
	}
	n.log(n.write(before, &n.journal, out), was)
	if len(out.Sends) > 0 && out.Sends[0].After <= n.synced {
		n.send(out.Sends[0].Message)
	}
	proof.Separately(func() {
		n.holdsWith(w, u, branchOf(n.branches, u), onDisk)
		n.emits(out, u)
		sorted(n.branches)
		untouched(disk, sampleOf(n.disk.branches, i))
	})
}

func (n *participantNode) enlisted(op Enlist) {
	proof.Assume("a client enlists a branch at most once, and before it asks to commit",
		proof.Holds(`~Enlisted($1, $2) /\ $2 \notin closed`, n.id, proof.Name(op.Txn)))
	proof.Rule(`Enlist($1, $2, $3)`, n.id, proof.Name(op.Txn), mode(op.ReadOnly))
}

// log applies the rules of a record that was written for a branch in some
// state.
func (n *participantNode) log(e entry, was BranchState) {
	switch t := proof.Name(e.txn); e.kind {
	case "prepared":
		proof.Rule(`Prepare($1, $2)`, n.id, t)
	case "committed":
		proof.Rule(`CommitBranch($1, $2)`, n.id, t)
	case "aborted":
		proof.Rule(`AbortBranch($1, $2)`, n.id, t)
		proof.Rule(`Apply($1, $2, "aborted")`, n.id, t)
	case "forgotten":
		proof.Assume("an application asks to `Forget` a committed branch only after its `CommitBranch`",
			was != BranchCommitted || isApplied(n.id, e.txn, Committed))
		proof.Rule(`Forget($1, $2)`, n.id, t)
	}
}

// send applies the rule of a message that may leave.
func (n *participantNode) send(m machine.Message) {
	switch m := m.(type) {
	case Vote:
		if m.Choice == Yes {
			proof.Rule(`VoteYes($1, $2)`, n.id, proof.Name(m.Txn))
		} else if m.Choice == ReadOnly {
			proof.Rule(`VoteReadOnly($1, $2)`, n.id, proof.Name(m.Txn))
		}
	case Ack:
		proof.Rule(`Acknowledge($1, $2)`, n.id, proof.Name(m.Txn))
	case Decision:
		proof.Rule(`AnswerPeer($1, $2, $3)`, n.id, proof.Name(m.Txn), m.Outcome.inRules())
	}
}

// subject returns the transaction that an input is about.
func (p *Participant) subject(in machine.Input) Txn {
	switch in := in.(type) {
	case machine.Request:
		switch op := in.Op.(type) {
		case Enlist:
			return op.Txn
		case Abort:
			return op.Txn
		case Forget:
			return op.Txn
		}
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

// participantSyncs makes the oldest record in flight durable.
//
//proof:theorem
//proof:split (*ParticipantStorage).Add
func participantSyncs(n *participantNode, r machine.Record, w waiting, u Txn, i int) {
	proof.Given(func() {
		n.holds(w, u)
		n.wrote(n.synced+1, r)
	})
	proof.Assert("a participant writes records of branches",
		proof.Split(is[PreparedRecord](r)) ||
			proof.Split(is[CommittedRecord](r)) ||
			proof.Split(is[AbortedRecord](r)) ||
			proof.Split(is[ForgottenRecord](r)))
	e := entryOf(r)
	proof.Given(func() {
		stores(n.id, e.txn, branchOf(n.disk.branches, e.txn))
		n.tracks(e.txn, branchOf(n.branches, e.txn))
	})
	memory, inMemory := sampleOf(n.branches, i), branchOf(n.branches, u)
	n.synced++
	proof.Assert("storage accepts the record", n.disk.Add(r) == nil)
	proof.Rule(`Sync($1, $2, $3)`, n.id, proof.Name(e.txn), e.kind)
	switch e.kind {
	case "prepared":
		n.send(Vote{e.txn, Yes})
	case "committed":
		n.send(Ack{e.txn})
	}
	n.holdsWith(w, u, inMemory, branchOf(n.disk.branches, u))
	staysSorted(n.disk.branches)
	untouched(memory, sampleOf(n.branches, i))
}

// participantCommits passes a CommitBranch to the application. Unlike messages,
// it enters the rules only now: Durability takes it as proof that the work is
// done.
//
//proof:theorem
func participantCommits(n *participantNode, c CommitBranch, after machine.Seq, w waiting, u Txn) {
	proof.Given(func() {
		n.holds(w, u)
		n.holdsApply(machine.Apply{Command: c, After: after}, c.Txn)
	})
	proof.Assume(hostContract, after <= n.synced)
	if !isApplied(n.id, c.Txn, Committed) {
		proof.Rule(`Apply($1, $2, "committed")`, n.id, proof.Name(c.Txn))
	}
	n.holds(w, u)
}

//proof:theorem
func othersPreserveParticipant(n *participantNode, w waiting, u Txn) {
	proof.Given(func() { n.holds(w, u) })
	if step := proof.AnyStep(); !step.Has("p") || step.Holds(`p # $1`, n.id) {
		step.Take()
	}
	n.holds(w, u)
}
