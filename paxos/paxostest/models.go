package paxostest

import (
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// Model is a configuration that is explored in code and, under the same name, in the
// specification.
type Model struct {
	// Name is the module of the model in spec/paxos, without its extension.
	Name   string
	Config paxosmodel.Config
	// Deep means that it takes more than a few seconds.
	Deep bool
	// CodeOnly means that it is too large for the specification.
	CodeOnly bool
}

// Models are the configurations in which the code is checked against its spec.
// Two acceptors with flexible quorums reach, in few states, the cases that need
// three with majorities.
var Models = []Model{
	model("MCOneBallot", paxosmodel.Config{Acceptors: 3, Proposers: 1, Clients: 1, Rounds: 1}),
	model("MCOnePromise", paxosmodel.Config{Acceptors: 2, Phase1: 1, Phase2: 2, Proposers: 2, Clients: 2, Rounds: 1}),
	model("MCOvertaking", paxosmodel.Config{Acceptors: 1, Proposers: 2, Clients: 2, Rounds: 2}),
	model("MCTwoProposers", paxosmodel.Config{Acceptors: 2, Phase1: 2, Phase2: 1, Proposers: 2, Clients: 2, Rounds: 1, Crashes: 1}),
	model("MCRestart", paxosmodel.Config{Acceptors: 1, Proposers: 1, Clients: 2, Rounds: 2, Crashes: 1}),
	model("MCLostDisk", paxosmodel.Config{Acceptors: 2, Phase1: 2, Phase2: 1, Proposers: 2, Clients: 2, Rounds: 1, Losing: []machine.NodeID{1}}),
	deep("MCMajority", false, paxosmodel.Config{Acceptors: 3, Proposers: 2, Clients: 2, Rounds: 1}),
	deep("MajorityLostDisk", true, paxosmodel.Config{Acceptors: 3, Proposers: 2, Clients: 2, Rounds: 1, Losing: []machine.NodeID{1}}),
}

func model(name string, c paxosmodel.Config) Model {
	c.Name = name
	return Model{Name: name, Config: c}
}

func deep(name string, codeOnly bool, c paxosmodel.Config) Model {
	m := model(name, c)
	m.Deep, m.CodeOnly = true, codeOnly
	return m
}

// Registers are the configurations of registers that are compared with
// spec/paxos/Register.tla.
var Registers = map[string]paxosmodel.RegisterConfig{
	"MCRegister":         {Nodes: 2, Phase1: 1, Phase2: 2, Changes: 1, Rounds: 2, OneByOne: true},
	"MCRegisterOneVote":  {Nodes: 2, Phase1: 2, Phase2: 1, Changes: 1, Rounds: 2},
	"MCRegisterRestarts": {Nodes: 1, Phase1: 1, Phase2: 1, Changes: 2, Reads: 1, Rounds: 5, Crashes: 1},
	"MCRegisterDeletion": {Nodes: 2, Phase1: 2, Phase2: 1, Changes: 1, Deleters: 1, Rounds: 2, OneByOne: true},
	"MCRegisterForgets":  {Nodes: 1, Phase1: 1, Phase2: 1, Changes: 1, Reads: 1, Deleters: 1, Rounds: 5, Crashes: 1},
	"MCRegisterLateJoin": {
		Nodes: 2, Phase1: 2, Phase2: 2, Weights: []int{2, 1}, Late: []machine.NodeID{2}, Remembers: true,
		Reads: 1, Deleters: 1, Rounds: 1, OneByOne: true, Patient: true, Crashes: 1,
		Moves: map[machine.NodeID][]quorum.System{1: {paxosmodel.Flexible(1, 1, 1)}},
	},
	"MCRegisterGrows": {
		Nodes: 2, Spares: 1, Phase1: 1, Phase2: 1, Changes: 1, Changers: nodeOne, Deleters: 1, Rounds: 2, OneByOne: true, Crashes: 1,
		Moves: map[machine.NodeID][]quorum.System{1: {paxosmodel.Flexible(2, 1, 1, 2)}},
	},
	"MCRegisterTwoMoves": {
		Nodes: 2, Phase1: 2, Phase2: 1, Changes: 1, Changers: nodeOne, Deleters: 1, Rounds: 2, OneByOne: true, Patient: true,
		Moves: map[machine.NodeID][]quorum.System{1: {paxosmodel.Flexible(1, 1, 1)}, 2: {paxosmodel.Flexible(1, 1, 2)}},
	},
	"MCRegisterMovesOn": {
		Nodes: 2, Spares: 1, Phase1: 1, Phase2: 1, Changes: 1, Changers: nodeOne, Rounds: 2, Patient: true,
		Moves: map[machine.NodeID][]quorum.System{1: {paxosmodel.Flexible(2, 1, 1, 2)}, 2: {paxosmodel.Flexible(1, 1, 2)}},
	},
	"MCRegisterBehind": {
		Nodes: 3, Phase1: 2, Phase2: 2, Changes: 1, Changers: nodeOne, Rounds: 1, Apart: []machine.NodeID{1, 3}, OneByOne: true, Patient: true,
		Moves: map[machine.NodeID][]quorum.System{3: {bounds.Must(quorum.Weighted(2, 2, quorum.Member{ID: 1, Weight: 1}, quorum.Member{ID: 3, Weight: 2}))}},
	},
}

// deepRegisters take more than a few seconds.
var deepRegisters = []string{"MCRegister", "MCRegisterMovesOn"}

var nodeOne = []machine.NodeID{1}
