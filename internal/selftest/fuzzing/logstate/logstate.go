// Package logstate has what the fuzz targets of Raft and Multi-Paxos share: the
// abstract state of a replicated log, and its membership changes.
package logstate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/feedback"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Leads reports whether a running node considers itself the leader.
func Leads(n *explore.Node) bool {
	leader, _ := n.Innermost().(replog.Node).Reign()
	return leader == n.ID
}

// AtEachNode returns a safety property of every running node.
func AtEachNode(name string, holds func(*explore.World, *explore.Node) error) explore.Property {
	return explore.Property{Name: name, Kind: explore.Always, Holds: func(w *explore.World) error {
		for _, n := range w.Nodes {
			if !n.Up() {
				continue
			}
			if err := holds(w, n); err != nil {
				return fmt.Errorf("node %d: %w", n.ID, err)
			}
		}
		return nil
	}}
}

// Abstract returns a hash of the ways in which the nodes differ from the latest leader.
// It does not depend on node IDs, or on absolute terms and indexes.
func Abstract(w *explore.World) (hash uint64) {
	var leader replog.State
	var states []replog.State
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		s := n.Innermost().(replog.Node).State()
		if states = append(states, s); Leads(n) && s.Term > leader.Term {
			leader = s
		}
	}
	if leader.Term == 0 {
		return 0
	}
	var relations []uint64
	for i := range states {
		relations = append(relations, relation(&states[i], &leader))
	}
	slices.Sort(relations)
	for _, r := range slices.Compact(relations) {
		hash = feedback.Combine(hash, r)
	}
	return hash
}

// relation has most detail for uncommitted entries of earlier terms, which a later
// leader may either commit or overwrite.
func relation(s, leader *replog.State) (hash uint64) {
	if s.LastTerm < leader.Term && s.Last > s.Committed {
		for _, n := range [...]int{cmp.Compare(s.Last, leader.Committed), cmp.Compare(s.Last, leader.Last), int(min(leader.Term-s.LastTerm, 3))} {
			hash = feedback.Combine(hash, uint64(n))
		}
	}
	for bit, is := range [...]bool{s.Role == leader.Role && s.Term < leader.Term, s.Committed > leader.Committed, s.Last < leader.Snapshot.Index} {
		if is {
			hash ^= 1 << bit
		}
	}
	return hash
}

// Limit chooses a limit of one, two or five commands, or 0 for the default.
func Limit(choose func(int) int) int { return []int{0, 1, 2, 5}[choose(4)] }

// Changes returns memberships among at least three nodes. For each of the kinds, one
// has the last node as a member of that kind.
func Changes(nodes int, kinds ...replog.Kind) [][]replog.Member {
	all := bounds.Nodes(1, nodes)
	changes := [][]replog.Member{
		replog.Voters(all...), replog.Voters(all[1:]...), replog.Voters(all[2:]...), replog.Voters(all[:1]...), replog.Voters(all[:nodes-1]...),
	}
	for _, kind := range kinds {
		members := replog.Voters(all...)
		members[nodes-1].Kind = kind
		changes = append(changes, members)
	}
	return changes
}
