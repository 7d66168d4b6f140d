// Package testserver replaces the package with which the tests of
// k8s.io/apiserver start etcd: see k8s-storage.sh. It starts the program
// $SERVER with etcd's flags.
package testserver

import (
	"context"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
)

// NewTestConfig returns a configuration in which the tests set the interval of
// progress notifications.
func NewTestConfig(testing.TB) *embed.Config { return &embed.Config{} }

// RunEtcd starts a server for the duration of the test, and returns its client.
func RunEtcd(t testing.TB, config *embed.Config) *kubernetes.Client {
	var urls [2]string
	var held [2]net.Listener
	for i := range urls {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		held[i], urls[i] = l, "http://"+l.Addr().String()
	}
	args := []string{
		"--data-dir", t.TempDir() + "/data", "--election-timeout", "100", "--heartbeat-interval", "10",
		"--listen-client-urls", urls[0], "--advertise-client-urls", urls[0],
		"--listen-peer-urls", urls[1], "--initial-advertise-peer-urls", urls[1], "--initial-cluster", "default=" + urls[1],
	}
	if config != nil && config.WatchProgressNotifyInterval != 0 {
		args = append(args, "--watch-progress-notify-interval", config.WatchProgressNotifyInterval.String())
	}
	var log strings.Builder
	server := exec.Command(os.Getenv("SERVER"), args...)
	server.Stderr = &log
	for _, l := range held {
		require.NoError(t, l.Close())
	}
	require.NoError(t, server.Start())
	t.Cleanup(func() {
		_, _ = server.Process.Kill(), server.Wait()
		if t.Failed() {
			t.Log(log.String())
		}
	})

	const retry = 20 * time.Millisecond
	client, err := kubernetes.New(clientv3.Config{Endpoints: urls[:1], Logger: zap.NewNop(), DialOptions: []grpc.DialOption{
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: backoff.Config{BaseDelay: retry, MaxDelay: retry, Multiplier: 1}, MinConnectTimeout: time.Minute}),
	}})
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	_, err = client.KV.Get(ctx, "ready")
	require.NoError(t, err)
	// The tests count requests through these recorders.
	lists := storagetesting.NewKubernetesRecorder(client.Kubernetes)
	client.Kubernetes, client.KV = lists, storagetesting.NewKVRecorder(client.KV, lists)
	return client
}
