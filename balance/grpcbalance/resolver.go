package grpcbalance

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/balancer/base"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/discovery"
)

// Resolver finds the servers of a service in a registry of package [discovery].
// The servers of the service "api" are the [balance.Backend] values under the
// prefix "api/". While the store is unreachable, a client keeps its servers. A new
// client waits 5 s for the store. Then its calls fail with Unavailable until the
// store responds, unless they have grpc.WaitForReady.
//
// Use [Resolver.NewClient]. A Resolver is also a [resolver.Builder] for targets
// such as "tenet:///api".
type Resolver struct {
	// Store is the registry. It must stay open as long as its clients.
	Store kv.Source
	// Probe, if set, keeps expired servers in use while they respond, until their
	// grace is over. See [HealthProbe] and [discovery.RegisterWithGrace].
	Probe discovery.Probe
	// Logger receives the errors of [discovery.FollowBackends] as warnings. Nil
	// means slog.Default().
	Logger *slog.Logger
}

// NewClient is grpc.NewClient for the servers of a service. It balances by round
// robin, unless the options have [With], or a default service config that selects
// a balancer. With TLS, the certificates of the servers must be valid for the
// service's name, or for that of grpc.WithAuthority.
func (r Resolver) NewClient(service string, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	// gRPC would report a mistake only at the first call.
	if err := r.check(service); err != nil {
		return nil, err
	}
	defaults := []grpc.DialOption{
		grpc.WithResolvers(r),
		With(balance.Config{}),
		// An idle client forgets its servers, and the store may be down at its next call.
		grpc.WithIdleTimeout(0),
	}
	target := url.URL{Scheme: r.Scheme(), Path: "/" + service}
	return grpc.NewClient(target.String(), keepBalancer(append(defaults, options...))...)
}

func (r Resolver) check(service string) error {
	if r.Store == nil {
		return errors.New("grpcbalance: Resolver.Store is nil, expected the store in which the servers register")
	}
	if strings.Trim(service, "/") == "" || strings.Contains(service, "://") {
		return fmt.Errorf(`grpcbalance: the service is %.100q, expected a name such as "api", whose target is "tenet:///api"`, service)
	}
	return nil
}

// Scheme returns [Name].
func (Resolver) Scheme() string { return Name }

// Build implements [resolver.Builder].
func (r Resolver) Build(target resolver.Target, conn resolver.ClientConn, _ resolver.BuildOptions) (resolver.Resolver, error) {
	service := target.Endpoint()
	if err := r.check(service); err != nil {
		return nil, err
	}
	// The slash keeps the servers of "api2" out of "api".
	prefix := strings.TrimSuffix(service, "/") + "/"
	ctx, cancel := context.WithCancel(context.Background())
	f := follower{cancel: cancel, stopped: make(chan struct{})}
	go func() {
		defer close(f.stopped)
		r.follow(ctx, prefix, conn)
	}()
	return f, nil
}

// follow passes the servers under a prefix to a client, until ctx is done.
func (r Resolver) follow(ctx context.Context, prefix string, conn resolver.ClientConn) {
	endWait := r.reportSilence(prefix, conn)
	defer endWait()
	var last error
	hadServers := false
	for backends, err := range discovery.FollowBackends(ctx, r.Store, prefix, r.Probe) {
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			last = err
			r.logger().Warn("grpcbalance: problem with the registry", "error", err)
			continue
		}
		endWait()
		hasServers := len(backends) > 0
		// An empty state fails the waiting calls at once, and without the cause below.
		if hasServers || hadServers {
			_ = conn.UpdateState(stateOf(backends)) // an error asks to resolve again, and every change arrives anyway
		}
		hadServers = hasServers
		if !hasServers {
			conn.ReportError(fmt.Errorf("no server is registered under %.100q", prefix))
		}
	}
	// The store has closed. A client without servers would otherwise wait for good.
	conn.ReportError(last)
}

func stateOf(backends []balance.Backend) (state resolver.State) {
	for _, b := range backends {
		state.Endpoints = append(state.Endpoints, Endpoint(b))
	}
	return state
}

// firstListTimeout leaves time for an election in the store, and for a probe.
const firstListTimeout = 5 * time.Second

// reportSilence reports an error after firstListTimeout, unless endWait is called
// first. A client of an unreachable store retries without an error, so calls would
// only time out, with no cause.
func (r Resolver) reportSilence(prefix string, conn resolver.ClientConn) (endWait func()) {
	reported := make(chan struct{})
	timer := time.AfterFunc(firstListTimeout, func() {
		defer close(reported)
		err := fmt.Errorf("the registry has not listed the servers under %.100q within %v: check that it is running and reachable",
			prefix, firstListTimeout)
		r.logger().Warn("grpcbalance: problem with the registry", "error", err)
		conn.ReportError(err)
	})
	return sync.OnceFunc(func() {
		if !timer.Stop() {
			<-reported // or the error could replace a later result
		}
	})
}

func (r Resolver) logger() *slog.Logger {
	if r.Logger == nil {
		return slog.Default()
	}
	return r.Logger
}

// ResolverError makes err the error of calls if there are no endpoints.
// endpointsharding would report only "no children to pick from".
func (a *adapter) ResolverError(err error) {
	a.Balancer.ResolverError(err)
	for _, b := range a.pool.Load().Status() {
		if !b.Removed {
			return
		}
	}
	a.ClientConn.UpdateState(balancer.State{ConnectivityState: connectivity.TransientFailure, Picker: base.NewErrPicker(err)})
}

// follower is the resolver of one client.
type follower struct {
	cancel  context.CancelFunc
	stopped chan struct{}
}

// ResolveNow has nothing to do, because the store is watched.
func (follower) ResolveNow(resolver.ResolveNowOptions) {}

func (f follower) Close() {
	f.cancel()
	<-f.stopped
}

// HealthProbe returns a probe that connects to a server with the given options, and
// calls gRPC's standard health check. The server passes if it is SERVING, or if it
// responds that it has no health service. With TLS, add grpc.WithAuthority if its
// certificate is for the service's name.
func HealthProbe(options ...grpc.DialOption) discovery.Probe {
	return func(ctx context.Context, b balance.Backend) error {
		conn, err := grpc.NewClient("passthrough:///"+b.Address, options...)
		if err != nil {
			return err
		}
		defer func() { _ = conn.Close() }()
		response, err := grpc_health_v1.NewHealthClient(conn).Check(ctx, &grpc_health_v1.HealthCheckRequest{})
		if status.Code(err) == codes.Unimplemented {
			return nil
		}
		if err != nil {
			return err
		}
		if response.GetStatus() != grpc_health_v1.HealthCheckResponse_SERVING {
			return fmt.Errorf("grpcbalance: %s is %v", b.Address, response.GetStatus())
		}
		return nil
	}
}
