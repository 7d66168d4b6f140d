package faulttest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tenet-go/tenet/internal/check/faultnet"
)

// Check calls [Run], and fails the test unless the run passes. It logs the report
// of a pass, which go test -v shows.
func Check(t testing.TB, c Config) {
	t.Helper()
	CheckWith(t, c, Options{})
}

// CheckWith is [Check] with further settings.
func CheckWith(t testing.TB, c Config, o Options) {
	t.Helper()
	report, err := RunWith(t.Context(), c, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(report)
}

// Run runs the workload under the faults, and checks the history. The error is
// nil only if the run passes, and its text includes the report. When Run returns,
// all processes have ended and their directories are removed.
//
// A run also fails if a read succeeds before the first server has started,
// because the client then uses some other server. So does one in which a call
// hangs, or no write succeeds for [Config.Recovery] without a fault.
func Run(ctx context.Context, c Config) (Report, error) { return RunWith(ctx, c, Options{}) }

// RunWith is [Run] with further settings.
func RunWith(ctx context.Context, c Config, o Options) (_ Report, err error) {
	s := settings{c, o}.withDefaults()
	if err := s.validate(); err != nil {
		return Report{Verdict: unknown}, err
	}
	r := newRun(s)
	if o.Failover == 0 {
		r.budgets = budgetsOf(ctx)
	}
	defer func() {
		for _, n := range r.nodes {
			err = errors.Join(err, n.remove())
		}
	}()
	return r.conclude(ctx, r.execute(ctx))
}

// run is the state of one call of Run.
type run struct {
	settings
	nodes    []*Node
	clients  []*client
	network  *faultnet.Network
	recorder *recorder
	injected []*injection
	// budgets is empty if the user has set Failover.
	budgets []*budget
	// unhealed has the errors of custom faults that could not be healed.
	unhealed error
	// abort ends the run early. The first cause is reported.
	abort    context.CancelCauseFunc
	watchers sync.WaitGroup
	// writes counts the successful writes of all clients.
	writes atomic.Int64
	generator
}

func newRun(c settings) *run {
	r := &run{settings: c, nodes: make([]*Node, c.Nodes), network: faultnet.New(), recorder: &recorder{start: time.Now()}}
	for i := range r.nodes {
		r.nodes[i] = &Node{ID: i + 1, Cluster: r.nodes, run: r, ports: map[string]string{}, proxies: map[string]string{}}
	}
	for i := range c.Clients {
		r.clients = append(r.clients, newClient(r, i))
	}
	return r
}

// execute records the history. It returns the cause if the run was aborted.
func (r *run) execute(ctx context.Context) (err error) {
	ctx, r.abort = context.WithCancelCause(ctx)
	defer r.abort(nil)
	defer func() {
		concurrently(r.clients, (*client).disconnect)
		concurrently(r.nodes, (*Node).stop)
		r.watchers.Wait()
		err = errors.Join(err, r.unhealed, r.network.Close())
		for _, c := range r.clients {
			err = errors.Join(err, c.hung)
		}
	}()
	if err := r.startNodes(ctx); err != nil {
		return err
	}
	if err := r.setUp(ctx); err != nil {
		return err
	}
	r.work(ctx)
	if r.Workload.read != nil {
		lastKey := r.key()
		concurrently(r.clients, func(c *client) { c.readBack(ctx, lastKey) })
	}
	return context.Cause(ctx)
}

func (r *run) startNodes(ctx context.Context) error {
	if r.Command == nil {
		return nil
	}
	for _, n := range r.nodes {
		if err := n.create(); err != nil {
			return err
		}
	}
	for _, n := range r.nodes {
		if err := n.initialize(ctx); err != nil {
			return err
		}
		n.args = r.Command(n)
		if n.ID == 1 {
			r.recorder.start = time.Now() // the page omits the time of Init
			// Every client needs its own goroutine: see invoke.
			concurrently(r.clients[:1], func(c *client) { c.probe(ctx) })
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		n.start()
	}
	return nil
}

// work runs the clients during the faults. It lets their last operations finish.
func (r *run) work(ctx context.Context) {
	var done atomic.Bool
	var working sync.WaitGroup
	for _, c := range r.clients {
		working.Go(func() {
			for !done.Load() && ctx.Err() == nil {
				c.step(ctx)
			}
		})
	}
	r.injectFaults(ctx)
	done.Store(true)
	working.Wait()
}

// awaitProgress waits for each client's share of the operations, and for a write.
// Any client's write counts, because some nodes may be read-only replicas. There
// is a share for the start, and one for each fault that has just healed.
func (r *run) awaitProgress(ctx context.Context, due int) {
	shares, before := (len(r.Faults)+1)*r.Clients, r.writes.Load()
	share := int64(due * ((r.Operations + shares - 1) / shares))
	concurrently(r.clients, func(c *client) { c.awaitSuccesses(ctx, share) })
	if r.timesOut(ctx, func() bool { return r.writes.Load() > before }) {
		r.abort(fmt.Errorf("no write succeeded for %v with no fault active; last error of client 0: %s", r.Recovery, r.clients[0].lastError.Load()))
	}
}

// timesOut polls a condition until it holds or the run ends. It reports whether
// Recovery has passed first.
func (r *run) timesOut(ctx context.Context, condition func() bool) bool {
	for start := time.Now(); ctx.Err() == nil && !condition(); sleep(ctx, tick) {
		if time.Since(start) > r.Recovery {
			return true
		}
	}
	return false
}

// poll reports whether a condition holds before ctx ends.
func poll(ctx context.Context, interval time.Duration, condition func() bool) bool {
	for ; ctx.Err() == nil; sleep(ctx, interval) {
		if condition() {
			return true
		}
	}
	return false
}

func concurrently[T any](all []T, f func(T)) {
	var running sync.WaitGroup
	for _, one := range all {
		running.Go(func() { f(one) })
	}
	running.Wait()
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
