//go:build proof

package multipaxos

// What messages say. A Prepare, a Promise and an Accepted leave as soon as the disk
// has the batch that they wait for. All other outputs leave at once.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

func network() proof.Network {
	return proof.Network{Sent: isSent, Decoded: decoded, Owner: owner}
}

// owner reserves a node's promises and votes for its disk, and a ballot for its
// proposer.
func owner(step proof.Step, id machine.NodeID) proof.Owner {
	switch step.Rule {
	case "Promise", "Vote":
		if step.Holds("n = $1", id) {
			return proof.Disk
		}
	case "Prepare":
		if step.Holds("Owner(b) = $1", id) {
			return proof.Disk
		}
	case "Propose":
		if step.Holds("Owner(b) = $1", id) {
			return proof.Memory
		}
	}
	return proof.Anyone
}

// decoded returns a message as it was sent. A Decoder passes two by pointer.
func decoded(m machine.Message) machine.Message {
	switch m := m.(type) {
	case *Accept:
		return *m
	case *Accepted:
		return *m
	}
	return m
}

func isSent(e proof.Envelope) { sent(e.From, e.To, e.Message) }

// sent is true of every message in the network, from the time when it is sent.
func sent(from, to machine.NodeID, m machine.Message) {
	switch m := m.(type) {
	case Prepare:
		proof.Assert("a Prepare is one of the rules", isWaived(to, m.Ballot, 0) &&
			proof.Holds(`\A s \in Slot : s <= $3 => <<Number($2), $1, s>> \in waived`, to, m.Ballot, m.After))
	case Promise:
		m.answers(from)
		proof.Assert("a Promise is durable", hasPromised(from, m.Ballot))
		proof.Assert("a Promise omits no vote that its ballot needs", proof.Holds(`\A <<n, c, s>> \in votes :
			n = $1 /\ c < Number($2) /\ <<Number($2), n, s>> \notin waived /\ (~$4 \/ s < $5) =>
				0 < c /\ \E k \in DOMAIN $3 : Lists($3[k], c, s)`, from, m.Ballot, m.Votes, m.More, m.end()))
	case Accept:
		m.areProposed()
		proof.Assert("the slots that an Accept calls chosen are decided", isReached(m.Ballot, m.Chosen))
	case Accepted:
		proof.Assert("an Accepted is from a node's first storage", m.Life == 0)
		proof.Assert("the votes of an Accepted are durable",
			proof.Holds(`\A s \in Slot : $3 < s /\ s <= $4 => Accepts($1, Number($2), s)`, from, m.Ballot, m.After, m.Last))
	case SnapshotRequest:
		bounded(m.Snapshot.Index)
		proof.Assert("a snapshot is of decided slots, and has the first members", isReached(m.Ballot, m.Snapshot.Index) && m.Roster == "")
	case loss:
		m.isTrue()
	}
}

func isWaived(id machine.NodeID, b paxos.Ballot, s Index) bool {
	return proof.Holds(`<<Number($2), $1, $3>> \in waived`, id, b, s)
}

// end returns the slot after the last vote.
func (m Promise) end() Index {
	if len(m.Votes) == 0 {
		return 0
	}
	return m.Votes[len(m.Votes)-1].end()
}

// answers is what a Promise says that does not depend on its sender's disk.
func (m Promise) answers(from machine.NodeID) {
	proof.Assert("a Promise answers a Prepare", isWaived(from, m.Ballot, 0))
	areProposed(m.Votes)
}

// willAccept says that a disk with these votes backs an Accepted.
func willAccept(voted ballots, m Accepted) {
	proof.Assert("a node accepts with its first storage, in a ballot", m.Life == 0 && (!isNone(m.Ballot) || m.Last == 0))
	proof.Every(func(s Index) {
		if m.After < s && s <= m.Last {
			proof.Assert("the disk will have the votes of an Accepted", isReached(m.Ballot, s) || voted(s) == m.Ballot)
		}
	})
}

