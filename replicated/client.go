package replicated

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// ClientConfig configures a client. The zero value connects in plaintext,
// expects the default cluster name, and selects the application that [Start]
// runs.
type ClientConfig struct {
	// Cluster and TLS are as in Config.
	Cluster string
	TLS     *TLS
	// Group is the application's group ID. The default, 0, selects the
	// application that Start runs.
	Group uint64
	// Network replaces TCP if it is not nil.
	Network transport.Network
	// Tracer is as in Config.
	Tracer Tracer
}

func (c *ClientConfig) complete() {
	c.Group = max(c.Group, 1)
	c.Cluster = clusterName(c.Cluster)
}

// Client is a remote client of a cluster. It finds the leader and retries after
// a node or connection fails, without applying a command twice. It tracks
// membership changes, so it keeps working after the nodes passed to Dial are
// replaced. It is safe for concurrent use.
type Client struct {
	rt      *sched.Scheduler
	config  ClientConfig
	tracing tracing
	session *session.Batcher
	// opened is set with session, at the first connection.
	opened atomic.Bool
	// lazy means that the client pauses the heartbeats while it is idle.
	// doubt makes stayInTouch check the connection soon.
	lazy  bool
	doubt chan struct{}
	// base is a random offset for all sequence numbers. See propose.
	base uint64
	// ctx ends with the client, and background counts its goroutines.
	ctx        context.Context
	cancel     context.CancelFunc
	background sched.WaitGroup

	mu     sync.Mutex
	link   *link
	origin *string // of the first connection
	book   addressBook
	last   machine.RequestID
	closed bool
	// cluster changes when the client finds that its cluster was replaced.
	cluster knownCluster
	// restoredAt is when a search for a node first met a restored cluster. It is
	// zero again once a node of the client's cluster responds.
	restoredAt time.Time
	// connecting has a value while no goroutine connects.
	connecting chan struct{}
}

// Dial connects to a cluster, given the addresses of some of its nodes. It
// returns when one node accepts the connection, when ctx ends, or when all
// nodes reject the client with an error such as [transport.OtherCluster].
func Dial(ctx context.Context, addresses []string, c ClientConfig) (*Client, error) {
	client := NewClient(addresses, c)
	client.lazy = false
	if _, err := client.connected(ctx); err != nil {
		return nil, errors.Join(err, client.Close())
	}
	return client, nil
}

// NewClient is like [Dial], but the client connects at its first call, which then
// reports the errors of Dial. The group need not exist yet. While the client is
// idle, it does not detect a failed node or reconnect, so it can miss membership
// changes until its next call.
func NewClient(addresses []string, c ClientConfig) *Client {
	c.complete()
	rt := sched.Of(c.Network)
	client := &Client{
		rt: rt, config: c, tracing: tracing{tracer: c.Tracer, group: c.Group}, lazy: true, book: addressBook{addresses: slices.Clone(addresses)},
		connecting: make(chan struct{}, 1), doubt: make(chan struct{}, 1), base: rt.Rand().Uint64()>>8 | 1<<48,
	}
	client.ctx, client.cancel = context.WithCancel(context.Background())
	client.cluster = newKnownCluster(client.ctx)
	client.connecting <- struct{}{}
	return client
}

// open completes the client with the limits of its first connection. The caller
// has taken the value of c.connecting.
func (c *Client) open(l *link) error {
	if c.opened.Load() {
		return nil
	}
	if err := checkClientLimits(l.limits); err != nil {
		return err
	}
	c.session = session.New(c.rt, session.Config{
		Limits: l.limits, Base: c.base, Propose: c.propose, Send: c.send, Traced: c.tracing.records, Closed: c.ctx.Done(),
	})
	c.session.Track()
	c.opened.Store(true)
	c.start(c.stayInTouch)
	return nil
}

// Do applies a command exactly once, and returns the application's result.
// Every error matches ErrNotApplied or ErrUnknown, and wraps its cause. Under
// overload, Do behaves like [Node.Do].
func (c *Client) Do(ctx context.Context, command string) (_ string, err error) {
	if t := c.config.Tracer; t != nil {
		var end func(error)
		ctx, end = t.Start(ctx, c.tracing.span(StepDo))
		defer func() { end(err) }()
	}
	if err := c.awaitOpen(ctx); err != nil {
		return "", session.GaveUp(rsm.NotApplied, err)
	}
	return c.session.Do(ctx, command)
}

