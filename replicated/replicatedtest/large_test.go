//go:build extended

package replicatedtest_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// A message takes longer on a link than all timeouts. It must cause no election,
// and cross each link once.
func TestScenarioH42_LargeMessagesOnSlowLinks(t *testing.T) {
	for _, size := range []struct{ bytes, mbit int }{{3 << 20, 5}, {replicated.MaxCommand, 10}} {
		for i, origin := range origins[:3] {
			for _, kind := range []string{"command", "response"} {
				t.Run(fmt.Sprintf("%d MiB/%s/%s", size.bytes>>20, kind, origin.name), func(t *testing.T) {
					if quick := map[string]string{"command": "follower", "response": "client"}; size.bytes == replicated.MaxCommand || quick[kind] != origin.name {
						sample.Deep(t)
					}
					withCost(t, 0, nil, func(t *testing.T, c *replicatedtest.Cluster) {
						caller, leader := origin.callers(c)[0], c.Node(c.Leader())
						_, err := caller.Do(soon(t), "first")
						require.NoError(t, err)
						throttle(c, size.mbit)
						before, err := leader.Status()
						require.NoError(t, err)
						command, want := fmt.Sprint("size ", size.bytes), size.bytes
						if kind == "command" {
							command, want = strings.Repeat(" ", size.bytes), 0
						}
						link := time.Duration(size.bytes) * time.Second / time.Duration(size.mbit*125_000)
						ctx := limited(t, link*time.Duration(min(i, 1)+1)+2*time.Second)
						var reading sync.WaitGroup
						reading.Go(func() {
							time.Sleep(link / 2) // virtual
							assert.NoError(t, leader.Read(limited(t, 2*time.Second), func() {}), "reads continue")
						})
						result, err := caller.Do(ctx, command)
						reading.Wait()
						require.NoError(t, err)
						require.Len(t, result, want)
						_, err = caller.Do(limited(t, 2*time.Second), "next")
						require.NoError(t, err, "no copy is left on a link")
						after, err := leader.Status()
						require.NoError(t, err)
						require.Equal(t, before.Term, after.Term)
					})
				})
			}
		}
	}
}

// The caller retries a change in each election timeout. That must not restart it.
func TestANewMemberReceivesTheLogOnce(t *testing.T) {
	withCost(t, 0, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		const size, link = 1 << 20, 8 * time.Second
		id := c.Leader()
		for range 2 {
			_, err := c.Node(id).Do(soon(t), strings.Repeat(" ", size))
			require.NoError(t, err)
		}
		added := c.Join()
		c.Network.Slow(replicatedtest.Host(id), replicatedtest.Host(added.ID), size/int(link/time.Second))
		before, err := c.Node(id).Status()
		require.NoError(t, err)
		require.NoError(t, c.Node(id).Change(limited(t, 2*link+link/2), replicated.Member{ID: id%3 + 1}, added))
		after, err := c.Node(added.ID).Status()
		require.NoError(t, err)
		require.Less(t, after.Committed-before.Committed, uint64(10))
	})
}

// The leader goes quiet while its response is still on the link. That must not make
// the follower resend its command.
func TestLargeResponseInQuietGroup(t *testing.T) {
	replicatedtest.Run(t, replicatedtest.Config{
		App:    func() rsm.StateMachine { return &costly{applied: map[string]int{}} },
		Change: func(c *replicated.Config) { c.Quiet = true },
	}, func(t *testing.T, c *replicatedtest.Cluster) {
		const size = 3 << 20 // 5 s on a link
		follower := c.Node(c.Leader()%3 + 1)
		// The commit index must precede the response, or the follower cannot go quiet.
		c.App(c.Leader()).(*costly).cost.Store(int64(10 * time.Millisecond))
		throttle(c, 5)
		result, err := follower.Do(limited(t, 7*time.Second), fmt.Sprint("size ", size))
		require.NoError(t, err)
		require.Len(t, result, size)
	})
}

// The leader stays, so only a probe can tell that the command was lost.
func TestLostForwardIsRepeated(t *testing.T) {
	withCost(t, 0, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		leader := c.Leader()
		from, to := replicatedtest.Host(leader%3+1), replicatedtest.Host(leader)
		n := c.Node(leader%3 + 1)
		_, before := n.Leader()
		c.Network.Cut(from, to)
		time.AfterFunc(100*time.Millisecond, func() {
			c.Network.Reset(from, to)
			c.Network.Heal(from, to)
		})
		began := time.Now()
		_, err := n.Do(limited(t, 5*time.Second), "lost")
		require.NoError(t, err)
		require.Greater(t, time.Since(began), time.Second, "the first attempt was not lost")
		for id := range machine.NodeID(3) {
			_, after := c.Node(id + 1).Leader()
			require.Equal(t, before, after)
		}
	})
}

// throttle limits all links, those of clients too.
func throttle(c *replicatedtest.Cluster, mbit int) {
	hosts := []string{"client", replicatedtest.Host(1), replicatedtest.Host(2), replicatedtest.Host(3)}
	for _, from := range hosts {
		for _, to := range hosts {
			c.Network.Slow(from, to, mbit*125_000)
		}
	}
}
