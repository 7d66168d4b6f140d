package systems

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// Lock is the lock service, with clients inside and outside the nodes. It
// checks mutual exclusion, that fencing tokens grow, and that a dead holder's
// lock is released in bounded time.
var Lock = &sim.System{
	Name:     "lock",
	Marks:    cluster.Marks("lock"),
	Settings: append(slices.Clone(cluster.Settings), sim.Choice("ttl", "2s 2s 4s 10s")),
	Faults:   cluster.Faults,
	New:      newLockRun,
}

type lockRun struct {
	w       *sim.World
	cluster *cluster.Cluster
	holds   []hold
	// refused has the errors of the requests that were not applied, by note.
	refused  map[string]error
	requests int
	// applied is the highest log index that a replica has applied. renewed has the
	// time of each session's last command, and sessions the session of each note.
	applied  uint64
	renewed  map[uint64]time.Duration
	sessions map[string]uint64
}

// timedService checks that a client gives up its locks within the TTL, less its margin
// for drift, after the session's last command was first applied. The service seldom
// expires them as early as it may.
type timedService struct {
	*client.Service
	r *lockRun
}

func (s timedService) Apply(index uint64, command string) string {
	r, result := s.r, s.Service.Apply(index, command)
	c, _ := lock.DecodeCommand(command)
	var session uint64
	switch op := c.Op.(type) {
	case lock.Acquire:
		session, r.sessions[op.Note] = op.Session, op.Session
	case lock.Renew:
		session = op.Session
	case lock.Release:
		session = op.Session
	}
	if now := r.w.Elapsed(); index > r.applied && session != 0 {
		r.applied, r.renewed[session] = index, now
		span := float64(r.w.Duration("ttl")) * (1 - r.drift()) / (1 - float64(r.w.Int("drift"))/100) // on the slowest clock
		r.w.AfterFunc(time.Duration(span)+time.Microsecond, func() {
			for _, h := range r.holds {
				if r.renewed[session] == now && r.sessions[h.Note] == session && h.valid() {
					r.w.Failf("a lease ends in time", "%s still holds %q, and its session was last renewed at %v", h.Note, h.Name, now)
				}
			}
		})
	}
	return result
}

// hold is a request that was granted.
type hold struct {
	client.Request
	*client.Held
	// lost says that the cluster that granted it was replaced by a backup.
	lost bool
}

// lockKinds are what clients request: a read-write lock and a semaphore.
var lockKinds = []client.Request{{Name: "rw"}, {Name: "rw"}, {Name: "rw", Limit: lock.Unlimited}, {Name: "semaphore", Limit: 2}}

func (h hold) valid() bool { return !h.lost && h.Context().Err() == nil }

func (h hold) conflicts(o hold) bool {
	if h.Name == "semaphore" {
		return o.Name == h.Name && h.Permit() == o.Permit()
	}
	return o.Name == h.Name && (h.Limit == 0 || o.Limit == 0)
}

func newLockRun(w *sim.World) sim.Service {
	r := &lockRun{w: w, refused: map[string]error{}, renewed: map[uint64]time.Duration{}, sessions: map[string]uint64{}}
	r.cluster = cluster.New(w, cluster.Application{
		Groups: 1,
		New:    func(*sim.Process, int) rsm.StateMachine { return timedService{client.NewService(), r} },
		Serve:  func(n *cluster.Node) { r.work(n.Process, n.Apps[0].(timedService).At(n.Groups[0])) },
		Remote: func(p *sim.Process, clients []*replicated.Client) { r.work(p, clients[0]) },
		Backup: func() func(uint64) {
			return func(index uint64) {
				r.applied = index
				for i := range r.holds {
					r.holds[i].lost = true
				}
			}
		},
	})
	return checking(r.cluster.Service(), r.check)
}

func (r *lockRun) drift() float64 { return float64(max(2*r.w.Int("drift"), 1)) / 100 }

func (r *lockRun) locks(log client.Log) *client.Locks {
	locks, err := client.New(log, client.Config{TTL: r.w.Duration("ttl"), Drift: r.drift()})
	if err != nil {
		panic(err)
	}
	return locks
}

func (r *lockRun) work(p *sim.Process, log client.Log) {
	locks := r.locks(log)
	p.OnDone(p.Stopping, func() { _ = locks.Close(p.Stopping) }) // it races with the node's Close
	p.Work(func(ctx context.Context) error {
		q := lockKinds[p.Rand().IntN(len(lockKinds))]
		if p.Rand().IntN(4) == 0 {
			_, err := r.who(ctx, locks, q.Name)
			return err
		}
		q.Try = p.Rand().IntN(3) == 0
		held, err := r.request(ctx, p, locks, q)
		if errors.Is(err, client.ErrBusy) {
			return nil
		} else if err != nil {
			return err
		}
		linger(ctx, p, 5*time.Millisecond<<p.Rand().IntN(10))
		if p.Rand().IntN(2) == 0 { // the holder keeps the lock while it is partitioned
			_, _ = r.who(held.Context(), locks, q.Name)
		}
		err = held.Unlock(ctx)
		if !slices.ContainsFunc([]error{nil, client.ErrLost, client.ErrExpired, client.ErrReleased, replicated.ErrUnknown},
			func(e error) bool { return errors.Is(err, e) }) || errors.Is(err, replicated.ErrNotApplied) || held.Context().Err() == nil {
			r.w.Failf(apiContract, "at %s, Unlock returns %v, and the lock's context has the error %v", p.Name, err, held.Context().Err())
		}
		return err
	})
}

