//go:build proof

package multipaxos

// The records in flight. They lead from the image of the disk to that of the node.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// image is a state that the disk has or will have, without its votes and its chosen
// slot.
type image struct {
	promised  paxos.Ballot
	snapshot  machine.Blob
	incoming  Incoming
	base, end Index
}

// state is an image with the slot up to which the disk says what is chosen. That may
// be behind the node's.
type state struct {
	image
	chosen Index
}

// note is what the proof knows of a batch.
type note struct {
	// between is the state after the first of two records, which is a promise.
	between, after state
	meaning        batch
}

// cell is a slot after a batch.
type cell struct {
	seq  machine.Seq
	slot Index
}

// after returns the ballots of the disk's votes after a batch.
func (n *member) after(seq machine.Seq) ballots {
	future := n.future
	return func(s Index) paxos.Ballot { return future(cell{seq, s}) }
}

func (s *Storage) state() state {
	return state{image{s.promised, s.snapshot, s.incoming, s.log.base, s.log.end()}, s.chosen}
}

// image returns that of the disk after all records in flight.
func (n *Node) image() image {
	return image{n.promised, n.snapshot, n.incoming, n.log.base, n.writtenEnd()}
}

// limits says that no vote is above the promise, or after the end of the log.
func (v image) limits(voted ballots) {
	proof.Every(func(s Index) {
		proof.Assert("a vote is promised, and in the log", !isBelow(v.promised, voted(s)) && (s <= v.end || isNone(voted(s))))
	})
}

// numbers says that the node has the image after its last batch, and that
// Node.batches is a queue of the meanings of those in flight.
func (n *member) numbers(seq machine.Seq) {
	m := n.Machine
	issued, acknowledged := m.journal.Counts()
	proof.Assert("the journal counts the batches",
		issued == n.Issued && acknowledged == n.Acknowledged && uint64(issued-acknowledged) == uint64(len(m.batches)))
	last := n.notes(n.Issued).after
	proof.Assert("the records lead to the state in memory", last.image == m.image() && m.snapshot.Index <= last.chosen && last.chosen <= m.chosen)
	if seq <= acknowledged || seq > issued {
		return
	}
	b := n.notes(seq).meaning
	proof.Assert("batches in flight keep their meanings", m.batches[seq-acknowledged-1] == b)
	proof.Assert("no batch has a later promise", !isBelow(m.promised, b.promised))
	if b.promised == m.promised && b.written > 0 {
		proof.Assert("a batch counts only for written votes", m.role != Preparing && (m.lead == nil || b.written <= m.lead.written))
	}
}

// stored is the invariant of the disk.
func (n *member) stored(machine.Seq) {
	s, voted := n.Storage, n.durable
	proof.Every(func(slot Index) {
		proof.Assert("the disk has the votes of its last batch", voted(slot) == n.after(n.Synced)(slot))
	})
	s.log.isWellFormed(voted)
	proof.Assert("the storage has the first members", s.life == 0 && s.roster == "")
	proof.Assert("the chosen slots are in the stored log", s.log.base <= s.snapshot.Index && s.snapshot.Index <= s.chosen && s.chosen <= s.log.end())
	if n.Partial == 0 {
		proof.Assert("the disk has the state of its last batch", s.state() == n.notes(n.Synced).after)
	} else {
		proof.Assert("the disk has the state of its last record", n.Partial == 1 && s.state() == n.notes(n.Synced+1).between)
	}
	proof.Assert("the disk has the promise of the rules", proof.Holds(`promised[$1] = Number($2)`, n.ID, s.promised))
	proof.Assert("the slots that the disk calls chosen are decided", isReached(s.promised, s.chosen))
	s.state().limits(voted)
	s.log.hasProposals(voted, s.log.end())
	areFinal(voted, s.log.base, s.chosen)
	areHighest(n.ID, voted)
	proof.Every(func(slot Index) {
		proof.Assert("the disk's votes are those of the rules",
			isNone(voted(slot)) || proof.Holds(`<<$1, Number($2), $3>> \in votes`, n.ID, voted(slot), slot))
	})
	proof.Assert("the storage is tidy", s.isTidy())
	proof.Aside(func() { proof.Assert("the gaps between the disk's votes are short", s.log.hasShortGaps(voted)) })
}

