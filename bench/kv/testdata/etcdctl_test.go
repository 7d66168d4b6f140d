package common

// This file lets the tests of etcd's package common run the program etcdctl against
// the servers of cluster.go.

import (
	"context"
	"os"
	"testing"

	"go.etcd.io/etcd/tests/v3/framework/config"
	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/framework/integration"
	"go.etcd.io/etcd/tests/v3/framework/interfaces"
	"go.etcd.io/etcd/tests/v3/framework/testutils"
)

func init() {
	e2e.BinPath.Etcdctl, testRunner = os.Getenv("PROGRAM"), runner{}
	clusterTestCases = func() []testCase { return []testCase{{"three", config.ClusterConfig{ClusterSize: 3}}} }
}

type runner struct{}

func (runner) TestMain(m *testing.M) { m.Run() }
func (runner) BeforeTest(testing.TB) {}

func (runner) NewCluster(_ context.Context, t testing.TB, options ...config.ClusterOption) interfaces.Cluster {
	c := config.NewClusterConfig(options...)
	return servers{integration.NewCluster(t, &integration.ClusterConfig{Size: c.ClusterSize, QuotaBackendBytes: c.QuotaBackendBytes})}
}

var WithAuth, WithAuthToken, WithEndpoints = e2e.WithAuth, e2e.WithAuthToken, e2e.WithEndpoints

type servers struct{ all *integration.Cluster }

func (s servers) WaitLeader(t testing.TB) int { return s.all.WaitLeader(t) }

func (s servers) Client(options ...config.ClientOption) (interfaces.Client, error) {
	return e2e.NewEtcdctl(e2e.ClientConfig{}, s.Endpoints(), options...)
}

func (s servers) Members() (all []interfaces.Member) {
	for _, m := range s.all.Members {
		all = append(all, one{m})
	}
	return all
}

func (s servers) Endpoints() (all []string) {
	for _, m := range s.all.Members {
		all = append(all, m.GRPCURL)
	}
	return all
}

func (s servers) Close() error {
	s.all.Terminate(nil)
	return nil
}

type one struct{ member *integration.Member }

func (o one) Start(context.Context) error { return o.member.Restart(nil) }
func (o one) Stop()                       { o.member.Stop(nil) }

func (o one) Client() interfaces.Client {
	return testutils.MustClient(e2e.NewEtcdctl(e2e.ClientConfig{}, []string{o.member.GRPCURL}))
}