// request requests a lock, and compares the grant with all earlier ones.
func (r *lockRun) request(ctx context.Context, p *sim.Process, locks *client.Locks, q client.Request) (*client.Held, error) {
	r.requests++
	q.Note = fmt.Sprintf("request %d of %s", r.requests, p.Name)
	held, err := locks.Request(ctx, q)
	r.w.Logf("%+v ends: %v", q, err)
	if errors.Is(err, replicated.ErrNotApplied) && wasRefused(r.w, q.Note, err) {
		r.refused[q.Note] = err
	}
	if err != nil {
		return nil, err
	}
	h := hold{Request: q, Held: held}
	if h.Name == "semaphore" && h.Permit() >= int(h.Limit) {
		r.w.Failf("mutual exclusion", "%s gets permit %d of %d", h.Note, h.Permit(), h.Limit)
	}
	for _, o := range r.holds {
		switch {
		case !h.conflicts(o):
		case o.valid():
			r.w.Failf("mutual exclusion", "%s gets %q, but the context of %s has not ended", h.Note, h.Name, o.Note)
		case h.Token() <= o.Token():
			r.w.Failf("fencing tokens grow", "%s gets the token %v, after %s had %v", h.Note, h.Token(), o.Note, o.Token())
		}
	}
	r.holds = append(r.holds, h)
	return held, nil
}

// who checks that Who lists each client that holds a lock throughout the call,
// and no request that was not applied.
func (r *lockRun) who(ctx context.Context, locks *client.Locks, name string) (lock.Holding, error) {
	before := len(r.holds)
	found, err := locks.Who(ctx, name)
	for _, h := range r.holds[:before] {
		if err == nil && h.Name == name && h.valid() && !slices.ContainsFunc(found.Holders, func(o lock.Holder) bool { return o.Note == h.Note }) {
			r.w.Failf(linearizability, "%s holds %q, but Who returns %+v", h.Note, name, found)
		}
	}
	for _, o := range found.Holders {
		if err := r.refused[o.Note]; err != nil {
			r.w.Failf(notAppliedIsTrue, "%s holds %q, but its call returned: %v", o.Note, name, err)
		}
	}
	return found, err
}

// check demands that all locks become free. Then a holder dies, and one
// TryLock, with no call before it that could advance the time, must get its
// lock.
func (r *lockRun) check() {
	w := r.w
	call := func(f func(context.Context, *sim.Process, *client.Locks) error) error {
		p := w.Outside("late client")
		defer p.Kill()
		return w.Call(p, 10*time.Second, func(ctx context.Context) error {
			conn, err := replicated.Dial(ctx, []string{w.Machines[r.cluster.Replicas()[0]-1].Address}, replicated.ClientConfig{Network: p.Network})
			if err != nil {
				return err
			}
			return f(ctx, p, r.locks(conn))
		})
	}
	w.Eventually(func() error {
		w.Sleep(lock.Tick)
		return call(func(ctx context.Context, _ *sim.Process, locks *client.Locks) error {
			for _, q := range lockKinds {
				if found, err := r.who(ctx, locks, q.Name); err != nil || len(found.Holders) > 0 {
					return errors.Join(err, fmt.Errorf("all have unlocked %q, but Who returns %+v", q.Name, found))
				}
			}
			return nil
		})
	})
	tryAndDie := func(ctx context.Context, p *sim.Process, locks *client.Locks) error {
		_, err := r.request(ctx, p, locks, client.Request{Name: "rw", Try: true})
		return err
	}
	w.Eventually(func() error { return call(tryAndDie) })
	bound := (w.Duration("ttl")+2*lock.Tick)*3/2 + 2*w.Duration("election-timeout") // a tick also takes a commit
	w.Sleep(bound)
	if err := call(tryAndDie); err != nil {
		w.Failf("a dead holder's lock is taken over", "%v after the holder was killed: %v", bound, err)
	}
}

// The properties that several systems check.
const (
	linearizability  = "linearizability"
	notAppliedIsTrue = "\"not applied\" is true"
	apiContract      = "the contract of the API"
)

// wasRefused reports whether an error is ErrNotApplied. Any other must be
// ErrUnknown.
func wasRefused(w *sim.World, what string, err error) bool {
	no := errors.Is(err, replicated.ErrNotApplied)
	if err != nil && no == errors.Is(err, replicated.ErrUnknown) {
		w.Failf(apiContract, "the error of %s must be either ErrNotApplied or ErrUnknown: %v", what, err)
	}
	return no
}

// checking adds a final check to a service.
func checking(s sim.Service, check func()) sim.Service {
	first := s.Check
	s.Check = func() {
		first()
		check()
	}
	return s
}

// linger waits for up to most, or until ctx ends.
func linger(ctx context.Context, p *sim.Process, most time.Duration) {
	ctx, cancel := p.WithTimeout(ctx, p.Jitter(most))
	defer cancel()
	<-sched.Wait(p.Scheduler, ctx.Done())
}