// owes says that the disk backs a Promise or an Accepted after a batch.
func (n *member) owes(seq machine.Seq, m machine.Message) {
	voted := n.after(seq)
	switch m := m.(type) {
	case Promise:
		m.answers(n.ID)
		proof.Assert("the disk will have the promise", n.notes(seq).after.promised == m.Ballot)
		proof.Every(func(s Index) {
			if !isWaived(n.ID, m.Ballot, s) && !isLeftOut(m.Votes, m.More, s) {
				proof.Assert("a Promise lists the votes that the disk will have", isListed(m.Votes, s, voted(s)))
			}
		})
	case Accepted:
		willAccept(voted, m)
	}
}

func needsDisk(m machine.Message) bool { return is[Prepare](m) || is[Promise](m) || is[Accepted](m) }

// messageWaits reports whether a message says something about a batch in flight.
func messageWaits(h proof.Host, s machine.Send) bool {
	return needsDisk(s.Message) && h.Synced < s.After && s.After <= h.Issued
}

func neverWaits[E any](proof.Host, E) bool { return false }

// holdsMessage says that the disk will back a message that waits.
func (n *member) holdsMessage(s machine.Send, _ machine.Seq) {
	if m, ok := s.Message.(Prepare); ok {
		proof.Assert("a Prepare waits for the node's own promise", m.Ballot.Proposer == n.ID && n.notes(s.After).after.promised == m.Ballot)
		proof.Assert("the first Prepare asks for all slots that are not chosen", m.After <= n.Machine.chosen)
		return
	}
	n.owes(s.After, s.Message)
}

// maySend is true of a message that leaves at once.
func (n *member) maySend(s machine.Send) {
	switch m := s.Message.(type) {
	case Prepare:
		n.Machine.mayPrepare(s.To, m)
	case Promise, Accepted:
		proof.Assert("promises and votes wait for the disk", n.Partial == 0)
		n.owes(n.Synced, m)
	default:
		n.Machine.maySendNow(m)
	}
}

func (n *Node) mayPrepare(to machine.NodeID, m Prepare) {
	proof.Assert("the ballot of a Prepare is the node's own, and durable", m.Ballot.Proposer == n.id && hasPromised(n.id, m.Ballot))
	if m.After > n.chosen {
		proof.Assert("a later Prepare asks for all votes that have not arrived", n.role == Preparing && m.Ballot == n.promised &&
			proof.Holds(`Told($1, Number($2), $3, 0..$4)`, to, m.Ballot, n.highest, m.After))
	}
}

// maySendNow describes the messages that do not depend on the disk.
func (n *Node) maySendNow(m machine.Message) {
	switch m := m.(type) {
	case Accept:
		proof.Assert("a leader sends its ballot, and only chosen slots as such", n.lead != nil && m.Ballot == n.promised && m.Chosen <= n.chosen)
		proof.Assert("a leader sends written entries of its log", n.hasWritten(m.First, m.Entries))
	case SnapshotRequest:
		proof.Assert("a leader sends its snapshot", m.Ballot == n.promised && m.Snapshot == n.snapshot && m.Roster == "")
	default:
		proof.Assert("any other message is harmless", harmlessMessages().Has(m))
	}
}

func (n *Node) hasWritten(first Index, entries []Entry) bool {
	if len(entries) == 0 {
		return first == 0 && cap(entries) == 0
	}
	count, written := Index(len(entries)), n.lead.written
	return n.log.base < first && first <= written && count-1 <= written-first && proof.Same(entries, n.log.part(first, first+count-1))
}

// sends applies the rule of a Prepare.
func (n *member) sends(s machine.Send) {
	switch m := s.Message.(type) {
	case Prepare:
		proof.Rule(`Prepare(Number($1), $2, $3)`, m.Ballot, s.To, m.After)
	case Accepted:
		n.hasCast(m.Ballot)
	}
}
