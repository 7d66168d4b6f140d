//go:build extended

package grpcbalance

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/balance"
)

// This file runs every policy against every kind of bad backend, in virtual time.
// It covers HTTP too, so that both adapters meet the same backends.

// A fault is how a request fails, in each protocol.
type fault struct {
	status int // 0 breaks the connection
	err    error
}

var (
	notFound    = &fault{http.StatusNotFound, status.Error(codes.NotFound, "planned")}
	shedding    = &fault{http.StatusTooManyRequests, status.Error(codes.ResourceExhausted, "planned")}
	serverError = &fault{http.StatusInternalServerError, status.Error(codes.Internal, "planned")}
	plainError  = &fault{0, errors.New("the database refuses the connection")}
	gaveUp      = &fault{499, context.Canceled}
)

// A behavior returns the latency and the fault of a request. The time counts
// from the start of the test. A nil behavior refuses connections.
type behavior func(now time.Duration, random *rand.Rand) (time.Duration, *fault)

func healthy(_ time.Duration, random *rand.Rand) (time.Duration, *fault) {
	return time.Duration(math.Exp(random.NormFloat64()/2) * float64(50*time.Millisecond)), nil
}

func quick(f *fault) behavior {
	return func(time.Duration, *rand.Rand) (time.Duration, *fault) { return time.Millisecond, f }
}

func slowerBy(factor time.Duration) behavior {
	return func(now time.Duration, random *rand.Rand) (time.Duration, *fault) {
		took, _ := healthy(now, random)
		return factor * took, nil
	}
}

// failsHalf is also quick when it succeeds, which makes it the most attractive.
func failsHalf(f *fault) behavior {
	return func(_ time.Duration, random *rand.Rand) (time.Duration, *fault) {
		if random.IntN(2) == 0 {
			return time.Millisecond, f
		}
		return 5 * time.Millisecond, nil
	}
}

// flaps is up and down in turn, each time for up to 3 s. With a fixed period, the
// result depends on that period: see TestABackendThatFlapsWithAFixedPeriod.
func flaps(f *fault, pattern uint64) behavior {
	return func(now time.Duration, random *rand.Rand) (time.Duration, *fault) {
		lengths := rand.New(rand.NewPCG(pattern, 2))
		phases := 0
		for end := time.Duration(0); end <= now; phases++ {
			end += time.Duration(lengths.Int64N(int64(3 * time.Second)))
		}
		if phases%2 == 0 {
			return time.Millisecond, f
		}
		return healthy(now, random)
	}
}

// badBackends has the runs of each kind, whose failed calls are added. When a
// flapping backend is ejected is a matter of chance, so that kind has several.
var badBackends = map[string][]behavior{
	"404":         {quick(notFound)},
	"429":         {quick(shedding)},
	"500":         {quick(serverError)},
	"plain error": {quick(plainError)},
	"canceled":    {quick(gaveUp)},
	"refuses":     {nil},
	"hangs":       {slowerBy(1e6)},
	"slow":        {slowerBy(15)},
	"half 429":    {failsHalf(shedding)},
	"half 500":    {failsHalf(serverError)},
	"flaps 429":   {flaps(shedding, 0)},
	"flaps 500":   {flaps(serverError, 0), flaps(serverError, 1), flaps(serverError, 2), flaps(serverError, 3)},
}

// simulated is a backend with a behavior.
type simulated struct {
	behavior behavior
	start    time.Time
	mu       sync.Mutex
	random   *rand.Rand
}

