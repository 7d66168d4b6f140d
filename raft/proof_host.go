//go:build proof

package raft

// What the host of a node holds: the records in flight, and the outputs that
// wait for them. The records lead from the image of the disk to that of the node.
// A vote or an acknowledgment leaves as soon as the disk has the image that it
// waits for. All other outputs leave at once.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// note is what the proof knows of a batch.
type note struct {
	// between is the image after the first of several records, and after that after
	// the last record. A third record only ends a repair, which is no part of an image.
	between, after image
	meaning        batch
	campaigns      bool // the last record is the node's vote for itself
}

// takeNote adds the batch of a step.
func (n *member) takeNote(out *machine.Output) {
	if len(out.Records) == 0 {
		return
	}
	m := n.Machine
	now := m.image()
	between := now
	between.removed = n.was.image.removed
	if is[HardState](out.Records[0]) {
		between = n.was.image
		between.term, between.votedFor = now.term, now.votedFor
	}
	n.notes = n.notes.With(n.Issued, note{between, now, m.batches[len(m.batches)-1], now.campaigns(n.ID, lastRecord(out))})
}

// numbers says that the node has the image after its last batch, and that
// Node.batches is a queue of the meanings of those in flight.
func (n *member) numbers(seq machine.Seq) {
	m := n.Machine
	issued, acknowledged := m.journal.Counts()
	proof.Assert("the journal counts the batches", issued == n.Issued && acknowledged == n.Acknowledged)
	proof.Assert("the records lead to the state in memory", m.image() == n.notes(n.Issued).after)
	if acknowledged < seq && seq <= issued {
		proof.Assert("batches in flight keep their meanings", m.batches[seq-acknowledged-1] == n.notes(seq).meaning)
	}
}

func (n *member) stored(machine.Seq) {
	n.Storage.invariant(n.ID)
	switch n.Partial {
	case 0:
		proof.Assert("the disk has the image of its last batch", n.Storage.image() == n.notes(n.Synced).after)
	case 1:
		proof.Assert("the disk has the image of its last record", n.Storage.image() == n.notes(n.Synced+1).between)
	default:
		proof.Assert("the disk has the image of its last record", n.Partial == 2 && n.Storage.image() == n.notes(n.Synced+1).after)
	}
}

// persisted treats the meaning of a durable batch as messages of a node to itself.
func (n *member) persisted(seq machine.Seq) {
	b := n.notes(seq).meaning
	if b.voted {
		sent(n.ID, n.ID, VoteResponse{Term: b.term, Granted: true})
	}
	if b.written > 0 {
		sent(n.ID, n.ID, AppendResponse{Term: b.term, Index: b.written})
	}
}

// images returns the images before and after a record.
func (n *member) images(w proof.Write) (before, after image) {
	note := n.notes(w.Seq)
	before, after = n.notes(w.Seq-1).after, note.after
	switch {
	case w.Index == 2:
		before = note.after
	case w.Index == 1:
		before = note.between
	case !isLast(w):
		after = note.between
	}
	return before, after
}

func isLast(w proof.Write) bool { return w.Index+1 == w.Count }

// writes says that a record leads to the next image, and that its batch means no
// more than that image backs.
func (n *member) writes(w proof.Write, _ machine.Seq) {
	proof.Assert("a step writes at most three records", w.Count <= 3)
	before, after := n.images(w)
	before.leadsTo(n.ID, after, w.Record)
	if !isLast(w) {
		return
	}
	note := n.notes(w.Seq)
	b := note.meaning
	proof.Assert("a campaign ends with the node's vote", !note.campaigns || after.campaigns(n.ID, w.Record))
	proof.Assert("a batch counts as a vote only if it has the vote", !b.voted || note.campaigns && b.term == after.term)
	if b.written > 0 {
		after.owes(n.ID, AppendResponse{Term: b.term, Index: b.written})
	}
}

// beforeSync calls the lemmas about the logs that Storage.Add reads.
func (n *member) beforeSync(w proof.Write) {
	was := n.Storage.image()
	n.was.image = was
	isFunction(was.end.term)
	ascends(was.term)
	if r, ok := w.Record.(Append); ok {
		compare(was.end.term, was.term, n.Storage.log.at(r.PrevIndex))
	}
}

// synced applies the rules of a record that has reached the disk, and the
// acknowledgment of a leader's own entries.
func (n *member) synced(w proof.Write) {
	was := n.was.image
	_, next := n.images(w)
	proof.Assert("the disk has the next image", n.Storage.image() == next)
	proof.Separately(func() {
		if next.end != was.end {
			inherits(was.term, next.end)
		}
		was.advances(n.ID, next, w.Record)
		if b := n.notes(w.Seq).meaning; isLast(w) && b.written > 0 {
			next.pays(n.ID, n.ID, AppendResponse{Term: b.term, Index: b.written})
		}
	})
}

// messageWaits reports whether a message says something about a batch in flight.
func messageWaits(h proof.Host, s machine.Send) bool {
	return needsDisk(s.Message) && h.Synced < s.After && s.After <= h.Issued
}

func neverWaits[E any](proof.Host, E) bool { return false }