// awaitOpen makes the first connection, unless there has been one.
func (c *Client) awaitOpen(ctx context.Context) (err error) {
	if !c.opened.Load() {
		_, err = c.connected(ctx)
	}
	return err
}

// Query runs a linearizable query: the result reflects every command
// acknowledged before the call. The application must implement [Querier].
func (c *Client) Query(ctx context.Context, question string) (string, error) {
	if len(question) > maxQuery {
		return "", fmt.Errorf("replicated: the query has %d bytes, expected at most %d", len(question), maxQuery)
	}
	for retry := (backoff.Delay{}); ; {
		o, err := c.ask(ctx, func(id machine.RequestID) machine.Data { return query{id, question} })
		switch {
		case err != nil:
			return "", err
		case o.Kind == rsm.Applied:
			return o.Result, nil
		case o.Kind == rsm.Malformed:
			return "", errors.New("replicated: the application does not support queries: it does not implement Querier; connect to a kv/cluster with cluster.Dial")
		}
		if err := retry.Wait(ctx, c.rt, c.ctx.Done()); err != nil {
			return "", err
		}
	}
}

// Scheduler is for Tenet's own services. It returns nil outside a simulation.
func (c *Client) Scheduler() *sched.Scheduler { return c.rt }

// Close closes the connection. In-flight commands fail with ErrUnknown.
func (c *Client) Close() error {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.cancel() // ends all connections, also those that are being made
	c.background.Wait(c.rt)
	return nil
}

// propose makes one attempt to propose an entry of the client's session.
//
// A cluster that restarts with empty data directories reuses session IDs for
// other clients. So a client's sequence numbers start after a random base,
// which the session's first entry acknowledges. Before the client uses its
// session on a new connection, it checks that the cluster has this
// acknowledgment.
func (c *Client) propose(ctx context.Context, entry string, deadline time.Time) (rsm.Outcome, error) {
	e, err := proposal.Decode(entry)
	if err != nil {
		return rsm.Outcome{Kind: rsm.Malformed}, err
	}
	l, err := c.connected(ctx)
	if err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	switch e := e.(type) {
	case rsm.Command:
		return c.proposeIn(ctx, l, e.Session, entry, deadline)
	case proposal.Reference:
		return c.proposeIn(ctx, l, e.Session, entry, deadline)
	}
	return c.register(ctx, l, entry, deadline)
}

// send is session.Config.Send. It blocks while the connection takes no more bytes.
// Behind a long write, commands wait alone: one that times out there is not applied.
func (c *Client) send(session uint64, b *proposal.Batch) {
	c.mu.Lock()
	l := c.link
	c.mu.Unlock()
	if l.proven.Load() != session || l.long.Load() || c.ctx.Err() != nil {
		b.Refuse()
		return
	}
	id := c.number()
	added, resumed := l.add(id, b)
	if !added {
		b.Refuse()
		return
	}
	if resumed {
		signal(c.doubt) // the node may have failed during the pause
	}
	for _, m := range forwardsOf(c.rt.Now(), id, b, l.features(), "") {
		_, _ = l.write(context.Background(), m) // the reader sees that the connection is gone
	}
}

// proposeIn proposes a command of a session.
func (c *Client) proposeIn(ctx context.Context, l *link, session uint64, command string, deadline time.Time) (rsm.Outcome, error) {
	if o, err := c.prove(ctx, l, session); err != nil || o.Kind != rsm.Freed {
		return o, err
	}
	return c.proposeAt(ctx, l, command, deadline)
}

func (c *Client) proposeAt(ctx context.Context, l *link, entry string, deadline time.Time) (rsm.Outcome, error) {
	return c.askAt(ctx, l, func(id machine.RequestID) machine.Data {
		return newForward(id, entry, timeoutUntil(c.rt.Now(), deadline), l.features(), c.tracing.inject(ctx, entry))
	})
}

// register opens a session and acknowledges the base in it, by a
// command that is too far ahead to be applied.
func (c *Client) register(ctx context.Context, l *link, entry string, deadline time.Time) (rsm.Outcome, error) {
	registered, err := c.proposeAt(ctx, l, entry, deadline)
	if err != nil || registered.Kind != rsm.Registered {
		return registered, err
	}
	// Without a deadline, because a rejection would waste the session.
	o, err := c.proposeAt(ctx, l, proposal.Encode(rsm.Command{Session: registered.Session, Seq: 2 * c.base, Acknowledged: c.base}), time.Time{})
	if err != nil || o.Kind != rsm.Crowded {
		return rsm.Outcome{}, err // another session is registered
	}
	l.proven.Store(registered.Session)
	return registered, nil
}

