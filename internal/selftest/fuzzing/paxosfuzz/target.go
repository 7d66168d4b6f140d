// Package paxosfuzz describes the systems on which Paxos and its register is fuzzed.
package paxosfuzz

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/summaries"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Target lets an input choose the cluster and its features.
var Target = fuzztest.Target{System: system, Timeouts: 20, Tolerates: tolerates, NewRequests: newRequests}

// plenty is a bound that no run reaches.
const plenty = 1000

func system(choose func(int) int) (*explore.System, error) {
	nodes := []int{3, 3, 3, 3, 2, 2, 4, 5}[choose(8)]
	phase2 := []int{nodes/2 + 1, nodes/2 + 1, 1, nodes}[choose(4)]
	phase1 := nodes + 1 - phase2
	if choose(3) != 0 {
		return register(paxosmodel.RegisterConfig{Nodes: nodes, Phase1: phase1, Phase2: phase2}, choose)
	}
	s, err := paxosmodel.System(paxosmodel.Config{
		Acceptors: nodes, Phase1: phase1, Phase2: phase2, Proposers: 1 + choose(3), Clients: 4,
		Losing: bounds.Nodes(1, choose(2)), Crashes: plenty,
	})
	if err != nil {
		return nil, err
	}
	excuse(s, paxosmodel.ClientsAreTold, func(w *explore.World) bool { return !canDecide(w, nil) })
	checkSummaries(s)
	return s, nil
}

// register selects whether a register is deleted, has a node that joins late, and moves.
func register(c paxosmodel.RegisterConfig, choose func(int) int) (*explore.System, error) {
	c.Changes, c.Reads, c.Crashes, c.Remembers = 5, 5, plenty, true
	c.Deleters = choose(3) / 2
	c.Late = bounds.Nodes(2, choose(4)/3)
	if moves := choose(4); moves >= 2 {
		c.Spares = min(moves-1, 5-c.Nodes)
		c.Nodes += c.Spares
		all := bounds.Nodes(1, c.Nodes)
		c.Moves = map[machine.NodeID][]quorum.System{}
		for i, id := range all {
			c.Moves[id] = []quorum.System{bounds.Must(quorum.Majority(all[i:]...)), bounds.Must(quorum.Majority(all[:i+1]...))}
		}
	}
	s, err := paxosmodel.Register(c)
	if err != nil {
		return nil, err
	}
	excuse(s, paxosmodel.Answered, lacksNodes)
	excuse(s, paxosmodel.Forgotten, lacksNodes)
	checkSummaries(s)
	return s, nil
}

// checkSummaries starts from an acceptor that has not joined, unlike those of the models.
func checkSummaries(s *explore.System) {
	summaries.Check(s, func(id machine.NodeID) machine.Durable {
		empty := s.Protocol.Empty(id)
		if _, isAcceptor := empty.(*paxos.AcceptorStorage); isAcceptor {
			return new(paxos.AcceptorStorage)
		}
		return empty
	})
}
