package replicatedtest_test

import (
	"context"
	"errors"
	"flag"
	"math/rand/v2"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

var (
	runs = flag.Int("runs", defaultRuns(), "how many clusters TestFaults runs for each log")
	seed = flag.Uint64("seed", 1, "the seed of the first")
)

// defaultRuns leaves all seeds but the first to the deep tier.
func defaultRuns() int {
	if sample.Full() {
		return 6
	}
	return 1
}

// tally counts the answers to the clients' increments.
type tally struct {
	mu      sync.Mutex
	results map[string]int // how often each result was answered
	applied int
	unknown int
}

func (a *tally) count(result string, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case err == nil:
		a.results[result]++
		a.applied++
	case errors.Is(err, replicated.ErrUnknown):
		a.unknown++
	}
}

// powerFails ends all nodes at once, when none of their disks has answered for a
// while.
func powerFails(c *replicatedtest.Cluster, pause time.Duration) {
	nodes := []machine.NodeID{1, 2, 3}
	for _, id := range nodes {
		c.Disk(id).Stall("*/*")
	}
	time.Sleep(pause)
	for _, id := range nodes {
		c.Crash(id)
	}
	for _, id := range nodes {
		c.Start(id)
	}
}

// TestFaults lets clients count while nodes crash, alone and all at once, are
// cut off, and have disks that hang. Every acknowledged increment must be
// counted once. An increment must not be counted if the client was told that it
// was not applied.
func TestFaults(t *testing.T) {
	if testing.Short() { // as under the race detector
		*runs = min(*runs, 1)
	}
	for _, l := range logs {
		for i := range *runs {
			seed := *seed + uint64(i)
			t.Run(l.name+"/"+strconv.FormatUint(seed, 10), func(t *testing.T) {
				config := replicatedtest.Config{App: newCounter, Seed: seed, Change: func(c *replicated.Config) { c.Log, c.SnapshotBytes = l.log, 20_000 }}
				replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) { faults(t, c, rand.New(rand.NewPCG(seed, 0))) })
			})
		}
	}
}

func faults(t *testing.T, c *replicatedtest.Cluster, random *rand.Rand) {
	counted := tally{results: map[string]int{}}
	ctx, stop := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	for range 5 {
		client := c.Dial()
		clients.Go(func() {
			for ctx.Err() == nil {
				one, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				counted.count(client.Do(one, "1"))
				cancel()
				time.Sleep(10 * time.Millisecond) // virtual: a client's own work
			}
		})
	}
	for range 20 {
		id := machine.NodeID(1 + random.IntN(3))
		pause := time.Duration(random.IntN(4000)) * time.Millisecond
		switch random.IntN(5) {
		case 0:
			c.Crash(id)
			time.Sleep(pause)
			c.Start(id)
		case 1:
			c.Isolate(id)
			time.Sleep(pause)
			c.Rejoin(id)
		case 2:
			c.Disk(id).Stall("*/*")
			time.Sleep(pause)
			c.Disk(id).Resume()
		case 3:
			c.Stop(id)
			time.Sleep(pause)
			c.Start(id)
		case 4:
			powerFails(c, pause)
		}
		time.Sleep(time.Duration(random.IntN(2000)) * time.Millisecond)
	}
	stop()
	clients.Wait()
	result, err := c.Node(1).Do(t.Context(), "0")
	require.NoError(t, err)
	value, err := strconv.Atoi(result)
	require.NoError(t, err)
	t.Logf("%d increments acknowledged, %d of unknown outcome, the counter is at %d", counted.applied, counted.unknown, value)
	require.Len(t, counted.results, counted.applied, "two increments had the same result")
	require.GreaterOrEqual(t, value, counted.applied)
	require.LessOrEqual(t, value, counted.applied+counted.unknown)
	require.Greater(t, counted.applied, 100)
	require.NoError(t, c.Agree(t.Context(), total))
}
