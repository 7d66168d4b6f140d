package lock

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
)

// somewhere repeats a call at random nodes until it succeeds.
func (w *workload) somewhere(f service.Call) {
	w.Eventually(func() error { return w.At(pick(w.Run, w.Serving()...), f) })
}

// check demands that the released locks become free, and that those of Fill stay.
// Each node holds another lock meanwhile. Otherwise its session would expire, and
// take along a request that the client has forgotten.
func (w *workload) check() {
	anchors := w.anchor()
	w.somewhere(w.free)
	w.Eventually(w.noLeaks)
	for _, q := range anchors {
		_ = w.In(q.by, w.ttl, func(ctx context.Context, _ *service.Client) error { return w.release(ctx, q) }) // the client retries by itself
	}
	w.somewhere(w.drill)
	w.somewhere(w.handOver)
	w.somewhere(w.resign)
	for _, q := range w.archived {
		w.somewhere(func(ctx context.Context, c *service.Client) error {
			found, err := w.who(ctx, c, q.Name)
			if err == nil && !slices.ContainsFunc(found.Holders, q.is) {
				w.Failf("a lock lasts for its TTL", "%v was granted for days, but Who returns: %.200v", q, found)
			}
			return err
		})
	}
}

// anchor takes a lock at each node. All must succeed in one round, unless the log has
// fewer sessions than there are nodes. Their renewals then evict each other's sessions,
// as rsm.Limits warns, and each node only has to succeed once.
func (w *workload) anchor() (anchors []*request) {
	sessions := w.Int("sessions") // 0 is the default, which is ample
	crowded := 0 < sessions && sessions < len(w.Serving())
	anchored := map[machine.NodeID]bool{}
	take := func(ctx context.Context, c *service.Client) error {
		if crowded && anchored[c.ID] {
			return nil
		}
		q, err := w.takeFree(ctx, c, 0, sharedClient)
		if err != nil {
			return err
		}
		anchors = append(anchors, q)
		anchored[c.ID] = true
		return nil
	}
	w.Eventually(func() error { return w.Everywhere(take) })
	return anchors
}

func (w *workload) free(ctx context.Context, c *service.Client) error {
	if w.resource.open > 0 {
		return fmt.Errorf("%d calls of Guard.DoContext have not returned", w.resource.open)
	}
	for _, name := range []string{readWrite, semaphore} {
		found, err := w.who(ctx, c, name)
		if err != nil {
			return err
		}
		if len(found.Holders) > 0 || found.Waiting > 0 {
			return fmt.Errorf("all have unlocked %q, but Who returns: %.200v", name, found)
		}
	}
	return nil
}

// noLeaks returns an error if the service has a request for a lock that no caller holds.
func (w *workload) noLeaks() error {
	for _, e := range w.model.entries {
		archived := w.model.sessions[e.Session].ttl > lock.Ticks(defaultTTL)
		if !archived && !slices.ContainsFunc(w.grants[e.Name], func(q *request) bool { return !q.givenUp }) {
			return fmt.Errorf("no caller holds %.20q, but request %d of session %d is %v", e.Name, e.Request, e.Session, e.outcome)
		}
	}
	return nil
}

// handOver passes the contested lock to a waiter, so no run passes without granting
// it. The waiter must be notified, and Unlock must work with a canceled context.
func (w *workload) handOver(ctx context.Context, c *service.Client) error {
	first, err := w.acquire(ctx, c, client.Request{Name: readWrite}, sharedClient)
	if err != nil {
		return err
	}
	unlocking := canceled()
	if c.Local == nil { // that request would not reach a real process
		unlocking = ctx
	}
	var second *request
	var errs [2]error
	var returned [2]time.Duration
	c.Together(2, func(i int) {
		if i == 0 {
			c.Sleep(lock.Tick / 4)
			errs[i] = w.release(unlocking, first)
		} else {
			second, errs[i] = w.acquire(ctx, c, client.Request{Name: readWrite}, sharedClient)
		}
		returned[i] = w.Elapsed()
	})
	if second != nil {
		errs[1] = w.release(ctx, second)
	}
	if delay := returned[1] - returned[0]; delay > lock.Tick && w.Setting("log") != "replay" { // a standby polls
		err = fmt.Errorf("a waiter returns %v after the lock was released", delay)
	}
	return errors.Join(err, errs[0], errs[1])
}

// finish checks what depends on time, which is exact only if it is virtual.
func (w *workload) finish() {
	if c := w.Client(w.Serving()[0]); c != nil && c.Local == nil {
		return
	}
	w.checkTakeover()
	if len(w.archived) > 0 {
		return
	}
	if err := w.Within(w.ttl, w.idle); err != nil {
		w.Fail(service.Bounded, "an idle service writes nothing", err.Error())
	}
}

// checkTakeover lets a holder vanish. It must notice that by itself. One TryLock, with
// no call before it that could advance the time, must get its lock.
func (w *workload) checkTakeover() {
	var name string
	var gone grant
	w.Eventually(func() error {
		return w.In(w.Client(pick(w.Run, w.Serving()...)), 5*w.ttl, func(ctx context.Context, c *service.Client) (err error) {
			name = w.unique(0)
			gone, err = vanish.Call(ctx, c, name)
			return err
		})
	})
	bound := (w.ttl+2*lock.Tick)*3/2 + 2*w.Election() // a tick also takes a commit
	notice := w.ttl * 11 / 10                         // clocks drift, and timers lag
	w.Sleep(notice)
	if !errors.Is(context.Cause(gone.ctx), client.ErrLost) {
		w.Fail(service.OnTime, "a lease ends in time", fmt.Sprintf("%v after a holder has lost contact, the cause of its context is: %v", notice, context.Cause(gone.ctx)))
	}
	w.Sleep(bound - notice)
	if err := w.At(pick(w.Run, w.Serving()...), func(ctx context.Context, c *service.Client) error {
		q, err := w.acquire(ctx, c, client.Request{Name: name, Try: true}, sharedClient)
		if err != nil {
			return err
		}
		if q.Token <= gone.Token {
			w.Failf(tokensGrow, "%v gets the token %d, after a dead holder had %d", q, q.Token, gone.Token)
		}
		return w.release(ctx, q)
	}); err != nil {
		w.Fail(service.OnTime, "a dead holder's lock is taken over", fmt.Sprintf("%v after the holder has lost contact: %v", bound, err))
	}
}

// idle returns nil if the log does not grow for longer than a renewal's interval.
func (w *workload) idle() error {
	before := len(w.log)
	if w.Sleep(w.ttl * 2 / 5); len(w.log) > before {
		return fmt.Errorf("all locks were released, but the log %q grows by %d commands", w.Setting("log"), len(w.log)-before)
	}
	return nil
}
