package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/internal/descriptors"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/kv/server/internal/peertls"
	"github.com/tenet-go/tenet/replicated"
)

// Server is one node of a key-value store, with a client port that serves
// etcd's API.
type Server struct {
	config  Config
	cluster uint64 // see clusterID
	origin  string // replicated.Status.Origin
	node    *replicated.Node
	service *client.Service
	meta    *meta.Replica
	disk    *onDisk // nil if the store is in memory
	store   *client.Store
	grpc    *grpc.Server
	budget  *budget
	uploads *semaphore.Weighted // bytes of large writes
	access  access
	// refusesStrangers is that of the Config.
	refusesStrangers bool
	// updating is held by the one call of updateMetadata that runs.
	updating chan struct{}
	http     *http.Server
	// routes is set when started is closed, at the end of a start that succeeds.
	routes  http.Handler
	started chan struct{}
	keyring *keyring
	metrics metrics
	conns   connLimit
	// grpcConns and httpConns receive the connections of all client ports.
	grpcConns, httpConns *handoff
	// reconfiguring has an element during a membership change, and raising is
	// held while an alarm is raised.
	reconfiguring chan struct{}
	raising       sync.Mutex
	// written is the highest revision that this server has returned for a write.
	// A follower receives the leader's response before it applies the command.
	written atomic.Uint64
	// lastLease is what the last number of a lease was made of.
	lastLease atomic.Uint64
	// exporting has an element while Snapshot runs.
	exporting chan struct{}
	// deliveries has the latest responses to watchers.
	deliveries deliveries

	// running ends when the server stops, and led also when it has known no
	// leader for a while. Their causes are errors for clients.
	running context.Context
	stop    context.CancelCauseFunc
	led     atomic.Pointer[context.Context]
	// ready is closed when the node has caught up since its start, and
	// Config.Memory is in effect.
	ready      chan struct{}
	background sync.WaitGroup
	handshakes handshakes
	failed     atomic.Pointer[error] // why no more clients are accepted
}

// Start starts a server and returns once it accepts connections, without
// waiting for a leader. A named node without data first waits until it has
// founded or found its cluster. ctx applies only to startup. Meanwhile, the ports
// that Start has opened answer health checks.
func Start(ctx context.Context, c Config) (*Server, error) {
	return startWith(ctx, c, (*Server).startNode)
}

// startWith is Start with the function that opens the store and starts the node.
// Tests pass one that puts Pebble on a simulated file system.
func startWith(ctx context.Context, c Config, startNode func(*Server, context.Context) error) (_ *Server, err error) {
	if err := c.complete(); err != nil {
		return nil, err
	}
	ring, err := c.newKeyring()
	if err != nil {
		return nil, fmt.Errorf("kv server: %w", err)
	}
	tokens, err := c.newTokens()
	if err != nil {
		return nil, fmt.Errorf("kv server: JWT (flag --auth-token): %w", err)
	}
	c.Node.TLS = ring.forPeers()
	given := c.Listener
	refusesStrangers := c.refusesStrangers()
	ports, err := c.listen()
	defer func() {
		for i, p := range ports {
			if err != nil && (i > 0 || given == nil) {
				p.Close()
			}
		}
	}()
	if err != nil {
		return nil, fmt.Errorf("kv server: listen for clients: %w", err)
	}
	if c.named() && len(c.ClientURLs) == 0 {
		c.ClientURLs = []string{c.advertisedURL(ports[0])}
	}
	if !areLocal(c.Node.Network, ports) {
		c.Node.NeedInit(private.Key{})
	}
	s := &Server{config: c, meta: meta.NewReplica(), ready: make(chan struct{})}
	s.access.tokens = tokens
	s.refusesStrangers = refusesStrangers
	s.exporting = make(chan struct{}, 1)
	s.updating = make(chan struct{}, 1)
	s.keyring, s.reconfiguring = ring, make(chan struct{}, 1)
	s.uploads = semaphore.NewWeighted(maxUploads)
	s.lastLease.Store(rand.Uint64())
	s.conns.max, s.conns.logger = int64(descriptors.Connections()), c.Node.Logger
	s.config.Node.Network = peerNetwork{cmp.Or(c.Node.Network, transport.TCP), &s.conns, &s.metrics.peers}
	legacy, err := c.keepLegacyID()
	if err != nil {
		return nil, fmt.Errorf("kv server: %w", fileerr.Explain(err))
	}
	s.running, s.stop = context.WithCancelCause(context.Background())
	// Only closing a listener ends its Accept, and the caller's is ours only once Start succeeds.
	late, early := ports[:0], ports
	if given != nil {
		late, early = ports[:1], ports[1:]
	}
	s.answerProbes(early)
	if err := startNode(s, ctx); err != nil {
		s.abandonStart()
		return nil, err
	}
	s.store = client.New(s.service.At(s.node))
	identity, _ := s.node.Status() // these fields are always set
	s.config.Node.ID, s.cluster = identity.ID, deriveClusterID(identity, legacy)
	s.origin = identity.Origin
	s.budget = newBudget(c.ClientMemory, c.Node.Logger)
	s.grpc = grpc.NewServer(append(c.options(), s.budget.codec(), grpc.Creds(greeted{insecure.NewCredentials()}),
		grpc.ChainUnaryInterceptor(s.metrics.unary, s.unary), grpc.ChainStreamInterceptor(s.metrics.streaming, s.streaming))...)
	pb.RegisterKVServer(s.grpc, keys{Server: s})
	pb.RegisterWatchServer(s.grpc, watches{Server: s})
	pb.RegisterLeaseServer(s.grpc, leases{Server: s})
	pb.RegisterClusterServer(s.grpc, cluster{Server: s})
	pb.RegisterMaintenanceServer(s.grpc, cluster{Server: s})
	v3lockpb.RegisterLockServer(s.grpc, locks{Server: s})
	v3electionpb.RegisterElectionServer(s.grpc, elections{Server: s})
	healthpb.RegisterHealthServer(s.grpc, grpcHealth{Server: s})
	s.startAuth()
	lose := s.expectLeader()
	s.background.Go(func() { s.followLeader(lose) })
	s.background.Go(s.prepare)
	s.background.Go(s.stopOnFailure)
	s.background.Go(s.publish)
	s.background.Go(s.enableRules)
	if network, is := c.Node.Network.(*peertls.Network); is { // only with etcd's flags
		s.background.Go(func() { s.followPeerURLs(network) })
	}
	if c.Retention != (Retention{}) {
		s.background.Go(s.compact)
	}
	if c.TLS != (TLS{}) {
		s.background.Go(s.watchCertificates)
	}
	if ring.shared {
		s.background.Go(func() { s.followMetadata(s.running, s.stopIfAuthEnabled) })
	}
	s.warnOfOpenPorts(ports)
	s.serve(late)
	return s, nil
}

