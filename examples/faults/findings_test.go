package faults

import (
	"context"
	"database/sql"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/faulttest"
)

var servers = flag.Bool("servers", false, "run the tests that need initdb, postgres, redis-server, etcd and tenet-kv in PATH")

func needServers(t *testing.T) {
	if !*servers {
		t.Skip("install the servers and pass -servers, or use: go run ./internal/selftest/checks run servers/examples")
	}
	t.Parallel()
}

// violation returns the reason why a run is invalid. go test -artifacts keeps its page.
func violation(t *testing.T, c faulttest.Config) string {
	c.Dir = t.ArtifactDir()
	report, err := faulttest.Run(t.Context(), c)
	require.Equal(t, "invalid", report.Verdict, "%v\n%v", err, report)
	require.EqualError(t, err, report.String(), "the violation is the only problem")
	t.Log(report)
	return report.Reason
}

// PostgreSQL's REPEATABLE READ is snapshot isolation, which allows write skew.
func TestPostgresRepeatableRead(t *testing.T) {
	needServers(t)
	c := postgres(sql.LevelRepeatableRead)
	c.Operations = 3000
	require.Contains(t, violation(t, c), "write skew")
}

// Redis replicates asynchronously.
func TestRedisReplica(t *testing.T) {
	needServers(t)
	faults := []faulttest.Fault{faulttest.Partition, faulttest.Pause, faulttest.Partition}
	// The replica never takes over, so the faults need not wait for that.
	violation(t, faulttest.Config{Nodes: 2, Command: redisServer, Workload: faulttest.Set(connectRedis), Faults: faults, Outage: 2 * time.Second})
}

// localReads serves reads from the client's own member, without a quorum.
type localReads struct{ clientv3.KV }

func (l localReads) Get(ctx context.Context, key string, _ ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	return l.KV.Get(ctx, key, clientv3.WithSerializable())
}

// This shows that TestEtcd can fail.
func TestEtcdLocalReads(t *testing.T) {
	needServers(t)
	connect := func(ctx context.Context, n *faulttest.Node) (etcdClient, error) {
		c, err := connectEtcd(ctx, n)
		if err == nil {
			c.KV = localReads{c.KV}
		}
		return c, err
	}
	violation(t, faulttest.Config{
		Nodes: 3, Command: etcd, Workload: faulttest.Register(connect), Timeout: 300 * time.Millisecond,
		Faults: slices.Repeat([]faulttest.Fault{faulttest.Partition}, 3),
	})
}

func TestTenetKV(t *testing.T) {
	needServers(t)
	faulttest.Check(t, faulttest.Config{
		Nodes:    3,
		Command:  func(n *faulttest.Node) []string { return append([]string{"tenet-kv"}, etcd(n)[1:]...) },
		Workload: faulttest.Register(connectEtcd),
		Faults:   []faulttest.Fault{faulttest.Kill, faulttest.KillAll, faulttest.Pause, faulttest.Partition},
	})
}

func TestPostgresWorkloads(t *testing.T) {
	needServers(t)
	connect := faulttest.SQL("pgx", sql.LevelSerializable, dsn)
	for name, workload := range map[string]faulttest.Workload{
		"register":    faulttest.Register(connect),
		"cas":         faulttest.CompareAndSet(connect),
		"counter":     faulttest.Counter(connect),
		"set":         faulttest.Set(connect),
		"queue":       faulttest.Queue(connect),
		"lock":        faulttest.Lock(connect),
		"bank":        faulttest.Bank(connect),
		"list-append": faulttest.ListAppend("snapshot-isolation", faulttest.SQL("pgx", sql.LevelRepeatableRead, dsn)),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := postgres(sql.LevelSerializable)
			c.Workload, c.Operations, c.Outage = workload, 300, 200*time.Millisecond
			faulttest.Check(t, c)
		})
	}
}

func TestLineCountsInReadme(t *testing.T) {
	readme, err := os.ReadFile("README.md")
	require.NoError(t, err)
	for _, file := range []string{"postgres_test.go", "redis_test.go", "etcd_test.go"} {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		_, body, _ := strings.Cut(string(source), "\n)\n\n")
		require.Contains(t, string(readme), fmt.Sprintf("(%s) | %d | %d |", file, strings.Count(string(source), "\n"), strings.Count(body, "\n")))
	}
}
