package faulttest

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Fault is a kind of fault: one of the constants, or a key of
// [Options.CustomFaults]. It affects a server with all its child processes.
type Fault string

const (
	// Kill sends SIGKILL to a node, and later restarts it in its directory.
	Kill Fault = "kill"
	// KillAll kills all nodes at once.
	KillAll Fault = "kill all"
	// Pause suspends a node with SIGSTOP.
	Pause Fault = "pause"
	// Partition holds back the traffic between a node and all others, which must
	// use [Node.ProxyPort]. Clients still reach every node.
	Partition Fault = "partition"
)

var builtinFaults = []Fault{Kill, KillAll, Pause, Partition}

const leaderSuffix = " at the leader"

// AtLeader returns a fault that hits the node that is the leader at that moment,
// according to [Options.Leader].
func AtLeader(f Fault) Fault { return f + leaderSuffix }

// split is the inverse of AtLeader.
func (f Fault) split() (kind Fault, atLeader bool) {
	name, atLeader := strings.CutSuffix(string(f), leaderSuffix)
	return Fault(name), atLeader
}

// Injector begins a custom fault on a node, and returns the function that ends
// it. That function is called even if the run has failed in the meantime. It is
// nil for a fault without a duration, such as a leadership transfer.
//
// An error of either function fails the run. Each must return when its context
// ends, which is after [Config.Recovery]. The context also ends when the function
// returns, so work that lasts as long as the fault needs a context of its own.
type Injector func(ctx context.Context, n *Node) (heal func(context.Context) error, err error)

// outage is a planned fault.
type outage struct {
	kind     Fault
	atLeader bool
	node     int // an index; unused with atLeader
	// length is the whole length if Config.Outage is set. Otherwise it counts from
	// the system's reaction.
	length time.Duration
}

// defaultLength is the maximum of outage.length if Config.Outage is not set.
const defaultLength = 2 * time.Second

// schedule derives the faults from the seed. Repeats of a fault visit the nodes
// in turn.
func schedule(c settings) []outage {
	random := rand.New(rand.NewPCG(c.Seed, 0))
	next := map[Fault]int{}
	for _, f := range slices.Concat(builtinFaults, slices.Sorted(maps.Keys(c.CustomFaults))) {
		next[f] = random.IntN(c.Nodes)
	}
	longest := cmp.Or(c.Outage, defaultLength)
	var plan []outage
	for _, i := range random.Perm(len(c.Faults)) {
		f := c.Faults[i]
		o := outage{node: next[f] % c.Nodes}
		o.kind, o.atLeader = f.split()
		o.length = longest - time.Duration(random.Int64N(int64(longest)))/2
		plan = append(plan, o)
		next[f]++
	}
	return plan
}
