package group_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/machine"
)

// Each Shutdown hands the node's rights to a peer. They must not stay with one node.
func TestAfterARollingRestartAnyTwoNodesHaveStock(t *testing.T) {
	for lost := machine.NodeID(1); lost <= 3; lost++ {
		t.Run(fmt.Sprint("without node ", lost), func(t *testing.T) {
			run(t, func(ctx context.Context, c *cluster) {
				for id := machine.NodeID(1); id <= 3; id++ {
					require.NoError(c, c.nodes[id].Shutdown(ctx))
					c.start(id)
					time.Sleep(10 * time.Second) // virtual
				}
				time.Sleep(time.Minute)

				host := fmt.Sprint("node", lost)
				c.network.Isolate(host)
				defer c.network.Rejoin(host) // for its Shutdown
				require.NoError(c, failure(c.nodes[lost%3+1].Add(ctx, lamps, -10)))
			})
		})
	}
}

// The clocks are 8 hours ahead for three minutes, and are then corrected.
func TestHealthNamesTheClockThatHasExpiredNewKeys(t *testing.T) {
	window := func() group.Key {
		return group.Key{Name: "ann", Expires: time.Now().Add(2 * time.Minute)}
	}
	var images [4]corrupt.Image

	// Each bubble starts at the same time.
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(8 * time.Hour)
		c := &cluster{T: t, network: transporttest.NewLocal(1)}
		for id := machine.NodeID(1); id <= 3; id++ {
			c.start(id)
		}
		time.Sleep(10 * time.Second)
		require.NoError(t, failure(c.nodes[1].Add(t.Context(), window(), 1)))
		time.Sleep(3 * time.Minute)
		for id := 1; id <= 3; id++ {
			require.NoError(t, c.nodes[id].Shutdown(t.Context()))
			image, err := corrupt.Read(c.disks[id].Folder())
			require.NoError(t, err)
			images[id] = image
		}
	})

	synctest.Test(t, func(t *testing.T) {
		time.Sleep(5 * time.Minute)
		c := &cluster{T: t, network: transporttest.NewLocal(1)}
		for id := machine.NodeID(1); id <= 3; id++ {
			c.disks[id] = disktest.New(uint64(id))
			require.NoError(t, images[id].Write(c.disks[id].Folder()))
			c.start(id)
		}
		time.Sleep(10 * time.Second)
		require.ErrorIs(t, failure(c.nodes[1].Add(t.Context(), window(), 1)), group.ErrExpired)
		require.Contains(t, strings.Join(c.nodes[1].Health(t.Context()).Problems, "\n"), "clock")
	})
}
