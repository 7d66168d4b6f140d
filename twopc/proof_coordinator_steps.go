//go:build proof

package twopc

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

//proof:loop (*Coordinator).requestCommit 1
func prepares(txn *Transaction, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		m, ok := out.Sends[i].Message.(Prepare)
		proof.Assert("all messages prepare the transaction", ok && m.Txn == txn.Txn)
	})
}

//proof:loop (*Coordinator).commit 1
func commits(txn *Transaction, seq machine.Seq, out *machine.Output) {
	decisions(out, Decision{txn.Txn, Committed}, seq)
}

//proof:loop (*Coordinator).abort 1
func aborts(txn *Transaction, out *machine.Output) { decisions(out, Decision{txn.Txn, Aborted}, 0) }

//proof:loop (*Coordinator).resendDecision 1
func resends(t Txn, out *machine.Output) { decisions(out, Decision{t, Committed}, 0) }

func decisions(out *machine.Output, d Decision, after machine.Seq) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages have the decision, after its record", out.Sends[i].Message == d && out.Sends[i].After == after)
	})
}

//proof:theorem
func coordinatorStarts(p Protocol, id machine.NodeID, u Txn) *CoordinatorStorage {
	proof.Assume(begins, proof.Holds(`Init`))
	proof.Assume(configured, proof.Holds(`$1 \in Coordinator`, id) && p.coordinators.Has(id))
	storage := p.Empty(id).(*CoordinatorStorage)
	storage.invariant(id, u)
	sorted(storage.commits)
	return storage
}

const counted = "a coordinator's epoch and its count of transactions are below 2^63"

// coordinatorRecovers covers each start, including the first.
//
//proof:theorem
func coordinatorRecovers(protocol Protocol, id machine.NodeID, disk CoordinatorStorage, out *machine.Output, seq machine.Seq, u Txn) *coordinatorNode {
	proof.Given(func() {
		sorted(disk.commits)
		disk.invariant(id, u)
	})
	proof.Assume(configured, protocol.coordinators.Has(id))
	proof.Assume(counted, disk.epoch < maxCount)
	cleared(out)
	proof.Rule(`CrashCoordinator($1)`, id)
	n := &coordinatorNode{batches: noBatches(), disk: disk}
	n.Coordinator = *protocol.Recover(id, &n.disk, out).(*Coordinator)
	proof.Assert("a coordinator recovers with its ID", n.id == id)
	n.write(machine.Journal{}, &n.journal, out)
	n.holds(waiting{seq: seq}, u)
	n.emits(out)
	return n
}

//proof:loop recoverCoordinator 1
func recoveredCommits(c *Coordinator, storage *CoordinatorStorage, done int, u Txn) {
	proof.Assert("the transactions so far are in new memory", proof.Fresh(proof.Entry(), c.txns))
	at, stored := storage.commits.place(u)
	txn, found := lookUp(c.txns, u)
	proof.Assert("the transactions so far are the commits on the disk", found == (stored && at < done) &&
		(!found || txn.same(Transaction{Phase: Decided, Yes: storage.commits[at].Yes})))
	staysSorted(c.txns)
}

// coordinatorSteps covers any input.
//
//proof:theorem
//proof:split (*Coordinator).subject
//proof:split (*Coordinator).Step
//proof:split (*Coordinator).request
//proof:split (*Coordinator).handleVote
//proof:split (*Coordinator).commit
//proof:split (*Coordinator).handleAck
//proof:split (*Coordinator).voteTimeout
func coordinatorSteps(n *coordinatorNode, w waiting, in machine.Input, out *machine.Output, u Txn) {
	proof.Given(func() {
		n.holds(w, u)
		_, acknowledged := n.journal.numbers.Counts()
		n.keeps(acknowledged + 1)
	})
	proof.Assume(counted, n.next < maxCount)
	input := n.offer(&n.journal, in, out)
	t := n.subject(input)
	proof.Given(func() { n.tracks(t) })
	oneTransaction(n.txns, t, u)
	id, before := n.id, n.journal.numbers
	n.Step(in, out)
	proof.Assert("the coordinator keeps its ID", n.id == id)
	n.act(input, t, out)
	switch e := n.write(before, &n.journal, out); e.kind {
	case "commit":
		proof.Rule(`WriteCommit($1, $2)`, id, proof.Name(e.txn))
	case "end":
		proof.Rule(`WriteEnd($1, $2)`, id, proof.Name(e.txn))
	}
	if len(out.Sends) > 0 && out.Sends[0].After <= n.synced {
		n.send(out.Sends[0].Message)
	}
	if len(out.Replies) > 0 && out.Replies[0].After <= n.synced {
		n.reply(out.Replies[0].Result)
	}
	proof.Separately(func() {
		n.holds(w, u)
		n.emits(out)
	})
}

