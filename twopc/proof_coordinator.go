//go:build proof

package twopc

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// coordinatorNode is a coordinator with its disk. It owns its entries of the
// rules' variables open, outcomes, pending and commits, and the transactions
// that name it.
type coordinatorNode struct {
	proof.Node[*Protocol, *Coordinator, *CoordinatorStorage]
	batches
	// committer has the request that has asked to commit an active transaction.
	committer proof.Map[Txn, machine.RequestID]
	about     Txn    // the subject of the current step
	next      uint64 // before that step
}

// invariant is all that a recovery relies on.
func (s *CoordinatorStorage) invariant(id machine.NodeID, t Txn) {
	r, found := lookUp(s.commits, t)
	proof.Assert("the rules have the disk", proof.Holds(`$1 \in Coordinator`, id) && found == hasCommit(id, t))
	if t.Coordinator == id {
		proof.Assert("only the coordinator that a transaction names begins it", proof.Holds(`\A c \in Coordinator : <<c, $2>> \in begun => c = $1`, id, proof.Name(t)))
		proof.Assert("a transaction begins in a durable epoch", !isBegun(t) || t.Epoch <= s.epoch)
	}
	if found {
		proof.Assert("a stored commit has begun here", t.Coordinator == id && isBegun(t))
		covers(t, nil, r.Yes)
	}
}

func hasCommit(c machine.NodeID, t Txn) bool {
	return proof.Holds(`$2 \in commits[$1]`, c, proof.Name(t))
}

func covers(t Txn, waiting, yes NodeSet) {
	proof.Assert("each participant is waited for, has only read, or is listed as a yes", proof.Holds(`Covers($1, $2, $3)`, proof.Name(t), waiting, yes))
}

// hasEpoch says that the first batch raises the epoch.
func (n *coordinatorNode) hasEpoch() {
	proof.Assert("the first batch has the epoch", n.has(n.Host, 1, entry{Txn{Epoch: n.Machine.epoch}, "epoch"}))
	proof.Assert("the epoch is one above the disk's, until it is durable",
		n.Synced > 0 && n.Storage.epoch == n.Machine.epoch || n.Synced == 0 && n.Storage.epoch < n.Machine.epoch && n.Storage.epoch+1 == n.Machine.epoch)
	proof.Assert("a coordinator is ready only with a durable epoch", !n.Machine.ready || n.Acknowledged > 0)
}

// wrote says that r may be the record of a batch.
func (n *coordinatorNode) wrote(seq machine.Seq, r machine.Record) {
	e := entryOf(r)
	proof.Assert("a batch has its record", n.has(n.Host, seq, e) && (seq == 1 || n.number(e) == seq && (e.kind == "commit" || e.kind == "end")))
	if r, ok := r.(CommitRecord); ok {
		covers(r.Txn, nil, r.Yes)
	}
}

// keeps is the invariant of a batch in the journal.
func (n *coordinatorNode) keeps(seq machine.Seq) {
	if r, ok := n.Machine.journal.kept(seq); ok {
		n.wrote(seq, r)
	}
}

// tracks is the invariant of a transaction.
func (n *coordinatorNode) tracks(t Txn) {
	n.Storage.invariant(n.ID, t)
	txn, found := lookUp(n.Machine.txns, t)
	commit, end := n.written(t, "commit"), n.written(t, "end")
	begun := t.Coordinator == n.ID && isBegun(t)
	proof.Assert("the ID of a transaction is not used again", !begun || t.Epoch < n.Machine.epoch || t.Number < n.Machine.next)
	proof.Assert("the coordinator knows only transactions that it has begun", begun || !found && commit == 0 && end == 0)
	proof.Assert("the rules have the open transactions", found == (txn.Phase != Absent) && txn.Phase <= Decided &&
		proof.Holds(`$2 \in open[$1]`, n.ID, proof.Name(t)) == (txn.Phase == Active || txn.Phase == Preparing))
	proof.Assert("the records of a transaction follow its phase", (txn.Phase == Committing) == (commit > n.Acknowledged) &&
		(commit == 0 || txn.Phase >= Committing || end != 0) && (end == 0 || !found))
	proof.Assert("the disk has a commit from its record until its end",
		hasCommit(n.ID, t) == (txn.Phase == Decided || txn.Phase == Committing && commit <= n.Synced || end > n.Synced))
	proof.Assert("the rules have the outcome of a commit on disk", !hasCommit(n.ID, t) || n.hasOutcome(t, Committed))
	proof.Assert("a transaction waits to answer only the request to commit it",
		txn.Request == 0 || txn.Phase != Active && txn.Request == n.committer(t))
	if o := n.Machine.remembered(t); o != OutcomeUnknown {
		proof.Assert("the rules have a remembered outcome", n.hasOutcome(t, o))
	}
	if txn.Phase == Preparing || txn.Phase == Decided {
		covers(t, txn.Waiting, txn.Yes)
	}
	if txn.Phase == Decided {
		proof.Assert("a decided transaction waits for no vote", len(txn.Waiting) == 0)
		proof.Assert("each counted Ack was sent", txn.Acked.hasAcked(t))
	}
}

