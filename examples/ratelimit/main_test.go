//go:build extended

package main

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

func TestErrorBound(t *testing.T) { synctest.Test(t, testErrorBound) }

func testErrorBound(t *testing.T) {
	network := transporttest.NewLocal(1)
	var nodes []*group.Counters
	for id := range machine.NodeID(3) {
		n, err := tenet.StartCounters(t.Context(), tenet.Config{
			ID: id + 1, Peers: tenet.Peers{1: "node1:1", 2: "node2:1", 3: "node3:1"},
			Folder: disktest.New(1).Folder(), Network: network.Host(fmt.Sprint("node", id+1)), SegmentBytes: 1 << 16,
		}, group.Config{})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, n.Shutdown(context.Background())) })
		nodes = append(nodes, n)
	}
	time.Sleep(time.Minute) // of virtual time, in which the nodes connect

	// Disks and links take no time here, so the delay is the default Interval.
	const gap, delay = 5 * time.Millisecond, 20 * time.Millisecond
	const unseen = int(delay/gap) + 1 // requests of one other node
	admittedInNextWindow := func() (admitted int) {
		time.Sleep(time.Until(time.Now().Truncate(window).Add(window)))
		for range limit + 10 {
			for _, n := range nodes {
				allowed, err := allow(t.Context(), n, "alice")
				if require.NoError(t, err); allowed {
					admitted++
				}
			}
			time.Sleep(gap)
		}
		return admitted
	}
	connected := admittedInNextWindow()
	require.GreaterOrEqual(t, connected, limit)
	require.LessOrEqual(t, connected, limit+2*unseen)

	network.Isolate("node3")
	partitioned := admittedInNextWindow()
	require.GreaterOrEqual(t, partitioned, 2*limit)
	require.LessOrEqual(t, partitioned, 2*limit+unseen)
}
