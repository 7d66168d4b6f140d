package coordinator

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

// Errors for use with errors.Is. Every error of Run matches either ErrAborted or
// ErrUnknown, and wraps its cause.
var (
	// ErrAborted means that the transaction has no effect, so it is safe to retry.
	// The error also matches the ErrNotApplied of all Tenet services.
	ErrAborted = twopc.ErrAborted
	// ErrUnknown means that the transaction takes effect at all of its resources
	// or at none, possibly later. A read that does not show it settles nothing,
	// because a prepared branch shows no changes. Do not retry it unless it is
	// idempotent, as it is if it inserts a request ID under a unique key.
	ErrUnknown = twopc.ErrUnknown
	// ErrOverloaded means that the transaction would have queued too long to meet
	// its deadline.
	ErrOverloaded = admission.ErrOverloaded
	// ErrBranchLost means that a resource has lost a prepared branch of a committed
	// transaction, as when an administrator rolls it back. The other branches
	// commit, and the transaction is reported as [Damaged]. If Run learns of it in
	// time, its error matches both ErrBranchLost and ErrUnknown.
	ErrBranchLost = errors.New("the prepared branch is lost")
	// ErrCommitAssumed is for Resource.Commit, and Run never returns it. It means
	// that the branch is gone, and that only a rollback by someone else could have
	// kept it from committing. The coordinator logs a warning, and keeps the
	// decision among its newest 1,024, in case the branch returns.
	ErrCommitAssumed = errors.New("the commit is assumed")
	// ErrCommitUnconfirmed is like ErrCommitAssumed, for a commit that a failover
	// could still undo. The other branches commit. The commit record stays, and the
	// transaction is reported as [Committing], until Commit returns something else
	// or an operator resolves it.
	ErrCommitUnconfirmed = errors.New("the commit is not confirmed")
	// ErrClosed means that the coordinator was closed.
	ErrClosed = outcome.Closed("coordinator: closed")
)

const (
	heartbeatInterval = time.Second
	// shutdownGrace is how long Shutdown waits for a resource or a log that is down.
	shutdownGrace = 2 * time.Second
	// closeTimeout is how long Shutdown waits for the log to close after its context ends.
	closeTimeout = 900 * time.Millisecond
)

// Coordinator runs transactions. It is safe for concurrent use.
type Coordinator struct {
	config    Config
	names     []string       // of the resources, sorted
	retrying  []atomic.Int64 // for each resource, the branches that it has failed to finish
	rt        *sched.Scheduler
	store     store
	node      *replicated.Node
	log       *writer
	admission *admission.Controller
	observer  observer
	listener  tap.Listener // nil outside of a simulation
	guard     *guard
	functions *running.Calls // of Run

	life     context.Context // its cause is the result of Err
	stop     context.CancelCauseFunc
	loops    sched.WaitGroup
	done     chan struct{}
	closeErr error // valid when done is closed

	mu       sync.Mutex
	current  *incarnation    // nil while none is open
	live     map[string]bool // the transactions that a goroutine is driving
	calls    int             // of Run, with a transaction
	closing  context.Context // of the first Shutdown, or nil
	problems []string        // of the last round of recovery
	requests host.RequestStats

	// failures has the last error of each branch that a goroutine is retrying.
	failures map[string]error
	// doubts has the last result of Commit for each branch for which that is a doubt.
	doubts      map[string]error
	sweepErrors []error // by resource
}

// observer lets a test compare the decisions with the specs. A Tx holds its lock
// during a call of owner.
type observer interface {
	opened(store)
	owner(txn string, o decision.Owner)
	surveyed(*survey)
}

type noObserver struct{}

func (noObserver) opened(store)                 {}
func (noObserver) owner(string, decision.Owner) {}
func (noObserver) surveyed(*survey)             {}

// Open starts a coordinator, which recovers earlier transactions in the
// background. It waits neither for resources nor for a quorum. ctx applies only
// to startup.
func Open(ctx context.Context, config Config) (*Coordinator, error) {
	return open(ctx, config, noObserver{})
}

