//go:build proof

package twopc

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
)

// ProofOptions lets proof_explored_test.go, which imports twopctest, run the
// theorems.
func ProofOptions(p *Protocol, constants map[string]string) prooftest.Options {
	return prooftest.Options{
		Rules: rules, Constants: constants, Network: network(),
		Node: func(n *explore.Node) prooftest.Node { return provedNode(p, n.ID) },
		Finish: func(*explore.Step) {
			proof.Assert("the rules' properties hold", proof.Holds(`Atomicity /\ Durability`))
		},
	}
}

func provedNode(p *Protocol, id machine.NodeID) prooftest.Node {
	if p.coordinators.Has(id) {
		n := &coordinatorNode{}
		n.Protocol = p
		return prooftest.NewNode(coordinator(), n, func(n *coordinatorNode) []focus { return keys(n.Host) })
	}
	n := &participantNode{}
	n.Protocol = p
	return prooftest.NewNode(participant(), n, func(n *participantNode) []focus { return keys(n.Host) })
}

// keys has each transaction that has begun.
func keys(h proof.Host) (all []focus) {
	all = []focus{{seq: h.Issued}}
	proof.Every(func(t Txn) {
		if t != (Txn{}) && isBegun(t) {
			all = append(all, focus{t, h.Synced + 1})
		}
	})
	return all
}