// persisted treats the meaning of a durable batch as messages of a node to itself.
func (n *member) persisted(seq machine.Seq) {
	b := n.notes(seq).meaning
	proof.Assert("the promise of a durable batch is durable", hasPromised(n.ID, b.promised))
	sent(n.ID, n.ID, Accepted{Ballot: b.promised, Last: b.written})
}

// takeNote adds the batch of a step.
func (n *member) takeNote(out *machine.Output) {
	if len(out.Records) == 0 {
		return
	}
	m, seq := n.Machine, n.Issued
	between := n.notes(seq - 1).after
	if r, ok := out.Records[0].(Promised); ok {
		between.promised = r.Ballot
		between.chosen = r.Chosen
	}
	after := state{m.image(), between.chosen}
	var votes Votes
	switch r := out.Records[len(out.Records)-1].(type) {
	case Voted:
		after.chosen = r.Chosen
		votes = r.Votes
	case Compact:
		after.chosen = max(after.chosen, r.Snapshot.Index)
	case Install:
		after.chosen = r.Snapshot.Index
	}
	n.notes = n.notes.With(seq, note{between, after, m.batches[len(m.batches)-1]})

	old, next := n.future, raised(n.after(seq-1), votes.First, votes.end(), votes.Ballot)
	n.future = func(c cell) paxos.Ballot {
		if c.seq == seq {
			return next(c.slot)
		}
		return old(c)
	}
}

// raised returns the ballots after votes in b for the slots from first to before end.
// No vote is ever above b. But the comparison makes the solver look at the old vote,
// and so at all that is known about the slot.
func raised(voted ballots, first, end Index, b paxos.Ballot) ballots {
	return func(s Index) paxos.Ballot {
		old := voted(s)
		if first <= s && s < end && proof.Holds(`Number($1) < Number($2)`, old, b) {
			return b
		}
		return old
	}
}

func isLast(w proof.Write) bool { return w.Index+1 == w.Count }

// writes says that a record leads to the next state, and that its batch means no
// more than that state backs.
func (n *member) writes(w proof.Write, _ machine.Seq) {
	proof.Assert("only a promise precedes another record", w.Count <= 2 && (isLast(w) || is[Promised](w.Record)))
	note := n.notes(w.Seq)
	before, old := n.notes(w.Seq-1).after, n.after(w.Seq-1)
	if w.Index > 0 {
		before = note.between
	}
	if r, ok := w.Record.(Promised); ok {
		proof.Assert("the disk is not ahead of the node", !isBelow(n.Machine.promised, r.Ballot))
	}
	if !isLast(w) {
		proof.Assert("a promise leads to the next state", before.takes(w.Record, old) == note.between)
		return
	}
	voted := n.after(w.Seq)
	proof.Assert("a record leads to the next state", before.takes(w.Record, voted) == note.after)
	r, _ := w.Record.(Voted)
	proof.Every(func(s Index) {
		if r.has(s) {
			proof.Assert("the disk will have the votes", voted(s) == r.Ballot)
			proof.Assert("the node has no lower votes than its disk", !isBelow(n.after(n.Issued)(s), r.Ballot))
		} else {
			proof.Assert("the disk will keep its other votes", voted(s) == old(s))
		}
	})
	proof.Assert("a batch counts for the promise that it leaves", note.meaning.promised == note.after.promised)
	willAccept(voted, Accepted{Ballot: note.meaning.promised, Last: note.meaning.written})
}

