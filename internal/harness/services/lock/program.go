package lock

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
)

// program is the application in a node or outside. It keeps the locks that it is
// granted until the workload releases them.
type program struct {
	process *service.Process
	log     client.Log
	// archive returns a client that is never closed, and whose locks outlast the run. A
	// restart forgets them, so the closure keeps them out of the contract's memory census.
	archive func() *lockClient
	// unreliable is behind link, and only the simulator uses it.
	shared, unreliable *lockClient
	link               *timing.Link

	mu sync.Mutex
	// clients are those to close at the end.
	clients []*lockClient
	// holdings has the locks by request ID.
	holdings map[int]holding
}

type holding struct {
	*client.Held
	claim *claim
	locks *lockClient
}

type lockClient struct {
	*client.Locks
	audit *audit // nil outside the simulator
}

// application is a node or a remote.
type application interface{ self() *program }

func (p *program) self() *program { return p }

// archiveTTL outlasts every run.
const archiveTTL = 48 * time.Hour

func newProgram(process *service.Process, log client.Log) *program {
	p := &program{process: process, log: log, holdings: map[int]holding{}}
	p.shared = p.open(pass)
	p.archive = sync.OnceValue(func() *lockClient { return p.newClient(pass, archiveTTL) })
	p.link = &timing.Link{Thread: service.Thread{Scheduler: process.Scheduler}, TTL: cmp.Or(process.Settings.Duration("ttl"), defaultTTL)}
	p.unreliable = p.open(func(ctx context.Context, command string, send sender) (string, error) {
		return timing.Call(ctx, p.link, func(ctx context.Context) (string, error) { return send(ctx, command) })
	})
	return p
}

// The documented defaults of client.Config.
const defaultTTL, defaultDrift = 10 * time.Second, 0.01

// drift returns Config.Drift. One clock may be fast while another is slow.
func drift(s service.Settings) float64 {
	return float64(max(2*s.Int("drift"), s.Int("drift-margin"))) / 100
}

func (p *program) newClient(do interceptor, ttl time.Duration) *lockClient {
	var a *audit
	if p.process.Scheduler != nil {
		a = &audit{process: p.process, log: p.log, ttl: cmp.Or(ttl, defaultTTL), next: do, sessions: map[uint64]*auditedSession{}}
		do = a.do
	}
	config := client.Config{TTL: ttl, Drift: drift(p.process.Settings)}
	config.Intercept(private.Key{}, do)
	locks, err := client.New(p.log, config)
	if err != nil {
		panic(err) // the settings are valid
	}
	return &lockClient{locks, a}
}

func (p *program) open(do interceptor) *lockClient {
	locks := p.newClient(do, p.process.Settings.Duration("ttl"))
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clients = append(p.clients, locks)
	return locks
}

func (p *program) close(ctx context.Context, locks *lockClient) error {
	p.mu.Lock()
	p.clients = slices.DeleteFunc(p.clients, func(l *lockClient) bool { return l == locks })
	p.mu.Unlock()
	return locks.audit.close(ctx, locks.Locks)
}

// closeClients closes them at the same time, since each may take 2 s.
func (p *program) closeClients(ctx context.Context) error {
	p.mu.Lock()
	clients := slices.Clone(p.clients)
	p.mu.Unlock()
	errs := make([]error, len(clients))
	var all sched.WaitGroup
	for i, locks := range clients {
		all.Go(p.process.Scheduler, func() { errs[i] = p.close(ctx, locks) })
	}
	all.Wait(p.process.Scheduler)
	return errors.Join(errs...)
}

// owner says which client of a program makes a request.
type owner int

const (
	sharedClient owner = iota
	ownClient          // a new one, whose Close releases the lock
	archiveClient
	unreliableClient
)

// order is the input of acquire.
type order struct {
	client.Request
	ID    int
	Owner owner
	// AtMost, unless it is 0, is when the program releases the lock by itself. The
	// messages between the workload and a real process can be lost.
	AtMost time.Duration
}

// grant is the output of acquire.
type grant struct {
	Token, ContextToken lock.Token
	Permit              int
	// ctx is that of the lock, or nil in a real process.
	ctx context.Context
}

// call makes a request through the most specific method.
func call(ctx context.Context, locks *client.Locks, q client.Request) (*client.Held, error) {
	switch q {
	case client.Request{Name: q.Name}:
		return locks.Lock(ctx, q.Name)
	case client.Request{Name: q.Name, Try: true}:
		return locks.TryLock(ctx, q.Name)
	case client.Request{Name: q.Name, Limit: lock.Unlimited}:
		return locks.RLock(ctx, q.Name)
	case client.Request{Name: q.Name, Limit: q.Limit}:
		return locks.Acquire(ctx, q.Name, int(q.Limit))
	case client.Request{Name: q.Name, Note: q.Note}:
		return locks.Lead(ctx, q.Name, q.Note)
	}
	return locks.Request(ctx, q)
}

