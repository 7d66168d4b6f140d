package group_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/machine"
)

// These tests follow the manual's advice for ErrUnknown.

// An outage makes a call at node 1 fail with ErrUnknown.
type outage struct {
	name       string
	begin, end func(c *cluster)
	// applies means that the update takes effect in the end.
	applies bool
}

func stallDisk(c *cluster)  { c.disks[1].Stall("*.wal") }
func resumeDisk(c *cluster) { c.disks[1].Resume() }
func isolate(c *cluster)    { c.network.Isolate("node1") }
func rejoin(c *cluster)     { c.network.Rejoin("node1") }

// loseNode takes node 1 off the network for good.
func loseNode(c *cluster) {
	c.network.Crash("node1")
	time.Sleep(time.Minute) // virtual: the others notice
	require.NoError(c, c.nodes[2].Evict(c.Context(), 1))
}

var outages = []outage{
	{name: "slow disk", begin: stallDisk, end: resumeDisk, applies: true},
	{name: "partition", begin: isolate, end: rejoin, applies: true},
	{name: "lost node", begin: isolate, end: loseNode},
}

func inEachOutage(t *testing.T, test func(context.Context, *cluster, outage)) {
	for _, o := range outages {
		t.Run(o.name, func(t *testing.T) {
			run(t, func(ctx context.Context, c *cluster) {
				time.Sleep(5 * time.Second) // virtual: all nodes know the stock
				test(ctx, c, o)
			})
		})
	}
}

func (c *cluster) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(c.Context(), d)
	c.Cleanup(cancel)
	return ctx
}

// doubt begins an outage, and returns a client whose update is in doubt.
func (c *cluster) doubt(o outage, k group.Key, n int64) *group.Client {
	client := c.client("node1:1", "node2:1")
	require.NoError(c, failure(client.Value(c.Context(), k)))
	o.begin(c)
	c.network.Heal("client", "node1")
	require.ErrorIs(c, failure(client.AddReplicated(c.within(time.Second), k, n)), machine.ErrUnknown)
	return client
}

// settle ends an outage, and waits until every timer has run out.
func (c *cluster) settle(o outage) {
	o.end(c)
	time.Sleep(time.Minute)
}

// sellAll returns how many lamps can still be sold.
func (c *cluster) sellAll() (sold int) {
	for {
		_, err := c.nodes[2].Add(c.Context(), lamps, -1)
		if errors.Is(err, group.ErrSoldOut) {
			return sold
		}
		require.NoError(c, err)
		sold++
	}
}

// The caller sees the same in all outages, and the outcomes differ.
func TestAReadDoesNotSettleAnUnknownUpdate(t *testing.T) {
	inEachOutage(t, func(ctx context.Context, c *cluster, o outage) {
		client := c.doubt(o, views, 1)
		shown, err := client.Value(ctx, views)
		require.NoError(c, err)
		require.Zero(c, shown)

		c.settle(o)
		settled, err := client.Value(ctx, views)
		require.NoError(c, err)
		require.Equal(c, o.applies, settled == 1, "the value is %d", settled)
	})
}

func TestARetriedIncrementCountsAtLeastOnce(t *testing.T) {
	inEachOutage(t, func(ctx context.Context, c *cluster, o outage) {
		client := c.doubt(o, views, 1)
		require.NoError(c, failure(client.AddReplicated(ctx, views, 1)))
		c.settle(o)

		want := int64(1)
		if o.applies {
			want++
		}
		c.awaitValue(3, views, want)
	})
}

func TestARetriedDecrementOversellsNothing(t *testing.T) {
	inEachOutage(t, func(ctx context.Context, c *cluster, o outage) {
		client := c.doubt(o, lamps, -3)
		require.NoError(c, failure(client.Add(ctx, lamps, -3)))
		c.settle(o)

		const onTheShelf = 30 - 3
		want := onTheShelf
		if o.applies {
			want -= 3 // which stay unsold
		}
		require.Equal(c, want, c.sellAll())
	})
}

func TestAnIncrementThatIsNotRetriedOversellsNothing(t *testing.T) {
	inEachOutage(t, func(_ context.Context, c *cluster, o outage) {
		c.doubt(o, lamps, 5)
		c.settle(o)

		const onTheShelf = 30 + 5
		want := onTheShelf
		if !o.applies {
			want -= 5 // which stay unsold
		}
		require.Equal(c, want, c.sellAll())
	})
}

func TestAnUnknownChangeOfMembersCanBeRepeatedAtAnyMember(t *testing.T) {
	t.Run("add", func(t *testing.T) {
		inEachOutage(t, func(ctx context.Context, c *cluster, o outage) {
			c.start(4)
			o.begin(c)
			require.ErrorIs(c, c.nodes[1].AddMember(c.within(time.Second), 4, "node4:1"), machine.ErrUnknown)
			c.settle(o)
			require.NoError(c, c.nodes[2].AddMember(ctx, 4, "node4:1"))
			require.NoError(c, failure(c.nodes[4].Add(ctx, lamps, -30)))
		})
	})
	t.Run("remove", func(t *testing.T) {
		inEachOutage(t, func(ctx context.Context, c *cluster, o outage) {
			o.begin(c)
			require.ErrorIs(c, c.nodes[1].RemoveMember(c.within(time.Second), 3), machine.ErrUnknown)
			c.settle(o)
			require.NoError(c, c.nodes[2].RemoveMember(ctx, 3))
			require.NoError(c, c.nodes[3].Shutdown(ctx))
			require.Equal(c, 30, c.sellAll())
		})
	})
}
