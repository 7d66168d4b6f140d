//go:build proof

package twopc

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

//proof:node
//proof:uncalled (*Coordinator).Adopt
//proof:split (*Coordinator).subject
//proof:split (*Coordinator).Step
//proof:split (*Coordinator).request
//proof:split (*Coordinator).handleVote
//proof:split (*Coordinator).commit
//proof:split (*Coordinator).handleAck
//proof:split (*Coordinator).voteTimeout
func coordinator() proof.Kind[*coordinatorNode, focus] {
	return proof.Kind[*coordinatorNode, focus]{
		Network:       network(),
		New:           constructor(),
		Begins:        func(*coordinatorNode) { proof.Assume(begins, proof.Holds(`Init`)) },
		Configured:    (*coordinatorNode).configured,
		Assumes:       (*coordinatorNode).assumes,
		Expects:       (*coordinatorNode).expects,
		Invariant:     (*coordinatorNode).invariant,
		Stored:        func(n *coordinatorNode, _ focus) { sorted(n.Storage.commits) },
		Subject:       (*coordinatorNode).subject,
		MachineMemory: func(n *coordinatorNode) { proof.Own(n.Machine.journal.records) },
		StorageMemory: func(n *coordinatorNode) { proof.Own(n.Storage.commits) },
		Crash:         func(n *coordinatorNode) { proof.Rule(`CrashCoordinator($1)`, n.ID) },
		Recovered:     (*coordinatorNode).recovered,
		BeforeStep:    (*coordinatorNode).beforeStep,
		Stepped:       (*coordinatorNode).stepped,
		Synced:        (*coordinatorNode).synced,

		MaxRecords: 1,
		Records: proof.Outputs[*coordinatorNode, focus, proof.Write]{
			Ruled:   proof.List(EpochRecord{}, CommitRecord{}, EndRecord{}),
			Rule:    (*coordinatorNode).writes,
			Subject: recorded,
		},
		Messages: proof.Outputs[*coordinatorNode, focus, machine.Send]{
			Ruled: proof.List(Prepare{}, Decision{}),
			Rule:  (*coordinatorNode).sends,
		},
		Replies: proof.Outputs[*coordinatorNode, focus, machine.Reply]{
			Ruled: proof.List(Began{}, Ended{}),
			Rule:  (*coordinatorNode).answers,
		},
		Errors: proof.Outputs[*coordinatorNode, focus, proof.Refusal]{
			Ruled: proof.List(&Error{}),
			Rule:  (*coordinatorNode).refuses,
		},
	}
}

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

func (n *coordinatorNode) configured() {
	proof.Assume(configured, proof.Holds(`$1 \in Coordinator`, n.ID) && n.Protocol.coordinators.lists(n.ID))
}

func (n *coordinatorNode) assumes() {
	proof.Assume("a coordinator's epoch and its count of transactions are below 2^63", n.Storage.epoch < maxCount && n.Machine.next < maxCount)
}

func (n *coordinatorNode) expects(in machine.Input) {
	request, _ := in.(machine.Request)
	if op, ok := request.Op.(Commit); ok {
		txn, _ := lookUp(n.Machine.txns, op.Txn)
		proof.Assume("a client asks to commit at all participants that it has enlisted", txn.Phase != Active ||
			proof.Holds(`\A p \in Participant : Enlisted(p, $1) => Lists($2, p)`, proof.Name(op.Txn), op.Participants))
	}
}

func (n *coordinatorNode) recovered(out *machine.Output) {
	proof.Assert("a recovery has no replies", len(out.Replies) == 0)
	proof.Assert("a start counts nothing", n.Machine.next <= 1)
	n.committer = func(Txn) machine.RequestID { return 0 }
	n.batches = noBatches()
	n.write(out)
}

//proof:loop recoverCoordinator 1
func recoveredCommits(c *Coordinator, storage *CoordinatorStorage, done int, key focus) {
	u := key.txn
	proof.Assert("the transactions so far are in new memory", proof.Fresh(proof.Entry(), c.txns))
	at, stored := search(storage.commits, u)
	txn, found := lookUp(c.txns, u)
	proof.Assert("the transactions so far are the commits on the disk", found == (stored && at < done) &&
		(!found || txn.same(Transaction{Phase: Decided, Yes: storage.commits[at].Yes})))
	staysSorted(c.txns)
}

