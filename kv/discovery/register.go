package discovery

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
)

// Store is a store with leases, such as that of kv/client or kv/cluster. It must
// also be a [kv.Store] or a [kv.Mixed].
type Store interface {
	kv.Source
	// Lease grants a lease and renews it until ctx is done.
	Lease(ctx context.Context, ttl time.Duration) (*client.Lease, error)
}

// Registration keeps a key in the store while its process runs. It is safe for
// concurrent use.
type Registration struct {
	rt         *sched.Scheduler
	store      Store
	key, value string
	ttl        time.Duration
	stop       context.CancelFunc
	stopped    chan struct{}
	// record keeps the grace record of RegisterWithGrace, and is otherwise nil.
	record *Registration

	mu sync.Mutex
	// lease is the last lease with which a put was sent, and problem the result
	// of the last attempt to register.
	lease   *client.Lease
	problem error
}

// Register puts a key under a lease, and renews the lease until Close. If the
// process dies or is partitioned, the store deletes the key about ttl after the
// last renewal. If the lease is lost, the key is registered again as soon as the
// store is reachable. ctx applies only to the first registration.
//
// Give each instance its own key: Register replaces an existing value, and does
// not restore a key that someone else has deleted or replaced.
func Register[T any](ctx context.Context, store Store, key string, value T, ttl time.Duration) (*Registration, error) {
	text, err := kv.JSON[T]{}.Encode(value)
	if err != nil {
		return nil, fmt.Errorf("discovery: register %.100q: %w", key, err)
	}
	life, stop := context.WithCancel(context.Background())
	r := &Registration{rt: sched.Of(store), store: store, key: key, value: text, ttl: ttl, stop: stop, stopped: make(chan struct{})}
	detach := r.rt.OnDone(ctx, stop)
	if err = r.register(life); !detach() {
		err = ctx.Err()
	}
	if err != nil {
		stop()
		return nil, fmt.Errorf("discovery: register %.100q: %w", key, err)
	}
	r.rt.Go(func() { r.keep(life) })
	return r, nil
}

// register puts the key under a lease that is renewed until life ends. The put
// is conditional, because a delayed put of an earlier attempt would otherwise
// move the key to a lease that is lost.
func (r *Registration) register(life context.Context) (err error) {
	lease := r.lease
	if lease == nil || lease.Context().Err() != nil {
		if lease, err = r.store.Lease(life, r.ttl); err != nil {
			return err
		}
	}
	r.mu.Lock()
	r.lease = lease
	r.mu.Unlock()
	keys := kv.InWith[string](r.store, "", verbatim{}).WithLease(lease.ID())
	_, err = keys.Update(lease.Context(), r.key, func(string) (string, error) { return r.value, nil })
	if err != nil && lease.Context().Err() != nil {
		return context.Cause(lease.Context())
	}
	return err
}

// verbatim is the codec of values that are encoded already.
type verbatim struct{}

func (verbatim) Encode(s string) (string, error) { return s, nil }
func (verbatim) Decode(s string) (string, error) { return s, nil }

// keep registers again whenever the lease is lost, until life ends or the store
// is closed.
func (r *Registration) keep(life context.Context) {
	defer close(r.stopped)
	for {
		<-sched.Wait(r.rt, r.lease.Context().Done())
		for err := context.Cause(r.lease.Context()); err != nil; err = r.register(life) {
			if r.report(err); closed(err) || !pause(life, r.rt, retryDelay) {
				return
			}
		}
		r.report(nil)
	}
}

func (r *Registration) report(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.problem = err
}

// Err returns nil while the key is registered, and otherwise why it may be
// missing, such as [client.ErrLost]. It suits a readiness check. After an error
// that matches replicated.ErrClosed, the registration has stopped.
func (r *Registration) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	err := r.problem
	if ctx := r.lease.Context(); err == nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		return fmt.Errorf("discovery: %.100q may not be registered: %w", r.key, err)
	}
	return nil
}

// Close stops the renewals and deletes the key. If it fails, the key is deleted
// when its lease expires. After [RegisterWithGrace], clients may then keep using
// the server, so let it fail their probes before it stops.
func (r *Registration) Close(ctx context.Context) error {
	if r.record == nil {
		return r.deregister(ctx)
	}
	// The record goes first: without the key, it would mean that the key has expired.
	recordErr := r.record.deregister(ctx)
	keyErr := r.deregister(ctx)
	return errors.Join(recordErr, keyErr)
}

func (r *Registration) deregister(ctx context.Context) error {
	r.stop()
	<-sched.Wait(r.rt, r.stopped)
	if err := r.lease.Revoke(ctx); err != nil && !errors.Is(err, kv.ErrNoLease) {
		return fmt.Errorf("discovery: deregister %.100q: %w", r.key, err)
	}
	return nil
}
