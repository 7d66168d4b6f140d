package raft

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/digest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
)

// Audit returns an error if m shows that a leader of the current term or a
// later one lacks an entry that this node knows to be committed, which violates
// Leader Completeness (Raft §5.4.3). It makes Node a machine.Auditor.
//
// Terms alone do not show every contradiction: a node that has lost its vote
// can give a term a second leader, and Log Matching then fails. So Audit
// compares the data too, and the probe is a Digest of the entries that the
// leader assumes a follower to have.
func (n *Node) Audit(from machine.NodeID, m machine.Message) (probe machine.Message, err error) {
	switch m := m.(type) {
	case AppendRequest:
		return nil, n.auditAppend(from, &m)
	case *AppendRequest:
		return nil, n.auditAppend(from, m)
	case AppendResponse:
		return n.digest(from, &m), nil
	case *AppendResponse:
		return n.digest(from, m), nil
	case Digest:
		if i := n.log.upTo(n.commitIndex).Mismatch(m.First, m.Sums); i != 0 && m.Term >= n.currentTerm {
			return nil, n.contradiction(from, m.Term, i)
		}
	case SnapshotRequest:
		return nil, n.auditEntry(from, m.Term, m.Snapshot.Index, m.Snapshot.Term)
	case BareSnapshot:
		return nil, n.auditEntry(from, m.Term, m.Snapshot.Index, m.Snapshot.Term)
	}
	return nil, nil
}

// auditAppend checks that the term has one leader, and the entries that are
// committed here, or else the term of the one before the entries.
func (n *Node) auditAppend(from machine.NodeID, m *AppendRequest) error {
	if n.role == Leader && m.Term == n.currentTerm && from != n.id {
		return fmt.Errorf("node %d leads term %d, and so does this node", from, m.Term)
	}
	last := min(m.PrevIndex+Index(len(m.Entries)), n.commitIndex)
	if last <= m.PrevIndex || m.Term < n.currentTerm {
		return n.auditEntry(from, m.Term, m.PrevIndex, m.PrevTerm)
	}
	for i := max(m.PrevIndex, n.log.base) + 1; i <= last; i++ {
		own, e := n.log.entries[i-n.log.base-1], m.Entries[i-m.PrevIndex-1]
		if own != e && own.Kind != Withheld && e.Kind != Withheld {
			return n.contradiction(from, m.Term, i)
		}
	}
	return n.auditEntry(from, m.Term, last, m.Entries[last-m.PrevIndex-1].Term)
}

// auditEntry checks that the leader of term can have an entry of term t at i.
func (n *Node) auditEntry(from machine.NodeID, term Term, i Index, t Term) error {
	known := min(max(i, n.log.base), n.commitIndex) // the nearest committed entry
	own := n.log.term(known)
	if term < n.currentTerm || t == own || i < known && t < own || i > known && t > own {
		return nil
	}
	return fmt.Errorf("node %d leads term %d with an entry of term %d at index %d, but this node has committed an entry of term %d at index %d",
		from, term, t, i, own, known)
}

func (n *Node) contradiction(from machine.NodeID, term Term, i Index) error {
	return fmt.Errorf("node %d leads term %d with a different entry at index %d than the one of term %d that this node has committed",
		from, term, i, n.log.term(i))
}

// digest returns a Digest for a follower that responds to the leader's search
// for the end of their common log, and otherwise nil.
func (n *Node) digest(to machine.NodeID, m *AppendResponse) machine.Message {
	if n.role != Leader || m.Term != n.currentTerm {
		return nil
	}
	f := n.lead.follower(to)
	if f == nil || f.State != progress.Probe || m.Rejected && m.Index+1 != f.Next {
		return nil
	}
	last := m.Index
	if m.Rejected {
		last = m.HintIndex
	}
	if last <= n.log.base || last > n.lead.written {
		return nil
	}
	first, sums := n.log.upTo(last).Tail()
	return Digest{n.currentTerm, first, sums}
}

func (l *log) upTo(last Index) digest.Log {
	return digest.Log{Base: l.base, Last: last, Sum: func(i Index) uint32 {
		e := &l.entries[i-l.base-1]
		if e.Kind == Withheld {
			return 0
		}
		return digest.Sum(uint64(e.Term), uint64(e.Kind), e.Data)
	}}
}
