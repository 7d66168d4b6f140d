package replicatedtest_test

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// firewall refuses the connections between some pairs of hosts.
type firewall struct{ rejected sync.Map }

type behindFirewall struct {
	transport.Network
	*firewall
	host string
}

func (b behindFirewall) Dial(ctx context.Context, address string) (net.Conn, error) {
	to, _, _ := net.SplitHostPort(address)
	if _, is := b.rejected.Load([2]string{b.host, to}); is {
		return nil, transporttest.ErrRefused
	}
	return b.Network.Dial(ctx, address)
}

// reject resets the connections between two nodes, and refuses new ones. To
// each node, the other one looks like a killed process.
func (f *firewall) reject(c *replicatedtest.Cluster, a, b machine.NodeID) {
	x, y := replicatedtest.Host(a), replicatedtest.Host(b)
	f.rejected.Store([2]string{x, y}, true)
	f.rejected.Store([2]string{y, x}, true)
	c.Network.Reset(x, y)
}

// withFirewall runs f for each log, with and without leases, on a cluster that
// has applied the command "1" and has been idle for some seconds.
func withFirewall(t *testing.T, nodes int, f func(t *testing.T, c *replicatedtest.Cluster, wall *firewall, leases bool)) {
	for i, l := range logs {
		for _, leases := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, %d nodes, leases %v", l.name, nodes, leases), func(t *testing.T) {
				wall := &firewall{}
				config := replicatedtest.Config{Nodes: nodes, App: newCounter, Seed: uint64(i), Change: func(c *replicated.Config) {
					c.Log, c.Leases, c.Quiet = l.log, leases, l.name == "raft" && nodes == 5
					c.Network = behindFirewall{c.Network, wall, replicatedtest.Host(c.ID)}
				}}
				replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
					_, err := c.Node(1).Do(t.Context(), "1")
					require.NoError(t, err)
					time.Sleep(5 * time.Second)
					f(t, c, wall, leases)
				})
			})
		}
	}
}

func TestOneRefusedLinkKeepsTheLeader(t *testing.T) {
	withFirewall(t, 3, func(t *testing.T, c *replicatedtest.Cluster, wall *firewall, _ bool) {
		leader, term := c.Node(c.Leader()).Leader()
		wall.reject(c, leader, leader%3+1)
		time.Sleep(400 * time.Millisecond)
		suspected, _ := c.Node(leader%3 + 1).Leader()
		require.Zero(t, suspected, "the follower has given up its leader early")
		time.Sleep(5 * time.Second)
		leaderAfter, termAfter := c.Node(leader).Leader()
		require.Equal(t, leader, leaderAfter)
		require.Equal(t, term, termAfter)
	})
}

func TestASoleVoterElectsItselfAtOnce(t *testing.T) {
	withFirewall(t, 1, func(t *testing.T, c *replicatedtest.Cluster, _ *firewall, leases bool) {
		c.Crash(1)
		began, limit := time.Now(), 50*time.Millisecond
		if leases { // of its previous incarnation
			limit = 800 * time.Millisecond
		}
		c.Start(1)
		result, err := c.Node(1).Do(t.Context(), "1")
		require.NoError(t, err)
		require.Equal(t, "2", result)
		require.Less(t, time.Since(began), limit, "virtual time")
	})
}
