package causaltest

import (
	"math/rand/v2"
	"time"

	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// Workload returns a configuration for simulations. Every other session moves
// between nodes, and reads, writes and deletes at random. The others stay at one node
// each, write a key of that node, and read those of the others: they never wait, so
// that they see it if a write overtakes one that it depends on. Logs and messages are
// so small that nodes often need images, in several parts.
func Workload(nodes, sessions, operations int) Config {
	c := Config{
		Nodes: nodes, PerMessage: 2, LogSize: 6, HoldSize: 3, Crashes: 1, // in simulations, walk.Options limits the crashes
		Reaches: []string{Siblings, Waits, Holds, Stages, Relays, Survives},
	}
	c.Suspected = c.nodes()
	for _, from := range c.nodes() {
		for _, to := range c.nodes() {
			c.Watched = append(c.Watched, Link{from, to})
		}
	}
	const shared, deleted = 8, 9 // keys; those before belong to nodes
	random := rand.New(rand.NewPCG(1, 2))
	for k := range operations {
		session := k % sessions
		op := Op{Session: session + 1, Kind: []Kind{Read, Read, Read, Read, Put, Update}[random.IntN(6)]}
		if session%2 == 0 {
			op.Node, op.Key = machine.NodeID(1+random.IntN(nodes)), shared+random.IntN(2)
			if op.Key == deleted && op.Kind == Update {
				op.Kind = Delete
			}
		} else {
			op.Node, op.Key = machine.NodeID(1+session/2%nodes), 1+session/2%nodes%(shared-1)
			if op.Kind == Read {
				op.Key = 1 + random.IntN(min(nodes, shared-1))
			} else {
				op.Kind = Put
			}
		}
		c.Ops = append(c.Ops, op)
	}
	return c
}

// Timing returns the shortest and the longest time for which a timer runs in
// simulations. Nodes have little patience, so that they give up transfers.
func Timing(timer machine.Timer) (least, most time.Duration) { return timed.Timeout(timer) }

var timed = bounds.Must(causal.NewProtocol(causal.Config{Nodes: []machine.NodeID{1, 2, 3}, Patience: 300 * time.Millisecond}))

// AskEvery is the mean time between requests in simulations of a Workload.
const AskEvery = time.Millisecond
