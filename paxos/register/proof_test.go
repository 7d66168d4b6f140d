//go:build proof

package register

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// maxRounds bounds the rounds of an epoch in the rules.
const maxRounds = 250

// ProofOptions lets proof_explored_test.go, which imports paxostest, run the theorems.
// systems has the first nodes and then those of all moves. The late nodes have not
// joined in the first state.
func ProofOptions(p *Protocol, nodes int, systems []quorum.System, late []machine.NodeID) prooftest.Options {
	return prooftest.Options{
		Rules: rules, Constants: constantsFor(nodes, systems), Network: network(), Largest: maxRounds,
		Node: func(*explore.Node) prooftest.Node {
			for _, s := range systems {
				system(s.Encode()) // atoms are numbered in the order of their first use
			}
			n := &provedNode{}
			n.Protocol = p
			return prooftest.NewNode(node(), n, func(n *provedNode) []none {
				// The invariant is true of any witness. This one has the most claims.
				n.witness = n.asked.write.Ballot
				return []none{{}}
			})
		},
		Prepare: func(id machine.NodeID, n prooftest.Node) {
			if !slices.Contains(late, id) {
				n.Step(machine.Request{Op: paxos.Join{New: true}})
				n.Sync(paxos.JoinRecord{New: true})
				n.Recover()
			}
		},
		Finish: func(s *explore.Step) {
			if s.After.Up() {
				checkContracts(s.After.Innermost().(*Node), s.Event.Envelope.From)
			}
		},
	}
}

// constantsFor defines the quorums of the rules by what the systems accept.
func constantsFor(nodes int, systems []quorum.System) map[string]string {
	numbers := map[string]int{}
	relations := map[string][]string{}
	for _, s := range systems {
		if numbers[s.Encode()] != 0 {
			continue
		}
		number := len(numbers) + 2
		numbers[s.Encode()] = number
		for set := range quorum.Set(1) << len(s.Members()) {
			for _, id := range s.Nodes(set) {
				relations["Members"] = append(relations["Members"], fmt.Sprintf("<<%d, %d, %d>>", number, set, id))
			}
			for name, isQuorum := range map[string]bool{"Phase1": s.Phase1(set), "Phase2": s.Phase2(set)} {
				if isQuorum {
					relations[name] = append(relations[name], fmt.Sprintf("<<%d, %d>>", number, set))
				}
			}
		}
	}
	constants := map[string]string{
		"Nodes": fmt.Sprint("1..", nodes), "Epochs": fmt.Sprint("0..", len(systems)-1), "States": "0..1000",
		"Systems": fmt.Sprint("2..", len(numbers)+1), "First": "2", "Sets": fmt.Sprint("0..", 1<<nodes-1),
		"Span":    fmt.Sprint(nodes + 1),
		"Ballots": fmt.Sprintf(`{e * %d * Span + b : e \in Epochs, b \in 0..(%d * Span)}`, EpochRounds, maxRounds),
		"Owns":    `{<<b % Span, b>> : b \in {b \in Ballots : b % Span > 0}}`,
	}
	for _, name := range slices.Sorted(maps.Keys(relations)) {
		constants[name] = "{" + strings.Join(relations[name], ", ") + "}"
	}
	return constants
}

// checkContracts evaluates the assumed contracts, which only the verifier calls, on
// the state of a node that has heard from another.
func checkContracts(n *Node, from machine.NodeID) {
	for _, v := range []paxos.Vote{n.acceptor.Vote(), n.found, {Ballot: n.next.ballot, Value: n.task.after}} {
		for _, change := range []paxos.Ballot{n.task.change, v.Ballot} {
			ghost := &provedNode{witness: change}
			c, err := decodeContract(v.Value, ghost)
			proof.Assert("the node has only cells", err == nil)
			proof.Assert("a cell has one encoding", encodeContract(c, ghost) == v.Value)
			encodeContract(c.deleted(), ghost)
		}
		_, _ = systemContract(membershipContract(v.Value).Nodes) // the first epoch has no encoding
		openingContract(epochContract(v.Ballot))
		opensContract(v.Ballot)
		inUseContract(v.Ballot)
	}
	hasContract(n.nodes, from)
	if n.nodes.Has(n.id) {
		answers := addContract(n.nodes, n.answers, from)
		phase1Contract(n.nodes, answers)
		phase2Contract(n.nodes, answers)
	}
}
