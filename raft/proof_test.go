//go:build proof

package raft

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
)

// ProofOptions lets proof_explored_test.go, which imports rafttest, run the
// theorems.
func ProofOptions(nodes int, constants map[string]string) prooftest.Options {
	return prooftest.Options{Rules: rules, Constants: constants, Network: network(), Largest: nodes, Node: provedNode}
}

func provedNode(explored *explore.Node) prooftest.Node {
	n := &member{}
	n.Protocol = &Protocol{explored.Innermost().(*Node).config}
	return prooftest.NewNode(node(), n, func(n *member) []machine.Seq { return []machine.Seq{n.Issued} })
}
