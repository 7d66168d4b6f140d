package grpcbalance

import (
	"context"
	"math"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/tenet-go/tenet/balance"
)

var plain = grpc.WithTransportCredentials(insecure.NewCredentials())

// cluster is a real client and the real servers a, b and c, in virtual time.
type cluster struct {
	*grpc.ClientConn
	resolver *manual.Resolver
	servers  map[string]*grpc.Server
}

// serve answers with its name. Server a does what the request says instead.
func serve(name string) grpc.StreamHandler {
	return func(_ any, stream grpc.ServerStream) error {
		var request wrapperspb.StringValue
		if err := stream.RecvMsg(&request); err != nil {
			return err
		}
		switch name + " " + request.Value {
		case "a fails":
			return status.Error(codes.Unavailable, "planned")
		case "a finds nothing":
			return status.Error(codes.NotFound, "planned")
		case "a hangs":
			<-stream.Context().Done()
			return status.FromContextError(stream.Context().Err()).Err()
		}
		return stream.SendMsg(wrapperspb.String(name))
	}
}

func run(t *testing.T, config balance.Config, test func(*testing.T, *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{resolver: manual.NewBuilderWithScheme("test"), servers: map[string]*grpc.Server{}}
		listeners := map[string]*bufconn.Listener{}
		for _, name := range []string{"a", "b", "c"} {
			listener, server := bufconn.Listen(1<<16), grpc.NewServer(grpc.UnknownServiceHandler(serve(name)))
			listeners[name], c.servers[name] = listener, server
			go func() { _ = server.Serve(listener) }()
			t.Cleanup(server.Stop)
		}
		var err error
		c.ClientConn, err = grpc.NewClient("test:///", plain, With(config), grpc.WithResolvers(c.resolver),
			grpc.WithContextDialer(func(ctx context.Context, name string) (net.Conn, error) { return listeners[name].DialContext(ctx) }))
		require.NoError(t, err)
		defer func() { require.NoError(t, c.Close()) }()
		c.Connect()
		c.resolve(balance.Backends("a", "b", "c")...)
		test(t, c)
	})
}

func (c *cluster) resolve(backends ...balance.Backend) {
	var state resolver.State
	for _, b := range backends {
		state.Endpoints = append(state.Endpoints, Endpoint(b))
	}
	c.resolver.UpdateState(state)
	synctest.Wait()
}

type counts = map[string]int

// call counts servers and error codes. It cancels a call after a second.
func (c *cluster) call(ctx context.Context, n int, request string) counts {
	seen := counts{}
	for range n {
		ctx, cancel := context.WithCancel(ctx)
		time.AfterFunc(time.Second, cancel)
		var answer wrapperspb.StringValue
		if err := c.Invoke(ctx, "/test/Call", wrapperspb.String(request), &answer); err != nil {
			answer.Value = status.Code(err).String()
		}
		seen[answer.Value]++
	}
	return seen
}

func TestOnlyFailuresEject(t *testing.T) {
	run(t, balance.Config{Policy: balance.LeastRequests}, func(t *testing.T, c *cluster) {
		require.Equal(t, counts{"NotFound": 10, "b": 10, "c": 10}, c.call(t.Context(), 30, "finds nothing"))
		require.Equal(t, counts{"Canceled": 10, "b": 10, "c": 10}, c.call(t.Context(), 30, "hangs"), "canceled calls do not stay open")
		late, cancel := context.WithTimeout(t.Context(), 0)
		defer cancel()
		require.Equal(t, counts{"DeadlineExceeded": 30}, c.call(late, 30, ""))
		require.Equal(t, 5, c.call(t.Context(), 60, "fails")["Unavailable"])
		c.resolve(balance.Backends("a", "b")...)
		require.Equal(t, counts{"b": 10}, c.call(t.Context(), 10, ""), "the ejection outlives the picker")
		time.Sleep(10 * time.Second)
		require.Equal(t, counts{"a": 5, "b": 5}, c.call(t.Context(), 10, ""))
	})
}

func TestACallThatCannotBeEncodedEjectsNoServer(t *testing.T) {
	run(t, balance.Config{Policy: balance.RoundRobin}, func(t *testing.T, c *cluster) {
		require.Equal(t, counts{"Internal": 30}, c.call(t.Context(), 30, "\xff"))
		require.Equal(t, counts{"a": 10, "b": 10, "c": 10}, c.call(t.Context(), 30, ""))
	})
}

func TestWeightsZonesAndLostConnections(t *testing.T) {
	run(t, balance.Config{Policy: balance.WeightedRoundRobin, Zone: "here"}, func(t *testing.T, c *cluster) {
		c.resolve(balance.Backend{Address: "a", Weight: 3, Zone: "here"}, balance.Backend{Address: "b", Zone: "here"}, balance.Backend{Address: "c"})
		require.Equal(t, counts{"a": 15, "b": 5}, c.call(t.Context(), 20, ""))
		c.servers["a"].Stop()
		synctest.Wait()
		require.Equal(t, counts{"b": 10, "c": 10}, c.call(t.Context(), 20, ""))
		c.resolve(balance.Backends("a")...)
		require.Equal(t, counts{"Unavailable": 1}, c.call(t.Context(), 1, ""))
		c.resolve()
		require.Equal(t, counts{"Unavailable": 1}, c.call(t.Context(), 1, ""))
	})
}

func TestKeysGoWhereAPoolSendsThem(t *testing.T) {
	run(t, balance.Config{Policy: balance.Maglev}, func(t *testing.T, c *cluster) {
		pool := balance.New(balance.Backends("a", "b", "c"), balance.Maglev)
		for _, key := range "0123456789" {
			b, _ := pool.PickKey(string(key))
			require.Equal(t, counts{b.Address: 3}, c.call(balance.WithKey(t.Context(), string(key)), 3, ""))
		}
	})
}

func TestServiceConfig(t *testing.T) {
	c, err := builder{}.ParseConfig([]byte(`{"policy": "peak-ewma", "slowStart": "30s", "later": {"a": [1]}, "ejectAfter": 3}`))
	require.NoError(t, err)
	require.Equal(t, balance.Config{Policy: balance.PeakEWMA, SlowStart: 30 * time.Second, EjectAfter: 3}, c.(config).Config)
	for text, message := range map[string]string{
		`{"policy": "fast"}`: "expected one of round-robin", `{"ejectAfter": "3"}`: "cannot unmarshal", `{"decay": "1"}`: "missing unit",
	} {
		_, err := builder{}.ParseConfig([]byte(text))
		require.ErrorContains(t, err, message)
	}
	for _, factor := range []float64{0.5, math.NaN()} {
		_, err = grpc.NewClient("passthrough:///a", plain, With(balance.Config{LoadFactor: factor}))
		require.ErrorContains(t, err, "LoadFactor")
	}
}
