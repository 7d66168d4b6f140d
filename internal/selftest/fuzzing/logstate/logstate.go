// Package logstate has what the fuzz targets of Raft and Multi-Paxos share: the
// progress of a replicated log, its limits and its membership changes.
package logstate

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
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

// AnyMembers chooses a membership among the nodes, with at least one voter. It takes
// two bits for each node.
func AnyMembers(nodes int, choose func(int) int) (members []replog.Member) {
	hasVoter := false
	for _, id := range bounds.Nodes(1, nodes) {
		role := choose(4)
		switch {
		case role < 2 || !hasVoter && int(id) == nodes:
			members = append(members, replog.Member{ID: id, Kind: replog.Voter})
			hasVoter = true
		case role == 2:
			members = append(members, replog.Member{ID: id, Kind: replog.Learner})
		}
	}
	return members
}
