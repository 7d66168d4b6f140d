//go:build extended

package replicatedtest_test

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// Together the commands take longer on the link than a follower waits for a
// response.
func TestFollowerDoesNotRepeatWhatIsQueued(t *testing.T) {
	withCost(t, 0, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		throttle(c, 5)
		n := c.Node(c.Leader()%3 + 1)
		var calls sync.WaitGroup
		began := time.Now()
		for range 40 {
			calls.Go(func() {
				_, err := n.Do(t.Context(), strings.Repeat(" ", 80_000))
				assert.NoError(t, err)
			})
		}
		calls.Wait()
		require.Less(t, time.Since(began), 7*time.Second, "the link needs 5 s")
	})
}

// One follower is a quorum with the leader, so frequent reads need only that one,
// until it fails.
func TestFrequentReadsAskOnlyAQuorum(t *testing.T) {
	withCost(t, 0, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		const reads, delay = 200, 25 * time.Microsecond
		leader := c.Leader()
		for id := range machine.NodeID(3) {
			c.Network.Delay(replicatedtest.Host(leader), replicatedtest.Host(id+1), delay, delay)
			c.Network.Delay(replicatedtest.Host(id+1), replicatedtest.Host(leader), delay, delay)
		}
		read := func() (messages uint64, took time.Duration) {
			before, _ := traffic(t, c)
			began := time.Now()
			for range reads {
				require.NoError(t, c.Node(leader).Read(soon(t), func() {}))
			}
			after, _ := traffic(t, c)
			return after - before, time.Since(began)
		}
		messages, _ := read()
		require.Less(t, messages, uint64(reads*3), "each follower adds two for a read")
		a, b := followers(c)
		c.Isolate(min(a, b))
		_, took := read()
		require.Less(t, took, reads*2*delay+2*time.Millisecond)
	})
}
