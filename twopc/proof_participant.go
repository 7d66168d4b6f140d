//go:build proof

package twopc

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// participantNode is a participant with its disk. It owns its entries of the
// rules' variables branch, unsynced and stored.
type participantNode struct {
	Participant
	batches
	disk ParticipantStorage
}

// invariant is all that a recovery relies on.
func (s *ParticipantStorage) invariant(id machine.NodeID, t Txn) {
	sorted(s.branches)
	stores(id, t, branchOf(s.branches, t))
}

// stores says that the disk of p has b for t.
func stores(p machine.NodeID, t Txn, b Branch) {
	proof.Assert("the rules have the disk", proof.Holds(`$1 \in Participant /\ Only(stored[$1], $2, $3)`, p, proof.Name(t), b.inRules()))
	proof.Assert("a stored branch is prepared or has ended", b.State == BranchAbsent || isEnlisted(p, t) &&
		(b.State == BranchPrepared && isBegun(t) || b.State == BranchCommitted || b.State == BranchAborted && isApplied(p, t, Aborted)))
}

func branchOf(s table[Branch], t Txn) Branch {
	b, _ := lookUp(s, t)
	return b
}

// sample is a table, and its element at any one index.
type sample struct {
	table[Branch]
	element Branch
}

func sampleOf(s table[Branch], i int) sample {
	if 0 <= i && i < len(s) {
		return sample{s, s[i]}
	}
	return sample{table: s}
}

// untouched says that a table has not changed. Then all that was known of it
// still holds, which spares the solver from proving it again.
func untouched(before, after sample) {
	proof.Assert("memory and disk change separately",
		proof.Same(before.table, after.table) && before.element.Txn == after.element.Txn && before.element.same(after.element))
}

// keeps is the invariant of a batch in the journal.
func (n *participantNode) keeps(seq machine.Seq) {
	if r, ok := n.journal.kept(seq); ok {
		n.wrote(seq, r)
	}
}

// wrote says that r may be the record of a batch.
func (n *participantNode) wrote(seq machine.Seq, r machine.Record) {
	e := entryOf(r)
	proof.Assert("a batch has its record", n.has(&n.journal, seq, e) && n.number(e) == seq && proof.Holds(`$1 \in Record`, e.kind))
}

// branchBatches are the numbers of the batches about a branch, or 0.
type branchBatches struct{ prepared, committed, aborted, forgotten machine.Seq }

// tracks is the invariant of a transaction whose branch in memory is b.
func (n *participantNode) tracks(t Txn, b Branch) {
	w := branchBatches{n.written(t, "prepared"), n.written(t, "committed"), n.written(t, "aborted"), n.written(t, "forgotten")}
	_, acknowledged := n.journal.numbers.Counts()
	proof.Assert("the rules have the branch", b.State <= BranchAborted && proof.Holds(`Only(branch[$1], $2, $3)`, n.id, proof.Name(t), b.inRules()))
	proof.Assert("a branch was enlisted", isEnlisted(n.id, t) || b.State == BranchAbsent && w == branchBatches{})
	proof.Assert("a branch waits for its record in flight",
		(b.State == BranchCommitting) == (w.committed > acknowledged) &&
			(b.State != BranchPreparing || w.prepared > acknowledged) && (b.State != BranchPrepared || w.prepared <= acknowledged))
	proof.Assert("the records of a branch are in order", w.inOrder(b.State))
	proof.Assert("the records in flight lead from the disk to the branch", n.lead(t, w, b.State))
	proof.Assert("the rules have what the records rest on",
		(w.prepared == 0 || isBegun(t)) && (w.aborted == 0 || isApplied(n.id, t, Aborted)))
}

func (n *participantNode) written(t Txn, kind string) machine.Seq {
	seq := n.of(&n.journal, t, kind)
	proof.Assert("the rules have the records in flight", proof.Holds(`<<$2, $3>> \in unsynced[$1]`, n.id, proof.Name(t), kind) == (seq > n.synced))
	return seq
}

// inOrder reports whether a branch writes these records before it reaches a state.
func (w branchBatches) inOrder(s BranchState) bool {
	return (w.committed == 0 || w.prepared < w.committed && w.aborted == 0 && (s == BranchCommitting || s == BranchCommitted || w.forgotten != 0)) &&
		(w.aborted == 0 || w.prepared < w.aborted && (s == BranchAborted || w.forgotten != 0)) &&
		(w.forgotten == 0 || max(w.prepared, w.committed, w.aborted) < w.forgotten && s == BranchAbsent) &&
		(w.prepared == 0 || s > BranchEnlisted || w.forgotten != 0)
}

// lead reports whether the storage accepts the records of t that are in flight,
// and then has the state that the branch will have.
func (n *participantNode) lead(t Txn, w branchBatches, final BranchState) bool {
	s, legal := storedState(n.id, t), true
	if w.prepared > n.synced {
		s, legal = BranchPrepared, s == BranchAbsent
	}
	if w.committed > n.synced {
		s, legal = BranchCommitted, legal && s == BranchPrepared
	}
	if w.aborted > n.synced {
		s, legal = BranchAborted, legal && (s == BranchAbsent || s == BranchPrepared)
	}
	if w.forgotten > n.synced {
		s, legal = BranchAbsent, legal && (s == BranchAborted || s == BranchCommitted && isApplied(n.id, t, Committed))
	}
	return legal && s == final.onDisk()
}

