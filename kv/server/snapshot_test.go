package server

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/tenet-go/tenet/kv"
)

// saveSnapshot does not retry, unlike etcd's client.
func saveSnapshot(t *testing.T, conn *clientv3.Client) (file string, _ error) {
	stream := must(pb.NewMaintenanceClient(conn.ActiveConnection()).Snapshot(t.Context(), &pb.SnapshotRequest{}))
	for {
		response, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return file, nil
		} else if err != nil {
			return "", err
		}
		file += string(response.Blob)
	}
}

func TestSnapshotOfTheLastMember(t *testing.T) {
	s := secure(t, "")
	s.Permissions, s.BcryptCost = nil, 4
	simulate(t, s.Config, func(t *testing.T, c *three) {
		ctx, root := t.Context(), c.dialTLS(s.showing(issue(t, "root", s.users)), c.follower)
		must(root.Put(ctx, "a", "the value"))
		must(root.UserAdd(ctx, "root", "secret"))
		must(root.UserGrantRole(ctx, "root", "root"))
		must(root.AuthEnable(ctx))
		c.isolate(c.follower)
		require.Contains(t, must(saveSnapshot(t, root)), "the value")
		other := c.dialTLS(s.showing(issue(t, "ann", s.users)), c.follower)
		require.ErrorIs(t, failure(saveSnapshot(t, other)), rpctypes.ErrGRPCPermissionDenied)
	})
}

func TestSnapshotOfTheLastLeader(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		must(conn.Put(t.Context(), "a", "the value"))
		c.isolate(c.leader)
		require.Contains(t, must(saveSnapshot(t, conn)), "the value")
	})
}

func TestNoSnapshotBeforeTheMemberHasCaughtUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, config := unstarted(t, Config{})
		require.ErrorIs(t, failure(saveSnapshot(t, c.dial(c.add(1, config)))), errNotCaughtUp)
	})
}

func TestAStalledBackupEnds(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		must(conn.Put(t.Context(), "a", strings.Repeat("x", 5*blobBytes)))
		slow := must(grpc.NewClient("passthrough:///"+c.leader.config.Listen, grpc.WithContextDialer(c.net.Host("client").Dial),
			grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithStaticStreamWindowSize(1<<16)))
		defer func() { _ = slow.Close() }()
		must(must(pb.NewMaintenanceClient(slow).Snapshot(t.Context(), &pb.SnapshotRequest{})).Recv())
		require.Len(t, c.leader.exporting, 1)
		require.Greater(t, len(must(saveSnapshot(t, conn))), 5*blobBytes)
	})
}

func TestKeepLargerLimits(t *testing.T) {
	simulate(t, Config{Memory: kv.Limits{Total: 3000, History: 1 << 40}, KeepLargerLimits: true}, func(t *testing.T, c *three) {
		c.leader.service.View(func(state *kv.State) {
			require.Equal(t, kv.Limits{Total: kv.DefaultLimits.Total, History: 1 << 40}, state.Limits())
		})
	})
}