// act applies the rule of a step about t that writes no record.
func (n *coordinatorNode) act(in machine.Input, t Txn, out *machine.Output) {
	switch out.Action {
	case ActionBegin:
		proof.Assert("a coordinator begins a transaction that names it, and reports it", t.Coordinator == n.id && out.Replies[0].Result == Began{t})
		proof.Rule(`Begin($1, $2)`, n.id, proof.Name(t))
	case ActionRequestCommit:
		listed := in.(machine.Request).Op.(Commit).Participants
		proof.Assume("a client asks to commit at all participants that it has enlisted",
			proof.Holds(`\A p \in Participant : Enlisted(p, $1) => Lists($2, p)`, proof.Name(t), listed))
		proof.Rule(`RequestCommit($1)`, proof.Name(t))
	case ActionVoteTimeout:
		proof.Rule(`Close($1, $2, "aborted")`, n.id, proof.Name(t))
	case ActionHandleVote:
		if len(out.Records) == 0 && len(out.Replies) > 0 {
			proof.Rule(`Close($1, $2, $3)`, n.id, proof.Name(t), out.Replies[0].Result.(Ended).Outcome.inRules())
		}
	}
}

// send applies the rule of a message that may leave.
func (n *coordinatorNode) send(m machine.Message) {
	if m, ok := m.(Decision); ok {
		proof.Rule(`SendDecision($1, $2, $3)`, n.id, proof.Name(m.Txn), m.Outcome.inRules())
	}
}

// reply applies the rule of a reply that may leave.
func (n *coordinatorNode) reply(r machine.Result) {
	if r, ok := r.(Ended); ok && r.Outcome != OutcomeUnknown {
		proof.Rule(`AnswerClient($1, $2, $3)`, n.id, proof.Name(r.Txn), r.Outcome.inRules())
	}
}

// subject returns the transaction that an input is about.
func (c *Coordinator) subject(in machine.Input) Txn {
	switch in := in.(type) {
	case machine.Request:
		switch op := in.Op.(type) {
		case Begin:
			return Txn{c.id, c.epoch, c.next}
		case Commit:
			return op.Txn
		case Abort:
			return op.Txn
		}
	case machine.Receive:
		switch m := in.Message.(type) {
		case Vote:
			return m.Txn
		case Inquiry:
			return m.Txn
		case Ack:
			return m.Txn
		}
	case machine.Fire:
		switch timer := in.Timer.(type) {
		case VoteTimer:
			return timer.Txn
		case ResendTimer:
			return timer.Txn
		}
	case machine.Persisted:
		if r, ok := c.journal.records[0].(CommitRecord); ok {
			return r.Txn
		}
	}
	return Txn{}
}

// coordinatorSyncs makes the oldest record in flight durable.
//
//proof:theorem
//proof:split (*CoordinatorStorage).Add
func coordinatorSyncs(n *coordinatorNode, r machine.Record, w waiting, u Txn) {
	proof.Given(func() {
		n.holds(w, u)
		n.wrote(n.synced+1, r)
	})
	proof.Assert("a coordinator writes epochs, commits and ends",
		proof.Split(is[EpochRecord](r)) ||
			proof.Split(is[CommitRecord](r)) ||
			proof.Split(is[EndRecord](r)))
	e := entryOf(r)
	proof.Given(func() { n.tracks(e.txn) })
	n.synced++
	proof.Assert("storage accepts the record", n.disk.Add(r) == nil)
	switch e.kind {
	case "commit":
		proof.Rule(`SyncCommit($1, $2)`, n.id, proof.Name(e.txn))
		n.send(Decision{e.txn, Committed})
		n.reply(Ended{e.txn, Committed})
	case "end":
		proof.Rule(`SyncEnd($1, $2)`, n.id, proof.Name(e.txn))
	}
	n.holds(w, u)
}

//proof:theorem
func othersPreserveCoordinator(n *coordinatorNode, w waiting, u Txn) {
	proof.Given(func() { n.holds(w, u) })
	step := proof.AnyStep()
	if step.Has("c") && step.Holds(`c = $1`, n.id) {
		return
	}
	if step.Rule == "Begin" && u.Coordinator == n.id && step.Holds(`t = $1`, proof.Name(u)) {
		return // act proves that no other coordinator does this
	}
	step.Take()
	n.holds(w, u)
}
