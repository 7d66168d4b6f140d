package group

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// ClientConfig configures a client.
type ClientConfig struct {
	// Members is the cluster's membership.
	Members Membership
	// Key is the private key of one of Members.Clients. Up to 16 clients may use
	// one key at a time. They must trust each other.
	Key ed25519.PrivateKey
	// Network replaces TCP if it is not nil.
	Network transport.Network
}

const (
	// maxCalls bounds the calls that wait for the next batches.
	maxCalls = 16 * format.MaxOps
	// retryInterval is how often a client resends an unanswered batch, in addition
	// to its transferTime.
	retryInterval = time.Second
)

// Client executes commands and queries, and trusts no single node. It is safe
// for concurrent use. Concurrent calls share a batch and its signature, so a
// process should have one Client.
type Client struct {
	*endpoint
	ctx     context.Context
	cancel  context.CancelFunc
	running sched.WaitGroup
	wake    signal // a call has arrived, or f+1 equal responses
	links   []*link
	batcher batcher // belongs to run

	mu    sync.Mutex
	queue []*call
	// sent is the encoding of the batch in flight, and prefix that of its ID, with
	// which its responses begin. Both are "" if there is none.
	sent, prefix string
}

// link is the client's state for one node, guarded by Client.mu.
type link struct {
	send     signal
	response string // the latest to the batch in flight
	err      error  // why there is no connection
}

type call struct {
	format.Op
	deadline time.Time // zero for none
	done     chan struct{}
	result   string
	err      error
	// sent means that it is in the batch in flight, and gone that its caller has
	// returned. Both are guarded by Client.mu.
	sent, gone bool
}

// signal wakes one goroutine. Its capacity is 1.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// NewClient returns a client, which connects to all nodes in the background.
func NewClient(config ClientConfig) (*Client, error) {
	e, err := newEndpoint(&config.Members, config.Key, config.Network)
	if err != nil {
		return nil, err
	}
	index := indexOf(e.keys.Clients, config.Key.Public().(ed25519.PublicKey))
	if index < 0 {
		return nil, errors.New("bft: the key is not among the clients of the membership: use a client's key file of this cluster")
	}
	c := &Client{endpoint: e, wake: newSignal()}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	for i := range e.addresses {
		l := &link{send: newSignal()}
		c.links = append(c.links, l)
		c.running.Go(c.rt, func() { c.connect(machine.NodeID(i+1), l) })
	}
	c.running.Go(c.rt, func() { c.run(uint32(index)) })
	return c, nil
}

// Do applies a command at most once, and exactly once if it returns nil. The
// result is one that f+1 nodes have returned, so at least one correct node. Do
// retries until ctx ends. Every error matches ErrNotApplied or ErrUnknown.
//
// After ErrUnknown, the next call of this Client that returns nil settles the
// command: it was applied before that call, or never will be. So a Query shows
// whether to retry. A call of another Client settles nothing, even with the same
// key. To retry from there, put a request ID in the command.
func (c *Client) Do(ctx context.Context, command string) (string, error) {
	return c.call(ctx, format.Op{Text: command})
}

// Query runs a linearizable query, whose result f+1 nodes have returned. The
// state machine must be a [Querier]. A query is ordered by the log, so it costs
// as much as a command. Every error matches ErrNotApplied.
func (c *Client) Query(ctx context.Context, query string) (string, error) {
	result, err := c.call(ctx, format.Op{Query: true, Text: query})
	return result, outcome.NotApplied(err)
}

// Close fails the calls in progress with ErrClosed, and closes the connections.
func (c *Client) Close() error {
	c.cancel()
	c.running.Wait(c.rt)
	return nil
}

func (c *Client) call(ctx context.Context, op format.Op) (string, error) {
	k := &call{Op: op, done: make(chan struct{})}
	k.deadline, _ = ctx.Deadline()
	if err := c.enqueue(ctx, k); err != nil {
		return "", outcome.NotApplied(err)
	}
	select {
	case <-sched.Case(c.rt, k.done):
		return k.result, k.err
	case <-sched.Wait(c.rt, ctx.Done()):
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	k.gone = true
	err := fmt.Errorf("bft: no result from %d nodes: %w", c.keys.Faulty()+1, outcome.ContextErr(ctx))
	for i, l := range c.links {
		if l.err != nil {
			err = fmt.Errorf("%w; node %d: %s", err, i+1, l.err.Error())
		}
	}
	if k.sent {
		return "", outcome.Unknown(err)
	}
	c.queue = slices.DeleteFunc(c.queue, func(other *call) bool { return other == k })
	return "", outcome.NotApplied(err)
}

func (c *Client) enqueue(ctx context.Context, k *call) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case len(k.Text) > MaxCommand:
		return fmt.Errorf("bft: the command or query has %d bytes, expected at most %d", len(k.Text), MaxCommand)
	case ctx.Err() != nil:
		return outcome.ContextErr(ctx)
	case c.ctx.Err() != nil:
		return ErrClosed
	case len(c.queue) >= maxCalls:
		return fmt.Errorf("bft: %d calls are waiting already: make fewer concurrent calls", maxCalls)
	}
	if c.queue = append(c.queue, k); len(c.queue) == 1 {
		c.wake.raise()
	}
	return nil
}

