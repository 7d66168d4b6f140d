package multipaxosfuzz

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/logstate"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
)

func progress(w *explore.World) error {
	if guardBlocksElection(w) {
		return nil
	}
	return logstate.Serves(w, multipaxos.Propose{Data: "x"})
}

func newRequests(w *explore.World) []explore.Offer {
	if guardBlocksElection(w) {
		return nil
	}
	return logstate.NewRequests[multipaxos.Propose, multipaxos.Read](w)
}

// guardBlocksElection reports whether the model may be what keeps the cluster
// without a leader. With leases, it lets no node campaign twice in a row.
func guardBlocksElection(w *explore.World) bool {
	blocked := func(n *explore.Node) bool { return n.Up() && multipaxosmodel.NodeOf(n).Promised().Proposer == n.ID }
	return w.Nodes[0].Clock.Unit > 0 && logstate.Leader(w) == nil && slices.ContainsFunc(w.Nodes, blocked)
}

// tolerates reports whether the other nodes are a quorum of both phases.
func tolerates(w *explore.World, lost []machine.NodeID) bool {
	if !logstate.Settled(w) {
		return false
	}
	nodes := multipaxosmodel.NodeOf(w.Nodes[0]).Roster().Nodes()
	var rest quorum.Set
	for _, n := range w.Nodes {
		node := multipaxosmodel.NodeOf(n)
		if len(node.PossibleRosters(private.Key{})) > 1 {
			return false // the next leader may complete that change
		}
		if nodes.Has(n.ID) && !slices.Contains(lost, n.ID) && !node.Repairing() {
			rest = nodes.Add(rest, n.ID)
		}
	}
	return nodes.Phase1(rest) && nodes.Phase2(rest)
}
