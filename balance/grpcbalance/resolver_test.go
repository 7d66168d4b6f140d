package grpcbalance

import (
	"context"
	"log/slog"
	"net"
	"net/url"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/replicated"
)

// registrySite has a registry and real gRPC servers, in virtual time. A server's name
// is its address, and its host on the registry's network.
type registrySite struct {
	*testing.T
	network   *transporttest.Net
	listeners sync.Map
}

// registeredServer responds to /test/Name with its name.
type registeredServer struct {
	*grpc.Server
	registration *discovery.Registration
}

var quiet = slog.New(slog.DiscardHandler)

func withRegistry(t *testing.T, story func(*registrySite)) {
	synctest.Test(t, func(t *testing.T) {
		s := &registrySite{T: t, network: transporttest.NewLocal(1)}
		service := kvclient.NewService()
		node, err := replicated.Start(t.Context(), service, replicated.Config{
			ID: 1, Peers: replicated.Peers{1: "registry:7000"}, Logger: quiet,
			Folder: disktest.New(1).Folder(), Network: s.network.Host("registry"),
		})
		require.NoError(t, err)
		t.Cleanup(func() { _ = node.Close(context.Background()) })
		service.At(node)
		story(s)
	})
}

func (s *registrySite) dial(host string) *replicated.Client {
	conn, err := replicated.Dial(s.Context(), []string{"registry:7000"}, replicated.ClientConfig{Network: s.network.Host(host)})
	require.NoError(s, err)
	s.Cleanup(func() { _ = conn.Close() })
	return conn
}

func (s *registrySite) resolver() Resolver {
	return Resolver{Store: kvclient.New(s.dial("client")), Logger: quiet}
}

// serve starts a server with a TTL of 2 s and a grace of 30 s. checks may be nil.
func (s *registrySite) serve(key string, b balance.Backend, checks *health.Server) registeredServer {
	server := grpc.NewServer()
	name := func(any, context.Context, func(any) error, grpc.UnaryServerInterceptor) (any, error) {
		return wrapperspb.String(b.Address), nil
	}
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "test", Methods: []grpc.MethodDesc{{MethodName: "Name", Handler: name}}}, nil)
	if checks != nil {
		grpc_health_v1.RegisterHealthServer(server, checks)
	}
	listener := bufconn.Listen(1 << 16)
	s.listeners.Store(b.Address, listener)
	go func() { _ = server.Serve(listener) }()
	s.Cleanup(server.Stop)

	r, err := discovery.RegisterWithGrace(s.Context(), kvclient.New(s.dial(b.Address)), key, b, 2*time.Second, 30*time.Second)
	require.NoError(s, err)
	s.Cleanup(func() { _ = r.Close(s.Context()) }) // it only stops, because the context has ended
	return registeredServer{server, r}
}

func (s *registrySite) dialer() grpc.DialOption {
	return grpc.WithContextDialer(func(ctx context.Context, name string) (net.Conn, error) {
		listener, _ := s.listeners.Load(name)
		return listener.(*bufconn.Listener).DialContext(ctx)
	})
}

func (s *registrySite) client(r Resolver, service string, options ...grpc.DialOption) *grpc.ClientConn {
	conn, err := r.NewClient(service, append(options, plain, s.dialer())...)
	require.NoError(s, err)
	s.Cleanup(func() { _ = conn.Close() })
	conn.Connect()
	return conn
}

// expect waits for some time, and checks the servers or errors of twelve calls.
func (s *registrySite) expect(after time.Duration, conn *grpc.ClientConn, want map[string]int) {
	s.Helper()
	time.Sleep(after)
	got := map[string]int{}
	for range 12 {
		var name wrapperspb.StringValue
		if err := conn.Invoke(s.Context(), "/test/Name", wrapperspb.String(""), &name); err != nil {
			name.Value = status.Convert(err).Message()
		}
		got[name.Value]++
	}
	require.Equal(s, want, got)
}

var noServer = map[string]int{`no server is registered under "api/"`: 12}

func TestAClientNeedsOnlyTheServicesName(t *testing.T) {
	withRegistry(t, func(s *registrySite) {
		s.serve("api2/other", balance.Backend{Address: "other"}, nil)
		conn := s.client(s.resolver(), "api")
		s.expect(time.Second, conn, noServer)

		a := s.serve("api/a", balance.Backend{Address: "a", Weight: 3}, nil)
		b := s.serve("api/b", balance.Backend{Address: "b"}, nil)
		s.expect(time.Second, conn, map[string]int{"a": 6, "b": 6})
		weighted := s.client(s.resolver(), "api/", With(balance.Config{Policy: balance.WeightedRoundRobin}))
		s.expect(time.Second, weighted, map[string]int{"a": 9, "b": 3})

		require.NoError(s, a.registration.Close(s.Context()))
		s.expect(time.Second, conn, map[string]int{"b": 12})
		require.NoError(s, b.registration.Close(s.Context()))
		s.expect(time.Second, conn, noServer)
	})
}

