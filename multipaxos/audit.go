package multipaxos

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// maxProbeBytes bounds the entry that Audit sends again.
const maxProbeBytes = 64 << 10

// Audit returns an error if m shows that a leader lacks an entry that was
// chosen, or proposes another one for its slot. It makes Node a
// machine.Auditor.
//
// A leader does not send the slots that a follower knows to be chosen, so
// nothing would compare them. When a follower first reports its progress, the
// probe is therefore an Accept of the last such slot. The leader could have sent
// that message anyway, and a follower that agrees has no use for it.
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
	}
	return nil, nil
}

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
		if own := n.log.entries[slot-n.log.base-1]; !same(own, e) {
			return fmt.Errorf("node %d leads ballot %v with an entry of ballot %v in slot %d, but this node knows that an entry of ballot %v was chosen",
				from, v.Ballot, e.Ballot, slot, own.Ballot)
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
	f := n.lead.follower(from)
	if f == nil || f.sending != Probe || m.Last <= n.log.base {
		return nil, nil
	}
	entries := n.log.between(m.Last, m.Last)
	if entries[0].size() > maxProbeBytes {
		return nil, nil
	}
	return Accept{Votes: Votes{n.promised, m.Last, entries}}, nil
}
