package group

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/ring"
)

// This file makes the number of copies follow the members. A Change sets it. A store that has
// grown under release 7 gets its copies once its upgrade is final.

// replicasFor returns the N for a ring of these nodes.
func (s *Store) replicasFor(nodes []ring.Node) int {
	return s.QuorumsFor(private.Key{}, len(nodes)).Replicas
}

// QuorumsFor is for Tenet's own kv/cluster. It returns those that a ring of that many nodes gets.
func (s *Store) QuorumsFor(_ private.Key, nodes int) eventual.Quorums {
	if !s.host.IsFinal() { // release 7 knows only the N of the first ring
		return s.protocol.Quorums(s.config.Replicas)
	}
	return s.protocol.Quorums(s.protocol.ReplicasFor(nodes))
}

// mayAddCopies reports whether this node should raise the N of its ring now. Only the lowest
// node does, and only while the whole ring is at rest, so that it hardly ever races with a Change.
func (s *Store) mayAddCopies(n *eventual.Node) bool {
	r, epoch := n.Data().Ring(), n.Data().Epoch()
	lowest := slices.MinFunc(r.Nodes, func(a, b ring.Node) int { return cmp.Compare(a.ID, b.ID) })
	if lowest.ID != s.id || r.Replicas >= s.replicasFor(r.Nodes) || s.joins.Load() {
		return false
	}
	if s.outvoted.Load() != nil {
		return false // the others would refuse the ring
	}
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	isBusy := func(other ring.Node) bool {
		peer := s.peers.all[other.ID]
		return other.ID != s.id && (peer == nil || peer.last.epoch != epoch || peer.last.joins)
	}
	return len(s.peers.view.Load().suspects) == 0 && !slices.ContainsFunc(r.Nodes, isBusy)
}

// shortfall describes why the keys have fewer copies than they should, or returns "". A store at
// default settings may have fewer than three nodes.
func (s *Store) shortfall(r eventual.Ring) string {
	switch possible := s.protocol.ReplicasFor(len(r.Nodes)); {
	case r.Replicas < possible && !s.host.IsFinal():
		return fmt.Sprintf(`each eventual key has %d of %d copies: run "tenet node finalize" once all nodes are upgraded`, r.Replicas, possible)
	case r.Replicas < possible:
		return fmt.Sprintf("each eventual key has %d of %d copies, and gets the others once all nodes respond", r.Replicas, possible)
	case r.Replicas < s.wantedReplicas:
		return fmt.Sprintf("each eventual key has %d of %d copies: add nodes", r.Replicas, s.wantedReplicas)
	}
	return ""
}
