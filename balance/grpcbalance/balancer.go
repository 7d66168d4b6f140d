// Package grpcbalance adapts package [balance] to gRPC clients, for
// applications.
//
//	conn, err := grpc.NewClient("dns:///users:443", credentials,
//		grpcbalance.With(balance.Config{Policy: balance.PeakEWMA}))
//
// Importing the package registers the balancer, so a service config can also
// select it. Its fields are those of [balance.Config]:
//
//	{"loadBalancingConfig": [{"tenet": {"policy": "peak-ewma", "slowStart": "30s"}}]}
//
// A backend is healthy while its connection is ready, which includes passing
// gRPC's health checks if they are enabled. The codes Unavailable,
// DeadlineExceeded, Internal and DataLoss count as backend failures. A call
// with any other error is declined (see [balance.ErrDeclined]). Set a request's
// key with [balance.WithKey].
//
// Retries are left to gRPC. It picks again for a call that no server has begun
// to process, and repeats other calls only if the service config has a
// retryPolicy. Config.RetryPercent has no effect.
//
// gRPC requires a balancer to ignore unknown fields in its service config, so a
// misspelled field only logs a warning.
package grpcbalance

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/balancer/endpointsharding"
	"google.golang.org/grpc/balancer/pickfirst"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/balance"
)

// Name is the name of the balancer in a service config.
const Name = "tenet"

func init() { balancer.Register(builder{}) }

type builder struct{}

func (builder) Name() string { return Name }

func (builder) Build(cc balancer.ClientConn, o balancer.BuildOptions) balancer.Balancer {
	a := &adapter{ClientConn: cc}
	a.pool.Store(balance.New(nil, a.config.Policy))
	a.Balancer = endpointsharding.NewBalancer(a, o, balancer.Get(pickfirst.Name).Build, endpointsharding.Options{})
	return a
}

// adapter sits between a channel and the gRPC balancer that maintains a
// connection to each endpoint. Its pool outlives the pickers, which preserves
// request counts and ejections.
type adapter struct {
	balancer.ClientConn
	balancer.Balancer
	config balance.Config
	pool   atomic.Pointer[balance.Pool]
}

func (a *adapter) UpdateClientConnState(s balancer.ClientConnState) error {
	if c, _ := s.BalancerConfig.(config); c.Config != a.config {
		pool, err := balance.NewWithConfig(nil, c.Config)
		if err != nil {
			return err
		}
		a.config = c.Config
		a.pool.Store(pool)
	}
	return a.Balancer.UpdateClientConnState(balancer.ClientConnState{ResolverState: pickfirst.EnableHealthListener(s.ResolverState)})
}

// UpdateState is called by endpointsharding, one call at a time.
func (a *adapter) UpdateState(s balancer.State) {
	p := picker{a.pool.Load(), map[string]balancer.Picker{}}
	var backends []balance.Backend
	for _, child := range endpointsharding.ChildStatesFromPicker(s.Picker) {
		b := backend(child.Endpoint)
		backends = append(backends, b)
		if child.State.ConnectivityState == connectivity.Ready {
			p.ready[b.Address] = child.State.Picker
		}
	}
	p.pool.Update(backends)
	for _, b := range backends {
		p.pool.SetHealthy(b.Address, p.ready[b.Address] != nil)
	}
	if len(p.ready) > 0 { // otherwise gRPC's picker waits, or reports the connection error
		s.Picker = p
	}
	a.ClientConn.UpdateState(s)
}

// backend identifies an endpoint as gRPC does: by its addresses in any order.
func backend(e resolver.Endpoint) balance.Backend {
	var addresses []string
	for _, a := range e.Addresses {
		addresses = append(addresses, a.Addr)
	}
	slices.Sort(addresses)
	b, _ := e.Attributes.Value(backendKey{}).(balance.Backend)
	b.Address = strings.Join(addresses, ",")
	return b
}

type picker struct {
	pool  *balance.Pool
	ready map[string]balancer.Picker
}

func (p picker) Pick(info balancer.PickInfo) (balancer.PickResult, error) {
	b, done := p.pool.Pick(info.Ctx)
	if b == nil || p.ready[b.Address] == nil { // the pool has changed, and a new picker will follow
		done(context.Canceled)
		return balancer.PickResult{}, balancer.ErrNoSubConnAvailable
	}
	result, err := p.ready[b.Address].Pick(info)
	if err != nil || info.Ctx.Err() != nil {
		done(context.Canceled)
		return result, err
	}
	inner := result.Done
	result.Done = func(d balancer.DoneInfo) {
		done(outcome(info.Ctx, d))
		if inner != nil {
			inner(d)
		}
	}
	return result, nil
}

// outcome returns the result of a call as it is reported to the pool.
func outcome(ctx context.Context, d balancer.DoneInfo) error {
	switch code := status.Code(d.Err); {
	case !d.BytesSent && code != codes.DeadlineExceeded:
		return context.Canceled
	case code == codes.OK:
		return nil
	case code == codes.Internal && !d.BytesReceived && isCallersFault(d.Err):
		return context.Canceled
	case code == codes.Canceled && ctx.Err() != nil: // otherwise it is the server's response
		return context.Canceled
	case code == codes.Unavailable, code == codes.DeadlineExceeded, code == codes.Internal, code == codes.DataLoss:
		return d.Err
	}
	return balance.ErrDeclined
}

// isCallersFault recognizes the errors with which grpc-go gives up a request that it cannot
// encode. It reports bytes as sent once the stream exists, and exports no such error.
func isCallersFault(err error) bool {
	message := status.Convert(err).Message()
	return strings.HasPrefix(message, "grpc: error while marshaling") || strings.HasPrefix(message, "grpc: error while compressing")
}