// takes says that a record may follow state v, and returns the next one. voted has
// the ballots after the record.
func (v state) takes(r machine.Record, voted ballots) state {
	chosen := v.chosen
	switch r := r.(type) {
	case Promised:
		proof.Assert("a promise is higher than the last", isBelow(v.promised, r.Ballot))
		v.promised = r.Ballot
		v.chosen = r.Chosen
	case Voted:
		r.areProposed()
		proof.Assert("a node votes in the promised ballot", r.Ballot == v.promised && !isNone(r.Ballot))
		proof.Assert("votes are after the chosen slots, and leave a limited gap",
			len(r.Entries) > 0 && r.First > v.chosen && r.First-1-min(r.First-1, mostGap) <= v.end)
		v.end = max(v.end, r.end()-1)
		v.chosen = r.Chosen
	case Compact:
		s := r.Snapshot
		bounded(s.Index)
		proof.Assert("a snapshot covers what is dropped", max(v.snapshot.Index, 1) <= s.Index && v.base <= r.Base && r.Base <= s.Index)
		v.snapshot = s
		v.base = r.Base
		v.chosen = max(v.chosen, s.Index)
	case Chunk:
		proof.Assert("a chunk continues its snapshot", (v.incoming.Snapshot != r.Snapshot || v.incoming.Offset < r.Offset) &&
			0 < r.Offset && r.Offset < r.Snapshot.Size)
		v.incoming = Incoming(r)
	case Install:
		s := r.Snapshot
		bounded(s.Index)
		proof.Assert("an installed snapshot is newer, and has the first members", v.chosen < s.Index && !isNone(v.promised) && r.Roster == "")
		v = state{image{v.promised, s, Incoming{}, s.Index, max(v.end, s.Index)}, s.Index}
		chosen = s.Index
	}
	proof.Assert("a record calls only decided slots of the log chosen", chosen <= v.chosen && v.chosen <= v.end && isReached(v.promised, v.chosen))
	areFinal(voted, chosen, v.chosen)
	return v
}

// synced applies the rule of a record that has reached the disk.
func (n *member) synced(w proof.Write) {
	switch r := w.Record.(type) {
	case Promised:
		proof.Rule(`Promise($1, Number($2))`, n.ID, r.Ballot)
	case Voted:
		proof.Rule(`Vote($1, Number($2), $3, $4)`, n.ID, r.Ballot, r.First, r.end()-1)
		n.durable = raised(n.durable, r.First, r.end(), r.Ballot)
		proof.Assert("the first vote ends any gap before it", !isNone(n.durable(r.First)))
	}
	n.hasCast(n.notes(w.Seq).meaning.promised)
}

// hasCast leads the solver from the votes of the rules in a ballot to those of the disk.
func (n *member) hasCast(b paxos.Ballot) {
	proof.Every(func(s Index) {
		proof.Assert("the disk's votes in a ballot are cast",
			isNone(b) || n.durable(s) != b || proof.Holds(`<<$1, Number($2), $3>> \in votes`, n.ID, b, s))
	})
}

//proof:around (*Storage).Add
func aroundAdd(s *Storage, r machine.Record, n *member) error {
	voted := n.durable
	// The contracts of the log need voted too.
	if c, ok := r.(Compact); ok && c.Base > s.log.base {
		proof.Assert("a new base has a promised vote", !isNone(voted(c.Base)) && !isBelow(s.promised, voted(c.Base)))
	}
	return s.Add(r)
}

// recovered begins the notes anew, with the state of the disk.
func (n *member) recovered(out *machine.Output) {
	disk, old := n.Storage.state(), n.durable
	voted := func(s Index) paxos.Ballot {
		if isBelow(disk.promised, old(s)) { // only at the first start, before which the ghost state is arbitrary
			return paxos.Ballot{}
		}
		return old(s)
	}
	n.durable = voted
	n.notes = func(machine.Seq) note { return note{after: disk} }
	n.future = func(c cell) paxos.Ballot { return voted(c.slot) }
	n.was = noPast()
	proof.Assert("recovery writes nothing", len(out.Records) == 0)
	n.Machine.recoversApplication(out)
}
