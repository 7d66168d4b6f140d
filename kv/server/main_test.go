package server

import (
	"context"
	"crypto/tls"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/goleak"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// must returns a value. An error ends the test, with a trace that says where.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func failure[T any](_ T, err error) error { return err }

// three are three servers on simulated disks and a simulated network.
type three struct {
	t                *testing.T
	net              *transporttest.Net
	disks            map[string]*disktest.Disk // by host
	servers          []*Server
	leader, follower *Server
	failed           *Server // is expected to end with an error
}

func newThree(t *testing.T) *three {
	return &three{t: t, net: transporttest.NewLocal(1), disks: map[string]*disktest.Disk{}}
}

func hostOf(s *Server) string { return fmt.Sprint("node", uint64(s.config.Node.ID)) }

// unstarted returns the network and the configuration of three servers.
func unstarted(t *testing.T, config Config) (*three, Config) {
	config.Node.Peers = replicated.Peers{1: "node1:2380", 2: "node2:2380", 3: "node3:2380"}
	config.Endpoints = replicated.Peers{1: "node1:2379", 2: "node2:2379", 3: "node3:2379"}
	return newThree(t), config
}

func start(t *testing.T, config Config) *three {
	c, config := unstarted(t, config)
	for id := uint64(1); id <= 3; id++ {
		c.add(id, config)
	}
	for _, s := range c.servers {
		require.NoError(t, s.Ready(t.Context()))
	}
	leader, _ := c.servers[0].node.Leader()
	leader = max(leader, 1) // in real time, it may be gone again
	c.leader, c.follower = c.servers[leader-1], c.servers[leader%3]
	return c
}

func (c *three) add(id uint64, config Config) *Server {
	t := c.t
	name := fmt.Sprint("node", id)
	host := c.net.Host(name)
	c.disks[name] = disktest.New(id)
	config.Node.ID, config.Node.Folder, config.Node.Network, config.Node.SegmentBytes = machine.NodeID(id), c.disks[name].Folder(), host, 1<<20
	config.Listener = must(host.Listen(":2379"))
	s := must(Start(t.Context(), config))
	t.Cleanup(func() {
		if err := s.Wait(t.Context()); s != c.failed {
			require.NoError(t, err)
		}
	})
	c.servers = append(c.servers, s)
	return s
}

// simulate runs servers in virtual time. The watches of etcd's client wait for a
// global channel, which stops that time: use watching.
func simulate(t *testing.T, config Config, f func(*testing.T, *three)) {
	synctest.Test(t, func(t *testing.T) {
		stuck := time.AfterFunc(time.Hour, func() { panic(t.Name() + " is stuck") })
		defer stuck.Stop()
		f(t, start(t, config))
	})
}

func (c *three) dial(servers ...*Server) *clientv3.Client { return c.dialTLS(nil, servers...) }

func (c *three) dialTLS(secure *tls.Config, servers ...*Server) *clientv3.Client {
	config := clientv3.Config{TLS: secure, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithContextDialer(c.net.Host("client").Dial)}}
	for _, s := range servers {
		config.Endpoints = append(config.Endpoints, s.config.Listen)
	}
	conn := must(clientv3.New(config))
	c.t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// isolate cuts a server off from the others, but not from clients.
func (c *three) isolate(s *Server) {
	for _, other := range c.servers {
		c.net.Cut(hostOf(s), hostOf(other))
		c.net.Cut(hostOf(other), hostOf(s))
	}
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}