func open(ctx context.Context, config Config, o observer) (*Coordinator, error) {
	config, err := config.complete()
	if err != nil {
		return nil, err
	}
	c := &Coordinator{
		config: config, names: config.names(), retrying: make([]atomic.Int64, len(config.Resources)),
		live: map[string]bool{}, failures: map[string]error{}, done: make(chan struct{}), observer: o,
		doubts: map[string]error{}, sweepErrors: make([]error, len(config.Resources)),
	}
	if err := c.openStore(ctx); err != nil {
		return nil, fmt.Errorf("coordinator: data directory %q: %w", config.Dir, err)
	}
	o.opened(c.store)
	c.life, c.stop = context.WithCancelCause(context.Background())
	c.guard = guardResources(c.rt, config, c.stop)
	c.functions = running.InApplication(c.rt)
	c.log = &writer{rt: c.rt, store: c.store, wake: make(chan struct{}, 1)}
	c.admission = admission.New(c.rt, admission.Config{})
	c.admission.Track("coordinator", c.life.Done())
	opened := make(chan struct{})
	c.loops.Go(c.rt, func() { c.log.run(c.life) })
	c.loops.Go(c.rt, func() {
		c.openIncarnation()
		close(opened)
		c.keepAlive()
	})
	c.loops.Go(c.rt, func() {
		<-sched.Wait(c.rt, opened)
		c.recoverForever()
	})
	c.startSweeps(opened)
	c.rt.Go(c.supervise)
	if c.node != nil {
		return c, nil
	}
	if err := cmp.Or(await(ctx, c.rt, opened), c.Err()); err != nil {
		_ = c.Close() // it would repeat err
		return nil, err
	}
	return c, nil
}

func (c *Coordinator) openStore(ctx context.Context) error {
	if c.config.Replicated == nil {
		s, err := openLocal(c.config, false)
		if err == nil {
			c.store, c.rt = s, s.rt
		}
		return err
	}
	s, err := openReplicated(ctx, *c.config.Replicated)
	if err != nil {
		return err
	}
	c.store, c.rt, c.node = s, s.Scheduler(), s.Node
	if s.replica.listener != nil {
		c.listener = s.replica.listener
		c.observer = tapped{c.listener}
	}
	return nil
}

// openIncarnation retries until an incarnation is open or the coordinator stops.
func (c *Coordinator) openIncarnation() {
	for ; c.life.Err() == nil; sleep(c.life, c.rt, minRetry) {
		l, err := c.store.read(c.life)
		if err != nil {
			continue
		}
		var random [12]byte
		c.rt.Read(random[:])
		id := incarnationID(applicationID(c.config.Name), cmp.Or(l.id, hex.EncodeToString(random[:4])), random[4:])
		if c.log.write(c.life, record{kind: kindOpen, id: id, node: c.store.self(), resources: c.names}) == nil {
			c.mu.Lock()
			c.current = newIncarnation(id, c.log)
			c.current.listener = c.listener
			c.mu.Unlock()
			c.warnOfRemoved(l)
			return
		}
	}
}

// warnOfRemoved names the resources that a crashed predecessor had and this process
// lacks. Without a commit record, nothing else shows their prepared branches.
func (c *Coordinator) warnOfRemoved(l *ledger) {
	for _, id := range sortedKeys(l.incarnations) {
		in := l.incarnations[id]
		for _, name := range in.resources {
			if in.kind == kindOpen && in.node == c.store.self() && c.config.Resources[name] == nil {
				c.config.Logger.Warn("coordinator: a resource that may have prepared branches is missing from Config.Resources", "resource", name)
			}
		}
	}
}

// keepAlive flushes end records, shows other nodes that the transactions of this
// one are in progress, and replaces a fenced incarnation.
func (c *Coordinator) keepAlive() {
	for sleep(c.life, c.rt, heartbeatInterval) {
		c.log.flush()
		c.mu.Lock()
		in, busy, closing := c.current, len(c.live) > 0, c.closing != nil
		c.mu.Unlock()
		switch {
		case in == nil && !closing:
			c.config.Logger.Warn("coordinator: another node has taken over this node's transactions; starting a new incarnation")
			c.openIncarnation()
		case in != nil && busy && c.node != nil:
			if c.log.write(c.life, record{kind: kindHeartbeat, id: in.id}) != nil {
				c.fenced(in.id)
			}
		}
	}
}

// fenced stops transactions from beginning in an incarnation.
func (c *Coordinator) fenced(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current != nil && c.current.id == id {
		c.current = nil
	}
}

// supervise stops the coordinator if its log fails, and closes the log at the end.
func (c *Coordinator) supervise() {
	if await(c.life, c.rt, c.store.Done()) == nil {
		c.stop(fmt.Errorf("coordinator: the log has stopped: %w", outcome.Cause(c.store.Err())))
		c.config.Logger.Error("coordinator: stopped; prepared branches wait for a restart or another node", "error", c.Err())
	}
	c.loops.Wait(c.rt)
	c.mu.Lock()
	ctx := cmp.Or(c.closing, c.life)
	c.mu.Unlock()
	c.closeErr = c.store.Close(ctx)
	close(c.done)
}

