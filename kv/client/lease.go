package client

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/lock"
)

// ErrLost means that a lease could not be renewed in time, or that its cluster
// was replaced, so its keys may have been deleted.
var ErrLost = errors.New("the lease could not be renewed in time")

// drift bounds the relative clock drift between nodes and clients. See
// lock/client.
const drift = 0.01

// Lease is a lease that is renewed in the background. Keys put with its ID are
// deleted when it expires or is revoked.
type Lease struct {
	id     uint64
	rt     *sched.Scheduler
	store  Lessor
	ctx    context.Context
	cancel context.CancelCauseFunc
	ended  chan struct{} // when it is no longer renewed
	// until is when the lease may be over, as the time since began.
	began time.Time
	until atomic.Int64
}

// Lease grants a lease and renews it until ctx is done. The lease expires ttl
// after its last renewal; ttl is rounded up to a multiple of half a second (one
// tick).
func (s *Store) Lease(ctx context.Context, ttl time.Duration) (*Lease, error) {
	return grantLease(ctx, s.rt, s, ttl)
}

// Lessor executes [kv.Grant], [kv.Renew] and [kv.Revoke] for a [Lease].
type Lessor interface {
	// Do is like [Store.Do].
	Do(ctx context.Context, action kv.Action) (kv.Answer, error)
}

// NewLease is [Store.Lease] for other store implementations.
func NewLease(ctx context.Context, s Lessor, ttl time.Duration) (*Lease, error) {
	return grantLease(ctx, sched.Of(s), s, ttl)
}

func grantLease(ctx context.Context, rt *sched.Scheduler, s Lessor, ttl time.Duration) (*Lease, error) {
	if ttl <= 0 || ttl > kv.MaxTTL*lock.Tick {
		return nil, outcome.NotApplied(fmt.Errorf("grant a lease: the TTL is %v, expected more than 0 and at most %v", ttl, kv.MaxTTL*lock.Tick))
	}
	grant := kv.Grant{Lease: rt.Rand().Uint64N(kv.MaxLease) + 1, TTL: lock.Ticks(ttl)}
	belief := lock.Lease{Span: lock.Span(grant.TTL, drift)}
	began := rt.Now()
	if _, err := s.Do(ctx, grant); err != nil {
		return nil, fmt.Errorf("grant a lease of %v: %w", ttl, err)
	}
	belief.Renewed(0)
	l := &Lease{id: grant.Lease, rt: rt, store: s, ended: make(chan struct{}), began: began}
	l.until.Store(int64(belief.Until))
	l.ctx, l.cancel = context.WithCancelCause(ctx)
	stop := l.endWithCluster()
	rt.Go(func() {
		defer stop()
		l.keep(belief)
	})
	return l, nil
}

// endWithCluster ends the lease when a remote client meets another cluster, which
// may not have the lease or its keys. The next renewal could be much later.
func (l *Lease) endWithCluster() (stop func() bool) {
	var log Log
	if s, ok := l.store.(*Store); ok {
		log = s.log
	}
	remote, ok := log.(interface{ SameCluster() context.Context })
	if !ok {
		return func() bool { return false }
	}
	cluster := remote.SameCluster()
	return l.rt.OnDone(cluster, func() {
		// A connection that was only closed says nothing about the lease.
		if !errors.Is(context.Cause(cluster), context.Canceled) {
			l.cancel(ErrLost)
		}
	})
}

// ID returns the lease ID, for kv.Map.WithLease and kv.Op.Lease.
func (l *Lease) ID() uint64 { return l.id }

// Context returns a context that is canceled as soon as the lease may have
// ended. context.Cause returns ErrLost, kv.ErrNoLease, context.Canceled after
// Revoke, or the cause of the context passed to [Store.Lease].
//
// The context's Err and Done methods read the clock, so a process that was
// paused notices the loss before its timers fire. Contexts derived from it
// notice the loss only when the timers fire.
func (l *Lease) Context() context.Context { return leaseContext{l.ctx, l} }

type leaseContext struct {
	context.Context
	lease *Lease
}

// Err implements context.Context.
func (c leaseContext) Err() error {
	c.lease.check()
	return c.Context.Err()
}

// Done implements context.Context.
func (c leaseContext) Done() <-chan struct{} {
	c.lease.check()
	return c.Context.Done()
}

// check ends the context if the lease may be over.
func (l *Lease) check() {
	if l.rt.Since(l.began) >= time.Duration(l.until.Load()) {
		l.cancel(ErrLost)
	}
}

// Revoke ends the lease and deletes its keys. After replicated.ErrUnknown, call it
// again: kv.ErrNoLease then means that the keys are deleted.
func (l *Lease) Revoke(ctx context.Context) error {
	l.cancel(context.Canceled)
	<-sched.Wait(l.rt, l.ended)
	_, err := l.store.Do(ctx, kv.Revoke{Lease: l.id})
	return err
}

// keep renews the lease until its context ends, or until it may be over. Times are
// since l.began.
func (l *Lease) keep(belief lock.Lease) {
	defer close(l.ended)
	rt, began := l.rt, l.began
	period := belief.Span / 3
	var sent time.Duration // when the last call began; the first is the grant
	for {
		// The lease counts from the start of a call. After a slow one, a pause would use up
		// the time that the next one needs. After others the pause stays whole, because
		// the sharded store adds keys to a lease between the starts of two renewals.
		pause := period
		if rt.Since(began)-sent > period {
			pause = 0
		}
		select {
		case <-sched.Case(rt, rt.After(min(pause, belief.Until-rt.Since(began)))):
		case <-sched.Wait(rt, l.ctx.Done()):
			return
		}
		sent = rt.Since(began)
		if sent >= belief.Until {
			l.cancel(ErrLost)
			return
		}
		ctx, cancel := rt.WithTimeout(l.ctx, belief.Until-sent)
		_, err := l.store.Do(deadline.Renewal(ctx), kv.Renew{Lease: l.id})
		cancel()
		if errors.Is(err, kv.ErrNoLease) {
			l.cancel(err)
			return
		}
		if err == nil {
			belief.Renewed(sent)
			l.until.Store(int64(belief.Until))
		}
	}
}
