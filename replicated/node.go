package replicated

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/longpoll"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tick"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/replicated/internal/intake"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/route"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Node is one replica of an application. It is safe for concurrent use.
type Node struct {
	rt      *sched.Scheduler
	config  Config
	app     rsm.StateMachine
	host    *host.Host
	roster  *roster.Roster // nil without a name
	number  uint64         // of the group
	owned   bool           // the host is for this node alone
	log     replog.Protocol
	group   *host.Group
	calls   *calls
	reads   reads
	contact contact
	tracing tracing

	// The stages of a command: see connectStages.
	session *session.Batcher
	router  *route.Router
	intake  *intake.Intake
	applier *applier.Applier
	large   proposal.LargeCommands

	// peerChanges counts the connections to other nodes that were made or lost.
	peerChanges atomic.Uint64

	// receiving is the memory budget of partly received requests. serving
	// counts the bytes of the requests in progress.
	receiving *budget
	serving   atomic.Int64
	// longPoll is nil unless the application has long polls, which longPolls counts.
	longPoll  longpoll.Handler
	longPolls atomic.Int64
	// running ends when the node has stopped.
	running context.Context
	// open ends when Close is called.
	open    context.Context
	shut    context.CancelFunc
	leaders leaders
	// editing has a value while this node executes an edit as the leader.
	editing chan struct{}

	stateParts

	view atomic.Pointer[view]
	seen atomic.Pointer[Status] // the last Status that did not time out
	// doing counts the calls of Do and Read, background the node's goroutines.
	doing, background sched.WaitGroup
	mu                sync.Mutex
	closing           bool
	leaving           bool          // Close waits until the named node has given up its vote
	closed            chan struct{} // when Close has returned
}

// Start starts a node. It returns without waiting for a leader; Do and Read
// wait for one. app must be in its initial state, unless it is
// [rsm.Persistent]. ctx applies only to startup.
//
// There is no separate bootstrap step: to create a cluster, start each node in
// Config.Peers. A named node without data waits until it has founded or found
// its cluster, so start the founders concurrently.
func Start(ctx context.Context, app rsm.StateMachine, c Config) (*Node, error) {
	s, r, err := OpenNamed(ctx, private.Key{}, c.of(app))
	if err != nil {
		return nil, err
	}
	s.owned = true
	s.derived = s.config.Application != c.Application
	n, err := s.Start(ctx, 1, app)
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	if r != nil {
		n.background.Go(n.rt, named{n}.run)
	}
	return n, nil
}

// Start starts one application on the server. group is the application's group
// ID, which must be the same in all processes. Its initial members are those of
// the cluster, unless [Server.Create] has made the group.
func (s *Server) Start(ctx context.Context, group uint64, app rsm.StateMachine) (_ *Node, err error) {
	defer func() {
		if _, created := s.host.GroupIdentity(group); !created && !s.host.Destroyed(group) {
			err = s.host.Retract(err)
		}
	}()
	if app == nil {
		return nil, errNoApplication
	}
	release, err := s.reserve(ctx, group)
	if err != nil {
		return nil, err
	}
	defer release()
	return s.start(ctx, group, app)
}

// start starts a group that the caller has reserved.
func (s *Server) start(ctx context.Context, group uint64, app rsm.StateMachine) (*Node, error) {
	id, created := s.host.GroupIdentity(group)
	replica, err := rsm.NewReplica(app, s.config.Limits)
	if err != nil {
		return nil, err
	}
	logConfig := s.config.logConfig(id)
	logConfig.contacts = s.host.Addressed()
	log, err := s.config.Log(logConfig)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	rt := s.host.Scheduler()
	n := &Node{
		rt: rt, config: s.config, app: app, host: s.host, roster: s.roster, number: group, owned: s.owned, log: log,
		calls: newCalls(rt), tracing: tracing{s.config.Tracer, group, s.config.ID}, closed: make(chan struct{}),
	}
	n.editing = make(chan struct{}, 1)
	n.open, n.shut = context.WithCancel(context.Background())
	first := &view{version: 1, changed: make(chan struct{})}
	if _, ok := log.(replog.Changeable); !ok {
		first.Members = replog.Voters(id.Nodes...)
	}
	n.view.Store(first)
	if n.group, err = s.host.Recover(host.GroupConfig{ID: group, Protocol: log, Codec: log.Codec()}); err != nil {
		return nil, s.explain(group, err)
	}
	if err := n.checkOldCopy(); err != nil {
		return nil, err
	}
	connectStages(n, replica)
	if err := s.claim(n); err != nil {
		return nil, err
	}
	if err := n.prepareComparing(); err != nil {
		return nil, err
	}
	if err := n.resume(); err != nil {
		return nil, err
	}
	n.observeVersion()
	renumber := n.prepareRenumbering()
	if err := n.group.Start(application{n}); err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(context.Background())
	n.running, n.receiving = running, newBudget(rt, running.Done())
	n.trackResources()
	n.background.Go(rt, n.apply)
	_ = n.group.Look(ctx, application{n}.Stepped) // so that Members knows them
	n.electFirst(created)
	n.background.Go(rt, func() {
		defer stop()
		n.remind()
		n.router.Observe(0, 0)
	})
	n.background.Go(rt, n.scrub)
	if n.checkpoints != nil {
		n.background.Go(rt, n.compact)
	}
	if s.config.ReplaceDead > 0 {
		n.background.Go(rt, n.replaceDead)
	}
	if s.config.Priority > 0 {
		n.background.Go(rt, n.seekLeadership)
	}
	n.background.Go(rt, n.compareResults)
	n.longPoll = longpoll.Attach(app, polledNode{n})
	s.host.Serve(clientKind(group), n.serve)
	n.serveTools()
	n.background.Go(rt, renumber)
	tick.Attach(app, n)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nodes[group] = n
	return n, nil
}

