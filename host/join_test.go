package host_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// dynamic describes a node with an empty disk, which joins if it knows others.
func dynamic(network *transporttest.Net, id machine.NodeID, others ...machine.NodeID) host.Config {
	c := config(network, disktest.New(1).Folder(), id)
	c.SetCreation(private.Key{}, creation.Rule{})
	c.Dynamic, c.Join, c.Settings, c.Peers = true, len(others) > 0, "usual", map[machine.NodeID]string{}
	for _, n := range append(others, id) {
		c.Peers[n] = fmt.Sprintf("node%d:1", n)
	}
	c.Listen, c.SegmentBytes = c.Peers[id], 1<<16
	return c
}

func TestJoin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		first, second := dynamic(network, 5), dynamic(network, 6, 5)
		five, _, _ := start(t, first, 1)
		six, group, _ := start(t, second, 1)
		require.True(t, six.Identity().Joined())
		require.Empty(t, six.Peers())
		group.SetPeers(map[machine.NodeID]string{5: ""})
		time.Sleep(time.Second) // virtual
		require.True(t, six.Peers()[5].Connected)
		require.Empty(t, five.Peers(), "node 6 is a guest")
		group.SetPeers(nil)
		require.Empty(t, six.Peers())
		require.NoError(t, six.Close())
		require.NoError(t, five.Close())

		delete(second.Peers, 5)
		six, _, _ = start(t, second, 1) // it asks nobody again
		require.Equal(t, "node5:1", six.AddressOf(5))
		require.Equal(t, []machine.NodeID{5, 6}, six.Addressed())
		require.NoError(t, six.Close())
		five, _, _ = start(t, first, 1)
		defer func() { require.NoError(t, five.Close()) }()
		require.Equal(t, "node6:1", five.AddressOf(6))

		namesake, _, _ := start(t, dynamic(network, 9), 1)
		defer func() { require.NoError(t, namesake.Close()) }()
		odd := dynamic(network, 7, 5)
		odd.Settings = "odd"
		for want, c := range map[string]host.Config{
			"has already used this node ID": dynamic(network, 6, 5),
			"none of its peers responds":    dynamic(network, 7, 8),
			"it has no peers":               dynamic(network, 7, 7),
			"different clusters":            dynamic(network, 7, 5, 9),
			`the cluster has "usual"`:       odd,
		} {
			_, err := host.Open(c)
			require.ErrorContains(t, err, want)
		}
		odd.Settings = "usual"
		seven, _, _ := start(t, odd, 1) // a failure leaves nothing in the folder
		require.NoError(t, seven.Close())
	})
}