// remembered returns the entry of t in the list of outcomes.
func (c *Coordinator) remembered(t Txn) Outcome {
	if t.Coordinator != c.id || t.Epoch != c.epoch || t.Number >= c.next || c.next-t.Number > uint64(len(c.outcomes)) {
		return OutcomeUnknown
	}
	return c.outcomes[uint64(len(c.outcomes))-(c.next-t.Number)]
}

func (n *coordinatorNode) written(t Txn, kind string) machine.Seq {
	seq := n.of(n.Host, t, kind)
	proof.Assert("the rules have the records in flight", proof.Holds(`<<$2, $3>> \in pending[$1]`, n.ID, proof.Name(t), kind) == (seq > n.Synced))
	return seq
}

func (n *coordinatorNode) hasOutcome(t Txn, o Outcome) bool {
	return o < OutcomeUnknown && proof.Holds(`<<$2, $3>> \in outcomes[$1]`, n.ID, proof.Name(t), o.inRules())
}

func (n *coordinatorNode) writes(w proof.Write, _ focus) {
	proof.Assert("a batch has one record", w.Count == 1)
	n.wrote(w.Seq, w.Record)
}

// sends says that a message is in the rules by the time that it may leave.
func (n *coordinatorNode) sends(s machine.Send, _ focus) {
	if m, ok := s.Message.(Decision); ok && s.After > n.Synced {
		proof.Assert("a Decision waits for the commit record", m.Outcome == Committed && n.has(n.Host, s.After, entry{m.Txn, "commit"}))
		return
	}
	isTrue(n.ID, s.Message)
}

// answers says that a result is in the rules by the time that a client may see it.
func (n *coordinatorNode) answers(reply machine.Reply, _ focus) {
	switch r, ok := reply.Result.(Ended); {
	case !ok:
		proof.Assert("a transaction whose ID is handed out has begun", isBegun(reply.Result.(Began).Txn))
	case r.Outcome == OutcomeUnknown:
	case reply.After > n.Synced:
		proof.Assert("a reply waits for the commit record", r.Outcome == Committed && n.has(n.Host, reply.After, entry{r.Txn, "commit"}))
	default:
		proof.Assert("the rules have the reply", r.Outcome < OutcomeUnknown && proof.Holds(`<<$1, $2>> \in answered`, proof.Name(r.Txn), r.Outcome.inRules()))
	}
}

// refuses says that the kinds of an error are true of the request's transaction.
func (n *coordinatorNode) refuses(r proof.Refusal, _ focus) {
	e := r.Err.(*Error) //nolint:errorlint // the list Ruled has only this type
	var t Txn
	switch op := r.Op.(type) {
	case Commit:
		t = op.Txn
	case Abort:
		t = op.Txn
	default:
		proof.Assert("an error without a transaction tells no outcome", !e.says(ErrCommitted) && !e.says(ErrAborted))
		return
	}
	txn, _ := lookUp(n.Machine.txns, t)
	proof.Assert("ErrCommitted is for a committed transaction", !e.says(ErrCommitted) || n.hasOutcome(t, Committed))
	proof.Assert("ErrAborted is for an aborted transaction", !e.says(ErrAborted) || n.hasOutcome(t, Aborted))
	proof.Assert("ErrNotApplied is for a transaction that is aborted, or that nobody has asked to commit",
		!e.says(ErrNotApplied) || n.hasOutcome(t, Aborted) || txn.Phase == Active)
}

func (n *coordinatorNode) invariant(key focus) {
	proof.Assert("the coordinator has its ID", n.Machine.id == n.ID)
	n.Machine.journal.fits(n.Host)
	n.hasEpoch()
	n.tracks(key.txn)
	n.keeps(key.seq)
	staysSorted(n.Machine.txns)
}
