package server

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/kv"
)

func TestSnapshotNeedsAMajority(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		conn := c.dial(c.follower)
		require.NotEmpty(t, must(io.ReadAll(must(conn.SnapshotWithVersion(t.Context())).Snapshot)))
		c.isolate(c.follower)
		// etcd's client would retry until the majority is back.
		stream := must(pb.NewMaintenanceClient(conn.ActiveConnection()).Snapshot(t.Context(), &pb.SnapshotRequest{}))
		require.ErrorIs(t, failure(stream.Recv()), rpctypes.ErrGRPCTimeout)
	})
}

func TestKeepLargerLimits(t *testing.T) {
	simulate(t, Config{Memory: kv.Limits{Total: 3000, History: 1 << 40}, KeepLargerLimits: true}, func(t *testing.T, c *three) {
		c.leader.service.View(func(state *kv.State) {
			require.Equal(t, kv.Limits{Total: kv.DefaultLimits.Total, History: 1 << 40}, state.Limits())
		})
	})
}
