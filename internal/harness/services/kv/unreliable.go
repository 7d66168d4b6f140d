package kv

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
)

// unreliable is a Store behind a timing.Link. It checks the timing of its leases.
type unreliable struct {
	store   Store
	link    *timing.Link
	process *service.Process
}

// anyStore returns the Store of a client, in the simulator mostly as an unreliable one.
func (w *workload) anyStore(c *service.Client) Store {
	if w.Scheduler == nil || w.oneIn(3) {
		return c.Local.(Store)
	}
	p := &service.Process{Scheduler: c.Scheduler, Report: func(event any) { w.observe(c.ID, event) }}
	return unreliable{c.Local.(Store), &timing.Link{Thread: c.Thread, TTL: 2 * time.Second}, p}
}

func (u unreliable) Scheduler() *sched.Scheduler { return u.process.Scheduler }

func (u unreliable) Do(ctx context.Context, action kv.Action) (kv.Answer, error) {
	return timing.Call(ctx, u.link, func(ctx context.Context) (kv.Answer, error) { return u.store.Do(ctx, action) })
}

func (u unreliable) Txn(ctx context.Context, t kv.Txn) (kv.Answer, error) { return u.Do(ctx, &t) }

func (u unreliable) Get(ctx context.Context, o kv.Op, age time.Duration) (kv.Answer, error) {
	return timing.Call(ctx, u.link, func(ctx context.Context) (kv.Answer, error) { return u.store.Get(ctx, o, age) })
}

// Watch sometimes fails instead of delivering a change.
func (u unreliable) Watch(ctx context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		for change, err := range u.store.Watch(ctx, span, from) {
			if err == nil && u.process.Rand().IntN(6) == 0 {
				change, err = kv.Change{}, timing.ErrLink
			}
			if !yield(change, err) || err != nil {
				return
			}
		}
	}
}

// leaseDrift is the clock drift that a client.Lease allows for.
const leaseDrift = 0.01

func (u unreliable) Lease(ctx context.Context, ttl time.Duration) (*client.Lease, error) {
	lessor, sent := &auditedLessor{unreliable: u}, u.process.Now()
	l, err := client.NewLease(ctx, lessor, ttl)
	if err != nil {
		return nil, err
	}
	lessor.lease = timing.NewLease(u.process, fmt.Sprint("lease ", l.ID()), sent, ttl, leaseDrift, func() bool {
		revoked := errors.Is(context.Cause(l.Context()), context.Canceled)
		return ctx.Err() == nil && !revoked
	})
	lessor.lease.Hold(l.Context())
	return l, nil
}

// auditedLessor sends the commands of one lease.
type auditedLessor struct {
	unreliable
	lease *timing.Lease
}

func (l *auditedLessor) Do(ctx context.Context, action kv.Action) (kv.Answer, error) {
	if _, renews := action.(kv.Renew); !renews {
		return l.unreliable.Do(ctx, action)
	}
	done := l.lease.Send()
	a, err := l.unreliable.Do(ctx, action)
	done(err == nil)
	if errors.Is(err, kv.ErrNoLease) {
		l.lease.End()
	}
	return a, err
}