// run sends one batch at a time.
func (c *Client) run(index uint32) {
	id, registered := format.ID{Session: c.newSession(index, 0)}, false
	for c.awaitCalls() {
		// The first batch of a session is empty. Its generation is a guess, and
		// if it is rejected as expired, no command's outcome is in doubt.
		var calls []*call
		var ops []format.Op
		if registered {
			if calls, ops = c.take(); len(calls) == 0 {
				continue
			}
		}
		// Nodes skip a batch once they have executed a later one of its session.
		// That settles the commands of an abandoned batch, as Do promises.
		id.Seq++
		begun := c.rt.Now()
		r, err := c.exchange(id, ops, calls)
		if err == nil || len(calls) > 1 { // an abandoned batch would have taken longer still
			c.batcher.measure(len(calls), c.rt.Since(begun))
		}
		switch {
		case err != nil:
			finish(calls, outcome.Unknown(err))
		case r.Current != 0:
			finish(calls, outcome.Unknown(ErrExpired))
			id, registered = format.ID{Session: c.newSession(index, r.Current)}, false
		default:
			registered = true
			c.deliver(calls, r.Results)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	finish(c.queue, outcome.NotApplied(ErrClosed))
	c.queue = nil
}

func (c *Client) newSession(index uint32, generation uint64) format.Session {
	var nonce [8]byte
	c.rt.Read(nonce[:])
	return format.Session{Client: index, Generation: generation, Nonce: binary.BigEndian.Uint64(nonce[:])}
}

func finish(calls []*call, err error) {
	for _, k := range calls {
		k.err = err
		close(k.done)
	}
}

// awaitCalls waits until calls are queued, and lets goroutines that are ready to
// call join them. It returns false after Close.
func (c *Client) awaitCalls() bool {
	for before := 0; c.ctx.Err() == nil; {
		c.mu.Lock()
		queued := len(c.queue)
		c.mu.Unlock()
		switch {
		case queued == 0:
			select {
			case <-sched.Case(c.rt, c.wake):
			case <-sched.Wait(c.rt, c.ctx.Done()):
			}
		case queued <= before || queued >= format.MaxOps:
			return true
		default:
			c.rt.Yield()
		}
		before = queued
	}
	return false
}

// take removes the calls of the next batch from the queue.
func (c *Client) take() (calls []*call, ops []format.Op) {
	c.mu.Lock()
	defer c.mu.Unlock()
	calls = c.batcher.choose(c.rt.Now(), c.queue)
	for _, k := range calls {
		k.sent, ops = true, append(ops, k.Op)
	}
	c.queue = slices.DeleteFunc(c.queue, func(k *call) bool { return k.sent })
	return calls, ops
}

// deliver completes the calls that were executed, and queues the others again.
func (c *Client) deliver(calls []*call, results []format.Result) {
	results = results[:min(len(results), len(calls))] // only more than f liars could agree on too many
	for i, r := range results {
		k := calls[i]
		switch k.result = r.Text; r.Status {
		case format.TooLarge:
			k.err = tooLarge(k.Op)
		case format.NoQuerier:
			k.err = errors.New("bft: the state machine serves no queries: implement group.Querier")
			if r == format.QueryPanicked {
				k.result, k.err = "", errors.New("bft: the application's Query panicked: the nodes have logged the stack")
			}
		case format.Done:
		}
		close(k.done)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	rest := slices.DeleteFunc(calls[len(results):], func(k *call) bool { k.sent = false; return k.gone })
	c.queue = slices.Insert(c.queue, 0, rest...)
}

// tooLarge returns the error for a result that the nodes have discarded.
func tooLarge(op format.Op) error {
	if op.Query {
		return fmt.Errorf("bft: the query's result has more than %d bytes, and was discarded: query a smaller part", MaxResult)
	}
	return outcome.Unknown(fmt.Errorf("bft: the command was applied, but its result has more than %d bytes, and was discarded: "+
		"do not retry it, and let Apply return less", MaxResult))
}

// exchange sends a batch to all nodes until f+1 have sent the same response.
// It fails after Close, or if no caller waits any more.
func (c *Client) exchange(id format.ID, ops []format.Op, calls []*call) (format.Response, error) {
	signed := string(c.keys.SignBatch(id, ops))
	c.setBatch(signed, string(id.AppendTo(nil)))
	defer c.setBatch("", "")
	c.broadcast()
	retry := c.rt.NewTicker(retryInterval)
	defer retry.Stop()
	ticks, period := 0, 1+int(transferTime(len(signed))/retryInterval)
	for {
		select {
		case <-sched.Case(c.rt, c.wake):
		case <-sched.Case(c.rt, retry.C):
			if c.abandoned(calls) {
				return format.Response{}, context.Canceled
			}
			if ticks++; ticks%period == 0 {
				c.broadcast()
			}
		case <-sched.Wait(c.rt, c.ctx.Done()):
			return format.Response{}, ErrClosed
		}
		c.mu.Lock()
		response := ""
		if i := slices.IndexFunc(c.links, c.confirmed); i >= 0 {
			response = c.links[i].response
		}
		c.mu.Unlock()
		if response != "" {
			return format.DecodeResponse(response)
		}
	}
}

// confirmed reports whether f+1 nodes have sent the response of l. The caller
// holds mu.
func (c *Client) confirmed(l *link) bool {
	equal := 0
	for _, other := range c.links {
		if other.response == l.response {
			equal++
		}
	}
	return l.response != "" && equal > c.keys.Faulty()
}

// abandoned reports whether no caller waits for a batch. The first batch of a
// session has no calls: the queue waits for it.
func (c *Client) abandoned(calls []*call) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(calls) == 0 {
		return len(c.queue) == 0
	}
	return !slices.ContainsFunc(calls, func(k *call) bool { return !k.gone })
}

func (c *Client) setBatch(sent, prefix string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sent, c.prefix = sent, prefix
	for _, l := range c.links {
		l.response = ""
	}
}

func (c *Client) broadcast() {
	for _, l := range c.links {
		l.send.raise()
	}
}

// connect keeps a connection to a node until Close. A node closes an idle
// connection, so an old one is replaced only when there is a batch to send.
func (c *Client) connect(id machine.NodeID, l *link) {
	const least = 20 * time.Millisecond
	for pause := least; ; pause = min(2*pause, retryInterval) {
		begun := c.rt.Now()
		conn, err := c.dial(c.ctx, id)
		if err == nil {
			err = fmt.Errorf("the connection ended, as it does if the node has another membership: %w", c.use(l, conn))
		}
		if c.rt.Since(begun) > idleTimeout/2 && c.awaitBatch(l) {
			pause = least / 2
			continue
		}
		c.mu.Lock()
		l.err = err
		c.mu.Unlock()
		if c.rt.Since(begun) > retryInterval {
			pause = least
		}
		select {
		case <-sched.Case(c.rt, c.rt.After(pause)):
		case <-sched.Wait(c.rt, c.ctx.Done()):
			return
		}
	}
}

// awaitBatch waits until a batch is in flight. It returns false after Close.
func (c *Client) awaitBatch(l *link) bool {
	for c.ctx.Err() == nil {
		c.mu.Lock()
		sent := c.sent
		c.mu.Unlock()
		if sent != "" {
			return true
		}
		select {
		case <-sched.Case(c.rt, l.send):
		case <-sched.Wait(c.rt, c.ctx.Done()):
		}
	}
	return false
}

// use sends batches and receives responses until the connection fails, or until
// the node has not responded for ioTimeout.
func (c *Client) use(l *link, conn net.Conn) error {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	c.rt.OnDone(ctx, func() { conn.Close() })
	expecting := false // guarded by c.mu
	c.running.Go(c.rt, func() {
		defer cancel()
		for l.send.raise(); ; {
			select {
			case <-sched.Case(c.rt, l.send):
			case <-sched.Wait(c.rt, ctx.Done()):
				return
			}
			c.mu.Lock()
			sent := c.sent
			if sent != "" && !expecting {
				expecting, _ = true, conn.SetReadDeadline(c.rt.Now().Add(ioTimeout+transferTime(len(sent))))
			}
			c.mu.Unlock()
			if sent != "" && c.writeFrame(conn, sent) != nil {
				return
			}
		}
	})
	for in := bufio.NewReaderSize(conn, 1024); ; {
		head, err := in.Peek(4)
		if err != nil {
			return err
		}
		// A response that has begun gets the time for its size.
		size := min(binary.BigEndian.Uint32(head), format.MaxResponse)
		c.mu.Lock()
		expecting = true
		_ = conn.SetReadDeadline(c.rt.Now().Add(ioTimeout + transferTime(int(size)))) // if it fails, so does the read
		c.mu.Unlock()
		response, err := readFrame(in, format.MaxResponse)
		if err != nil {
			return err
		}
		c.mu.Lock()
		if c.prefix != "" && strings.HasPrefix(response, c.prefix) {
			if l.response = response; c.confirmed(l) {
				c.wake.raise()
			}
		}
		l.err, expecting, _ = nil, false, conn.SetReadDeadline(time.Time{})
		c.mu.Unlock()
	}
}