// prove returns Freed if the session is valid on this connection, and Expired
// if it is unknown or belongs to another client. Otherwise it returns
// NotApplied.
func (c *Client) prove(ctx context.Context, l *link, session uint64) (rsm.Outcome, error) {
	proven := rsm.Outcome{Kind: rsm.Freed}
	if l.proven.Load() == session {
		return proven, nil
	}
	select {
	case sched.Slot(c.rt, l.proving) <- struct{}{}:
	case <-sched.Wait(c.rt, ctx.Done()):
		return rsm.Outcome{Kind: rsm.NotApplied}, ctx.Err()
	}
	defer func() { <-sched.Wait(c.rt, l.proving) }()
	if l.proven.Load() == session { // by another goroutine
		return proven, nil
	}
	o, err := c.proposeAt(ctx, l, proposal.Encode(rsm.Command{Session: session, Seq: c.base}), time.Time{})
	switch {
	case err != nil:
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	case o.Kind == rsm.Freed:
		l.proven.Store(session)
		return proven, nil
	case o.Kind == rsm.Crowded || o.Kind == rsm.Expired:
		return rsm.Outcome{Kind: rsm.Expired}, nil
	}
	return rsm.Outcome{Kind: rsm.NotApplied}, nil
}

// ask makes one attempt at a request. Unknown with a nil error means that the
// connection was lost.
func (c *Client) ask(ctx context.Context, message func(machine.RequestID) machine.Data) (rsm.Outcome, error) {
	l, err := c.connected(ctx)
	if err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	return c.askAt(ctx, l, message)
}