// Shutdown rejects new transactions, waits for those in progress, and releases the
// data directory. It waits 2 s for a resource that is down, and leaves its branches
// to the other nodes or the next start. If ctx ends first, Shutdown is like Close.
func (c *Coordinator) Shutdown(ctx context.Context) error {
	c.mu.Lock()
	c.closing = cmp.Or(c.closing, ctx)
	c.mu.Unlock()
	c.drain(ctx)
	c.stop(ErrClosed)
	if err := await(ctx, c.rt, c.done); err != nil {
		closing, cancel := c.rt.WithTimeout(context.Background(), closeTimeout)
		defer cancel()
		if await(closing, c.rt, c.done) != nil {
			cause := cmp.Or(c.guard.calls.LongerThan(closeTimeout), errors.New("the log has not closed, as with a stalled disk"))
			return fmt.Errorf("coordinator: %w, so the data directory is locked until Done: %w", cause, err)
		}
	}
	return c.closeErr
}

func (c *Coordinator) drain(ctx context.Context) {
	c.waitUntil(ctx, func() bool { return c.calls == 0 })
	grace, cancel := c.bound(ctx, shutdownGrace)
	defer cancel()
	c.waitUntil(grace, func() bool { return len(c.live) == 0 })
	c.mu.Lock()
	in := c.current
	c.mu.Unlock()
	if in != nil && ctx.Err() == nil {
		grace, cancel := c.bound(ctx, shutdownGrace)
		defer cancel()
		_ = c.log.write(grace, record{kind: kindFence, id: in.id}) // it only speeds up the takeover
	}
}

// waitUntil polls a condition under the lock, until ctx ends.
func (c *Coordinator) waitUntil(ctx context.Context, condition func() bool) {
	for {
		c.mu.Lock()
		met := condition()
		c.mu.Unlock()
		if met || !sleep(ctx, c.rt, minRetry) {
			return
		}
	}
}

// bound returns a context that also ends after d, or when the coordinator stops.
func (c *Coordinator) bound(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	ctx, interrupt := context.WithCancelCause(ctx)
	detach := c.rt.OnDone(c.life, func() { interrupt(c.Err()) })
	ctx, cancel := c.rt.WithTimeout(ctx, d)
	return ctx, func() {
		detach()
		cancel()
		interrupt(nil)
	}
}

// Close stops the coordinator without waiting for transactions. Prepared branches
// keep their locks until another node or the next start finishes them. If a resource
// ignores its context for 5 s, Close fails, and the data directory is locked until Done.
func (c *Coordinator) Close() error {
	c.stop(ErrClosed)
	awaitDone := func() error { return await(context.Background(), c.rt, c.done) }
	if err := running.Await(c.life, c.rt, awaitDone, c.guard.calls); err != nil {
		return fmt.Errorf("coordinator: %w", err)
	}
	if errors.Is(c.closeErr, context.Canceled) || errors.Is(c.closeErr, ErrClosed) {
		return nil
	}
	return c.closeErr
}

// Done returns a channel that is closed when the coordinator has stopped, because
// it was closed, its log has failed, or a resource has panicked.
func (c *Coordinator) Done() <-chan struct{} { return c.done }

// Err returns the reason why the coordinator has stopped, or nil.
func (c *Coordinator) Err() error { return context.Cause(c.life) }

// Node returns the node of a replicated log, for membership changes and backups.
// It returns nil for a local log.
func (c *Coordinator) Node() *replicated.Node { return c.node }

// Health implements monitor.Service. The coordinator is ready if it can log
// decisions. Resources that are down and transactions that stay in doubt are
// problems, as are calls that ignore their deadline. Requests counts the calls of Run.
// It is not ready while it shuts down, or while its replicated log is not
// ready.
func (c *Coordinator) Health(ctx context.Context) host.Health {
	h := c.store.health(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	h.Problems = append(h.Problems, c.problems...)
	for i, err := range c.sweepErrors {
		if err != nil {
			h.Problems = append(h.Problems, fmt.Sprintf("cannot delete the markers of resource %q: %v", c.names[i], err))
		}
	}
	for _, calls := range []*running.Calls{c.guard.calls, c.functions} {
		if err := calls.LongerThan(c.config.attemptTimeout() + running.Limit); err != nil {
			h.Problems = append(h.Problems, err.Error()+", although its context has ended")
		}
	}
	h.Requests = c.requests
	h.Fail(cmp.Or(c.closed(), c.unavailable()))
	return h
}

// closed returns why no transaction will begin any more, or nil. mu is held.
func (c *Coordinator) closed() error {
	if err := c.Err(); err != nil || c.closing == nil {
		return err
	}
	return ErrClosed
}

// unavailable returns why transactions must wait, or nil. mu is held.
func (c *Coordinator) unavailable() error {
	if c.current == nil || c.log.stalled() {
		return errors.New("the coordinator is waiting for its log: check the disk, and the quorum of a replicated log")
	}
	return nil
}
