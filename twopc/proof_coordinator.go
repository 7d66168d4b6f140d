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
	Coordinator
	batches
	disk CoordinatorStorage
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
	_, acknowledged := n.journal.numbers.Counts()
	proof.Assert("the first batch has the epoch", n.has(&n.journal, 1, entry{Txn{Epoch: n.epoch}, "epoch"}))
	proof.Assert("the epoch is one above the disk's, until it is durable",
		n.synced > 0 && n.disk.epoch == n.epoch || n.synced == 0 && n.disk.epoch < n.epoch && n.disk.epoch+1 == n.epoch)
	proof.Assert("a coordinator is ready only with a durable epoch", !n.ready || acknowledged > 0)
}

// wrote says that r may be the record of a batch.
func (n *coordinatorNode) wrote(seq machine.Seq, r machine.Record) {
	e := entryOf(r)
	proof.Assert("a batch has its record", n.has(&n.journal, seq, e) && (seq == 1 || n.number(e) == seq && (e.kind == "commit" || e.kind == "end")))
	if r, ok := r.(CommitRecord); ok {
		covers(r.Txn, nil, r.Yes)
	}
}

// keeps is the invariant of a batch in the journal.
func (n *coordinatorNode) keeps(seq machine.Seq) {
	if r, ok := n.journal.kept(seq); ok {
		n.wrote(seq, r)
	}
}

// tracks is the invariant of a transaction.
func (n *coordinatorNode) tracks(t Txn) {
	n.disk.invariant(n.id, t)
	txn, found := lookUp(n.txns, t)
	commit, end := n.written(t, "commit"), n.written(t, "end")
	_, acknowledged := n.journal.numbers.Counts()
	begun := t.Coordinator == n.id && isBegun(t)
	proof.Assert("the ID of a transaction is not used again", !begun || t.Epoch < n.epoch || t.Number < n.next)
	proof.Assert("the coordinator knows only transactions that it has begun", begun || !found && commit == 0 && end == 0)
	proof.Assert("the rules have the open transactions", found == (txn.Phase != Absent) && txn.Phase <= Decided &&
		proof.Holds(`$2 \in open[$1]`, n.id, proof.Name(t)) == (txn.Phase == Active || txn.Phase == Preparing))
	proof.Assert("the records of a transaction follow its phase", (txn.Phase == Committing) == (commit > acknowledged) &&
		(commit == 0 || txn.Phase >= Committing || end != 0) && (end == 0 || !found))
	proof.Assert("the disk has a commit from its record until its end",
		hasCommit(n.id, t) == (txn.Phase == Decided || txn.Phase == Committing && commit <= n.synced || end > n.synced))
	proof.Assert("the rules have the outcome of a commit on disk", !hasCommit(n.id, t) || n.hasOutcome(t, Committed))
	if o := n.placeOf(t); o != nil && *o != OutcomeUnknown {
		proof.Assert("the rules have a remembered outcome", n.hasOutcome(t, *o))
	}
	if txn.Phase == Preparing || txn.Phase == Decided {
		covers(t, txn.Waiting, txn.Yes)
	}
	if txn.Phase == Decided {
		proof.Assert("a decided transaction waits for no vote", len(txn.Waiting) == 0)
		proof.Assert("each counted Ack was sent", txn.Acked.hasAcked(t))
	}
}

func (n *coordinatorNode) written(t Txn, kind string) machine.Seq {
	seq := n.of(&n.journal, t, kind)
	proof.Assert("the rules have the records in flight", proof.Holds(`<<$2, $3>> \in pending[$1]`, n.id, proof.Name(t), kind) == (seq > n.synced))
	return seq
}

func (n *coordinatorNode) hasOutcome(t Txn, o Outcome) bool {
	return o < OutcomeUnknown && proof.Holds(`<<$2, $3>> \in outcomes[$1]`, n.id, proof.Name(t), o.inRules())
}

// holdsSend says that a message is in the rules by the time that it may leave.
func (n *coordinatorNode) holdsSend(s machine.Send) {
	if m, ok := s.Message.(Decision); ok && s.After > n.synced {
		proof.Assert("a Decision waits for the commit record", m.Outcome == Committed && n.has(&n.journal, s.After, entry{m.Txn, "commit"}))
		return
	}
	sent(n.id, s.Message)
}

// holdsReply says that an outcome is in the rules by the time that a client may
// see it.
func (n *coordinatorNode) holdsReply(reply machine.Reply) {
	switch r, ok := reply.Result.(Ended); {
	case !ok || r.Outcome == OutcomeUnknown:
	case reply.After > n.synced:
		proof.Assert("a reply waits for the commit record", r.Outcome == Committed && n.has(&n.journal, reply.After, entry{r.Txn, "commit"}))
	default:
		proof.Assert("the rules have the reply", r.Outcome < OutcomeUnknown && proof.Holds(`<<$1, $2>> \in answered`, proof.Name(r.Txn), r.Outcome.inRules()))
	}
}

func (n *coordinatorNode) emits(out *machine.Output) {
	proof.Assert("a coordinator has no commands", len(out.Applies) == 0)
	if len(out.Records) > 0 {
		n.wrote(out.Seq, out.Records[0])
	}
	proof.Each(0, len(out.Sends), func(i int) { n.holdsSend(out.Sends[i]) })
	proof.Each(0, len(out.Replies), func(i int) {
		_, isID := out.Replies[i].Result.(Began)
		proof.Assert("only the rule Begin hands out an ID", !isID || i == 0 && out.Action == ActionBegin)
		n.holdsReply(out.Replies[i])
	})
}

// holds is all that the theorems preserve.
func (n *coordinatorNode) holds(w waiting, u Txn) {
	n.fit(&n.journal)
	n.hasEpoch()
	n.tracks(u)
	n.keeps(w.seq)
	if w.record != nil {
		n.wrote(w.seq, w.record)
	}
	n.holdsSend(w.send)
	n.holdsReply(w.reply)
	staysSorted(n.txns)
	staysSorted(n.disk.commits)
}
