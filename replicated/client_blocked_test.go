//go:build extended

package replicated_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// delaying is the application of one node of a delayedCluster.
type delaying struct {
	trapped
	id      machine.NodeID
	cluster *delayedCluster
}

// Query takes as long as its text says, such as "5s". The query "hang" does not return.
func (a delaying) Query(text string) string {
	c := a.cluster
	c.mu.Lock()
	c.begun[text] = append(c.begun[text], a.id)
	c.mu.Unlock()

	a.pass("Query")
	if text == "hang" {
		<-c.released
	}
	if d, err := time.ParseDuration(text); err == nil {
		time.Sleep(d)
	}
	return text
}

// delayedCluster has three nodes, and a client that writes all the time.
type delayedCluster struct {
	*replicatedtest.Cluster
	t        *testing.T
	client   *replicated.Client
	first    machine.NodeID // the node that the client is connected to at first
	released chan struct{}
	written  atomic.Int64

	mu    sync.Mutex
	begun map[string][]machine.NodeID
}

func withDelays(t *testing.T, atFollower bool, test func(*testing.T, *delayedCluster)) {
	pollLocks(t)
	c := &delayedCluster{begun: map[string][]machine.NodeID{}}
	config := replicatedtest.Config{
		AppOf: func(id machine.NodeID) rsm.StateMachine { return delaying{trapped{new(trap)}, id, c} },
	}
	replicatedtest.Run(t, config, func(t *testing.T, cluster *replicatedtest.Cluster) {
		c.Cluster = cluster
		c.t = t
		c.released = make(chan struct{})
		defer time.Sleep(time.Second) // for the goroutines that poll a lock
		defer close(c.released)
		c.connect(atFollower)
		defer func() { _ = c.client.Close() }()

		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go c.write(ctx)
		c.requireWrites()
		test(t, c)
	})
}

func (c *delayedCluster) connect(atFollower bool) {
	leader := c.Leader()
	c.first = leader
	if atFollower {
		c.first = leader%3 + 1
		c.Network.Cut("writer", replicatedtest.Host(leader))
	}
	c.client = c.dialFirst("writer")
}

func (c *delayedCluster) dialFirst(host string) *replicated.Client {
	address := c.ConfigOf(c.first).Peers[c.first]
	return replicated.NewClient([]string{address}, replicated.ClientConfig{Network: c.Network.Host(host)})
}

func (c *delayedCluster) write(ctx context.Context) {
	for {
		if _, err := c.client.Do(ctx, "command"); err != nil {
			return
		}
		c.written.Add(1)
		time.Sleep(200 * time.Millisecond)
	}
}

func (c *delayedCluster) requireWrites() {
	before := c.written.Load()
	time.Sleep(time.Second)
	require.Greater(c.t, c.written.Load(), before, "the client's commands are applied")
}

// block makes a callback hang on the first node only.
func (c *delayedCluster) block(callback string) {
	app := c.App(c.first).(delaying)
	app.released = c.released
	app.arm(callback)
}

// query starts a query, and gives it the time to reach the node.
func (c *delayedCluster) query(ctx context.Context, client *replicated.Client, text string) <-chan error {
	ended := make(chan error, 1)
	go func() {
		result, err := client.Query(ctx, text)
		if err == nil {
			assert.Equal(c.t, text, result)
		}
		ended <- err
	}()
	time.Sleep(500 * time.Millisecond)
	return ended
}

func (c *delayedCluster) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(c.t.Context(), d)
	c.t.Cleanup(cancel)
	return ctx
}

// nodesOf returns the nodes that have begun to run a query.
func (c *delayedCluster) nodesOf(text string) []machine.NodeID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.begun[text]
}