func (n *coordinatorNode) beforeStep(in machine.Input) {
	n.about = n.Machine.subject(in)
	n.next = n.Machine.next
	request, _ := in.(machine.Request)
	op, commits := request.Op.(Commit)
	if txn, _ := lookUp(n.Machine.txns, op.Txn); commits && txn.Phase == Active {
		n.committer = n.committer.With(op.Txn, request.ID)
	}
}

// addresses says that a reply goes to a client that has asked about its transaction.
func (n *coordinatorNode) addresses(reply machine.Reply, in machine.Input) {
	request, asked := in.(machine.Request)
	_, begins := request.Op.(Begin)
	answersInput := asked && reply.ID == request.ID
	ended, ok := reply.Result.(Ended)
	if !ok {
		proof.Assert("only Begin gets an ID", answersInput && begins)
		return
	}
	proof.Assert("an outcome answers a request about its transaction",
		ended.Txn == n.about && (answersInput && !begins || reply.ID == 0 || reply.ID == n.committer(n.about)))
}

func (n *coordinatorNode) stepped(in machine.Input, out *machine.Output) {
	// A jump to the assumed bound would make all later steps vacuous.
	proof.Assert("a step counts up by one at most", n.Machine.next <= n.next+1)
	proof.Separately(func() {
		proof.Each(0, len(out.Replies), func(i int) {
			n.addresses(out.Replies[i], in)
			_, isID := out.Replies[i].Result.(Began)
			proof.Assert("only the rule Begin hands out an ID", !isID || i == 0 && out.Action == ActionBegin)
		})
	})
	n.act(n.about, out)
	switch e := n.write(out); e.kind {
	case "commit":
		proof.Rule(`WriteCommit($1, $2)`, n.ID, proof.Name(e.txn))
	case "end":
		proof.Rule(`WriteEnd($1, $2)`, n.ID, proof.Name(e.txn))
	}
	if len(out.Sends) > 0 && out.Sends[0].After <= n.Synced {
		n.send(out.Sends[0].Message)
	}
	if len(out.Replies) > 0 && out.Replies[0].After <= n.Synced {
		n.reply(out.Replies[0].Result)
	}
}

// act applies the rule of a step about t that writes no record.
func (n *coordinatorNode) act(t Txn, out *machine.Output) {
	switch out.Action {
	case ActionBegin:
		proof.Assert("a coordinator begins a transaction that names it, and reports it", t.Coordinator == n.ID && out.Replies[0].Result == Began{t})
		proof.Rule(`Begin($1, $2)`, n.ID, proof.Name(t))
	case ActionRequestCommit:
		proof.Rule(`RequestCommit($1)`, proof.Name(t))
	case ActionVoteTimeout:
		proof.Rule(`Close($1, $2, "aborted")`, n.ID, proof.Name(t))
	case ActionHandleVote:
		if len(out.Records) == 0 && len(out.Replies) > 0 {
			proof.Rule(`Close($1, $2, $3)`, n.ID, proof.Name(t), out.Replies[0].Result.(Ended).Outcome.inRules())
		}
	}
}

// send applies the rule of a message that may leave.
func (n *coordinatorNode) send(m machine.Message) {
	if m, ok := m.(Decision); ok {
		proof.Rule(`SendDecision($1, $2, $3)`, n.ID, proof.Name(m.Txn), m.Outcome.inRules())
	}
}

// reply applies the rule of a reply that may leave.
func (n *coordinatorNode) reply(r machine.Result) {
	if r, ok := r.(Ended); ok && r.Outcome != OutcomeUnknown {
		proof.Rule(`AnswerClient($1, $2, $3)`, n.ID, proof.Name(r.Txn), r.Outcome.inRules())
	}
}

// subject returns the transaction of an input, and the next batch that the host
// will acknowledge.
func (n *coordinatorNode) subject(in machine.Input, key focus) focus {
	t := n.Machine.subject(in)
	oneTransaction(n.Machine.txns, t, key.txn)
	return focus{t, n.Acknowledged + 1}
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

// synced applies the rules of a durable record, and of the effects that wait for it.
func (n *coordinatorNode) synced(w proof.Write) {
	e := entryOf(w.Record)
	switch e.kind {
	case "commit":
		proof.Rule(`SyncCommit($1, $2)`, n.ID, proof.Name(e.txn))
		n.send(Decision{e.txn, Committed})
		n.reply(Ended{e.txn, Committed})
	case "end":
		proof.Rule(`SyncEnd($1, $2)`, n.ID, proof.Name(e.txn))
	}
}
