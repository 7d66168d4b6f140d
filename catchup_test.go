package tenet_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
)

func TestAFollowerReportsThatASnapshotDoesNotFit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		peers := tenet.Peers{1: "n1:1", 2: "n2:1", 3: "n3:1"}
		var stores []*tenet.KV
		var disk *disktest.Disk // of the last node
		for _, id := range peers.IDs() {
			disk = disktest.New(1)
			store, err := tenet.StartKV(t.Context(), tenet.Config{
				ID: id, Peers: peers, Logger: slog.New(slog.DiscardHandler),
				Folder: disk.Folder(), Network: network.Host(fmt.Sprint("n", id)),
			})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, store.Node().Close(background)) })
			stores = append(stores, store)
		}
		time.Sleep(5 * time.Second) // the nodes create their cluster
		follower := stores[2].Node()
		require.NoError(t, follower.Ready(t.Context()))
		problems := func() string {
			time.Sleep(time.Minute)
			status, err := follower.Status()
			require.NoError(t, err)
			return strings.Join(status.Problems(), "\n")
		}

		network.Isolate("n3")
		time.Sleep(10 * time.Second) // it may have been the leader
		for i := range 24 {
			_, err := kv.In[string](stores[0], "").Put(t.Context(), fmt.Sprint(i), strings.Repeat("x", 1<<20))
			require.NoError(t, err)
		}
		require.NoError(t, stores[0].Node().Compact())
		require.NoError(t, stores[1].Node().Compact())
		time.Sleep(10 * time.Second)
		disk.Limit(disk.Used() + 8<<20)
		network.Rejoin("n3")
		require.Regexp(t, "cannot store a snapshot .* free space", problems())

		disk.Limit(0)
		require.Empty(t, problems())
		require.NoError(t, follower.Ready(t.Context()))
	})
}
