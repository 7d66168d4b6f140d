package server

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc"
)

// measured sums the series of a metric whose labels contain a text. For a histogram,
// it sums the counts.
func measured(t *testing.T, s *Server, name, labels string) (sum float64) {
	families, err := s.metrics.registry.Gather()
	require.NoError(t, err)
	for _, family := range families {
		for _, m := range family.Metric {
			var text strings.Builder
			for _, label := range m.Label {
				fmt.Fprintf(&text, "%s=%s,", label.GetName(), label.GetValue())
			}
			if family.GetName() == name && strings.Contains(text.String(), labels) {
				sum += m.GetGauge().GetValue() + m.GetCounter().GetValue() + float64(m.GetHistogram().GetSampleCount())
			}
		}
	}
	return sum
}

func TestCallsThatWaitSetOffNoAlert(t *testing.T) {
	simulate(t, Config{BcryptCost: 4}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		locks, elections := v3lockpb.NewLockClient(conn.ActiveConnection()), v3electionpb.NewElectionClient(conn.ActiveConnection())
		name := []byte("name")
		must(locks.Lock(ctx, &v3lockpb.LockRequest{Name: name, Lease: int64(must(conn.Grant(ctx, 5)).ID)}))
		must(elections.Campaign(ctx, &v3electionpb.CampaignRequest{Name: name}))

		// Which end notices a deadline first is a race, so the server gets only the deadline.
		for _, method := range []string{v3lockpb.Lock_Lock_FullMethodName, v3electionpb.Election_Campaign_FullMethodName, pb.KV_Range_FullMethodName} {
			expire := func(ctx context.Context, _ any) (any, error) {
				<-ctx.Done()
				return nil, etcdError(ctx.Err())
			}
			require.Error(t, failure(c.leader.metrics.unary(within(t, time.Second), nil, &grpc.UnaryServerInfo{FullMethod: method}, expire)))
		}
		require.Error(t, failure(locks.Lock(within(t, time.Second), &v3lockpb.LockRequest{Name: name})))
		require.Error(t, failure(watchKey(within(t, time.Second), conn, "a").Recv()))
		must(conn.Compact(ctx, 2, clientv3.WithCompactPhysical()))
		must(conn.UserAdd(ctx, "ann", "password"))
		synctest.Wait()

		for _, method := range []string{"Lock", "Campaign", "Watch", "Compact", "UserAdd"} {
			require.Positive(t, measured(t, c.leader, "grpc_server_handled_total", "grpc_method="+method+","), method)
			require.Zero(t, measured(t, c.leader, "grpc_server_handling_seconds", "grpc_method="+method+","), method)
			require.Zero(t, measured(t, c.leader, "grpc_server_handled_total", "grpc_code=DeadlineExceeded,grpc_method="+method+","), method)
		}
		require.Positive(t, measured(t, c.leader, "grpc_server_handling_seconds", "grpc_method=Range,"))
		require.Positive(t, measured(t, c.leader, "grpc_server_handled_total", "grpc_code=DeadlineExceeded,grpc_method=Range,"))
	})
}
