package raft

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// Audit returns an error if m shows that a leader of the current term or a
// later one lacks an entry that this node knows to be committed, which violates
// Leader Completeness (Raft §5.4.3). It needs no probes: every AppendRequest
// names an entry. It makes Node a machine.Auditor.
func (n *Node) Audit(from machine.NodeID, m machine.Message) (probe machine.Message, err error) {
	switch m := m.(type) {
	case AppendRequest:
		return nil, n.auditAppend(from, &m)
	case *AppendRequest:
		return nil, n.auditAppend(from, m)
	case SnapshotRequest:
		return nil, n.auditEntry(from, m.Term, m.Snapshot.Index, m.Snapshot.Term)
	case BareSnapshot:
		return nil, n.auditEntry(from, m.Term, m.Snapshot.Index, m.Snapshot.Term)
	}
	return nil, nil
}

// auditAppend checks the last entry that is committed here, or else the one
// before the entries. By Log Matching, that covers all earlier ones.
func (n *Node) auditAppend(from machine.NodeID, m *AppendRequest) error {
	if last := min(m.PrevIndex+Index(len(m.Entries)), n.commitIndex); last > m.PrevIndex {
		return n.auditEntry(from, m.Term, last, m.Entries[last-m.PrevIndex-1].Term)
	}
	return n.auditEntry(from, m.Term, m.PrevIndex, m.PrevTerm)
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