// holdsMessage says that the disk will back a message that waits.
func (n *member) holdsMessage(s machine.Send, _ machine.Seq) {
	note := n.notes(s.After)
	v := note.after
	if m, ok := s.Message.(VoteRequest); ok {
		proof.Assert("a request for a vote waits for the candidate's own", note.campaigns)
		proof.Assert("a candidate names its last entry", m.Term == v.term && position{m.LastIndex, m.LastTerm} == v.end)
		return
	}
	v.owes(s.To, s.Message)
}

// maySend is true of a message that leaves at once.
func (n *member) maySend(s machine.Send) {
	switch {
	case !needsDisk(s.Message):
		n.maySendNow(s.To, s.Message)
	case is[VoteRequest](s.Message):
		sent(n.ID, s.To, s.Message)
	default:
		proof.Assert("votes and acknowledgments wait for the disk", n.Partial == 0)
		n.notes(n.Synced).after.owes(s.To, s.Message)
	}
}

// sends applies the rule of a message.
func (n *member) sends(s machine.Send) {
	if needsDisk(s.Message) && !is[VoteRequest](s.Message) {
		n.Storage.image().pays(n.ID, s.To, s.Message)
		return
	}
	switch m := s.Message.(type) {
	case AppendRequest, SnapshotRequest:
		inherits(n.Machine.currentTerm, n.Machine.view().end)
	case HeartbeatResponse:
		proof.Rule(`Echo($1, $2, $3)`, n.ID, m.Term, m.Round)
	case ReadResponse:
		n.confirmRead(readOf(s.To, m.ID), m.Index)
	}
}

// mayAnswer is true of a result that a client takes for a success or a failure. Each
// answers a request of its own kind. So only ReadAt ends a read, and only NotApplied
// fails a proposal.
func (n *member) mayAnswer(reply machine.Reply) {
	switch r := reply.Result.(type) {
	case ReadAt:
		n.mayEndRead(reply.ID, r.Index)
	case MembersChanged:
		n.hasChanged(reply.ID, r.Index)
	case NotApplied:
		n.mayRefuse(reply.ID)
	case ReadFailed:
		n.isRead(reply.ID)
	case LeadershipTransferred, TransferFailed:
		n.isTransfer(reply.ID)
		proof.Assert("an answered transfer is over", n.Machine.pendingTransfer() == 0)
	case SnapshotTaken:
		proof.Assert("SnapshotTaken answers the request for a snapshot", reply.ID == n.was.snapshot)
	}
}

func (n *member) isRead(id machine.RequestID) {
	proof.Assert("ReadFailed answers a read", proof.Holds(`HasBegun($1)`, readOf(n.ID, id)))
}

func (n *member) isTransfer(id machine.RequestID) {
	proof.Assert("the result of a transfer answers the pending transfer", id == n.was.transfer)
}

func (n *member) hasChanged(id machine.RequestID, i Index) {
	m := n.Machine
	proof.Assert("MembersChanged answers the pending change", id == n.was.change)
	proof.Assert("the changed members are final and committed", i == m.members.index && m.members.Phase == Final && i <= m.commitIndex)
}

// answers applies the rules that end a read, or shows that a proposal is lost.
func (n *member) answers(reply machine.Reply) {
	if is[NotApplied](reply.Result) {
		n.refuses(reply.ID)
	}
	result, ok := reply.Result.(ReadAt)
	if !ok {
		return
	}
	r := readOf(n.ID, reply.ID)
	if !proof.Holds(`<<$1, $2>> \in answers`, r, result.Index) {
		n.confirmRead(r, result.Index)
	}
	proof.Rule(`EndRead($1, $2)`, r, result.Index)
}

func (n *member) confirmRead(r proof.Atom, i Index) {
	v, c := n.Machine.view(), n.lastWritten()
	n.consultsConfig()
	c.isUsedIn(v.term, v.end)
	proof.Use("TypeOK")
	proof.Rule(`JointConfirmRead($1, $2, $3, CHOOSE Q \in Group : Decides(Q, $4) /\ \E <<s, t, j, k>> \in waiting :
		s = $2 /\ t = term[$1] /\ j = $3 /\ \A m \in Q : echoed[m][t] > k)`, n.ID, r, i, c.command)
}

// mayApply says that a command has what the node has committed.
func (n *member) mayApply(a machine.Apply) {
	m := n.Machine
	switch c := a.Command.(type) {
	case ApplyEntries:
		proof.Assert("the application gets committed entries of the log",
			m.log.base < c.First && c.First <= m.commitIndex && proof.Same(c.Entries, m.log.part(c.First, m.commitIndex)))
		n.areApplied(c.Requests, c.First)
	case RestoreSnapshot:
		proof.Assert("the restored snapshot ends at the commit index", c.Snapshot == m.snapshot && c.Snapshot.Index == m.commitIndex)
	}
}

// applies applies the rule for each entry that the application gets.
func (n *member) applies(a machine.Apply) {
	c, ok := a.Command.(ApplyEntries)
	if !ok {
		return
	}
	proof.Separately(func() { n.reportsApplied(c) })
	proof.Use("TypeOK", "LogsAreInherited")
	for i := c.First; i <= n.Machine.commitIndex; i++ {
		e := n.Machine.log.part(i, i)[0]
		proof.Rule(`Apply($1, $2, $3, $4)`, n.ID, i, e.Term, e.command())
	}
}
