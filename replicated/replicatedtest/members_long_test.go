//go:build extended

package replicatedtest_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestIdleClientOutlivesAllNodes(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		idle, operator := c.Dial(), c.Dial()
		for id := machine.NodeID(1); id <= 5; id++ {
			require.NoError(t, operator.Transfer(soon(t), id))
			c.Crash(id)
			require.NoError(t, operator.Remove(soon(t), id))
			require.NoError(t, operator.Add(soon(t), c.Join()))
			time.Sleep(10 * time.Second) // virtual
		}
		countTo(t, idle, 2)
	})
}

func TestNodeThatNeverComesHoldsNothingUp(t *testing.T) {
	for _, at := range []string{"leader", "follower", "client"} {
		t.Run(at, func(t *testing.T) {
			onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
				absent, n := replicated.Member{ID: 9, Address: "nowhere:1"}, c.Node(c.Leader())
				err := n.Add(limited(t, 10*time.Second), absent)
				require.ErrorIs(t, err, replicated.ErrUnknown)
				require.ErrorContains(t, err, "no connection to node 9")
				again := make(chan error, 1)
				go func() { again <- n.Add(soon(t), absent) }()
				follower, _ := followers(c)
				add := map[string]func(context.Context, replicated.Member) error{
					"leader": n.Add, "follower": c.Node(follower).Add, "client": c.Dial().Add,
				}[at]
				require.NoError(t, add(soon(t), c.Join()))
				requireMembers(t, c, "1 2 3 4 learner-9")
				require.NoError(t, n.Remove(soon(t), 9))
				require.ErrorIs(t, <-again, replicated.ErrMembers)
				requireMembers(t, c, "1 2 3 4")
			})
		})
	}
}

func TestOneCallReplacesAllNodes(t *testing.T) {
	for _, at := range []string{"leader", "follower", "client"} {
		t.Run(at, func(t *testing.T) {
			onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
				client := c.Dial()
				follower, _ := followers(c)
				change := map[string]func(context.Context, ...replicated.Member) error{
					"leader": c.Node(c.Leader()).Change, "follower": c.Node(follower).Change, "client": client.Change,
				}[at]
				require.NoError(t, change(soon(t), c.Join(), c.Join(), c.Join()))
				for id := range machine.NodeID(3) {
					requireRemoved(t, c.Node(id+1))
				}
				countTo(t, client, 2)
				for id := machine.NodeID(4); id <= 6; id++ {
					c.Crash(id)
					c.Start(id)
				}
				countTo(t, client, 3)
				requireMembers(t, c, "4 5 6")
				require.NoError(t, c.Agree(soon(t), total))
			})
		})
	}
}
