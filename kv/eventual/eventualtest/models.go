package eventualtest

import "github.com/tenet-go/tenet/machine"

// Model is a configuration that is explored in code and, unless it has
// Partitions, under the same name in the specification.
type Model struct {
	Config Config
	// quick models are searched in tests, and for each planted bug.
	quick bool
	// deep models take more than a second.
	deep bool
}

type ids = []machine.NodeID

// Models are the configurations in which the code is compared with its
// specification.
var Models = []Model{
	{quick: true, Config: Config{
		Name: "MCQuorum", Nodes: 3, N: 3, R: 2, W: 2, InFlight: 1,
		Ops:   []Op{put(1), read(3).after(1)},
		Shows: []string{AllDone, Repair},
	}},
	{quick: true, Config: Config{
		Name: "MCRepair", Nodes: 3, N: 3, R: 2, W: 2, InFlight: 1,
		Ops:   []Op{put(1), read(1), read(3).after(2)},
		Lost:  []Loss{{"get", 1}, {"get", 3}, {"put", 3}},
		Shows: []string{AllDone, Repair},
	}},
	{quick: true, Config: Config{
		Name: "MCDelete", Nodes: 2, N: 2, R: 1, W: 1, InFlight: 1, Converges: true,
		Ops:   []Op{put(1), read(2).after(1), remove(2, 2)},
		Links: []Link{{1, 2}},
		Shows: []string{AllDone, Tombstone, Forgotten},
	}},
	{quick: true, Config: Config{
		Name: "MCCrash", Nodes: 2, N: 2, R: 1, W: 2, InFlight: 2, Crashes: 1,
		Ops:   []Op{put(1), put(1)},
		Shows: []string{AllDone, Siblings, Interrupted},
	}},
	{quick: true, Config: Config{
		Name: "MCPages", Nodes: 2, N: 2, R: 1, W: 1, PageKeys: 1, InFlight: 1, Converges: true,
		Ops:   []Op{put(1), put(1).of(2).after(1)},
		Links: []Link{{1, 2}}, Lost: []Loss{{"put", 2}},
		Shows: []string{AllDone, Sweeping},
	}},
	{quick: true, Config: Config{
		Name: "MCStandIn", Nodes: 2, N: 1, R: 1, W: 1, Sloppy: true, InFlight: 1, Converges: true,
		Ops:   []Op{put(2).suspecting(1), read(2).suspecting(1).after(1), replace(2, 2).suspecting(1)},
		Links: []Link{{2, 1}}, Lost: []Loss{{"get", 1}, {"ack", 2}},
		Shows: []string{AllDone, Hint, Gap, Siblings},
	}},
	{quick: true, Config: Config{
		Name: "MCHint", Nodes: 3, N: 2, R: 1, W: 1, InFlight: 1,
		Ops:   []Op{put(1).suspecting(2), read(1).after(1), remove(1, 2)},
		Links: []Link{{3, 1}, {3, 2}}, Lost: []Loss{{"put", 2}, {"ring", 1}, {"ring", 2}},
		Shows: []string{AllDone, Hint},
	}},
	{quick: true, Config: Config{
		Name: "MCChange", Nodes: 2, Rings: []ids{{1}, {2}}, N: 1, R: 1, W: 1, InFlight: 1,
		Ops:   []Op{put(1), change(2), read(2).after(2)},
		Links: []Link{{2, 1}},
		Shows: []string{AllDone, Joining, Moved},
	}},
	{quick: true, Config: Config{
		Name: "MCTwice", Nodes: 3, Rings: []ids{{1}, {2}, {3}}, N: 1, R: 1, W: 1, InFlight: 1,
		Ops:   []Op{put(1), change(1).after(1), change(1).after(2), read(3).after(3)},
		Links: []Link{{2, 1}, {3, 2}},
		Shows: []string{AllDone, Moved},
	}},
	{quick: true, Config: Config{
		Name: "MCSalvage", Nodes: 3, Rings: []ids{{1, 2}, {3, 2}}, N: 2, R: 1, W: 2, InFlight: 1,
		Ops:   []Op{put(1), change(3).after(1), salvage(3).suspecting(1).after(2), read(3).after(3)},
		Links: []Link{{3, 2}}, Lost: []Loss{{"ring", 1}, {"ring", 3}, {"root", 2}, {"get", 2}},
		Shows: []string{AllDone, Joining},
	}},
	{Config: Config{
		Name: "MCLeave", Nodes: 2, Rings: []ids{{1}, {2}}, N: 1, R: 1, W: 1, InFlight: 1, Converges: true,
		Ops:   []Op{put(1), change(1).after(1)},
		Links: []Link{{1, 2}, {2, 1}},
		Shows: []string{AllDone, Joining, Hint},
	}},
	{deep: true, Config: Config{
		Name: "MCSiblings", Nodes: 2, N: 2, R: 1, W: 1, InFlight: 1, Converges: true,
		Ops:   []Op{put(1), put(2)},
		Links: []Link{{1, 2}, {2, 1}}, Lost: []Loss{{"put", 1}, {"put", 2}},
		Shows: []string{AllDone, Siblings},
	}},
	{deep: true, Config: Config{
		Name: "MCAgain", Nodes: 2, N: 2, R: 1, W: 1, InFlight: 1,
		Ops:   []Op{put(1), read(1).after(1), remove(1, 2), put(2).after(3)},
		Links: []Link{{1, 2}},
		Shows: []string{AllDone, Tombstone, Forgotten},
	}},
	{deep: true, Config: Config{
		Name: "MCBothWays", Nodes: 2, N: 2, R: 1, W: 1, InFlight: 1, Converges: true,
		Ops:   []Op{put(1), read(2).after(1), remove(2, 2)},
		Links: []Link{{1, 2}, {2, 1}},
		Shows: []string{AllDone, Tombstone, Forgotten},
	}},
	{deep: true, Config: Config{
		Name: "MCReplace", Nodes: 4, Rings: []ids{{1, 2, 3}, {4, 2, 3}}, N: 3, R: 2, W: 2, InFlight: 1,
		Ops:   []Op{put(1), change(3), read(3).after(1, 2)},
		Links: []Link{{4, 1}, {4, 3}}, Lost: []Loss{{"put", 3}, {"root", 3}, {"ring", 2}, {"ring", 3}, {"get", 2}},
		Shows: []string{AllDone, Joining},
	}},
	{deep: true, Config: Config{
		Name: "MCBehind", Nodes: 2, Rings: []ids{{1}, {2}}, N: 1, R: 1, W: 1, PageKeys: 1, InFlight: 1,
		Ops:   []Op{put(1), put(1).of(2).after(1), change(1).after(2), put(1).after(3)},
		Links: []Link{{2, 1}}, Lost: []Loss{{"put", 2}},
		Shows: []string{Behind, Joining},
	}},
}

func put(node machine.NodeID) Op     { return Op{Kind: Put, Node: node, Key: 1} }
func read(node machine.NodeID) Op    { return Op{Kind: Read, Node: node, Key: 1} }
func change(node machine.NodeID) Op  { return Op{Kind: Change, Node: node} }
func salvage(node machine.NodeID) Op { return Op{Kind: Salvage, Node: node} }

func replace(node machine.NodeID, read int) Op {
	return Op{Kind: Put, Node: node, Key: 1, Context: read}
}

func remove(node machine.NodeID, read int) Op {
	return Op{Kind: Delete, Node: node, Key: 1, Context: read}
}

func (op Op) of(key int) Op {
	op.Key = key
	return op
}

func (op Op) after(ops ...int) Op {
	op.After = ops
	return op
}

func (op Op) suspecting(nodes ...machine.NodeID) Op {
	op.Suspects = nodes
	return op
}