func (p *program) acquire(ctx context.Context, o order) (grant, error) {
	locks := p.shared
	switch o.Owner {
	case ownClient:
		locks = p.open(pass)
	case archiveClient:
		locks = p.archive()
	case unreliableClient:
		locks = p.unreliable
	}
	held, claim, err := audited(ctx, locks.Locks, o.Request)
	if err != nil {
		if o.Owner == ownClient {
			_ = p.close(ctx, locks) // or else its session expires
		}
		return grant{}, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if o.Owner != archiveClient {
		p.holdings[o.ID] = holding{held, claim, locks}
		// Close asks for the release, and waits for it. After any other end, Unlock does nothing.
		p.process.Scheduler.OnDone(held.Context(), func() { _ = held.Unlock(canceled()) })
	}
	if o.AtMost > 0 {
		p.process.AfterFunc(o.AtMost, func() { p.expire(o.ID) })
	}
	carried, _ := lock.TokenFrom(held.Context()) // the workload compares it
	return grant{held.Token(), carried, held.Permit(), held.Context()}, nil
}

// expire releases a lock, if the program still has it.
func (p *program) expire(id int) {
	_, _ = p.release(canceled(), id) // the client retries by itself
}

// ending is the output of release.
type ending struct {
	// Valid says that the lock's context has not ended, and Usable that Unlock can be
	// repeated, or that a closed client takes requests.
	Valid, Usable bool
}

func (p *program) release(ctx context.Context, id int) (ending, error) {
	p.mu.Lock()
	h, ok := p.holdings[id]
	delete(p.holdings, id)
	p.mu.Unlock()
	if !ok {
		return ending{}, client.ErrLost // with an earlier process
	}
	h.claim.unwatch()
	if h.locks == p.shared || h.locks == p.unreliable {
		err := h.unlock(ctx, id)
		h.claim.over = true
		return ending{Valid: h.Context().Err() == nil || h.Remaining() > 0, Usable: !ended(h.Unlock(ctx))}, err
	}
	if h.Context().Err() != nil { // Close does not report that
		return ending{}, errors.Join(context.Cause(h.Context()), p.close(ctx, h.locks))
	}
	err := p.close(ctx, h.locks)
	if cause := context.Cause(h.Context()); errors.Is(cause, client.ErrLost) { // while Close ended an earlier session
		err = errors.Join(cause, err)
	}
	_, refusal := h.locks.TryLock(ctx, readWrite)
	return ending{Valid: h.Context().Err() == nil, Usable: !errors.Is(refusal, client.ErrClosed)}, err
}

// unlock releases the lock of a request. Every fourth does that at the end of Held.Run.
func (h holding) unlock(ctx context.Context, id int) error {
	// With a context that has ended, Run would report an error although it releases the lock.
	if id%4 != 0 || ctx.Err() != nil {
		return h.Unlock(ctx)
	}
	started := false
	err := h.Run(ctx, func(context.Context) error {
		started = true
		return nil
	})
	// A client that is closing starts no work, and Run reports that beside the release's error.
	releaseFailed := ended(err) || errors.Is(err, machine.ErrUnknown)
	if !started && errors.Is(err, client.ErrClosed) && !releaseFailed {
		return nil
	}
	return err
}

// ended reports whether err says why a lock is no longer held.
func ended(err error) bool {
	return errors.Is(err, client.ErrLost) || errors.Is(err, client.ErrExpired) || errors.Is(err, client.ErrReleased)
}

func (p *program) confirm(_ context.Context, id int) (service.None, error) {
	p.mu.Lock()
	h, ok := p.holdings[id]
	p.mu.Unlock()
	if !ok {
		return service.None{}, client.ErrLost
	}
	if h.Remaining() == 0 && h.Context().Err() != nil { // a holder may rely on either
		return service.None{}, context.Cause(h.Context())
	}
	return service.None{}, nil
}

func (p *program) who(ctx context.Context, name string) (lock.Holding, error) {
	return p.shared.Who(ctx, name)
}

// skew sends a command that changes no lock, as from a client whose wall clock is ahead.
func (p *program) skew(ctx context.Context, ahead time.Duration) (string, error) {
	stamp := lock.Stamp{Wall: uint64(p.process.Now().Add(ahead).UnixMicro())}
	return p.log.Do(ctx, lock.Command{Stamp: stamp, Op: lock.Renew{}}.Encode())
}

func (p *program) send(ctx context.Context, command string) (string, error) {
	return p.log.Do(ctx, command)
}

// vanish takes a lock a few times, with idle periods in between. It keeps the last grant
// for a time, and then loses contact with the service.
// It returns a context that is derived from the lock's, so only a timer can end it.
func (p *program) vanish(ctx context.Context, name string) (grant, error) {
	var severed atomic.Bool
	defer severed.Store(true)
	locks := p.newClient(func(ctx context.Context, command string, send sender) (string, error) {
		if severed.Load() {
			return "", outcome.NotApplied(timing.ErrLink)
		}
		return send(ctx, command)
	}, p.process.Settings.Duration("ttl"))
	for range p.process.Rand().IntN(7) {
		held, claim, err := audited(ctx, locks.Locks, client.Request{Name: name, Try: true})
		claim.unwatch()
		if err == nil {
			err = held.Unlock(ctx)
		}
		if err != nil {
			return grant{}, err
		}
		p.process.Sleep(p.process.Jitter(p.link.TTL / 2))
	}
	held, _, err := audited(ctx, locks.Locks, client.Request{Name: name, Try: true})
	if err != nil {
		return grant{}, err
	}
	derived, cancel := context.WithCancel(held.Context())
	p.process.OnDone(derived, cancel)
	p.process.Sleep(p.process.Jitter(2 * time.Second))
	return grant{Token: held.Token(), ctx: derived}, nil
}

func newOp[In, Out any](name string, run func(*program, context.Context, In) (Out, error)) service.Op[In, Out] {
	return service.NewOp("lock."+name, func(ctx context.Context, a application, in In) (Out, error) {
		return run(a.self(), ctx, in)
	})
}

var (
	acquire = newOp("acquire", (*program).acquire)
	release = newOp("release", (*program).release)
	// confirm fails unless the context of a lock has not ended.
	confirm = newOp("confirm", (*program).confirm)
	who     = newOp("who", (*program).who)
	skew    = newOp("skew", (*program).skew)
	send    = newOp("send", (*program).send)
	vanish  = newOp("vanish", (*program).vanish)
)