func (s *simulated) handle(ctx context.Context) (*fault, error) {
	s.mu.Lock()
	took, f := s.behavior(time.Since(s.start), s.random)
	s.mu.Unlock()
	select {
	case <-time.After(took):
		return f, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// tenBackends returns nine healthy backends and a bad one, by address.
func tenBackends(bad behavior) (all map[string]*simulated, addresses []string) {
	all = map[string]*simulated{}
	for i := range uint64(10) {
		address := fmt.Sprint("backend-", i)
		all[address] = &simulated{behavior: healthy, start: time.Now(), random: rand.New(rand.NewPCG(1, i))}
		addresses = append(addresses, address)
	}
	all["backend-3"].behavior = bad
	return all, addresses
}

// A protocol returns a function that makes one call, and reports its success.
type protocol func(t *testing.T, c balance.Config, bad behavior) func(context.Context) bool

func overGRPC(t *testing.T, c balance.Config, bad behavior) func(context.Context) bool {
	backends, addresses := tenBackends(bad)
	f := newFleet(t)
	for address, b := range backends {
		if b.behavior == nil {
			continue
		}
		f.start(address, func(ctx context.Context) error {
			failure, err := b.handle(ctx)
			if failure != nil {
				return failure.err
			}
			return err
		})
	}
	f.connect([]grpc.DialOption{With(c)}, addresses...)
	return func(ctx context.Context) bool { return f.call(ctx) == nil }
}

type simulatedHTTP map[string]*simulated

func (all simulatedHTTP) RoundTrip(req *http.Request) (*http.Response, error) {
	b := all[req.URL.Host]
	if b.behavior == nil {
		return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	}
	f, err := b.handle(req.Context())
	switch {
	case err != nil:
		return nil, err
	case f == nil:
		return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
	case f.status == 0:
		return nil, f.err
	}
	return &http.Response{StatusCode: f.status, Body: http.NoBody}, nil
}

func overHTTP(t *testing.T, c balance.Config, bad behavior) func(context.Context) bool {
	backends, addresses := tenBackends(bad)
	pool, err := balance.NewWithConfig(balance.Backends(addresses...), c)
	require.NoError(t, err)
	transport := &balance.Transport{Pool: pool, Base: simulatedHTTP(backends), Proxy: http.ProxyURL(nil)}
	req, err := http.NewRequest(http.MethodPost, "http://service.invalid/", http.NoBody)
	require.NoError(t, err)
	return func(ctx context.Context) bool {
		resp, err := transport.RoundTrip(req.WithContext(ctx))
		return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
	}
}

const callsPerRun = 1000

// failedCalls makes calls at a fixed rate, each with its own key and a deadline
// of one second.
func failedCalls(t *testing.T, over protocol, c balance.Config, bad behavior, interval time.Duration) int {
	var failed atomic.Int64
	synctest.Test(t, func(t *testing.T) {
		call := over(t, c, bad)
		var calls sync.WaitGroup
		for i := range callsPerRun {
			calls.Go(func() {
				ctx, cancel := context.WithTimeout(balance.WithKey(t.Context(), strconv.Itoa(i)), time.Second)
				defer cancel()
				if !call(ctx) {
					failed.Add(1)
				}
			})
			time.Sleep(interval)
		}
		calls.Wait()
	})
	return int(failed.Load())
}

func TestNoPolicyFailsMoreCallsThanRoundRobin(t *testing.T) {
	for _, setup := range []struct {
		name       string
		over       protocol
		interval   time.Duration
		ejectAfter int
	}{
		{"gRPC", overGRPC, 20 * time.Millisecond, 0},
		{"HTTP", overHTTP, 20 * time.Millisecond, 0},
		{"HTTP, idle", overHTTP, 200 * time.Millisecond, 0},
		{"HTTP, busy", overHTTP, 2 * time.Millisecond, 0},
		{"HTTP, no ejection", overHTTP, 20 * time.Millisecond, -1},
	} {
		for kind, runs := range badBackends {
			t.Run(setup.name+"/"+kind, func(t *testing.T) {
				failed := map[balance.Policy]int{}
				for policy := range balance.Maglev + 1 {
					c := balance.Config{Policy: policy, EjectAfter: setup.ejectAfter, Seed: 1}
					for _, bad := range runs {
						failed[policy] += failedCalls(t, setup.over, c, bad, setup.interval)
					}
				}
				t.Log(failed)
				for policy, n := range failed {
					require.LessOrEqual(t, n, allowedFailures(policy, failed[balance.RoundRobin], len(runs)), "%v: %v", policy, failed)
					if kind == "refuses" && policy != balance.Rendezvous && policy != balance.Maglev {
						require.Zero(t, n, policy)
					}
				}
			})
		}
	}
}

// Ejection takes five failures in a row. A policy that spares a failing backend
// needs longer for them, and so may not eject one that round robin just does.
// bench/balance/README.md states that loss.
func TestABackendThatFlapsWithAFixedPeriod(t *testing.T) {
	failed := func(policy balance.Policy, phase time.Duration) int {
		bad := func(now time.Duration, random *rand.Rand) (time.Duration, *fault) {
			if now/phase%2 == 1 {
				return time.Millisecond, serverError
			}
			return healthy(now, random)
		}
		return failedCalls(t, overHTTP, balance.Config{Policy: policy, Seed: 1}, bad, 20*time.Millisecond)
	}
	require.InDelta(t, 10, failed(balance.RoundRobin, time.Second), 2)
	require.InDelta(t, 32, failed(balance.PowerOfTwo, time.Second), 2)
	require.InDelta(t, 60, failed(balance.RoundRobin, time.Second/2), 2)
	require.InDelta(t, 34, failed(balance.PowerOfTwo, time.Second/2), 2)

	const runs = 8
	total := func(policy balance.Policy) (sum int) {
		for i := range time.Duration(runs) {
			sum += failed(policy, (i+1)*250*time.Millisecond)
		}
		return sum
	}
	roundRobin := total(balance.RoundRobin)
	for _, policy := range []balance.Policy{balance.LeastRequests, balance.PowerOfTwo, balance.PeakEWMA, balance.BoundedHash} {
		sum := total(policy)
		t.Log(policy, sum, "against", roundRobin)
		require.LessOrEqual(t, sum, allowedFailures(policy, roundRobin, runs), policy)
	}
}

// allowedFailures adds noise to the failed calls of round robin: one standard
// deviation of a count, and the few errors by which a bad backend shows itself.
func allowedFailures(policy balance.Policy, roundRobin, runs int) int {
	if policy == balance.Rendezvous || policy == balance.Maglev {
		// They do not adapt or retry, so the bad backend may lose all of its keys.
		roundRobin = runs * callsPerRun / 10
	}
	deviation := math.Sqrt(float64(roundRobin))
	if policy.Keyed() { // a backend's part of the keys is random too
		deviation *= 3
	}
	return roundRobin + int(deviation) + 5*runs
}
