package faulttest

import (
	"context"
	"maps"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// cut is the custom fault of a simulated cluster.
const cut Fault = "cut"

// cluster simulates three nodes with registers. If its leader is cut off, the next
// node takes over after a while, and the old leader keeps serving stale reads.
type cluster struct {
	failover time.Duration
	// asynchronous lets a leader that is cut off acknowledge writes.
	asynchronous bool
	// direct sends all calls to the leader, whichever node a client has.
	direct bool

	mu     sync.Mutex
	leader int
	values map[int]int
	// isolated is the ID of the node that is cut off, or 0. stale has its registers
	// if it was the leader.
	isolated int
	stale    map[int]int
}

func (c *cluster) config() settings {
	c.leader, c.values = 1, map[int]int{}
	connect := func(_ context.Context, n *Node) (clusterClient, error) { return clusterClient{c, n.ID}, nil }
	return settings{
		Config{Nodes: 3, Operations: 120, Faults: []Fault{AtLeader(cut)}, Workload: Register(connect)},
		Options{CustomFaults: map[Fault]Injector{cut: c.cut}, Leader: c.claims},
	}
}

func (c *cluster) cut(_ context.Context, n *Node) (func(context.Context) error, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isolated = n.ID
	if n.ID == c.leader {
		c.stale = maps.Clone(c.values)
	}
	election := time.AfterFunc(c.failover, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.leader == n.ID {
			c.leader = n.ID%3 + 1
		}
	})
	return func(context.Context) error {
		election.Stop()
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.leader == n.ID { // no node has taken over, so its writes survive
			c.values = c.stale
		}
		c.isolated, c.stale = 0, nil
		return nil
	}, nil
}

func (c *cluster) claims(_ context.Context, n *Node) (bool, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return n.ID == c.leader || n.ID == c.isolated && c.stale != nil, nil
}

// registers returns the state that serves a call on a node, or nil.
func (c *cluster) registers(node int, isWrite bool) map[int]int {
	if c.direct {
		node = c.leader
	}
	switch {
	case node == c.isolated && (!isWrite || c.asynchronous):
		return c.stale
	case node == c.isolated || c.leader == c.isolated:
		return nil
	}
	return c.values
}

type clusterClient struct {
	*cluster
	node int
}

func (c clusterClient) use(ctx context.Context, isWrite bool, f func(map[int]int)) error {
	time.Sleep(50 * time.Millisecond) // keeps the history of a long fault short
	c.mu.Lock()
	registers := c.registers(c.node, isWrite)
	if registers != nil {
		f(registers)
	}
	c.mu.Unlock()
	if registers == nil {
		<-ctx.Done()
		return ctx.Err()
	}
	return nil
}

func (c clusterClient) Write(ctx context.Context, key, value int) error {
	return c.use(ctx, true, func(registers map[int]int) { registers[key] = value })
}

func (c clusterClient) Read(ctx context.Context, key int) (value int, err error) {
	err = c.use(ctx, false, func(registers map[int]int) { value = registers[key] })
	return value, err
}

// inVirtualTime runs a Config without a Command.
func inVirtualTime(t *testing.T, c settings) (report Report, err error) {
	useBinaryBudget(t, nil) // virtual time costs nothing
	c.Dir = t.TempDir()
	if c.Seed == 0 {
		c.Seed = 1
	}
	synctest.Test(t, func(t *testing.T) { report, err = RunWith(t.Context(), c.Config, c.Options) })
	return report, err
}

// withoutLeader replaces the hook by a seed whose only fault hits node 1.
func withoutLeader(t *testing.T, c settings) settings {
	c.Leader, c.Faults, c.Seed = nil, []Fault{cut}, 1
	for schedule(c)[0].node != 0 {
		c.Seed++
		require.Less(t, c.Seed, uint64(100))
	}
	return c
}
