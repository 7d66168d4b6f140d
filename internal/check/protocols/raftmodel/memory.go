package raftmodel

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// lasting is the state that a node has both in memory and in storage.
type lasting struct {
	term     raft.Term
	votedFor machine.NodeID
	snapshot raft.SnapshotMeta
	incoming raft.Incoming
	standing raft.Standing
	log      View
}

// memoryOf returns that state from the memory of a node, without the entries
// that it has not written.
func memoryOf(n *raft.Node) lasting {
	log := viewOf(n)
	written := max(n.Written(), log.Base) - log.Base
	log.entries = log.entries[:min(written, raft.Index(len(log.entries)))]
	return lasting{n.Term(), n.VotedFor(), n.Snapshot(), n.Incoming(), n.Standing(), log}
}

func storedIn(s *raft.Storage) lasting {
	return lasting{s.Term(), s.VotedFor(), s.Snapshot(), s.Incoming(), s.Standing(), StoredView(s)}
}

// differs describes the first difference between l and want. It returns "" if
// there is none.
func (l *lasting) differs(want *lasting) string {
	switch {
	case l.term != want.term || l.votedFor != want.votedFor:
		return fmt.Sprintf("term %d and vote %d, expected term %d and vote %d", l.term, l.votedFor, want.term, want.votedFor)
	case l.snapshot != want.snapshot:
		return fmt.Sprintf("%v, expected %v", l.snapshot, want.snapshot)
	case l.standing != want.standing:
		return fmt.Sprintf("the standing %q, expected %q", l.standing, want.standing)
	case l.incoming != want.incoming:
		return fmt.Sprintf("%v to byte %d, expected %v to byte %d", l.incoming.Snapshot, l.incoming.Offset, want.incoming.Snapshot, want.incoming.Offset)
	case l.log.Base != want.log.Base || l.log.BaseTerm != want.log.BaseTerm || !slices.Equal(l.log.entries, want.log.entries):
		return fmt.Sprintf("after %d:%d the entries %v, expected after %d:%d %v",
			l.log.Base, l.log.BaseTerm, l.log.entries, want.log.Base, want.log.BaseTerm, want.log.entries)
	}
	return ""
}

// noteMemory reports whether the memory of a node no longer agrees with its
// storage. After a step that writes nothing, it only checks that the step has
// not changed this state in memory. That is faster than computing the storage
// after all writes in flight.
func (h *History) noteMemory(step *explore.Step) bool {
	if h.Apart != "" || !step.After.Up() || step.Err != nil {
		return false
	}
	var want lasting
	if step.Before.Up() && len(step.Records) == 0 {
		want = memoryOf(NodeOf(step.Before))
	} else {
		s, err := arrived(step.After)
		if err != nil {
			h.Apart = err.Error()
			return true
		}
		want = storedIn(s)
	}
	is := memoryOf(NodeOf(step.After))
	if what := is.differs(&want); what != "" {
		h.Apart = fmt.Sprintf("node %d has %s, by its storage and what is in flight", step.After.ID, what)
	}
	return h.Apart != ""
}

// arrived returns the storage of a node as it will be after all writes in
// flight.
func arrived(n *explore.Node) (*raft.Storage, error) {
	s := n.Durable
	if len(n.Unsynced) > 0 {
		s = s.Clone()
	}
	for i := range n.Unsynced {
		for _, r := range n.Unsynced[i].Records {
			if err := s.Add(r); err != nil {
				return nil, fmt.Errorf("node %d: %w", n.ID, err)
			}
		}
	}
	return StorageOf(&explore.Node{Durable: s}), nil
}
