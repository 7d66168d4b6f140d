package paxosfuzz

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	paxosregister "github.com/tenet-go/tenet/paxos/register"
)

// hasQuorums reports whether enough of the first nodes vote, and are not lost.
func hasQuorums(w *explore.World, acceptors, needed int, lost []machine.NodeID) bool {
	for _, n := range w.Nodes[:acceptors] {
		if paxosmodel.StorageOf(n).Standing() != paxos.Silent && !slices.Contains(lost, n.ID) {
			needed--
		}
	}
	return needed <= 0
}

// canDecide reports whether a single decision has its quorums. An acceptor that
// has lost its disk never votes again.
func canDecide(w *explore.World, lost []machine.NodeID) bool {
	c := paxosmodel.ConfigOf(w.Ghost.(*paxosmodel.Ghost))
	return hasQuorums(w, c.Acceptors, max(c.Phase1, c.Phase2), lost)
}

// lacksNodes reports whether a register with a late node may lack a quorum. That node
// may never be asked to join, or join after the others have forgotten a deleted register.
func lacksNodes(w *explore.World) bool {
	c := paxosmodel.RegisterConfigOf(w)
	needed := max(c.Phase1, c.Phase2)
	if c.Moves != nil {
		needed = c.Nodes
	}
	return len(c.Late) > 0 && !hasQuorums(w, c.Nodes, needed, nil)
}

// excuse makes a liveness property hold in the states that lack what it needs.
func excuse(s *explore.System, property string, lacks func(*explore.World) bool) {
	at := slices.IndexFunc(s.Properties, func(p explore.Property) bool { return p.Name == property })
	holds := s.Properties[at].Holds
	s.Properties[at].Holds = func(w *explore.World) error {
		if lacks(w) {
			return nil
		}
		return holds(w)
	}
}

// tolerates reports whether quorums remain, and no client waits at a lost node.
func tolerates(w *explore.World, lost []machine.NodeID) bool {
	if g, ok := w.Ghost.(*paxosmodel.Ghost); ok {
		return int(slices.Max(lost)) <= paxosmodel.ConfigOf(g).Acceptors && canDecide(w, lost)
	}
	c := paxosmodel.RegisterConfigOf(w)
	if c.Moves != nil || c.Deleters > 0 { // a move changes the quorums, and a deletion needs all nodes
		return false
	}
	for _, id := range lost {
		idle := slices.ContainsFunc(w.Ghost.Offers(), func(o explore.Offer) bool { return o.Node == id && isRead(o) })
		if !idle {
			return false
		}
	}
	return hasQuorums(w, c.Nodes, max(c.Phase1, c.Phase2), lost)
}

func isRead(o explore.Offer) bool { return o.Request.Op == machine.Op(paxosregister.Read{}) }

// newRequests returns the proposals, or the reads at nodes that keep the register.
func newRequests(w *explore.World) (offers []explore.Offer) {
	for _, o := range w.Ghost.Offers() {
		_, proposes := o.Request.Op.(paxos.Propose)
		if proposes && canDecide(w, nil) || isRead(o) && keeps(w.Nodes[o.Node-1]) && !lacksNodes(w) {
			offers = append(offers, o)
		}
	}
	return offers
}

func keeps(n *explore.Node) bool { return n.Up() && n.Innermost().(*paxosregister.Node).Keeps() }
