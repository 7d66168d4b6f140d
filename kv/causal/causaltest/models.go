package causaltest

import "github.com/tenet-go/tenet/machine"

// Model is a configuration that is explored in code and, under the same name, in
// the specification.
type Model struct {
	Config Config
	// quick models are searched in tests, and for each planted bug.
	quick bool
	// deep models take more than a second.
	deep bool
}

// Models are the configurations in which the code is compared with its
// specification.
var Models = []Model{
	// Two sessions write one key. One of them then replaces what it reads.
	{quick: true, Config: Config{
		Name: "MCSiblings", Nodes: 2, Ops: []Op{{1, 1, Put, 1}, {2, 2, Put, 1}, {2, 1, Read, 1}, {2, 2, Update, 1}},
		Gossips: []Link{},
		Reaches: []string{Ends, Siblings, Waits},
	}},
	// A write depends on one of another node, and overtakes it.
	{quick: true, Config: Config{
		Name: "MCChain", Nodes: 3, Ops: []Op{{1, 1, Put, 1}, {1, 2, Put, 2}, {2, 3, Read, 2}, {2, 3, Read, 1}},
		HoldSize: 1, Gossips: []Link{},
		Reaches: []string{Ends, Holds},
	}},
	// Two writes share a batch, and their node crashes.
	{quick: true, Config: Config{
		Name: "MCCrash", Nodes: 2, Ops: []Op{{1, 1, Put, 1}, {2, 1, Put, 1}, {1, 2, Read, 1}},
		LogSize: 2, Gossips: []Link{{2, 1}},
		Crashes: 1, Crashing: []machine.NodeID{1}, Reaches: []string{Ends, Survives},
	}},
	// Node 1 dies, and node 3 gets its writes from node 2.
	{quick: true, Config: Config{
		Name: "MCRelay", Nodes: 3, Ops: []Op{{1, 1, Put, 1}, {1, 2, Put, 2}},
		LogSize: 2, Links: []Link{{1, 2}, {2, 3}, {3, 2}}, Gossips: []Link{{3, 2}},
		Crashes: 1, Crashing: []machine.NodeID{1}, Dead: []machine.NodeID{1}, Reaches: []string{Ends, Relays},
	}},
	// There is no log, so node 3 needs images, and may give up on them.
	{quick: true, Config: Config{
		Name: "MCImage", Nodes: 3, Ops: []Op{{1, 1, Put, 1}, {1, 1, Put, 2}},
		Links: []Link{{1, 2}, {2, 3}, {3, 2}}, Gossips: []Link{{3, 2}},
		Suspected: []machine.NodeID{2, 3}, SafetyOnly: true, Reaches: []string{Ends, Stages},
	}},
	// A value is deleted, and an image is all that tells of it.
	{quick: true, Config: Config{
		Name: "MCDelete", Nodes: 2, Ops: []Op{{1, 2, Put, 1}, {1, 1, Read, 1}, {1, 1, Delete, 1}, {2, 2, Put, 1}},
		Gossips: []Link{{2, 1}},
		Reaches: []string{Ends},
	}},
	// Four writes arrive in any order, and two of them can be held.
	{quick: true, Config: Config{
		Name: "MCHold", Nodes: 2, Ops: []Op{{1, 1, Put, 1}, {1, 1, Put, 2}, {1, 1, Put, 1}, {1, 1, Put, 2}},
		HoldSize: 2, Gossips: []Link{},
		Reaches: []string{Ends, Holds},
	}},
	// Node 1 stops pushing to node 2 while that is silent, and node 2 catches up.
	{quick: true, Config: Config{
		Name: "MCSilent", Nodes: 2, Ops: []Op{{1, 1, Put, 1}, {1, 1, Put, 2}},
		LogSize: 1, Gossips: []Link{{2, 1}}, Watched: []Link{{1, 2}},
		Crashes: 1, Crashing: []machine.NodeID{1}, Reaches: []string{Ends, Skips, Stages},
	}},
	// Messages have two updates, and the log loses the oldest of three.
	{deep: true, Config: Config{
		Name: "MCBatch", Nodes: 2, Ops: []Op{{1, 1, Put, 1}, {2, 1, Put, 2}, {1, 1, Put, 3}},
		PerMessage: 2, LogSize: 2, Gossips: []Link{{2, 1}},
		Reaches: []string{Ends, Stages},
	}},
	// Either node crashes during a transfer.
	{deep: true, Config: Config{
		Name: "MCImageCrash", Nodes: 2, Ops: []Op{{1, 1, Put, 1}, {1, 1, Put, 2}},
		Gossips:   []Link{{2, 1}},
		Suspected: []machine.NodeID{1, 2}, Crashes: 1, Crashing: []machine.NodeID{1, 2}, SafetyOnly: true, Reaches: []string{Ends, Stages},
	}},
	// Two nodes write one key and ask each other, with a log of one update and a crash.
	{deep: true, Config: Config{
		Name: "MCBoth", Nodes: 2, Ops: []Op{{1, 1, Put, 1}, {2, 2, Put, 1}, {1, 2, Read, 1}},
		LogSize: 1,
		Crashes: 1, Crashing: []machine.NodeID{1}, Reaches: []string{Ends, Siblings},
	}},
	// Node 3 gets pushes, logs and images from both others.
	{deep: true, Config: Config{
		Name: "MCThree", Nodes: 3, Ops: []Op{{1, 1, Put, 1}, {1, 2, Put, 2}},
		LogSize: 1, HoldSize: 1, Gossips: []Link{{3, 1}, {3, 2}},
		Reaches: []string{Ends, Holds, Stages},
	}},
}