func TestQueryThatHangsStaysOnItsNode(t *testing.T) {
	for name, atFollower := range map[string]bool{"leader": false, "follower": true} {
		t.Run(name+" with a deadline", func(t *testing.T) {
			withDelays(t, atFollower, func(t *testing.T, c *delayedCluster) {
				require.ErrorIs(t, <-c.query(c.within(20*time.Second), c.client, "hang"), context.DeadlineExceeded)
				require.Equal(t, []machine.NodeID{c.first}, c.nodesOf("hang"))
				c.requireWrites()
			})
		})
		t.Run(name+" without a deadline", func(t *testing.T) {
			withDelays(t, atFollower, func(t *testing.T, c *delayedCluster) {
				hung := c.query(context.Background(), c.client, "hang")
				require.NoError(t, <-c.query(c.within(10*time.Second), c.client, "behind it"))
				time.Sleep(40 * time.Second)
				require.Equal(t, []machine.NodeID{c.first}, c.nodesOf("hang"))
				c.requireWrites()

				require.Empty(t, hung)
				require.NoError(t, c.client.Close())
				require.ErrorIs(t, <-hung, replicated.ErrClosed)
			})
		})
	}
}

func TestSlowQueryRunsOnce(t *testing.T) {
	for _, text := range []string{"5s", "30s"} {
		withDelays(t, false, func(t *testing.T, c *delayedCluster) {
			require.NoError(t, <-c.query(c.within(time.Minute), c.client, text))
			require.Equal(t, []machine.NodeID{c.first}, c.nodesOf(text))
			c.requireWrites()
		})
	}
}

// The connection stays open for the slow query, but the other one has moved on.
func TestQueryThatWasRetriedDoesNotBeginOnItsFormerNode(t *testing.T) {
	withDelays(t, false, func(t *testing.T, c *delayedCluster) {
		slow := c.query(c.within(time.Minute), c.client, "8s")
		hung := c.query(c.within(20*time.Second), c.client, "hang")
		require.NoError(t, <-slow)
		require.ErrorIs(t, <-hung, context.DeadlineExceeded)
		require.Len(t, c.nodesOf("hang"), 1)
		require.NotContains(t, c.nodesOf("hang"), c.first)
	})
}

func TestRunningQueryIsRetriedIfItsNodeFails(t *testing.T) {
	for name, fail := range map[string]func(*delayedCluster){
		"partition": func(c *delayedCluster) { c.Isolate(c.first) },
		"shutdown": func(c *delayedCluster) {
			assert.ErrorContains(c.t, c.Node(c.first).Close(c.within(time.Second)), "Query has not returned")
		},
		"disk": func(c *delayedCluster) {
			c.Disk(c.first).Stall("*")
			time.Sleep(10 * time.Second)
			c.Disk(c.first).Resume()
		},
	} {
		// The client leaves the node between these two times.
		for _, after := range []time.Duration{0, 8 * time.Second} {
			t.Run(name+" after "+after.String(), func(t *testing.T) {
				withDelays(t, true, func(t *testing.T, c *delayedCluster) {
					c.block("Query")
					ended := c.query(c.within(time.Minute), c.client, "question")
					time.Sleep(after)
					require.Equal(t, []machine.NodeID{c.first}, c.nodesOf("question"))
					fail(c)
					require.NoError(t, <-ended)
				})
			})
		}
	}
}

func TestWaitingQueryIsRetriedIfItsNodeIsHeldUp(t *testing.T) {
	for name, holdUp := range map[string]func(*delayedCluster){
		"Apply": func(c *delayedCluster) {
			c.block("Apply")
			time.Sleep(500 * time.Millisecond)
		},
		"the query of another client": func(c *delayedCluster) {
			other := c.dialFirst("other")
			c.t.Cleanup(func() { assert.NoError(c.t, other.Close()) })
			c.query(c.within(time.Minute), other, "hang")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withDelays(t, false, func(t *testing.T, c *delayedCluster) {
				holdUp(c)
				require.NoError(t, <-c.query(c.within(10*time.Second), c.client, "question"))
				require.NotContains(t, c.nodesOf("question"), c.first)
			})
		})
	}
}
