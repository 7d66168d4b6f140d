package replicatedtest_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// leadSlowly calls Lead on three nodes, with a function that cleans up for a while after its
// context has ended. It reports the node of each call, and fails if two calls overlap.
func leadSlowly(t *testing.T, c *replicatedtest.Cluster, cleanup time.Duration) <-chan machine.NodeID {
	starts := make(chan machine.NodeID, 100)
	var running atomic.Int32
	for id := machine.NodeID(1); id <= 3; id++ {
		n := c.Node(id)
		go func() {
			_ = n.Lead(t.Context(), func(ctx context.Context, _ *replicated.Term) error { // until the test ends
				assert.EqualValues(t, 1, running.Add(1), "the function runs on two nodes")
				defer running.Add(-1)
				starts <- id
				<-ctx.Done()
				select {
				case <-time.After(cleanup):
				case <-t.Context().Done():
				}
				return ctx.Err()
			})
		}()
	}
	return starts
}

func TestALeaderResignsOnlyAfterItsWork(t *testing.T) {
	const cleanup = 7 * time.Second // many attempts of the caller
	for name, resign := range map[string]func(ctx context.Context, caller *replicated.Node, leader, other machine.NodeID) error{
		"Transfer": func(ctx context.Context, n *replicated.Node, _, other machine.NodeID) error {
			return n.Transfer(ctx, other)
		},
		"Remove": func(ctx context.Context, n *replicated.Node, leader, _ machine.NodeID) error {
			return n.Remove(ctx, leader)
		},
		"Demote": func(ctx context.Context, n *replicated.Node, leader, _ machine.NodeID) error {
			return n.Demote(ctx, leader)
		},
	} {
		t.Run(name, func(t *testing.T) {
			onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
				starts := leadSlowly(t, c, cleanup)
				leader := <-starts
				other := leader%3 + 1
				begun := time.Now()
				require.NoError(t, resign(soon(t), c.Node(other), leader, other))
				require.GreaterOrEqual(t, time.Since(begun), cleanup)
				require.NotEqual(t, leader, <-starts)
			})
		})
	}
}

func TestATransferThatTheWorkOutlastsFailsAndFollowsLater(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		starts := leadSlowly(t, c, 20*time.Second)
		leader := <-starts
		other := leader%3 + 1
		err := c.Node(leader).Transfer(limited(t, 5*time.Second), other)
		require.ErrorIs(t, err, replicated.ErrUnknown)
		require.ErrorContains(t, err, "waits for its function of Lead")
		countTo(t, c.Node(other), 2) // commands go on meanwhile
		require.Equal(t, other, <-starts)
	})
}

func TestALaterChangeTakesAResignationBack(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		starts := leadSlowly(t, c, 20*time.Second)
		leader := <-starts
		n := c.Node(leader)
		members := n.Members()
		require.ErrorIs(t, n.Remove(limited(t, time.Second), leader), replicated.ErrUnknown)
		require.NoError(t, n.Change(soon(t), members...))

		require.Equal(t, leader, <-starts)
		require.Equal(t, members, n.Members())
	})
}

func TestWorkStartsAgainIfItsSuccessorIsLost(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		starts := leadSlowly(t, c, 20*time.Second)
		leader := <-starts
		other := leader%3 + 1
		require.Error(t, c.Node(leader).Transfer(limited(t, time.Second), other))
		c.Crash(other)
		require.Equal(t, leader, <-starts)
	})
}

func TestOtherEditsLeaveTheWorkAlone(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		starts := leadSlowly(t, c, 0)
		leader := <-starts
		require.NoError(t, c.Node(leader).Transfer(soon(t), leader))
		require.Error(t, c.Node(leader).Transfer(soon(t), 9))
		if strings.HasSuffix(t.Name(), "/raft") { // on Multi-Paxos, any change begins a new term
			require.NoError(t, c.Node(leader).Demote(soon(t), leader%3+1))
		}
		time.Sleep(10 * time.Second) // virtual
		require.Empty(t, starts)
	})
}

func TestTheWorkCanTransferLeadershipItself(t *testing.T) {
	for name, usesOwnContext := range map[string]bool{"with its context": true, "with one that never ends": false} {
		t.Run(name, func(t *testing.T) {
			onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
				leader := c.Leader()
				other := leader%3 + 1
				calls := 0
				err := c.Node(leader).Lead(limited(t, 20*time.Second), func(ctx context.Context, _ *replicated.Term) error {
					calls++
					if !usesOwnContext {
						ctx = t.Context()
					}
					return c.Node(leader).Transfer(ctx, other)
				})
				require.ErrorIs(t, err, context.DeadlineExceeded)
				require.Equal(t, 1, calls)
				require.Equal(t, other, c.Leader())
			})
		})
	}
}
