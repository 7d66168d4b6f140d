//go:build unix

package balance

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance"
)

const (
	badCalls    = 1500
	badInterval = 10 * time.Millisecond
	badDeadline = time.Second
	rowsAtOnce  = 4 // more would make the machine's load a fault of its own
)

// A caller makes one call, and reports whether it has succeeded.
type caller func(context.Context) bool

// A contender is a balancer in front of the given addresses.
type contender struct {
	name    string
	connect func(t *testing.T, addresses []string) caller
}

func eachPolicy(connect func(balance.Policy) func(*testing.T, []string) caller) (all []contender) {
	for policy := range balance.Maglev + 1 {
		all = append(all, contender{"Tenet " + policy.String(), connect(policy)})
	}
	return all
}

var httpContenders = append(eachPolicy(func(p balance.Policy) func(*testing.T, []string) caller { return tenetHTTP(p, nil) }),
	contender{"Tenet peak-ewma, `RetryIdempotent`", tenetHTTP(balance.PeakEWMA, balance.RetryIdempotent)},
	contender{"HAProxy roundrobin", throughHAProxy("roundrobin")},
	contender{"HAProxy leastconn", throughHAProxy("leastconn")},
)

var grpcContenders = append(eachPolicy(tenetGRPC),
	contender{"grpc-go round_robin", plainGRPC("round_robin")},
	contender{"grpc-go least_request", plainGRPC("least_request_experimental")},
)

func TestBadHTTP(t *testing.T) { printBadTable(t, "HTTP", serveHTTP, httpContenders) }
func TestBadGRPC(t *testing.T) { printBadTable(t, "gRPC", serveGRPC, grpcContenders) }

// The harness must reach every backend, and see both successes and failures.
func TestContendersMeetTheBadBackend(t *testing.T) {
	check := func(serve server, c contender) {
		t.Run(c.name, func(t *testing.T) {
			call := c.connect(t, startBackends(t, serve, quick(notFound)))
			seen := map[bool]bool{}
			require.Eventually(t, func() bool {
				seen[call(t.Context())] = true
				return len(seen) == 2
			}, patience, time.Millisecond)
		})
	}
	check(serveHTTP, httpContenders[0])
	check(serveHTTP, httpContenders[len(httpContenders)-1])
	check(serveGRPC, grpcContenders[0])
	check(serveGRPC, grpcContenders[len(grpcContenders)-1])
}

func printBadTable(t *testing.T, protocol string, serve server, contenders []contender) {
	if !*report {
		t.Skip("run.sh measures")
	}
	rows := make([][]string, len(contenders))
	turns := make(chan struct{}, rowsAtOnce)
	var all sync.WaitGroup
	for i, c := range contenders {
		all.Go(func() {
			turns <- struct{}{}
			defer func() { <-turns }()
			rows[i] = measureRow(t, serve, c)
		})
	}
	all.Wait()

	fmt.Printf("\n| %s: failed calls of %d |", protocol, badCalls)
	for _, kind := range badBackends {
		fmt.Printf(" %s |", kind.name)
	}
	fmt.Println("\n|---|" + strings.Repeat("--:|", len(badBackends)))
	for i, c := range contenders {
		fmt.Printf("| %s | %s |\n", c.name, strings.Join(rows[i], " | "))
	}
}

// measureRow runs a balancer against all kinds at once, each with its own backends.
func measureRow(t *testing.T, serve server, c contender) []string {
	cells := make([]string, len(badBackends))
	var all sync.WaitGroup
	for i, kind := range badBackends {
		cells[i] = "not run"
		all.Go(func() {
			t.Run(c.name+"/"+kind.name, func(t *testing.T) {
				call := c.connect(t, startBackends(t, serve, kind.behavior))
				cells[i] = strconv.Itoa(failedCalls(t.Context(), call))
			})
		})
	}
	all.Wait()
	return cells
}

// failedCalls makes calls at a fixed rate, each with its own key.
func failedCalls(ctx context.Context, call caller) int {
	var failed atomic.Int64
	var calls sync.WaitGroup
	start := time.Now()
	for i := range badCalls {
		time.Sleep(time.Until(start.Add(time.Duration(i) * badInterval)))
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(balance.WithKey(ctx, strconv.Itoa(i)), badDeadline)
			defer cancel()
			if !call(ctx) {
				failed.Add(1)
			}
		})
	}
	calls.Wait()
	return int(failed.Load())
}
