package detectortest

import "github.com/tenet-go/tenet/machine"

// Model is a configuration that is explored in code and, under the same name, in
// the specification.
type Model struct {
	// Name is the module of the model in spec/detector, without its extension.
	Name   string
	Config Config
	// Quick models are searched in tests, and for each injected bug. Deep
	// models are searched only by tenet verify --deep.
	Quick, Deep bool
}

// Models are the configurations in which the code is compared with its
// specification.
var Models = []Model{
	{Name: "MCCrash", Quick: true, Config: Config{Nodes: 2, Probing: only(1), Crashes: 1, Until: 3}},
	{Name: "MCLeave", Quick: true, Config: Config{Nodes: 2, Probing: only(1), Leaving: []machine.NodeID{1, 2}, Until: 3}},
	{Name: "MCRelay", Quick: true, Config: Config{Nodes: 3, Probing: only(1), Until: 1}},
	{Name: "MCBoth", Deep: true, Config: Config{Nodes: 2, Apart: 1, Until: 2}},
	{Name: "MCRelayLong", Deep: true, Config: Config{Nodes: 3, Probing: only(1), Until: 2}},
	{Name: "MCLong", Deep: true, Config: Config{Nodes: 2, Probing: only(1), Crashes: 1, Crashing: only(2), Until: 4}},
}

func only(id machine.NodeID) []machine.NodeID { return []machine.NodeID{id} }