// Do applies a command exactly once, and returns the application's result. Do
// can be called on any node: it forwards the command to the leader, and retries
// if leadership changes. Every error matches ErrNotApplied or ErrUnknown, and
// wraps its cause.
//
// Concurrent calls are batched, without waiting for a batch to fill. Each keeps its
// own deadline, result and log index. See also [Node.DoBatch].
//
// If commands arrive faster than they are applied, calls queue in order. A call
// that would queue too long to meet the deadline of ctx fails early, with
// an error that matches both ErrNotApplied and ErrOverloaded. A call without a
// deadline always waits.
func (n *Node) Do(ctx context.Context, command string) (_ string, err error) {
	if tick.FromKeeper(ctx) && n.join() { // Close cancels it instead of waiting
		defer n.background.Done(n.rt)
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer n.rt.OnDone(n.running, cancel)()
		return n.session.Apply(ctx, command) // a queue would slow down the service's time
	}
	begun := n.rt.Now()
	defer func() { n.host.Observe(begun, false, err) }()
	if t := n.config.Tracer; t != nil {
		var end func(error)
		ctx, end = t.Start(ctx, n.tracing.span(StepDo))
		defer func() { end(err) }()
	}
	if err := n.enter(); err != nil {
		return "", fmt.Errorf("%w: %w", ErrNotApplied, err)
	}
	defer n.doing.Done(n.rt)
	return n.session.Do(ctx, command)
}

// enter counts a call that Close waits for.
func (n *Node) enter() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closing {
		return ErrClosed
	}
	n.doing.Add(n.rt, 1)
	return nil
}

// Scheduler is for Tenet's own services. It returns nil outside a simulation.
func (n *Node) Scheduler() *sched.Scheduler { return n.rt }

// Done returns a channel that is closed when the node stops, because it was
// closed, was removed, or failed.
func (n *Node) Done() <-chan struct{} { return n.group.Stopped() }

// Err returns the reason why the node stopped, or nil while it is running.
func (n *Node) Err() error {
	select {
	case <-n.Done():
	default:
		return nil
	}
	// One application of a Server can be closed while the host runs.
	if err := n.host.Err(); err != nil && err != host.ErrClosed { //nolint:errorlint // a failure may wrap the ErrClosed of another service
		return err
	}
	if n.view.Load().Removed {
		return n.removed()
	}
	return ErrClosed
}

// Close stops the node gracefully. It rejects new commands, drains in-flight
// ones, and transfers leadership if the node is the leader. If ctx ends first,
// the node stops immediately and pending commands fail. A second Close waits
// for the first, or until its own ctx ends.
func (n *Node) Close(ctx context.Context) error {
	n.mu.Lock()
	before := n.closing
	n.closing = true
	n.mu.Unlock()
	if before {
		select {
		case <-sched.Case(n.rt, n.closed):
			return nil
		case <-sched.Wait(n.rt, ctx.Done()):
			return ctx.Err()
		}
	}
	defer close(n.closed)
	n.shut()
	err := n.finish(ctx)
	if n.owned {
		err = both(err, n.host.Close())
	} else {
		n.group.Close()
	}
	select {
	case <-sched.Case(n.rt, ended(n.rt, &n.background)):
	case <-sched.Wait(n.rt, n.rt.After(closeTimeout)): // a snapshot is written to a disk that hangs
		err = errors.Join(err, errors.New("replicated: shutdown timed out, probably because the disk is stalled"))
	}
	return err
}

// Shutdown is [Node.Close], under the name that all services share.
func (n *Node) Shutdown(ctx context.Context) error { return n.Close(ctx) }

// both joins two errors, unless one wraps the other.
func both(a, b error) error {
	switch {
	case errors.Is(a, b):
		return a
	case errors.Is(b, a):
		return b
	}
	return errors.Join(a, b)
}

// ended returns a channel that is closed when count is zero.
func ended(rt *sched.Scheduler, count *sched.WaitGroup) <-chan struct{} {
	c := make(chan struct{})
	rt.Go(func() {
		count.Wait(rt)
		close(c)
	})
	return c
}

// closeTimeout is how long Wait waits for Close, and Close for a disk.
const closeTimeout = 10 * time.Second

// Wait blocks until the node stops, and returns the reason. If ctx ends first,
// Wait closes the node gracefully and returns the result of Close. Call it at
// the end of main.
func (n *Node) Wait(ctx context.Context) error {
	select {
	case <-sched.Case(n.rt, n.Done()):
		return both(n.Err(), n.Close(ctx))
	case <-sched.Wait(n.rt, ctx.Done()):
	}
	ctx, cancel := n.rt.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	return n.Close(ctx)
}

// finish executes the steps of a graceful end.
func (n *Node) finish(ctx context.Context) error {
	if n.view.Load().Removed { // it stops by itself, and Err reports why
		select {
		case <-sched.Case(n.rt, n.Done()):
		case <-sched.Wait(n.rt, ctx.Done()):
		}
		return nil
	}
	select {
	case <-sched.Case(n.rt, ended(n.rt, &n.doing)):
	case <-sched.Case(n.rt, n.Done()):
		return n.Err()
	case <-sched.Wait(n.rt, ctx.Done()):
		return fmt.Errorf("replicated: the node was closed with commands in flight: %w", ctx.Err())
	}
	n.handOver(ctx)
	if n.owned && n.roster != nil {
		named{n}.leave(ctx)
	}
	return nil
}