func TestAServiceConfigWithoutABalancerKeepsTheEarlierOne(t *testing.T) {
	const timeout = `{"methodConfig": [{"name": [{}], "timeout": "7s"}]}`
	withRegistry(t, func(s *registrySite) {
		s.serve("api/a", balance.Backend{Address: "a", Weight: 3}, nil)
		s.serve("api/b", balance.Backend{Address: "b"}, nil)

		conn := s.client(s.resolver(), "api", grpc.WithDefaultServiceConfig(timeout))
		s.expect(time.Second, conn, map[string]int{"a": 6, "b": 6})
		require.Equal(s, 7*time.Second, *conn.GetMethodConfig("/test/Name").Timeout, "the rest of the config applies")

		weighted := With(balance.Config{Policy: balance.WeightedRoundRobin})
		conn = s.client(s.resolver(), "api", weighted, grpc.WithDefaultServiceConfig("{}"))
		s.expect(time.Second, conn, map[string]int{"a": 9, "b": 3})

		for _, chosen := range []string{`{"loadBalancingPolicy": "pick_first"}`, `{"loadBalancingConfig": [{"pick_first": {}}]}`} {
			conn = s.client(s.resolver(), "api", grpc.WithDefaultServiceConfig(chosen))
			s.expect(time.Second, conn, map[string]int{"a": 12})
		}

		_, err := s.resolver().NewClient("api", plain, grpc.WithDefaultServiceConfig("{"))
		require.ErrorContains(s, err, "service config is invalid")
	})
}

func TestAClientKeepsExpiredServersOnlyWithAProbe(t *testing.T) {
	withRegistry(t, func(s *registrySite) {
		stopping := health.NewServer()
		s.serve("api/a", balance.Backend{Address: "a"}, nil)
		s.serve("api/b", balance.Backend{Address: "b"}, health.NewServer())
		s.serve("api/stopping", balance.Backend{Address: "stopping"}, stopping)
		dead := s.serve("api/dead", balance.Backend{Address: "dead"}, nil)
		r := s.resolver()
		without := s.client(r, "api")
		r.Probe = HealthProbe(plain, s.dialer())
		conn := s.client(r, "api")

		for _, host := range []string{"a", "b", "stopping", "dead"} {
			s.network.Isolate(host)
		}
		s.expect(5*time.Second, without, noServer)
		s.expect(0, conn, map[string]int{"a": 3, "b": 3, "stopping": 3, "dead": 3})
		stopping.Shutdown()
		dead.Stop()
		s.expect(2*time.Second, conn, map[string]int{"a": 6, "b": 6})
		require.Equal(s, codes.Unavailable, status.Code(r.Probe(s.Context(), balance.Backend{Address: "dead"})))
		s.expect(30*time.Second, conn, noServer)
		s.network.Rejoin("a")
		s.expect(20*time.Second, conn, map[string]int{"a": 12})
	})
}

func TestAClientOutlivesItsRegistry(t *testing.T) {
	withRegistry(t, func(s *registrySite) {
		s.serve("api/a", balance.Backend{Address: "a"}, nil)
		store := s.dial("client")
		r := Resolver{Store: kvclient.New(store), Logger: quiet}
		conn := s.client(r, "api")
		s.expect(time.Second, conn, map[string]int{"a": 12})

		require.NoError(s, store.Close())
		s.network.Isolate("a")                             // so that the hour is cheap
		s.expect(time.Hour, conn, map[string]int{"a": 12}) // longer than gRPC's idle timeout
		err := s.client(r, "api").Invoke(s.Context(), "/test/Name", wrapperspb.String(""), new(wrapperspb.StringValue))
		require.ErrorContains(s, err, "closed")
	})
}

func TestAClientStartsWhileItsRegistryIsDown(t *testing.T) {
	withRegistry(t, func(s *registrySite) {
		s.serve("api/a", balance.Backend{Address: "a"}, nil)
		r := s.resolver()
		s.network.Isolate("client")
		conn := s.client(r, "api")
		call := func(options ...grpc.CallOption) error {
			ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
			defer cancel()
			return conn.Invoke(ctx, "/test/Name", wrapperspb.String(""), new(wrapperspb.StringValue), options...)
		}
		err := call()
		require.Equal(s, codes.Unavailable, status.Code(err))
		require.ErrorContains(s, err, `the registry has not listed the servers under "api/"`)

		time.AfterFunc(time.Second, func() { s.network.Rejoin("client") })
		require.NoError(s, call(grpc.WaitForReady(true)))
		s.expect(0, conn, map[string]int{"a": 12})
	})
}

// resolverResults has what a resolver passes to its client: a state or an error.
type resolverResults struct {
	resolver.ClientConn
	results chan any
}

func (c resolverResults) UpdateState(state resolver.State) error {
	c.results <- state
	return nil
}

func (c resolverResults) ReportError(err error) { c.results <- err.Error() }

// After an empty state, a few first calls would fail with "no children to pick from".
func TestAnUnknownServiceYieldsOnlyItsError(t *testing.T) {
	withRegistry(t, func(s *registrySite) {
		conn := resolverResults{results: make(chan any, 10)}
		following, err := s.resolver().Build(resolver.Target{URL: url.URL{Path: "/api"}}, conn, resolver.BuildOptions{})
		require.NoError(s, err)
		defer following.Close()
		require.Equal(s, `no server is registered under "api/"`, <-conn.results)
		time.Sleep(2 * firstListTimeout)
		require.Empty(s, conn.results)
	})
}

func TestMistakesWithAResolver(t *testing.T) {
	_, err := Resolver{}.NewClient("api", plain)
	require.ErrorContains(t, err, "Resolver.Store is nil")
	withRegistry(t, func(s *registrySite) {
		for _, service := range []string{"", "/", "tenet:///api"} {
			_, err := s.resolver().NewClient(service, plain)
			require.ErrorContains(s, err, `expected a name such as "api"`)
		}
		conn, err := grpc.NewClient("tenet://api", plain, grpc.WithResolvers(s.resolver()))
		require.NoError(s, err)
		defer func() { _ = conn.Close() }()
		err = conn.Invoke(s.Context(), "/test/Name", wrapperspb.String(""), new(wrapperspb.StringValue))
		require.ErrorContains(s, err, `"tenet:///api"`)
	})
}
