//go:build extended

package replicatedtest_test

import (
	"context"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// TestChangesUnderFaults replaces one to three nodes at a time, while old and new
// nodes crash, are cut off, and have disks that hang. Clients that know only the
// first nodes must see no error, each increment once, and no stale read. Odd seeds
// have leases. Unlike the simulator's operator, this one never retries a Change.
func TestChangesUnderFaults(t *testing.T) {
	sample.Deep(t)
	for _, l := range logs {
		for seed := range uint64(2) {
			t.Run(l.name+"/"+strconv.FormatUint(seed, 10), func(t *testing.T) {
				config := replicatedtest.Config{App: newCounter, Seed: seed, Change: func(c *replicated.Config) {
					c.Log, c.SnapshotBytes, c.SegmentBytes, c.Leases = l.log, 3000, 1<<16, seed%2 == 1
				}}
				replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) { changes(t, c, rand.New(rand.NewPCG(seed, 0))) })
			})
		}
	}
}

// countAndRead is a client. acknowledged counts the increments of all clients.
func countAndRead(ctx context.Context, t *testing.T, client *replicated.Client, acknowledged *atomic.Int64, results *sync.Map) error {
	for ctx.Err() == nil {
		result, err := client.Do(limited(t, 5*time.Minute), "1")
		if err != nil {
			return err
		}
		acknowledged.Add(1)
		_, twice := results.LoadOrStore(result, true)
		assert.False(t, twice, "two increments had the result %s", result)
		time.Sleep(100 * time.Millisecond) // virtual
		least := acknowledged.Load()
		result, err = client.Query(limited(t, 5*time.Minute), "")
		if err != nil {
			return err
		}
		value, _ := strconv.ParseInt(result, 10, 64)
		assert.GreaterOrEqual(t, value, least, "a stale read")
	}
	return nil
}

func changes(t *testing.T, c *replicatedtest.Cluster, random *rand.Rand) {
	var acknowledged atomic.Int64
	var results sync.Map
	var working sync.WaitGroup
	ctx, stop := context.WithCancel(t.Context())
	defer working.Wait()
	defer stop()
	for range 3 {
		client := c.Dial()
		working.Go(func() { assert.NoError(t, countAndRead(ctx, t, client, &acknowledged, &results)) })
	}
	operator, members := c.Dial(), c.Node(1).Members()
	for range 4 {
		all, leaving := slices.Clone(members), 1+random.IntN(3)
		random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		for range leaving {
			all = append(all, c.Join())
		}
		members = all[leaving:]
		_, err := operator.Members(soon(t)) // so that the change begins at once
		require.NoError(t, err)
		leader, changed := c.Leader(), make(chan error, 1)
		working.Go(func() { changed <- operator.Change(limited(t, 5*time.Minute), members...) })
		for range 3 {
			// A change takes some milliseconds, or some heartbeats.
			time.Sleep(time.Duration(random.Int64N(int64(10*time.Millisecond) << random.IntN(7))))
			victims := []machine.NodeID{leader, all[random.IntN(len(all))].ID}
			suffer(c, random, slices.Compact(victims[random.IntN(2):]))
		}
		require.NoError(t, <-changed)
		for _, m := range members {
			require.NoError(t, c.Node(m.ID).Read(soon(t), func() {}), "node %d", m.ID)
		}
		time.Sleep(15 * time.Second) // virtual: clients whose node has failed find another
		for _, m := range all[:leaving] {
			c.Crash(m.ID)
		}
	}
	stop()
	working.Wait()
	last, err := operator.Members(soon(t))
	require.NoError(t, err)
	require.ElementsMatch(t, members, last)
	require.Greater(t, acknowledged.Load(), int64(100))
	countTo(t, operator, int(acknowledged.Load())+1)
	require.NoError(t, c.Agree(soon(t), total))
}

// suffer gives some nodes the same fault for a while.
func suffer(c *replicatedtest.Cluster, random *rand.Rand, victims []machine.NodeID) {
	fault := []struct{ begin, end func(machine.NodeID) }{
		{c.Crash, c.Start},
		{c.Isolate, c.Rejoin},
		{func(id machine.NodeID) { c.Disk(id).Stall("*/*") }, func(id machine.NodeID) { c.Disk(id).Resume() }},
	}[random.IntN(3)]
	for _, id := range victims {
		fault.begin(id)
	}
	time.Sleep(time.Duration(random.IntN(4000)) * time.Millisecond)
	for _, id := range victims {
		fault.end(id)
	}
}
