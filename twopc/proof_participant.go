//go:build proof

package twopc

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// participantNode is a participant with its disk. It owns its entries of the
// rules' variables branch, unsynced and stored.
type participantNode struct {
	proof.Node[*Protocol, *Participant, *ParticipantStorage]
	batches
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

// keeps is the invariant of a batch in the journal.
func (n *participantNode) keeps(seq machine.Seq) {
	if r, ok := n.Machine.journal.kept(seq); ok {
		n.wrote(seq, r)
	}
}

// wrote says that r may be the record of a batch.
func (n *participantNode) wrote(seq machine.Seq, r machine.Record) {
	e := entryOf(r)
	proof.Assert("a batch has its record", n.has(n.Host, seq, e) && n.number(e) == seq && proof.Holds(`$1 \in Record`, e.kind))
}

// branchBatches are the numbers of the batches about a branch, or 0.
type branchBatches struct{ prepared, committed, aborted, forgotten machine.Seq }

// tracks is the invariant of a transaction whose branch in memory is b.
func (n *participantNode) tracks(t Txn, b Branch) {
	w := branchBatches{n.written(t, "prepared"), n.written(t, "committed"), n.written(t, "aborted"), n.written(t, "forgotten")}
	proof.Assert("the rules have the branch", b.State <= BranchAborted && proof.Holds(`Only(branch[$1], $2, $3)`, n.ID, proof.Name(t), b.inRules()))
	proof.Assert("a branch was enlisted", isEnlisted(n.ID, t) || b.State == BranchAbsent && w == branchBatches{})
	proof.Assert("a branch waits for its record in flight",
		(b.State == BranchCommitting) == (w.committed > n.Acknowledged) &&
			(b.State != BranchPreparing || w.prepared > n.Acknowledged) && (b.State != BranchPrepared || w.prepared <= n.Acknowledged))
	proof.Assert("the records of a branch are in order", w.inOrder(b.State))
	proof.Assert("the records in flight lead from the disk to the branch", n.lead(t, w, b.State))
	proof.Assert("the rules have what the records rest on",
		(w.prepared == 0 || isBegun(t)) && (w.aborted == 0 || isApplied(n.ID, t, Aborted)))
}

func (n *participantNode) written(t Txn, kind string) machine.Seq {
	seq := n.of(n.Host, t, kind)
	proof.Assert("the rules have the records in flight", proof.Holds(`<<$2, $3>> \in unsynced[$1]`, n.ID, proof.Name(t), kind) == (seq > n.Synced))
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
	s, legal := storedState(n.ID, t), true
	if w.prepared > n.Synced {
		s, legal = BranchPrepared, s == BranchAbsent
	}
	if w.committed > n.Synced {
		s, legal = BranchCommitted, legal && s == BranchPrepared
	}
	if w.aborted > n.Synced {
		s, legal = BranchAborted, legal && (s == BranchAbsent || s == BranchPrepared)
	}
	if w.forgotten > n.Synced {
		s, legal = BranchAbsent, legal && (s == BranchAborted || s == BranchCommitted && isApplied(n.ID, t, Committed))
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

func (n *participantNode) writes(w proof.Write, _ focus) {
	proof.Assert("a batch has one record", w.Count == 1)
	n.wrote(w.Seq, w.Record)
}

// sends says that a message is in the rules by the time that it may leave.
func (n *participantNode) sends(s machine.Send, _ focus) {
	vote, isVote := s.Message.(Vote)
	ack, isAck := s.Message.(Ack)
	switch {
	case s.After > n.Synced && isVote && vote.Choice == Yes:
		proof.Assert("a Vote of yes waits for the prepared record", n.has(n.Host, s.After, entry{vote.Txn, "prepared"}))
	case s.After > n.Synced && isAck:
		proof.Assert("an Ack waits for the committed record", n.has(n.Host, s.After, entry{ack.Txn, "committed"}))
	default:
		isTrue(n.ID, s.Message)
	}
}

func (n *participantNode) answers(reply machine.Reply, _ focus) {
	switch r := reply.Result.(type) {
	case Enlisted:
		proof.Assert("the rules have the enlisted branch", isEnlisted(n.ID, r.Txn))
	case Ended:
		proof.Assert("a participant reports only its own abort to a client", r.Outcome == Aborted && isApplied(n.ID, r.Txn, Aborted))
	}
}

// refuses says that the kinds of an error are true of the request's branch.
func (n *participantNode) refuses(r proof.Refusal, _ focus) {
	e := r.Err.(*Error) //nolint:errorlint // the list Ruled has only this type
	t, ok := requested(r.Op)
	if !ok {
		proof.Assert("an error without a branch tells no outcome", !e.says(ErrCommitted) && !e.says(ErrAborted))
		return
	}
	is := func(state string) bool { return proof.Holds(`<<$2, $3>> \in branch[$1]`, n.ID, proof.Name(t), state) }
	proof.Assert("ErrCommitted is for a committed branch", !e.says(ErrCommitted) || is("committed"))
	proof.Assert("ErrAborted is for an aborted branch", !e.says(ErrAborted) || is("aborted"))
	proof.Assert("ErrNotApplied is for a branch that is aborted, or has not voted",
		!e.says(ErrNotApplied) || is("aborted") || is("reading") || is("writing"))
}

// commands says that the rules allow a command about the key's transaction by the
// time that it may be executed.
func (n *participantNode) commands(a machine.Apply, key focus) {
	if a.After <= n.Synced {
		mayExecute(n.ID, a.Command, key.txn)
		return
	}
	c, ok := a.Command.(CommitBranch)
	proof.Assert("only CommitBranch waits, for the committed record", ok && n.has(n.Host, a.After, entry{c.Txn, "committed"}))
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

func (n *participantNode) invariant(key focus) {
	proof.Assert("the participant has its ID", n.Machine.id == n.ID)
	n.Machine.journal.fits(n.Host)
	sorted(n.Machine.branches)
	stores(n.ID, key.txn, branchOf(n.Storage.branches, key.txn))
	n.tracks(key.txn, branchOf(n.Machine.branches, key.txn))
	n.keeps(key.seq)
}
