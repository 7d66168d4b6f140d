//go:build proof

package raft

import (
	"fmt"
	"maps"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ProofOptions lets proof_explored_test.go, which imports rafttest, run the theorems.
// lists has the first members, and then all to which the cluster may change. bounds has
// the constants that do not depend on them.
func ProofOptions(nodes int, lists [][]replog.Member, bounds map[string]string) prooftest.Options {
	configurations := configurationsOf(nodes, lists)
	constants := constantsFor(nodes, lists[0], configurations)
	maps.Copy(constants, bounds)
	return prooftest.Options{
		Rules: rules, Constants: constants, Network: network(), Largest: nodes,
		Node: func(explored *explore.Node) prooftest.Node {
			for _, c := range configurations {
				membersCommand(c.Data()) // atoms are numbered in the order of their first use
			}
			n := &member{}
			n.Protocol = &Protocol{explored.Innermost().(*Node).config}
			return prooftest.NewNode(node(), n, func(n *member) []machine.Seq { return []machine.Seq{n.Issued} })
		},
		Finish: func(s *explore.Step) {
			checkRecords(s.After.Durable.(*Storage))
			if s.After.Up() {
				checkContracts(s.After.Innermost().(*Node).members)
			}
		},
	}
}

// configurationsOf returns all configurations that a leader may make of the lists.
func configurationsOf(nodes int, lists [][]replog.Member) (all []Configuration) {
	for _, from := range lists {
		for _, to := range lists {
			for _, gone := range subsets(nodes) {
				for phase := range Final + 1 {
					all = append(all, Configuration{phase, from, to, gone})
				}
			}
		}
	}
	return all
}

// subsets returns all sets of the nodes from 1 to last.
func subsets(last int) [][]machine.NodeID {
	if last == 0 {
		return [][]machine.NodeID{nil}
	}
	all := subsets(last - 1)
	for _, set := range subsets(last - 1) {
		all = append(all, append(set, machine.NodeID(last)))
	}
	return all
}

// constantsFor numbers the configurations from 1, as their atoms are. The first members are 0.
func constantsFor(nodes int, first []replog.Member, configurations []Configuration) map[string]string {
	olds, news := []string{groupOf(first)}, []string{groupOf(first)}
	for _, c := range configurations {
		old, next := c.deciding()
		olds = append(olds, groupOf(old))
		news = append(news, groupOf(next))
	}
	const function = `LET groups == <<%s>> IN [c \in Config |-> groups[c + 1]]`
	const commands = 1000 // more than any run has
	return map[string]string{
		"Node":     fmt.Sprint("0..", nodes), // sets of Go integers begin at 0
		"Quorum":   "{}",
		"Group":    `SUBSET (Node \ {0})`,
		"Majority": `{<<Q, V>> \in Group \X Group : Q \cap V \in Majorities_(V)}`,
		"Command":  fmt.Sprint("0..", len(configurations)+commands),
		"Config":   fmt.Sprint("0..", len(configurations)),
		"First":    "0",
		"Old":      fmt.Sprintf(function, strings.Join(olds, ", ")),
		"New":      fmt.Sprintf(function, strings.Join(news, ", ")),
	}
}

func groupOf(members []replog.Member) string {
	var ids []string
	for _, m := range members {
		if m.Kind == replog.Voter {
			ids = append(ids, fmt.Sprint(m.ID))
		}
	}
	return "{" + strings.Join(ids, ", ") + "}"
}

// checkRecords runs the theorems about a storage, whose conditions must hold.
func checkRecords(s *Storage) {
	proof.Assert("a node's storage is consistent and tidy", s.isConsistent() && s.image().isTidy())
	recordsRebuild(s)
	bytesAreNamed(SnapshotRequest{Snapshot: s.snapshot}, *s)
}

// checkContracts evaluates the assumed contracts, which only the verifier calls.
func checkContracts(m *members) {
	if m.index == 0 {
		return
	}
	c, _ := decodeContract(m.data) // the contract checks the error
	proof.Assert("a configuration has one encoding", dataContract(c) == m.data)
}
