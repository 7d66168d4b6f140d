package faulttest

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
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

	successes atomic.Int64
	lastError atomic.Value // a string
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
}

// readBack reads the client's share of the keys, which exposes lost writes.
func (c *client) readBack(ctx context.Context, lastKey int) {
	for key := c.index; key <= lastKey; key += c.run.Clients {
		deadline := time.Now().Add(c.run.Recovery)
		for ctx.Err() == nil {
			if c.connect(ctx) && c.run.Workload.read(ctx, c, key) == nil {
				break
			}
			c.awaitTickBefore(ctx, deadline)
		}
	}
}

// awaitSuccesses waits in another goroutine until n more operations have succeeded.
func (c *client) awaitSuccesses(ctx context.Context, n int64) {
	before := c.successes.Load()
	for i := range n {
		deadline := time.Now().Add(c.run.Recovery)
		for ctx.Err() == nil && c.successes.Load() <= before+i {
			c.awaitTickBefore(ctx, deadline)
		}
	}
}

// awaitTickBefore is awaitTick, but aborts the run after the deadline.
func (c *client) awaitTickBefore(ctx context.Context, deadline time.Time) {
	if time.Now().After(deadline) {
		c.run.abort(c.node.errorf("client %d had no success for %v with no fault active; last error: %s", c.index, c.run.Recovery, c.lastError.Load()))
	}
	c.awaitTick(ctx)
}

func (c *client) awaitTick(ctx context.Context) { sleep(ctx, tick-c.run.recorder.elapsed()%tick) }

func (c *client) coin() bool { return c.random.IntN(2) == 0 }

// connect connects if necessary, and reports whether the client is connected.
func (c *client) connect(ctx context.Context) bool {
	if c.conn != nil {
		return true
	}
	limited, cancel := context.WithTimeout(ctx, c.run.Timeout)
	defer cancel()
	conn, err := c.run.Workload.connect(limited, c.node)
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

// call runs and records an operation. After an error, the client may be
// disconnected.
func (c *client) call(ctx context.Context, f string, key, input history.Value, do func(context.Context) (history.Value, error)) error {
	record := func(t history.EventType, v history.Value) {
		c.run.recorder.add(history.Event{Type: t, Process: c.process, HasProcess: true, F: f, Key: key, Value: v})
	}
	limited, cancel := context.WithTimeout(ctx, c.run.Timeout)
	defer cancel()
	record(history.EventInvoke, input)
	output, err := do(limited)
	if err == nil {
		record(history.EventOK, output)
		c.run.spent.Add(1)
		c.successes.Add(1)
		c.errors = 0
		return nil
	}
	c.logError(f, err)
	if errors.Is(err, ErrNotApplied) {
		record(history.EventFail, input)
		if c.errors++; c.errors < maxErrors {
			return err
		}
	} else {
		record(history.EventInfo, input)
		c.run.spent.Add(unknownCost)
		c.process += int64(c.run.Clients)
	}
	c.disconnect()
	sleep(ctx, reconnectDelay)
	return err
}
