//go:build proof

package paxos

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// ProofOptions lets proof_explored_test.go, which imports paxostest, run the
// theorems.
func ProofOptions(p *Protocol, constants map[string]string) prooftest.Options {
	return prooftest.Options{
		Rules: rules, Constants: constants, Network: network(), Largest: len(p.acceptors.Members()) + len(p.proposers),
		Node: func(n *explore.Node) prooftest.Node { return provedNode(p, n.ID) },
		Prepare: func(id machine.NodeID, n prooftest.Node) {
			if p.proposes(id) {
				return
			}
			// The explorer's acceptors have joined before its first state.
			n.Step(machine.Request{Op: Join{New: true}})
			n.Sync(JoinRecord{New: true})
			n.Recover()
		},
		Finish: func(s *explore.Step) {
			if m, ok := s.After.Innermost().(*Proposer); ok {
				checkQuorums(p, m.answers)
			}
		},
	}
}

func provedNode(p *Protocol, id machine.NodeID) prooftest.Node {
	if p.proposes(id) {
		n := &proposerNode{}
		n.Protocol = p
		return prooftest.NewNode(proposer(), n, oneKey)
	}
	n := &acceptorNode{}
	n.Protocol = p
	return prooftest.NewNode(acceptor(), n, oneKey)
}

func oneKey[W any](W) []none { return []none{{}} }

// checkQuorums evaluates the trusted contracts, which only the verifier calls.
func checkQuorums(p *Protocol, answers quorum.Set) {
	n := &proposerNode{}
	n.Protocol = p
	for _, a := range p.acceptors.Members() {
		phase1Quorums(p.acceptors, p.acceptors.Add(answers, a), n)
		phase2Quorums(p.acceptors, p.acceptors.Add(answers, a), n)
	}
}
