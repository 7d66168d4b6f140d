package group_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// These tests follow the manual's advice for ErrUnknown.

// tally counts requests, and remembers their IDs.
type tally struct {
	Count    int
	Requests []string
}

func addOne(old tally) (tally, error) { return tally{Count: old.Count + 1}, nil }

func incrementOnce(ctx context.Context, r *group.Register[tally], id string) error {
	return r.Update(ctx, func(old tally) (tally, error) {
		if slices.Contains(old.Requests, id) {
			return old, nil // an earlier attempt has taken effect
		}
		return tally{Count: old.Count + 1, Requests: append(slices.Clone(old.Requests), id)}, nil
	})
}

// tallies is a cluster in which all nodes have joined one register.
type tallies struct {
	*cluster
	at [4]*group.Register[tally]
}

// An outage keeps the requests of node 1 from reaching a quorum.
type outage struct {
	begin func(c *tallies)
	end   func(c *tallies)
	// restarts means that node 1 loses power once its call has failed.
	restarts bool
}

var (
	slowDisks = outage{
		begin: func(c *tallies) {
			c.disks[2].Stall("*.wal")
			c.disks[3].Stall("*.wal")
		},
		end: func(c *tallies) {
			c.disks[2].Resume()
			c.disks[3].Resume()
		},
	}
	partition = outage{
		begin: func(c *tallies) { c.network.Isolate("node1") },
		end:   func(c *tallies) { c.network.Rejoin("node1") },
	}
	powerLoss = outage{begin: partition.begin, end: partition.end, restarts: true}
)

func runTallies(t *testing.T, test func(c *tallies)) {
	synctest.Test(t, func(t *testing.T) {
		c := &tallies{cluster: newCluster(t)}
		defer c.close()
		for id := range peers {
			c.at[id] = register[tally](c.cluster, id)
			require.NoError(t, c.at[id].Join(t.Context()))
		}
		time.Sleep(5 * time.Second) // virtual: the peers connect
		test(c)
	})
}

func inEachOutage(t *testing.T, test func(c *tallies, o outage)) {
	for name, o := range map[string]outage{"slow disks": slowDisks, "partition": partition, "power loss": powerLoss} {
		t.Run(name, func(t *testing.T) {
			runTallies(t, func(c *tallies) { test(c, o) })
		})
	}
}

func (c *tallies) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(c.t.Context(), d)
	c.t.Cleanup(cancel)
	return ctx
}

// requireUnknown checks the error of a call at node 1. The outage lasts for
// another 10 s, so the caller's next step begins during it.
func (c *tallies) requireUnknown(o outage, err error) {
	require.ErrorIs(c.t, err, group.ErrUnknown)
	if o.restarts {
		c.network.Crash("node1")
		c.disks[1].Crash()
		_ = c.hosts[1].Close() // its disk is gone
		c.open(1)
		c.at[1] = register[tally](c.cluster, 1)
	}
	time.AfterFunc(10*time.Second, func() { o.end(c) })
}

// doubt leaves the increment "a" of node 1 in doubt.
func (c *tallies) doubt(o outage) {
	c.requireUnknown(o, c.at[1].Update(c.within(time.Second), func(tally) (tally, error) {
		o.begin(c) // between the two phases
		return tally{Count: 1, Requests: []string{"a"}}, nil
	}))
}

func (c *tallies) count(id machine.NodeID) int {
	value, err := c.at[id].Read(c.within(time.Minute))
	require.NoError(c.t, err)
	return value.Count
}

// requireSettled checks the count at all nodes, once every timer has run out.
func (c *tallies) requireSettled(want int) {
	time.Sleep(2 * time.Minute)
	for id := range peers {
		require.Equal(c.t, want, c.count(id), "node %d", id)
	}
}

func TestAReadAtTheSameNodeSettlesAnUnknownUpdate(t *testing.T) {
	// If node 2 reads first, its ballot overtakes that of the update.
	for _, overtaken := range []bool{false, true} {
		t.Run(fmt.Sprint("overtaken=", overtaken), func(t *testing.T) {
			inEachOutage(t, func(c *tallies, o outage) {
				c.doubt(o)
				if overtaken {
					c.count(2)
				}
				shown := c.count(1)
				require.Equal(c.t, overtaken && o.restarts, shown == 0, "only a restart ends the node's attempts")
				c.requireSettled(shown)
				if shown == 0 {
					require.NoError(c.t, c.at[1].Update(c.within(time.Minute), addOne))
				}
				c.requireSettled(1)
			})
		})
	}
}

// This is why the advice names the same node.
func TestAReadAtAnotherNodeSettlesNothing(t *testing.T) {
	runTallies(t, func(c *tallies) {
		c.doubt(partition)
		require.Zero(c.t, c.count(2))
		c.requireSettled(1)
	})
}

func TestAnUpdateAtAnyNodeSettlesAnUnknownUpdate(t *testing.T) {
	inEachOutage(t, func(c *tallies, o outage) {
		c.doubt(o)
		var seen tally
		require.NoError(c.t, c.at[2].Update(c.within(time.Minute), func(old tally) (tally, error) {
			seen = old
			return old, nil
		}))
		c.requireSettled(seen.Count)
	})
}

func TestARetryWithARequestIDTakesEffectOnce(t *testing.T) {
	for _, id := range []machine.NodeID{1, 2} {
		t.Run(fmt.Sprint("at node ", id), func(t *testing.T) {
			inEachOutage(t, func(c *tallies, o outage) {
				c.doubt(o)
				require.NoError(c.t, incrementOnce(c.within(time.Minute), c.at[id], "a"))
				c.requireSettled(1)
			})
		})
	}
}

func TestAnUnknownDeleteCanBeRepeatedAtAnyNode(t *testing.T) {
	inEachOutage(t, func(c *tallies, o outage) {
		o.begin(c)
		c.requireUnknown(o, c.at[1].Delete(c.within(time.Second)))
		require.NoError(c.t, c.at[2].Delete(c.within(time.Minute)))
		for id := range peers {
			require.NoError(c.t, c.at[id].Removed(c.within(10*time.Minute)), "node %d", id)
		}
	})
}

func TestAnUnknownMoveCanBeRepeatedAtANodeThatStays(t *testing.T) {
	inEachOutage(t, func(c *tallies, o outage) {
		require.NoError(c.t, c.at[1].Update(c.within(time.Minute), addOne))
		to, err := quorum.Majority(1, 2)
		require.NoError(c.t, err)

		// Update returns at a quorum. If its last messages were still on their way, the
		// delays would catch them, and the read below could need another round trip.
		synctest.Wait()

		// Move reads the nodes and surveys them before it proposes anything, which
		// takes two round trips. The outage begins during the third.
		const hop = 10 * time.Millisecond
		for _, other := range []string{"node2", "node3"} {
			c.network.Delay("node1", other, hop, hop)
			c.network.Delay(other, "node1", hop, hop)
		}
		time.AfterFunc(4*hop+hop/2, func() { o.begin(c) })
		c.requireUnknown(o, c.at[1].Move(c.within(time.Second), to, nil))

		require.NoError(c.t, c.at[2].Move(c.within(time.Minute), to, nil))
		require.NoError(c.t, c.hosts[3].Close())
		time.Sleep(2 * time.Minute)
		for _, id := range to.Members() {
			nodes, err := c.at[id].Nodes(c.within(time.Minute))
			require.NoError(c.t, err)
			require.Equal(c.t, to.Members(), nodes.Members())
			require.Equal(c.t, 1, c.count(id))
		}
	})
}
