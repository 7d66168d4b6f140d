package server

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

func TestStreamOfAnUnlistedUserReportsItsError(t *testing.T) {
	s := secure(t, `ann write ""`)
	simulate(t, s.Config, func(t *testing.T, c *three) {
		conn := c.dialTLS(s.showing(issue(t, "bob", s.users)), c.leader).ActiveConnection()
		stream := must(pb.NewLeaseClient(conn).LeaseKeepAlive(t.Context()))
		time.Sleep(100 * time.Millisecond) // virtual
		require.NoError(t, stream.Send(&pb.LeaseKeepAliveRequest{ID: 1}))
		require.ErrorIs(t, failure(stream.Recv()), rpctypes.ErrGRPCPermissionDenied)
	})
}

func TestHealthWatchOfAnUnknownService(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		health := healthpb.NewHealthClient(c.dial(c.leader).ActiveConnection())
		stream := must(health.Watch(t.Context(), &healthpb.HealthCheckRequest{Service: "other"}))
		require.Equal(t, healthpb.HealthCheckResponse_SERVICE_UNKNOWN, must(stream.Recv()).Status)
	})
}
