package transport

import (
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// offers has the versions that the releases offer.
var offers = map[int]versions{2: {1, 1}, 3: {1, 2}, 4: {1, 4}, 5: {1, 4}, 6: {1, 5}, 7: {1, 6}}

const bothWays = "stop all nodes and start them with the newer build, " +
	"or first upgrade one node at a time to release 7 (commit 15c13a1f2)"

// runRelease starts a node with the offer of a release.
func (c *cluster) runRelease(release int, config Config) {
	c.versions = offers[release]
	c.run(config)
	c.versions = ours
}

func TestPeersBeforeRelease7AreRefused(t *testing.T) {
	for release := 2; release <= 6; release++ {
		t.Run(fmt.Sprint("release ", release), func(t *testing.T) {
			simulate(t, 3, func(t *testing.T, c *cluster) {
				c.runRelease(release, c.config(2))
				c.runRelease(7, c.config(3))
				c.start(1)
				time.Sleep(time.Minute)
				c.send(2, 1, "from the old release")
				c.send(3, 1, "from release 7")
				require.Equal(t, []string{"3 on 0: from release 7"}, c.received(1))

				for _, err := range []error{c.nodes[1].Stats()[2].LastError, c.nodes[2].Stats()[1].LastError} {
					require.ErrorIs(t, err, NoCommonVersion)
					require.ErrorContains(t, err, "node 2 runs a release of Tenet before release 7")
					require.ErrorContains(t, err, bothWays)
				}
				require.Equal(t, 2, c.log.count("WARN", "retrying", bothWays), "once at each end")
				require.Equal(t, 1, c.log.count("WARN", "rejected a connection", bothWays))
			})
		})
	}
}

func TestClientsAndNodesBeforeRelease7AreRefused(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.runRelease(6, c.config(2))
		c.start(1)

		_, err := Dial(t.Context(), c.net.Host("client"), "n2:7000", "test", "kind", nil)
		require.ErrorIs(t, err, NoCommonVersion)
		require.ErrorContains(t, err, "node 2 runs a release of Tenet before release 7")
		require.ErrorContains(t, err, bothWays)

		conn, response := c.say(t, &hello{versions: offers[6], purpose: forClient, cluster: "test"})
		require.NoError(t, conn.Close())
		require.Equal(t, NoCommonVersion, response.refusal)
		require.Contains(t, response.text, "the connecting program runs a release of Tenet before release 7")
		require.Contains(t, response.text, "If the old program is a client, rebuild it with release 7 or later")
	})
}

// An empty node founds no cluster beside a node that is refused for its version.
func TestAnOldStrangerIsRefusedAsAStranger(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1)
		conn, response := c.say(t, &hello{versions: offers[6], from: 2, to: 1, cluster: "staging"})
		require.NoError(t, conn.Close())
		require.Equal(t, OtherCluster, response.refusal)
	})
	response := &hello{versions: offers[6], from: 2, cluster: "staging", refusal: NoCommonVersion}
	require.ErrorIs(t, refusalIn(response, &hello{versions: ours, cluster: "test"}), OtherCluster)
}

// guarded guards the connections of a node with its only peer, and admits only
// channel 0.
type guarded struct {
	Network
	net.Listener
	peer machine.NodeID
}

func (g guarded) Dial(ctx context.Context, address string) (net.Conn, error) {
	return g.guard(g.Network.Dial(ctx, address))
}

func (g guarded) Listen(address string) (_ net.Listener, err error) {
	g.Listener, err = g.Network.Listen(address)
	return g, err
}

func (g guarded) Accept() (net.Conn, error) { return g.guard(g.Listener.Accept()) }

func (g guarded) guard(conn net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	return Guard(conn, g.peer, 1<<20, 1), nil
}

func (c *cluster) runGuarded(id, peer machine.NodeID) {
	config := c.config(id)
	config.Network = guarded{Network: config.Network, peer: peer}
	c.run(config)
}

func TestGuardedConnectionsKeepTheirVersion(t *testing.T) {
	for _, peer := range []versions{offers[6], offers[7], ours} {
		simulate(t, 2, func(t *testing.T, c *cluster) {
			c.runGuarded(1, 2)
			c.versions = peer
			c.runGuarded(2, 1)
			time.Sleep(2 * mostBackOff)
			require.EqualValues(t, guardedVersion, c.nodes[1].Stats()[2].Version)
			c.send(1, 2, "there")
			c.send(2, 1, "back")
			require.Equal(t, []string{"1 on 0: there"}, c.received(2))
			require.Equal(t, []string{"2 on 0: back"}, c.received(1))
		})
	}
}
