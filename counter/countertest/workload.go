package countertest

import (
	"time"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
)

// Workload returns a configuration for simulations: clients that increment and
// decrement at all nodes, and in the end some nodes that retire, each to the
// next. If the counter is bounded, nodes give each other rights instead.
func Workload(nodes, clients, retiring int, bounded bool) Config {
	c := Config{Name: "counter", Nodes: nodes, Bounded: bounded, Crashes: 1} // in simulations, walk.Options limits the crashes
	amounts := []int64{7, 5, -3, 11, -8, 2}
	for k := range clients {
		node, turn := machine.NodeID(1+k%nodes), k/nodes
		if bounded && turn%5 == 4 && nodes > 1 {
			c.Clients = append(c.Clients, give(node, 1, machine.NodeID(1+(k+1)%nodes)))
		} else {
			c.Clients = append(c.Clients, add(node, amounts[turn%len(amounts)]))
		}
	}
	for i := range min(retiring, nodes-1) {
		c.Clients = append(c.Clients, retire(machine.NodeID(i+1), machine.NodeID(i+2)))
	}
	return c
}

// Timing returns the shortest and the longest time for which a timer runs in
// simulations: the defaults of the protocol, for three nodes.
func Timing(timer machine.Timer) (least, most time.Duration) { return timed.Timeout(timer) }

var timed = bounds.Must(counter.NewProtocol(counter.Config{Nodes: []machine.NodeID{1, 2, 3}}))

// AskEvery is the mean time between requests in simulations of a Workload.
const AskEvery = 5 * time.Millisecond
