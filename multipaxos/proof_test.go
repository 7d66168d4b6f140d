//go:build proof

package multipaxos

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Bounds are the finite constants for which a test evaluates the rules.
type Bounds struct {
	Nodes          int
	Phase1, Phase2 int // the sizes of the quorums
	Rounds, Slots  int
}

// ProofOptions lets proof_explored_test.go, which imports multipaxostest, run the theorems.
func ProofOptions(b Bounds) prooftest.Options {
	// A ballot is the number Round * span + Proposer, and a slot is below span * span.
	const span = 5
	const values = 200 // more than the different entries of all runs
	const quorums = `{Q \in SUBSET (1..%d) : Sets_!Cardinality(Q) >= %d}`
	largest := max(b.Nodes, b.Slots)
	constants := map[string]string{
		"Span":   fmt.Sprint(span),
		"Node":   fmt.Sprint("0..", largest), // sets of Go integers are taken from this range
		"Ballot": fmt.Sprint("0..", b.Rounds*span+b.Nodes),
		"Slot":   fmt.Sprint("0..", b.Slots),
		"Value":  fmt.Sprint("0..", values),
		"Phase1": fmt.Sprintf(quorums, b.Nodes, b.Phase1),
		"Phase2": fmt.Sprintf(quorums, b.Nodes, b.Phase2),
	}
	return prooftest.Options{
		Rules: rules, Constants: constants, Network: network(), Largest: largest,
		Node: func(explored *explore.Node) prooftest.Node {
			n := &member{}
			n.Protocol = &Protocol{explored.Innermost().(*Node).config}
			n.durable = func(Index) paxos.Ballot { return paxos.Ballot{} } // the first start reads it
			return prooftest.NewNode(node(), n, func(n *member) []machine.Seq { return []machine.Seq{n.Issued} })
		},
		Finish: func(s *explore.Step) { checkRecords(s.After.Durable.(*Storage)) },
	}
}

// checkRecords runs the theorem about Records, whose condition must hold.
func checkRecords(s *Storage) {
	n := &member{}
	n.Storage = s
	n.durable = func(slot Index) paxos.Ballot {
		if slot <= s.log.base {
			return paxos.Ballot{}
		}
		return s.log.ballot(slot)
	}
	nextVote := successorsIn(&s.log, n.durable)
	proof.Assert("a node's storage is consistent", s.isConsistent(n.durable, nextVote))
	recordsRebuild(n, nextVote)
}