func (s BranchState) onDisk() BranchState {
	switch s {
	case BranchEnlisted:
		return BranchAbsent
	case BranchPreparing:
		return BranchPrepared
	case BranchCommitting:
		return BranchCommitted
	default:
		return s
	}
}

// inRules returns the state of a branch in the rules, or "" if it is absent.
func (b Branch) inRules() string {
	switch b.State {
	case BranchEnlisted:
		return mode(b.ReadOnly)
	case BranchPreparing, BranchPrepared:
		return "prepared"
	case BranchCommitting, BranchCommitted:
		return "committed"
	case BranchAborted:
		return "aborted"
	default:
		return ""
	}
}

func mode(readOnly bool) string {
	if readOnly {
		return "reading"
	}
	return "writing"
}

func storedState(p machine.NodeID, t Txn) BranchState {
	is := func(state string) bool { return proof.Holds(`<<$2, $3>> \in stored[$1]`, p, proof.Name(t), state) }
	switch {
	case is("prepared"):
		return BranchPrepared
	case is("committed"):
		return BranchCommitted
	case is("aborted"):
		return BranchAborted
	}
	return BranchAbsent
}

func isEnlisted(p machine.NodeID, t Txn) bool {
	return proof.Holds(`Enlisted($1, $2)`, p, proof.Name(t))
}

func isApplied(p machine.NodeID, t Txn, o Outcome) bool {
	return proof.Holds(`<<$1, $2, $3>> \in applied`, p, proof.Name(t), o.inRules())
}

// holdsSend says that a message is in the rules by the time that it may leave.
func (n *participantNode) holdsSend(s machine.Send) {
	vote, isVote := s.Message.(Vote)
	ack, isAck := s.Message.(Ack)
	switch {
	case s.After > n.synced && isVote && vote.Choice == Yes:
		proof.Assert("a Vote of yes waits for the prepared record", n.has(&n.journal, s.After, entry{vote.Txn, "prepared"}))
	case s.After > n.synced && isAck:
		proof.Assert("an Ack waits for the committed record", n.has(&n.journal, s.After, entry{ack.Txn, "committed"}))
	default:
		sent(n.id, s.Message)
	}
}

func (n *participantNode) holdsReply(reply machine.Reply) {
	r, ok := reply.Result.(Ended)
	proof.Assert("a participant reports only its own abort to a client", !ok || r.Outcome == Aborted && isApplied(n.id, r.Txn, Aborted))
}

// holdsApply says that the rules allow a command about t by the time that it
// may be executed.
func (n *participantNode) holdsApply(a machine.Apply, t Txn) {
	if a.After <= n.synced {
		mayExecute(n.id, a.Command, t)
		return
	}
	c, ok := a.Command.(CommitBranch)
	proof.Assert("only CommitBranch waits, for the committed record", ok && n.has(&n.journal, a.After, entry{c.Txn, "committed"}))
}

func mayExecute(p machine.NodeID, c machine.Command, t Txn) {
	switch c := c.(type) {
	case CommitBranch:
		proof.Assert("a branch commits only with its record on disk", c.Txn != t || storedState(p, t) == BranchCommitted || isApplied(p, t, Committed))
	case AbortBranch:
		proof.Assert("the rules have the AbortBranch", c.Txn != t || isApplied(p, t, Aborted))
	case ReleaseBranch:
		proof.Assert("a released branch has voted read-only", c.Txn != t || hasReplied(p, t, "read-only"))
	}
}

func (n *participantNode) emits(out *machine.Output, u Txn) {
	if len(out.Records) > 0 {
		n.wrote(out.Seq, out.Records[0])
	}
	proof.Each(0, len(out.Sends), func(i int) { n.holdsSend(out.Sends[i]) })
	proof.Each(0, len(out.Applies), func(i int) { n.holdsApply(out.Applies[i], u) })
	proof.Each(0, len(out.Replies), func(i int) { n.holdsReply(out.Replies[i]) })
}

// holds is all that the theorems preserve.
func (n *participantNode) holds(w waiting, u Txn) {
	staysSorted(n.branches)
	staysSorted(n.disk.branches)
	n.holdsWith(w, u, branchOf(n.branches, u), branchOf(n.disk.branches, u))
}

// holdsWith is the part of holds that needs only the branches of u.
func (n *participantNode) holdsWith(w waiting, u Txn, inMemory, onDisk Branch) {
	proof.Assert("memory and disk share no branches", proof.Disjoint(n.branches[:cap(n.branches)], n.disk.branches[:cap(n.disk.branches)]))
	n.fit(&n.journal)
	stores(n.id, u, onDisk)
	n.tracks(u, inMemory)
	n.keeps(w.seq)
	if w.record != nil {
		n.wrote(w.seq, w.record)
	}
	n.holdsSend(w.send)
	n.holdsReply(w.reply)
	n.holdsApply(w.apply, u)
}
