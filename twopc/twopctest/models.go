package twopctest

import (
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
)

// Model is a configuration that is explored in code and, under the same name,
// in the specification.
type Model struct {
	// Name is the module of the model in spec/twopc, without its extension.
	Name   string
	Config twopcmodel.Config
	// Cfg is the configuration file of the model, within the module's
	// directory.
	Cfg string
	// Deep means that it takes more than a few seconds.
	Deep bool
	// quick models are searched in tests, and for each planted bug.
	quick bool
}

// Models are the configurations in which the code is compared with its
// specification.
var Models = []Model{
	quick("MCTwoClients", twopcmodel.Config{Participants: 1, Scopes: [][]machine.NodeID{{1}, {1}}}),
	quick("MCAllFeatures", twopcmodel.Config{Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}, ReadOnly: true, Forget: true, Repeat: true}),
	quick("MCOneCrash", twopcmodel.Config{Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}, Crashes: 1}),
	model("MCOneTransaction", false, twopcmodel.Config{
		Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}, ReadOnly: true, Forget: true, Crashes: 1,
	}),
	model("MCTwoTransactions", false, twopcmodel.Config{
		Participants: 1, Scopes: [][]machine.NodeID{{1}, {1}}, ReadOnly: true, Crashes: 1,
	}),
	model("MCOneParticipant", false, twopcmodel.Config{
		Participants: 1, Scopes: [][]machine.NodeID{{1}}, ReadOnly: true, Forget: true, Crashes: 2,
	}),
	quick("MCRepeatedCommit", twopcmodel.Config{
		Participants: 1, Scopes: [][]machine.NodeID{{1}}, ReadOnly: true, Forget: true, Repeat: true, Crashes: 2,
	}),
	model("MCOneTransactionDeep", true, twopcmodel.Config{
		Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}, ReadOnly: true, Forget: true, Crashes: 2, SafetyOnly: true,
	}),
	model("MCTwoPhaseCommit", true, twopcmodel.Config{
		Participants: 3, Scopes: [][]machine.NodeID{{1, 2}, {3}}, Crashes: 2, Crashing: []machine.NodeID{0}, SafetyOnly: true,
	}),
}

func model(name string, deep bool, c twopcmodel.Config) Model {
	c.Name = name
	return Model{Name: name, Config: c, Cfg: "spec/twopc/" + name + ".cfg", Deep: deep}
}

func quick(name string, c twopcmodel.Config) Model {
	m := model(name, false, c)
	m.quick = true
	return m
}
