//go:build unix

package balance

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
)

// A fault is how a request fails, in each protocol.
type fault struct {
	status int // 0 breaks the connection
	err    error
}

var (
	notFound    = &fault{http.StatusNotFound, status.Error(codes.NotFound, "planned")}
	shedding    = &fault{http.StatusTooManyRequests, status.Error(codes.ResourceExhausted, "planned")}
	serverError = &fault{http.StatusInternalServerError, status.Error(codes.Internal, "planned")}
	plainError  = &fault{0, errors.New("planned")}
)

// A behavior returns the latency and the fault of a request. The time counts
// from the backend's start. A nil behavior refuses connections.
type behavior func(now time.Duration, random *rand.Rand) (time.Duration, *fault)

var badBackends = []struct {
	name     string
	behavior behavior
}{
	{"none", slowerBy(1)},
	{"404", quick(notFound)},
	{"429", quick(shedding)},
	{"500", quick(serverError)},
	{"error", quick(plainError)},
	{"refuses", nil},
	{"hangs", slowerBy(1e6)},
	{"slow", slowerBy(15)},
	{"half", failsHalf},
	{"flaps", flaps},
}

func slowerBy(factor float64) behavior {
	return func(_ time.Duration, random *rand.Rand) (time.Duration, *fault) {
		return time.Duration(factor * math.Exp(random.NormFloat64()/2) * float64(50*time.Millisecond)), nil
	}
}

func quick(f *fault) behavior {
	return func(time.Duration, *rand.Rand) (time.Duration, *fault) { return time.Millisecond, f }
}

func failsHalf(_ time.Duration, random *rand.Rand) (time.Duration, *fault) {
	if random.IntN(2) == 0 {
		return time.Millisecond, serverError
	}
	return 5 * time.Millisecond, nil
}

func flaps(now time.Duration, random *rand.Rand) (time.Duration, *fault) {
	if now/time.Second%2 == 1 {
		return time.Millisecond, serverError
	}
	return slowerBy(1)(now, random)
}

// A handler waits as its backend does, and returns the fault, if any.
type handler func(context.Context) *fault

func newHandler(b behavior, number uint64) handler {
	var mu sync.Mutex
	start := time.Now()
	random := rand.New(rand.NewPCG(*seed, number))
	return func(ctx context.Context) *fault {
		mu.Lock()
		took, f := b(time.Since(start), random)
		mu.Unlock()
		select {
		case <-time.After(took):
			return f
		case <-ctx.Done():
			return serverError
		}
	}
}

// A server serves a listener until the test ends.
type server func(*testing.T, net.Listener, handler)

func serveHTTP(t *testing.T, listener net.Listener, handle handler) {
	s := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		f := handle(r.Context())
		if f == nil {
			return
		}
		if f.status == 0 {
			panic(http.ErrAbortHandler)
		}
		w.WriteHeader(f.status)
	})}
	go func() { _ = s.Serve(listener) }()
	t.Cleanup(func() { _ = s.Close() })
}

func serveGRPC(t *testing.T, listener net.Listener, handle handler) {
	s := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		if f := handle(stream.Context()); f != nil {
			return f.err
		}
		return stream.SendMsg(&emptypb.Empty{})
	}))
	go func() { _ = s.Serve(listener) }()
	t.Cleanup(s.Stop)
}

// startBackends starts nine healthy backends and a bad one, and returns their
// addresses.
func startBackends(t *testing.T, serve server, bad behavior) (addresses []string) {
	for i := range uint64(10) {
		b := slowerBy(1)
		if i == 3 {
			b = bad
		}
		if b == nil {
			addresses = append(addresses, refusingAddress(t))
			continue
		}
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		serve(t, listener, newHandler(b, i))
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses
}

// refusingAddress binds a port without listening. A port that was merely closed
// could go to another server.
func refusingAddress(t *testing.T) string {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, syscall.Close(fd)) })
	require.NoError(t, syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	bound, err := syscall.Getsockname(fd)
	require.NoError(t, err)
	return fmt.Sprint("127.0.0.1:", bound.(*syscall.SockaddrInet4).Port)
}
