package group_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/benor/group"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

// Node 1 reaches the others, but they cannot dial it. So it gets no response, and must
// not take that silence for a quorum.
func TestANodeThatNobodyCanDialSaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		var nodes []*group.Decision
		for id := range machine.NodeID(3) {
			h := open(network, id+1)
			defer func() { require.NoError(t, h.Close()) }() //nolint:gocritic // all run until the end
			d, err := group.Start(h, group.Config{})
			require.NoError(t, err)
			nodes = append(nodes, d)
		}
		time.Sleep(10 * time.Second)
		require.Empty(t, nodes[0].Health(t.Context()).Problems)

		network.Name("node1", "nowhere")
		network.Reset("node1", "node2")
		network.Reset("node1", "node3")
		time.Sleep(10 * time.Second)
		health := nodes[0].Health(t.Context())
		require.False(t, health.Ready)
		require.Len(t, health.Problems, 3)
		require.Contains(t, health.Problems[0], "no quorum")
		require.Contains(t, health.Problems[1], "node 2 is reachable, but does not connect to this node")
		require.True(t, nodes[1].Health(t.Context()).Ready)

		network.Name("node1", "node1")
		time.Sleep(10 * time.Second)
		require.Empty(t, nodes[0].Health(t.Context()).Problems)
	})
}
