package server

import (
	"context"
	"errors"
	"fmt"
	"hash/crc64"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/replicated"
)

// Server is one node of a key-value store, with a client port that serves
// etcd's API.
type Server struct {
	config  Config
	cluster uint64 // etcd's cluster ID
	node    *replicated.Node
	service *client.Service
	meta    *meta.Replica
	disk    *onDisk // nil if the store is in memory
	store   *client.Store
	grpc    *grpc.Server
	access  access
	// updating is held by the one call of updateMetadata that runs.
	updating chan struct{}
	// written is the highest revision that this server has returned for a write.
	// A follower receives the leader's response before it applies the command.
	written atomic.Uint64
	// lastLease is what the last number of a lease was made of.
	lastLease atomic.Uint64
	// exporting has an element while Snapshot runs.
	exporting chan struct{}

	// running ends when the server stops, and led also when it has known no
	// leader for a while. Their causes are errors for clients.
	running context.Context
	stop    context.CancelCauseFunc
	led     atomic.Pointer[context.Context]
	// ready is closed when the node has caught up since its start, and
	// Config.Memory is in effect.
	ready      chan struct{}
	background sync.WaitGroup
	failed     atomic.Value // why no more clients are accepted
}

// Start starts a server and returns once it accepts connections, without
// waiting for a leader. ctx applies only to startup.
func Start(ctx context.Context, c Config) (_ *Server, err error) {
	if err := c.complete(); err != nil {
		return nil, err
	}
	options := c.options()
	if c.TLS != (TLS{}) {
		ring := &keyring{clients: c.TLS, peers: c.Node.TLS, logger: c.Node.Logger}
		if _, err := ring.load(); err != nil {
			return nil, fmt.Errorf("kv server: %w", err)
		}
		options, c.Node.TLS = append(options, grpc.Creds(credentials.NewTLS(ring.forClients()))), ring.forPeers()
	}
	if c.Listener == nil {
		if c.Listener, err = net.Listen("tcp", c.Listen); err != nil {
			return nil, fmt.Errorf("kv server: listen for clients: %w", err)
		}
		defer func() {
			if err != nil {
				c.Listener.Close()
			}
		}()
	}
	s := &Server{config: c, ready: make(chan struct{})}
	s.exporting = make(chan struct{}, 1)
	s.updating = make(chan struct{}, 1)
	s.lastLease.Store(rand.Uint64())
	s.cluster = crc64.Checksum([]byte("tenet "+c.Node.Cluster), crc64.MakeTable(crc64.ECMA))
	if err = s.startNode(ctx); err != nil {
		return nil, err
	}
	s.store = client.New(s.service.At(s.node))
	s.running, s.stop = context.WithCancelCause(context.Background())
	s.grpc = grpc.NewServer(append(options, grpc.UnaryInterceptor(s.unary), grpc.StreamInterceptor(s.streaming))...)
	pb.RegisterKVServer(s.grpc, keys{Server: s})
	pb.RegisterWatchServer(s.grpc, watches{Server: s})
	pb.RegisterLeaseServer(s.grpc, leases{Server: s})
	pb.RegisterClusterServer(s.grpc, cluster{Server: s})
	pb.RegisterMaintenanceServer(s.grpc, cluster{Server: s})
	v3lockpb.RegisterLockServer(s.grpc, locks{Server: s})
	v3electionpb.RegisterElectionServer(s.grpc, elections{Server: s})
	s.startAuth()
	lose := s.expectLeader()
	s.background.Go(func() { s.followLeader(lose) })
	s.background.Go(s.prepare)
	s.background.Go(s.stopOnFailure)
	s.background.Go(func() {
		if err := s.grpc.Serve(c.Listener); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
			s.failed.Store(err)
		}
		s.stop(rpctypes.ErrGRPCStopped)
	})
	return s, nil
}

func (c *Config) options() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.MaxRecvMsgSize(c.MaxRequest + 512<<10), // what is a little too large gets etcd's error
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second, PermitWithoutStream: true}),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: time.Minute}),
		grpc.ConnectionTimeout(5 * time.Second), // Close waits for handshakes
		grpc.UnknownServiceHandler(unknown),
		grpc.WaitForHandlers(true),
		// Workers keep their stacks, and fixed windows need no pings to size them.
		grpc.NumStreamWorkers(256),
		grpc.StaticStreamWindowSize(1 << 20),
		grpc.StaticConnWindowSize(4 << 20),
	}
}

// prepare makes the server ready.
func (s *Server) prepare() {
	for {
		err := s.node.Read(s.running, func() {})
		if err == nil && s.config.Memory != (kv.Limits{}) {
			_, err = s.store.Do(s.running, kv.Resize{Limits: s.config.Memory})
		}
		if err == nil {
			close(s.ready)
			return
		}
		select {
		case <-time.After(s.config.Node.ElectionTimeout):
		case <-s.running.Done():
			return
		}
	}
}

// expectLeader replaces s.led, and returns what ends it.
func (s *Server) expectLeader() context.CancelCauseFunc {
	led, lose := context.WithCancelCause(s.running)
	s.led.Store(&led)
	return lose
}

// followLeader ends s.led after three election timeouts without a leader, and
// s.running with the node.
func (s *Server) followLeader(lose context.CancelCauseFunc) {
	for without := 0; ; {
		select {
		case <-time.After(s.config.Node.ElectionTimeout):
		case <-s.node.Done():
			s.stop(rpctypes.ErrGRPCStopped)
			return
		}
		if leader, _ := s.node.Leader(); leader != 0 {
			without = 0
		} else if without++; without >= 3 {
			lose(rpctypes.ErrGRPCNoLeader)
			lose = s.expectLeader()
		}
	}
}

// Addr returns the address of the client port.
func (s *Server) Addr() net.Addr { return s.config.Listener.Addr() }

// Node returns the underlying node, for status and backups. [Server.Close]
// closes it.
func (s *Server) Node() *replicated.Node { return s.node }

// Ready waits until the server has caught up with a majority and Config.Memory
// is in effect.
func (s *Server) Ready(ctx context.Context) error {
	select {
	case <-s.ready:
		return s.node.Read(ctx, func() {})
	case <-s.running.Done():
		return replicated.ErrClosed
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Wait blocks until ctx is done or the server fails, and then closes the
// server. Call it at the end of main.
func (s *Server) Wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
	case <-s.running.Done():
	}
	failed := s.node.Err()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	if err := s.Close(ctx); failed == nil || errors.Is(failed, replicated.ErrClosed) {
		return err
	}
	return failed
}

// Close stops the server gracefully. It ends streams, so that their clients
// fail over, gives other requests two election timeouts to finish, and then
// closes the node. If ctx is done first, it stops immediately.
func (s *Server) Close(ctx context.Context) error {
	s.stop(rpctypes.ErrGRPCStopped)
	grace, cancel := context.WithTimeout(ctx, 2*s.config.Node.ElectionTimeout)
	defer cancel()
	var stopping sync.WaitGroup
	stopping.Go(func() {
		s.grpc.GracefulStop()
		cancel()
	})
	<-grace.Done()
	stopping.Go(s.grpc.Stop)
	err := s.node.Close(ctx)
	stopping.Wait()
	s.background.Wait()
	failed, _ := s.failed.Load().(error)
	return errors.Join(failed, err, s.closeStore())
}
