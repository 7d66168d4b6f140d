//go:build extended

package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc/metadata"
)

// jetcd logs in again if its watcher is canceled for this reason. If the stream
// fails instead, it closes the watch for good.
func TestAWatchWithAnExpiredTokenIsCanceled(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	client := startMembers(t, 1, "--auth-token-ttl=1", "--bcrypt-cost=4")[0].client()
	_, err := client.UserAdd(ctx, "root", "secret")
	require.NoError(t, err)
	_, err = client.UserGrantRole(ctx, "root", "root")
	require.NoError(t, err)
	_, err = client.AuthEnable(ctx)
	require.NoError(t, err)
	login, err := client.Authenticate(ctx, "root", "secret")
	require.NoError(t, err)

	var response *pb.WatchResponse
	retryUntil(t, "the token expires", func(ctx context.Context) error {
		time.Sleep(2 * time.Second) // longer than the TTL, since each use renews the token
		ctx = metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, login.Token)
		stream, err := pb.NewWatchClient(client.ActiveConnection()).Watch(ctx)
		require.NoError(t, err)
		create := &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("a")}}
		require.NoError(t, stream.Send(&pb.WatchRequest{RequestUnion: create}))
		response, err = stream.Recv()
		require.NoError(t, err)
		if !response.Canceled {
			return errors.New("the watcher runs")
		}
		return nil
	})
	require.True(t, response.Created)
	require.Contains(t, response.CancelReason, "etcdserver: invalid auth token")
}

// Lua's cjson writes a number with 14 digits. With longer revisions, a watch of
// APISIX would start at another revision than it means.
func TestRevisionsFitLuasNumbersAfterAForcedCluster(t *testing.T) {
	t.Parallel()
	m := startMembers(t, 1)[0]
	before := putKey(t, m.client(), "a")
	m.kill()
	m.launch("--force-new-cluster")
	m.awaitReady()

	client := m.client()
	for range 2 { // one revision could be a round number by chance
		revision := putKey(t, client, "a")
		require.Greater(t, revision, before)
		require.Equal(t, strconv.FormatInt(revision, 10), fmt.Sprintf("%.14g", float64(revision)))
	}
}

// The alert etcdGRPCRequestsSlow takes the latency of every unary method that has one.
func TestWaitingForALockSetsOffNoAlert(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	m := startMembers(t, 1)[0]
	client := m.client()
	putKey(t, client, "a")
	lease, err := client.Grant(ctx, 2)
	require.NoError(t, err)
	locks := v3lockpb.NewLockClient(client.ActiveConnection())
	_, err = locks.Lock(ctx, &v3lockpb.LockRequest{Name: []byte("lock"), Lease: int64(lease.ID)})
	require.NoError(t, err)
	// This call waits until the lease of the holder expires.
	_, err = locks.Lock(ctx, &v3lockpb.LockRequest{Name: []byte("lock")})
	require.NoError(t, err)

	page, err := fetchPage(ctx, m.metrics, "/metrics")
	require.NoError(t, err)
	hasLatency := func(method string) bool {
		counted := `grpc_server_handling_seconds_count{grpc_method="` + method + `".*} [1-9]`
		return regexp.MustCompile(counted).MatchString(page)
	}
	require.True(t, hasLatency("Put"))
	require.False(t, hasLatency("Lock"))
}
