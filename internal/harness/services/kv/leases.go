package kv

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/lock"
)

// heldTTL is that of Workload.Hold. All other leases are shorter.
const heldTTL = 10 * time.Second

// checkEndedLeases demands that no holder relies on a lease that the last command
// has ended. Clients allow for less drift than the simulator has.
func (w *workload) checkEndedLeases(before *model) {
	for _, l := range before.leases {
		if lost := w.leases[l.id]; lost != nil && !w.now().hasLease(l.id) {
			if delete(w.leases, l.id); w.Int("drift") == 0 && lost() == nil {
				w.Fail(service.OnTime, "a lease's context ends first", fmt.Sprintf("lease %d has ended, but its holder reports no error", l.id))
			}
		}
	}
}

func (w *workload) leasesHaveEnded() error {
	for _, l := range w.now().leases {
		if l.ttl < lock.Ticks(heldTTL) {
			return fmt.Errorf("a lease without a holder does not expire: %+v at tick %d", l, w.now().tick)
		}
	}
	return nil
}

// useLease keeps a lease with a key for a while, and revokes or abandons it.
func (w *workload) useLease(ctx context.Context, c *service.Client) (err error) {
	var l *client.Lease
	store, ttl := w.anyStore(c), pick(w, time.Second, 2*time.Second)
	c.Block(func() { l, err = store.Lease(ctx, ttl) })
	if w.NotApplied("Lease", err); err != nil {
		return err
	}
	if w.leases[l.ID()] = l.Context().Err; !w.now().hasLease(l.ID()) {
		w.checkEndedLeases(&model{leases: []lease{{id: l.ID()}}})
	}
	put := kv.Put("f"+w.unique(), "leased")
	put.Lease = l.ID()
	if err := w.write(ctx, c, put); err != nil {
		return err
	}
	if c.Linger(l.Context(), 2*ttl); w.oneIn(2) {
		return nil
	}
	c.Block(func() { err = l.Revoke(ctx) })
	if w.NotApplied("Revoke", err); l.Context().Err() == nil || unserved(err) == nil && w.now().hasLease(l.ID()) {
		w.Failf(service.APIContract, "lease %d or its context outlives Revoke, which returns: %v", l.ID(), err)
	}
	return nil
}

// registration is a key that no other client writes.
type registration struct {
	*discovery.Registration
	w   *workload
	key string
}

func (w *workload) register(ctx context.Context, c *service.Client, store Store, ttl time.Duration) (r registration, err error) {
	r = registration{w: w, key: registered + w.unique()}
	defer func() { r.abandon(c) }() // the process may be killed during the call
	c.Block(func() {
		r.Registration, err = discovery.Register(ctx, store, r.key, balance.Backend{Address: r.key}, ttl)
	})
	return r, err
}

func (r registration) stored() kv.Pair { return r.w.now().latest().pair(r.key) }

// check demands that the key exists unless Err says otherwise.
func (r registration) check() {
	p := r.stored()
	if e, _ := entryOf(p); r.w.Int("drift") == 0 && r.Err() == nil && (e.Value.Address != r.key || p.Lease == 0) {
		r.w.Fail(service.Honest, "a registration reports its loss", fmt.Sprintf("%s reports no error, but the store has %+v", r.key, p))
	}
}

func (r registration) close(ctx context.Context, c *service.Client) (err error) {
	intact := r.Err() == nil // otherwise the key may still have an earlier lease
	before := r.stored()     // a delayed put may create the key again, with an earlier lease
	c.Block(func() { err = r.Close(ctx) })
	if r.Err() == nil || intact && err == nil && before.Version != 0 && r.stored().Lease == before.Lease {
		r.w.Failf(service.APIContract, "after Close, the store has %+v, and Err returns: %v", r.stored(), r.Err())
	}
	return err
}

// abandon ends the goroutines of a registration in a killed process, which only the
// simulator does by itself.
func (r registration) abandon(c *service.Client) {
	if c.Turns != nil && c.Killed() && r.Registration != nil {
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		c.Block(func() { _ = r.Close(ctx) }) // the process has no network
	}
}

// useRegistration registers a backend. It stays for a while after the call, so that
// it meets faults, and must return after them.
func (w *workload) useRegistration(ctx context.Context, c *service.Client) error {
	if w.registrations = slices.DeleteFunc(w.registrations, (*service.Client).Killed); len(w.registrations) >= 2 {
		return w.transact(ctx, c)
	}
	r, err := w.register(ctx, c, w.anyStore(c), 2*time.Second)
	if err != nil {
		return err
	}
	w.registrations = append(w.registrations, c)
	era, closing := w.lost, false
	w.subscribe(c, "the registration of "+r.key, func() bool { return closing })
	r.keep(c, func() {
		for ; c.Stopping.Err() == nil && w.lost == era; c.Linger(c.Stopping, time.Second) {
			if r.check(); r.Err() == nil && (w.Calm() || w.oneIn(12)) {
				break
			}
		}
		closing = true
		at := slices.Index(w.registrations, c)
		w.registrations = slices.Delete(w.registrations, at, at+1)
	})
	return nil
}

// keep closes the registration when wait has returned.
func (r registration) keep(c *service.Client, wait func()) {
	thread := c.Thread
	thread.Ended = nil // so that it starts even if the process is killed first
	thread.Go(func() {
		defer r.abandon(c)
		c.Sleep(time.Nanosecond)
		wait()
		ctx, cancel := c.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = r.close(ctx, c) // or else it expires
	})
}

func (w *workload) hold(ctx context.Context, c *service.Client) (*service.Lease, error) {
	r, err := w.register(ctx, c, c.Local.(Store), heldTTL)
	if err != nil {
		return nil, err
	}
	r.keep(c, func() { c.Await(c.Stopping.Done(), nil) })
	first := r.stored()
	return &service.Lease{
		TTL: heldTTL, Release: r.close,
		Lost: func() error {
			if r.Err() == nil && r.stored() != first {
				return errors.New("the key had to be registered again")
			}
			return r.Err()
		},
		Exists: func(ctx context.Context, c *service.Client) (bool, error) {
			a, err := w.at(c).Get(ctx, kv.Get(kv.Span{Key: r.key}), 0)
			return err == nil && a.Results[0].Count > 0, err
		},
	}, nil
}
