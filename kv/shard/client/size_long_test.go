//go:build extended

package client

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

func TestARemoteReadAboveTheLimitFailsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		c := &cluster{t: t, network: network, peers: peersAt("7000", 1)}
		c.disks[1] = disktest.New(1)
		c.start(1)
		defer c.stop(1)
		ctx := limited(t, time.Minute)
		require.NoError(t, c.stores[1].ready(ctx))

		// The only replica gets its keys directly, which spares the log their size.
		only := c.stores[1].replicaOf(0)
		value := strings.Repeat("v", 1<<20)
		for i := range rpc.MaxResponse/len(value) + 1 {
			put := kv.Txn{Then: []kv.Op{kv.Put(fmt.Sprint(i), value)}}
			only.Apply(0, encode(shard.Commit{Part: shard.Part{Txn: put}}))
		}
		remote, err := Dial(ctx, []string{c.peers[1]}, replicated.ClientConfig{Network: network.Host("client")})
		require.NoError(t, err)
		defer func() { require.NoError(t, remote.Close(ctx)) }()

		readsBefore := only.reads.Load()
		all := kv.Get(kv.Prefix(""))
		_, err = remote.Strong().Get(ctx, all, 0)
		require.ErrorIs(t, err, kv.ErrTooLarge)
		require.ErrorContains(t, err, "256 MiB: read the range in parts, with Op.Limit")
		require.Equal(t, readsBefore+1, only.reads.Load())

		all.Limit = 2
		page, err := remote.Strong().Get(ctx, all, 0)
		require.NoError(t, err)
		require.Len(t, page.Results[0].Pairs, 2)
	})
}
