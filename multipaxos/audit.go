package multipaxos

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/digest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Audit returns an error if m shows that a peer contradicts an entry that was
// chosen, or that a leader lacks one. It makes Node a machine.Auditor.
//
// Neither phase sends the slots that the receiver knows to be chosen, so the
// probes are Digests of them: from an acceptor before its Promise, and from a
// leader when a follower first reports its progress. One slot would not do.
// Slots are independent, so phase 1 can append the end of one history to the
// beginning of another, and the last slots of both logs are then equal.
func (n *Node) Audit(from machine.NodeID, m machine.Message) (probe machine.Message, err error) {
	switch m := m.(type) {
	case Accept:
		return nil, n.auditVotes(from, m.Votes)
	case *Accept:
		return nil, n.auditVotes(from, m.Votes)
	case Accepted:
		return n.auditProgress(from, m)
	case *Accepted:
		return n.auditProgress(from, *m)
	case Prepare:
		return n.digest(paxos.Ballot{}, min(m.After, n.chosen)), nil
	case Digest:
		return nil, n.auditDigest(from, m)
	}
	return nil, nil
}

// auditVotes compares the data too: a node that has lost its promise can begin
// the same ballot again.
func (n *Node) auditVotes(from machine.NodeID, v Votes) error {
	if v.First > n.chosen || v.Ballot.Compare(n.promised) < 0 {
		return nil
	}
	v = v.after(n.log.base)
	for i, e := range v.Entries {
		slot := v.First + Index(i)
		if slot > n.chosen {
			break
		}
		if e != n.log.entries[slot-n.log.base-1] {
			return n.contradiction(from, slot)
		}
	}
	return nil
}

func (n *Node) auditProgress(from machine.NodeID, m Accepted) (machine.Message, error) {
	if n.role != Leader || m.Ballot != n.promised || m.After != 0 {
		return nil, nil
	}
	if m.Last > n.lead.written {
		if n.lead.stop != 0 { // the next roster may have chosen more
			return nil, nil
		}
		return nil, fmt.Errorf("node %d knows that the slots up to %d are chosen, but this node leads ballot %v with a log that ends at %d",
			from, m.Last, n.promised, n.lead.written)
	}
	if f := n.lead.follower(from); f == nil || f.sending != Probe {
		return nil, nil
	}
	return n.digest(n.promised, m.Last), nil
}

func (n *Node) auditDigest(from machine.NodeID, m Digest) error {
	if m.Ballot != (paxos.Ballot{}) && m.Ballot.Compare(n.promised) < 0 {
		return nil
	}
	if slot := n.log.upTo(n.chosen).Mismatch(m.First, m.Sums); slot != 0 {
		return n.contradiction(from, slot)
	}
	return nil
}

func (n *Node) contradiction(from machine.NodeID, slot Index) error {
	return fmt.Errorf("node %d has a different entry in slot %d than the one of ballot %v that this node knows to be chosen",
		from, slot, n.log.entries[slot-n.log.base-1].Ballot)
}

// digest returns a Digest that ends at last, or nil if that slot is compacted.
func (n *Node) digest(b paxos.Ballot, last Index) machine.Message {
	if last <= n.log.base {
		return nil
	}
	first, sums := n.log.upTo(last).Tail()
	return Digest{b, first, sums}
}

func (l *log) upTo(last Index) digest.Log {
	return digest.Log{Base: l.base, Last: last, Sum: func(slot Index) uint32 {
		e := &l.entries[slot-l.base-1]
		return digest.Sum(e.Ballot.Round, uint64(e.Ballot.Proposer), e.Data)
	}}
}
