package grpcbalance

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/tenet-go/tenet/balance"
)

// fleet is a real client and any real servers, for tests in virtual time.
type fleet struct {
	t         *testing.T
	listeners sync.Map // by address
	conn      *grpc.ClientConn
	received  atomic.Int64
}

func newFleet(t *testing.T) *fleet { return &fleet{t: t} }

func (f *fleet) start(address string, handle func(context.Context) error) *grpc.Server {
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		f.received.Add(1)
		if err := handle(stream.Context()); err != nil {
			return err
		}
		return stream.SendMsg(&emptypb.Empty{})
	}))
	listener := bufconn.Listen(1 << 14)
	f.listeners.Store(address, listener)
	go func() { _ = server.Serve(listener) }()
	f.t.Cleanup(server.Stop)
	return server
}

func (f *fleet) dial(ctx context.Context, address string) (net.Conn, error) {
	listener, found := f.listeners.Load(address)
	if !found {
		return nil, syscall.ECONNREFUSED
	}
	return listener.(*bufconn.Listener).DialContext(ctx)
}

func (f *fleet) connect(options []grpc.DialOption, addresses ...string) {
	var state resolver.State
	for _, b := range balance.Backends(addresses...) {
		state.Endpoints = append(state.Endpoints, Endpoint(b))
	}
	names := manual.NewBuilderWithScheme("fleet")
	names.InitialState(state)
	conn, err := grpc.NewClient("fleet:///", append(options, plain, grpc.WithResolvers(names), grpc.WithContextDialer(f.dial))...)
	require.NoError(f.t, err)
	f.t.Cleanup(func() { require.NoError(f.t, conn.Close()) })
	conn.Connect()
	synctest.Wait()
	f.conn = conn
}

func (f *fleet) call(ctx context.Context) error {
	return f.conn.Invoke(ctx, "/test/Call", &emptypb.Empty{}, &emptypb.Empty{})
}

func takes(d time.Duration) func(context.Context) error {
	return func(context.Context) error {
		time.Sleep(d)
		return nil
	}
}

// The resolver is not told, and the servers stop at the instant of a call.
func TestServersThatStopInOrderCostNoCall(t *testing.T) {
	for policy := range balance.Maglev + 1 {
		synctest.Test(t, func(t *testing.T) {
			f, work := newFleet(t), takes(30*time.Millisecond)
			a, b := f.start("a", work), f.start("b", work)
			f.start("c", work)
			f.connect([]grpc.DialOption{With(balance.Config{Policy: policy})}, "a", "b", "c")
			var all sync.WaitGroup
			const calls = 60
			for i := range calls {
				all.Go(func() { assert.NoError(t, f.call(t.Context()), policy) })
				switch i {
				case 20:
					all.Go(a.GracefulStop)
				case 40:
					all.Go(b.GracefulStop)
				}
				time.Sleep(5 * time.Millisecond)
			}
			all.Wait()
			require.EqualValues(t, calls, f.received.Load(), "no call is repeated")
		})
	}
}

// withRetries is the service config of the manual.
const withRetries = `{
  "loadBalancingConfig": [{"tenet": {"policy": "peak-ewma"}}],
  "methodConfig": [{"name": [{}], "retryPolicy": {"maxAttempts": 2, "retryableStatusCodes": ["UNAVAILABLE"],
    "initialBackoff": "0.001s", "maxBackoff": "0.001s", "backoffMultiplier": 1}}],
  "retryThrottling": {"maxTokens": 100, "tokenRatio": 0.2}
}`

// The bad server looks best, so a retry would return to it if it did not sit out.
func TestOnlyARetryPolicyRepeatsACall(t *testing.T) {
	run := func(option grpc.DialOption) (failed, repeated int) {
		synctest.Test(t, func(t *testing.T) {
			f := newFleet(t)
			var isBroken atomic.Bool
			f.start("a", func(context.Context) error {
				time.Sleep(time.Millisecond)
				if isBroken.Load() {
					return status.Error(codes.Unavailable, "planned")
				}
				return nil
			})
			f.start("b", takes(50*time.Millisecond))
			f.start("c", takes(50*time.Millisecond))
			f.connect([]grpc.DialOption{option}, "a", "b", "c")
			const calls = 60
			for i := range calls {
				isBroken.Store(i >= 20)
				if f.call(t.Context()) != nil {
					failed++
				}
			}
			repeated = int(f.received.Load()) - calls
		})
		return failed, repeated
	}
	failed, repeated := run(With(balance.Config{Policy: balance.PeakEWMA}))
	require.Equal(t, 5, failed)
	require.Zero(t, repeated)
	failed, repeated = run(grpc.WithDefaultServiceConfig(withRetries))
	require.Zero(t, failed)
	require.Equal(t, 5, repeated)
}

// https://github.com/grpc/grpc-java/issues/12237: with a fixed number of callers and
// long timeouts, all callers end up waiting for the one server that hangs.
func TestReportOneHangingServerStopsAllCallers(t *testing.T) {
	stuckCallers := func(policy balance.Policy) int {
		var stuck atomic.Int64
		synctest.Test(t, func(t *testing.T) {
			f := newFleet(t)
			f.start("a", func(ctx context.Context) error {
				stuck.Add(1)
				<-ctx.Done()
				return ctx.Err()
			})
			f.start("b", takes(500*time.Millisecond))
			f.connect([]grpc.DialOption{With(balance.Config{Policy: policy})}, "a", "b")
			ctx, cancel := context.WithCancel(t.Context())
			var callers sync.WaitGroup
			for range 10 {
				callers.Go(func() {
					for ctx.Err() == nil {
						_ = f.call(ctx) // only the cancellation fails it
					}
				})
			}
			time.Sleep(30*time.Second + time.Millisecond)
			cancel()
			callers.Wait()
			time.Sleep(time.Second) // the last calls at b end
		})
		return int(stuck.Load())
	}
	require.Equal(t, 10, stuckCallers(balance.RoundRobin), "the report's result")
	for _, policy := range []balance.Policy{balance.LeastRequests, balance.PowerOfTwo, balance.PeakEWMA} {
		require.LessOrEqual(t, stuckCallers(policy), 6, policy)
	}
}
