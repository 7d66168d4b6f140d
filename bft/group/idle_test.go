package group_test

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
)

type dialCounter struct {
	transport.Network
	dials atomic.Int32
}

func (n *dialCounter) Dial(ctx context.Context, address string) (net.Conn, error) {
	n.dials.Add(1)
	return n.Network.Dial(ctx, address)
}

func TestANodeClosesIdleConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, members := transporttest.NewLocal(1), grouptest.Members([]string{"node1:1", "node2:1", "node3:1", "node4:1"}, 1)
		for id := 1; id <= 4; id++ {
			node, err := group.Start(&tally{}, group.Config{
				Members: members, Key: grouptest.Key("node", id), SegmentBytes: 1 << 16,
				Folder: disktest.New(1).Folder(), Network: network.Host(fmt.Sprint("node", id)),
			})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, node.Shutdown(context.Background())) })
		}
		counter := &dialCounter{Network: network.Host("client")}
		client, err := group.NewClient(group.ClientConfig{Members: members, Key: grouptest.Key("client", 1), Network: counter})
		require.NoError(t, err)
		defer func() { require.NoError(t, client.Close()) }()
		time.Sleep(65 * time.Second)
		require.EqualValues(t, 4, counter.dials.Load(), "an idle client does not reconnect")
		_, err = client.Do(t.Context(), "")
		require.NoError(t, err)
		require.Greater(t, int(counter.dials.Load()), 4)
	})
}