// serve starts to serve clients, at these ports and at those of answerProbes.
func (s *Server) serve(ports []clientPort) {
	s.metrics.register(s)
	s.routes = s.newRoutes()
	close(s.started)
	// A handoff fails only when Close has closed it.
	s.background.Go(func() { _ = s.grpc.Serve(s.budget.listen(s.grpcConns)) })
	s.acceptAll(ports)
}

func (s *Server) warnOfOpenPorts(ports []clientPort) {
	for _, p := range ports {
		isGuarded := p.secure && (s.config.TLS.CA != "" || s.refusesStrangers)
		if at, is := p.Addr().(*net.TCPAddr); is && !at.IP.IsLoopback() && p.serves != OnlyMetrics && !isGuarded {
			s.config.Node.Logger.Warn("clients need no certificate, so without Auth they can read and write all keys", "address", at.String())
		}
	}
}

// fail stops serving clients. Err, Wait and Close return the first such error.
func (s *Server) fail(err error) {
	s.failed.CompareAndSwap(nil, &err)
	s.stop(rpctypes.ErrGRPCStopped)
}

// failure returns the error of fail, or nil.
func (s *Server) failure() error {
	if err := s.failed.Load(); err != nil {
		return *err
	}
	return nil
}

// pause waits for d. It returns false if the server stops first.
func (s *Server) pause(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-s.running.Done():
		return false
	}
}

func (c *Config) options() []grpc.ServerOption {
	return append([]grpc.ServerOption{
		grpc.MaxRecvMsgSize(c.MaxRequest + 512<<10), // what is a little too large gets etcd's error
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second, PermitWithoutStream: true}),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: time.Minute}),
		grpc.ConnectionTimeout(handshakeTimeout), // Close waits for handshakes
		grpc.UnknownServiceHandler(unknown),
		grpc.WaitForHandlers(true),
		// Workers keep their stacks, and fixed windows need no pings to size them.
		grpc.NumStreamWorkers(256),
		grpc.StaticStreamWindowSize(1 << 20),
		grpc.StaticConnWindowSize(4 << 20),
	}, c.GRPC...)
}

// prepare makes the server ready.
func (s *Server) prepare() {
	for {
		err := s.node.Read(s.running, func() {})
		if limits := s.config.Memory; err == nil && limits != (kv.Limits{}) {
			if s.config.KeepLargerLimits {
				s.service.View(func(state *kv.State) {
					limits = kv.Limits{Total: max(limits.Total, state.Limits().Total), History: max(limits.History, state.Limits().History)}
				})
			}
			if used, _ := s.usage(); s.config.EtcdSizes && used > limits.Total {
				_ = s.tryEnableRules() // imported data may fit only with them; enableRules retries
			}
			if !s.mayKeepLimits(limits) {
				_, err = s.store.Do(s.running, kv.Resize{Limits: limits})
			}
		}
		if err == nil {
			s.keepEtcdOut()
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

// Addr returns the address of the first client port.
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
		var draining sync.WaitGroup
		draining.Go(s.grpc.GracefulStop)
		_ = s.http.Shutdown(grace) // it fails when the grace period is over
		draining.Wait()
		cancel()
	})
	<-grace.Done()
	stopping.Go(s.grpc.Stop)
	_ = s.http.Close() // its listener cannot fail
	err := s.closeNode(ctx)
	stopping.Wait()
	s.background.Wait()
	s.metrics.wait()
	return errors.Join(s.failure(), err, s.closeStore())
}
