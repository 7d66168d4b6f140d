package server

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// The tests of bench/kv compare these forms with etcd's.
func TestAnExpiredTokenCancelsEachWatcher(t *testing.T) {
	withAuth(t, func(t *testing.T, c *three, conn *clientv3.Client, _, ann context.Context) {
		time.Sleep(6 * time.Minute) // of virtual time
		create := &pb.WatchCreateRequest{Key: []byte("a")}
		watch := watching(ann, c.dial(c.follower), create, create)
		for range 2 {
			r := must(watch.Recv())
			require.Equal(t, []any{true, true, rpctypes.ErrGRPCInvalidAuthToken.Error()}, []any{r.Created, r.Canceled, r.CancelReason})
		}
		must(conn.Put(login(t.Context(), conn, "ann"), "a", "secret"))
		require.NoError(t, watch.Send(askProgress))
		time.Sleep(time.Second)
		require.NoError(t, c.follower.Close(t.Context()))
		require.ErrorIs(t, failure(watch.Recv()), rpctypes.ErrGRPCStopped, "the stream gets nothing else")
	})
}

func TestRenewalsKeepTheirTokenValid(t *testing.T) {
	simulate(t, Config{BcryptCost: 4, TokenTTL: 3 * time.Second}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		addAccounts(ctx, conn)
		must(conn.AuthEnable(ctx))
		ann := login(ctx, conn, "ann")
		lease := must(conn.Grant(ann, 60)).ID
		stream := must(pb.NewLeaseClient(conn.ActiveConnection()).LeaseKeepAlive(ann))
		renewAfter := func(pause time.Duration) {
			time.Sleep(pause) // of virtual time
			require.NoError(t, stream.Send(&pb.LeaseKeepAliveRequest{ID: int64(lease)}))
			require.EqualValues(t, 60, must(stream.Recv()).TTL)
		}
		for range 3 {
			renewAfter(2 * time.Second)
		}
		must(conn.KeepAliveOnce(ann, lease))
		renewAfter(4 * time.Second)
		require.ErrorIs(t, failure(conn.KeepAliveOnce(ann, lease)), rpctypes.ErrInvalidAuthToken, "a renewal revives no token")
	})
}
