package faulttest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/machine"
)

// ErrNotApplied marks an operation that had no effect and will have none. It is
// tenet.ErrNotApplied. Returning it when in doubt causes false violations.
var ErrNotApplied = machine.ErrNotApplied

const (
	// tick is the interval at which idle clients wake up together, so that their
	// operations overlap even on a fast server.
	tick = 10 * time.Millisecond
	// reconnectDelay follows an unknown outcome or a failed attempt to connect.
	reconnectDelay = 100 * time.Millisecond
	// probeTimeout limits the read that precedes the start of the servers.
	probeTimeout = 500 * time.Millisecond
	// maxErrors is the number of consecutive errors after which a client reconnects.
	maxErrors = 10
)

// client runs a workload on one connection at a time, and records it.
type client struct {
	run    *run
	index  int
	node   *Node
	random *rand.Rand
	// conn is the result of the workload's connect function, or nil.
	conn any
	// process is index modulo Clients. As in Jepsen, it changes after an unknown
	// outcome, because that operation may still be running.
	process int64
	errors  int
	// observed is set once a result has shown the effect of a write.
	observed bool
	// firstResult is used by observeChange.
	firstResult *history.Value
	// hung is set if a call was abandoned.
	hung error

	successes atomic.Int64
	lastError atomic.Value // a string
	// steps counts the finished calls of step, whatever their outcome.
	steps atomic.Int64
	// lastWrite and lastFailure are the times at which the latest successful write,
	// and the latest call with an error, began.
	lastWrite, lastFailure atomic.Int64
}

func newClient(r *run, index int) *client {
	c := &client{run: r, index: index, node: r.nodes[index%r.Nodes], process: int64(index), random: rand.New(rand.NewPCG(r.Seed, uint64(1+index)))}
	c.lastError.Store("none")
	return c
}

// step runs the workload's next operation.
func (c *client) step(ctx context.Context) {
	if c.coin() {
		c.awaitTick(ctx)
	}
	if c.connect(ctx) {
		c.run.Workload.step(ctx, c)
	}
	c.steps.Add(1)
}

// readBack reads the client's share of the keys, which exposes lost writes.
func (c *client) readBack(ctx context.Context, lastKey int) {
	for key := c.index; key <= lastKey; key += c.run.Clients {
		c.await(ctx, func() bool { return c.connect(ctx) && c.run.Workload.read(ctx, c, key) == nil })
	}
}

// probe aborts the run if a read succeeds before any server has started. Such a
// client would write to somebody else's server, which no fault affects.
func (c *client) probe(ctx context.Context) {
	if c.run.Workload.read == nil {
		return // a write could damage that server
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if c.connect(ctx) && c.run.Workload.read(ctx, c, 0) == nil {
		c.run.abort(errors.New("a read succeeded before any server was started, so the client uses another server: connect to Node.Port"))
	}
	c.disconnect()
}

// awaitSuccesses waits in another goroutine until n more operations have succeeded.
func (c *client) awaitSuccesses(ctx context.Context, n int64) {
	before := c.successes.Load()
	for i := range n {
		c.await(ctx, func() bool { return c.successes.Load() > before+i })
	}
}

// await aborts the run unless the client succeeds in time.
func (c *client) await(ctx context.Context, succeeded func() bool) {
	if c.run.timesOut(ctx, succeeded) {
		c.run.abort(c.node.errorf("client %d had no success for %v with no fault active; last error: %s", c.index, c.run.Recovery, c.lastError.Load()))
	}
}

func (c *client) awaitTick(ctx context.Context) { sleep(ctx, tick-c.run.recorder.elapsed()%tick) }

func (c *client) coin() bool { return c.random.IntN(2) == 0 }

// connect connects if necessary, and reports whether the client is connected.
func (c *client) connect(ctx context.Context) bool {
	if c.conn != nil {
		return true
	}
	conn, err := invoke(ctx, c, "connect", func(ctx context.Context) (any, error) { return c.run.Workload.connect(ctx, c.node) })
	if err != nil {
		c.logError("connect", err)
		sleep(ctx, reconnectDelay)
		return false
	}
	c.conn, c.errors = conn, 0
	return true
}

func (c *client) disconnect() {
	if closer, ok := c.conn.(io.Closer); ok {
		_ = closer.Close() // it may be broken
	}
	c.conn = nil
}

func (c *client) logError(call string, err error) {
	c.lastError.Store(call + ": " + err.Error())
	c.run.recorder.logf("node %d: process %d: %s: %v", c.node.ID, c.process, call, err)
}

// invoke calls the user's code under the timeout. If the call hangs, invoke aborts
// the run and ends the client's goroutine, whose variables the call may still use.
func invoke[T any](ctx context.Context, c *client, name string, f func(context.Context) (T, error)) (result T, err error) {
	began := c.run.recorder.elapsed()
	ctx, cancel := context.WithTimeout(ctx, c.run.Timeout)
	returned := make(chan struct{})
	go func() {
		defer cancel()
		result, err = f(ctx)
		close(returned)
	}()
	<-ctx.Done()
	select {
	case <-returned:
	case <-time.After(c.run.hangLimit()):
		c.conn = nil
		c.hung = fmt.Errorf("client %d hangs in %s: a call must return when its context ends", c.index, name)
		c.run.abort(errors.New("a client hangs"))
		runtime.Goexit()
	}
	if err != nil {
		c.lastFailure.Store(int64(began))
	}
	return result, err
}

// request is an operation before its call.
type request struct {
	f          string
	key, input history.Value
	// original is nil in the built-in workloads.
	original *original
}

// original has the Go values of one of the user's operations.
type original struct {
	input, output any
	isWrite       bool
}

// call is submit for the built-in workloads.
func (c *client) call(ctx context.Context, f string, key, input history.Value, do func(context.Context) (history.Value, error)) error {
	return c.submit(ctx, request{f: f, key: key, input: input}, do)
}

// submit runs and records an operation. After an error, the client may be
// disconnected.
func (c *client) submit(ctx context.Context, q request, do func(context.Context) (history.Value, error)) error {
	record := func(t history.EventType, v history.Value) {
		c.run.recorder.add(history.Event{Type: t, Process: c.process, HasProcess: true, F: q.f, Key: q.key, Value: v}, q.original)
	}
	record(history.EventInvoke, q.input)
	output, err := invoke(ctx, c, q.f, do)
	if err == nil {
		record(history.EventOK, output)
		c.run.spent.Add(1)
		c.successes.Add(1)
		c.errors = 0
		return nil
	}
	c.logError(q.f, err)
	if errors.Is(err, ErrNotApplied) {
		record(history.EventFail, q.input)
		if c.errors++; c.errors < maxErrors {
			return err
		}
	} else {
		record(history.EventInfo, q.input)
		c.run.spent.Add(unknownCost)
		c.process += int64(c.run.Clients)
	}
	c.disconnect()
	sleep(ctx, reconnectDelay)
	return err
}
