package eventualtest

import (
	"math/rand/v2"
	"time"

	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// Workload returns a configuration for simulations, with a ring of several
// partitions and batched steps. Clients read, replace, delete and add values of
// some keys at all nodes, which suspect others at random. Meanwhile the ring
// changes so many times: each time up to two nodes leave and as many come.
func Workload(nodes, ops, changes int, sloppy bool) Config {
	c := Config{Nodes: nodes, Partitions: 2, PageKeys: 1, Sloppy: sloppy, Converges: true, Crashes: 1} // in simulations, walk.Options limits the crashes
	if sloppy {
		c.R, c.W = 1, 1
	}
	c.Shows = []string{Siblings, Tombstone, Forgotten}
	if nodes > 3 {
		c.Shows = append(c.Shows, Hint)
	}
	if nodes > 2 && changes > 0 {
		c.Shows = append(c.Shows, Joining, Sweeping)
	}
	for version := range changes + 1 {
		var ring []machine.NodeID
		for i := range nodes - min(changes, (nodes-1)/2, 2) {
			ring = append(ring, machine.NodeID(1+(i+2*version)%nodes))
		}
		c.Rings = append(c.Rings, ring)
	}
	random := rand.New(rand.NewPCG(uint64(nodes), uint64(ops)))
	ask := func(op Op) {
		if op.Node = machine.NodeID(1 + random.IntN(nodes)); random.IntN(3) == 0 {
			for _, id := range c.nodes() {
				if id != op.Node && random.IntN(3) > 0 {
					op.Suspects = append(op.Suspects, id)
				}
			}
		}
		c.Ops = append(c.Ops, op)
	}
	var changed []int
	for len(c.Ops) < ops || len(changed) < changes {
		key := 1 + random.IntN(1+ops/10)%len(keyNames)
		switch choice := random.IntN(6); {
		case len(changed) < changes && len(c.Ops) >= (len(changed)+1)*ops/(changes+2):
			c.Ops = append(c.Ops, Op{Kind: Change, Node: 1, After: changed})
			changed = append(changed[:len(changed):len(changed)], len(c.Ops))
		case choice == 0:
			ask(Op{Kind: Read, Key: key})
		case choice == 1 || len(c.Ops) < ops/8:
			ask(Op{Kind: Put, Key: key})
		default:
			ask(Op{Kind: Read, Key: key})
			ask(Op{Kind: []Kind{Put, Delete}[choice%2], Key: key, Context: len(c.Ops)})
		}
	}
	return c
}

// interval is the eventual.Config.Interval of all systems.
const interval = 400 * time.Millisecond

// Timing returns the shortest and the longest time for which a timer runs in
// simulations.
func Timing(timer machine.Timer) (least, most time.Duration) { return timed.Timeout(timer) }

var timed = bounds.Must(eventual.NewProtocol(eventual.Config{Nodes: members([]machine.NodeID{1}), Partitions: 1, Interval: interval}))

// AskEvery is the mean time between requests in simulations of a Workload.
const AskEvery = 50 * time.Millisecond