func (c *Client) askAt(ctx context.Context, l *link, message func(machine.RequestID) machine.Data) (rsm.Outcome, error) {
	if err := ctx.Err(); err != nil { // a request that is not sent must not end a pause
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	id, outcome := c.number(), make(chan rsm.Outcome, 1)
	if l.wait(id, outcome) {
		signal(c.doubt) // the node may have failed during the pause
	}
	m := message(id)
	if sent, err := l.write(ctx, m); !sent {
		l.forget(id)
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	o, ended := l.await(ctx, outcome)
	if _, proposes := m.(forward); proposes && !ended {
		done := make(chan struct{})
		c.rt.Go(func() {
			defer close(done)
			l.await(context.Background(), outcome)
			l.forget(id)
		})
		return o, proposal.InFlightError{Cause: ctx.Err(), Ended: done}
	}
	l.forget(id)
	if !ended {
		return o, ctx.Err()
	}
	return o, nil
}

func (c *Client) number() machine.RequestID {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last += proposal.IDStride
	return c.last
}

// connected returns the current connection, and dials if there is none. It
// fails when all addresses in a row have permanently rejected the client, or
// when only nodes of a restored cluster respond.
func (c *Client) connected(ctx context.Context) (*link, error) {
	select {
	case <-sched.Case(c.rt, c.connecting):
	case <-sched.Wait(c.rt, ctx.Done()):
		return nil, ctx.Err()
	}
	defer func() { c.connecting <- struct{}{} }()
	refusals := 0
	for pause, attempts := time.Millisecond, 0; ; pause, attempts = min(2*pause, time.Second), attempts+1 {
		c.mu.Lock()
		if len(c.book.addresses) == 0 {
			c.mu.Unlock()
			return nil, errors.New("replicated: no address to dial")
		}
		if c.link != nil && attempts == 0 && !c.link.alive() {
			c.book.postpone(c.link.address)
		}
		l, closed, address := c.link, c.closed, c.book.addresses[0]
		known := len(c.book.addresses)
		c.mu.Unlock()
		switch {
		case closed:
			return nil, ErrClosed
		case l != nil && l.alive():
			return l, c.open(l)
		}
		c.number() // the client is not idle, so stayInTouch redials even if ctx ends too soon
		attempt, cancel := ctx, context.CancelFunc(func() {})
		if attempts < known-1 { // a node without power does not refuse, and others may be up
			attempt, cancel = c.rt.WithTimeout(ctx, clientInterval)
		}
		next, err := c.connect(attempt, address)
		cancel()
		c.mu.Lock()
		c.book.postpone(address)
		c.mu.Unlock()
		if err == nil {
			if !c.replace(l, next) {
				next.leave()
			}
			continue
		}
		if forGood(err) {
			refusals++
		} else {
			refusals = 0
		}
		if errors.Is(err, errOtherOrigin) {
			if replaced := c.meetRestored(refusals >= known); replaced != nil {
				return nil, fmt.Errorf("replicated: connect to %s: %w", address, replaced)
			}
		}
		if refusals >= known {
			return nil, fmt.Errorf("replicated: connect to %s: %w", address, err)
		}
		select {
		case <-sched.Case(c.rt, c.rt.After(pause)):
		case <-sched.Case(c.rt, c.ctx.Done()):
		case <-sched.Wait(c.rt, ctx.Done()):
			return nil, fmt.Errorf("replicated: connect to %s: %w: %w", address, err, ctx.Err())
		}
	}
}

// forGood reports whether a rejection is permanent: the client has the wrong
// cluster, origin or role, or an incompatible protocol version.
func forGood(err error) bool {
	return errors.Is(err, transport.OtherCluster) || errors.Is(err, transport.NoCommonVersion) || errors.Is(err, errOtherOrigin) ||
		errors.Is(err, transport.WrongRole)
}

func (c *Client) connect(ctx context.Context, address string) (*link, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer c.rt.OnDone(c.ctx, cancel)()
	conn, err := transport.Dial(ctx, c.config.Network, address, c.config.Cluster, clientKind(c.config.Group), c.config.TLS)
	if err != nil {
		return nil, err
	}
	l := &link{frames: newFrames(conn), address: address, lost: make(chan struct{}), proving: make(chan struct{}, 1), waiting: map[machine.RequestID]chan rsm.Outcome{}}
	deadline := c.rt.Now().Add(clientSilence)
	if d, ok := ctx.Deadline(); ok && d.Before(deadline) {
		deadline = d
	}
	_ = conn.SetReadDeadline(deadline)
	stop := c.rt.OnDone(ctx, func() { conn.Close() })
	defer stop()
	b, err := l.read()
	var m any
	if err == nil {
		m, err = decode(b)
	}
	first, ok := m.(hello)
	if errors.Is(err, io.EOF) {
		return nil, errors.Join(fmt.Errorf("replicated: the node at %s does not run group %d: %w", address, c.config.Group, err), conn.Close())
	} else if err != nil || !ok {
		return nil, errors.Join(fmt.Errorf("replicated: unexpected response from %s, which may not be a Tenet node: %w", address, err), conn.Close())
	}
	if !c.belongs(first.origin) {
		return nil, errors.Join(errOtherOrigin, conn.Close())
	}
	l.limits = first.limits
	l.silence = clientSilence
	l.heard.Store(true)
	c.hear(l, first)
	if first.removed {
		return nil, errors.Join(fmt.Errorf("replicated: the node at %s was removed from the cluster", address), conn.Close())
	}
	if !stop() {
		return nil, errors.Join(ctx.Err(), conn.Close())
	}
	if !c.start(func() { c.receive(l) }) {
		return nil, errors.Join(ErrClosed, conn.Close())
	}
	return l, nil
}

// start runs f in a goroutine that Close waits for, unless the client is closed.
func (c *Client) start(f func()) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed {
		c.background.Go(c.rt, f)
	}
	return !c.closed
}

// receive handles a node's messages until the connection ends or times out, as
// it does after a power loss or partition.
func (c *Client) receive(l *link) {
	defer l.lose()
	defer l.conn.Close()
	defer c.rt.OnDone(c.ctx, func() { l.conn.Close() })()
	for {
		b, err := l.read()
		if err != nil {
			return
		}
		l.heard.Store(true)
		switch m, _ := decode(b); m := m.(type) {
		case answer:
			if reported := m.founders(); reported != nil {
				c.meetFounders(reported)
			}
			l.answer(m)
		case answerAll:
			l.settle(m.id, m.outcomes...)
		case hello:
			leader := *l.leader.Load()
			c.hear(l, m)
			switch {
			case m.removed:
				c.askAround(l)
			case m.leader == "":
				c.suspect(l)
			case m.leader != leader:
				c.follow(l)
			}
		default:
			return
		}
	}
}
