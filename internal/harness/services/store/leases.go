package store

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
)

// Keys with a lease lie between the lists, whose range reads lock them. Those with
// leasedMark live for a few seconds, and those with heldMark as long as their client.
const leasedMark, heldMark = " leased ", " held "

func (w *workload) newKey(mark string) string {
	return fmt.Sprint(pick(w.Run, w.lists.keys...), mark, w.lists.event(), ".")
}

// keepLeasing slows down in a long run, like the other clients.
func (w *workload) keepLeasing(c *service.Client) {
	for ; c.Stopping.Err() == nil; c.Linger(c.Stopping, max(4*time.Second, w.Elapsed()/4)) {
		if w.Calm() {
			continue
		}
		ctx, cancel := c.WithTimeout(c.Stopping, 15*time.Second)
		w.Logf("%s: a lease ends: %v", c.Name, pick(w.Run, w.lease, w.lease, w.lease, w.visit)(ctx, c)) //nolint:gocritic // a repeated choice is more likely
		cancel()
	}
}

func (w *workload) shortTTL() time.Duration { return time.Second << w.Rand().IntN(3) }

// lease puts new keys under a lease, checks after a while that they exist, and
// revokes or abandons the lease.
func (w *workload) lease(ctx context.Context, c *service.Client) (err error) {
	var lease *kvclient.Lease
	ttl, restores := w.shortTTL(), w.restores
	if c.Block(func() { lease, err = handleOf(c).api.Lease(ctx, ttl) }); err != nil {
		return err
	}
	keys := make([]string, 1+w.Rand().IntN(3))
	for i := range keys {
		keys[i] = w.newKey(leasedMark)
		put := kv.Put(keys[i], "")
		put.Lease = lease.ID()
		if _, err := conditional.Call(ctx, c, kv.Txn{Then: []kv.Op{put}}); err != nil {
			w.NotApplied("a put with a lease", err)
			return err
		}
	}
	count := func() (int, error) {
		pairs, err := read(ctx, c, busyKeys)
		return len(slices.DeleteFunc(pairs, func(p kv.Pair) bool { return p.Lease != lease.ID() })), err
	}
	for left := w.Rand().IntN(pick(w.Run, 1, 12)); left > 0 && !w.Calm(); left-- {
		c.Linger(lease.Context(), time.Second)
	}
	found, err := count()
	if err != nil || w.restores != restores { // a backup has no leases
		return err
	}
	if found != len(keys) && w.Int("drift") == 0 && lease.Context().Err() == nil {
		w.Failf("a lease's context ends first", "%s finds %d of the keys %q, but the context of their lease has not ended", c.Name, found, keys)
	}
	if w.Rand().IntN(3) == 0 {
		return context.Cause(lease.Context())
	}
	w.awaitBusy(ctx, c, keys[0], 2*time.Second)
	if c.Block(func() { err = lease.Revoke(ctx) }); err != nil {
		w.NotApplied("Revoke", err)
		return err
	}
	if found, err = count(); found > 0 {
		w.Failf(service.Linearizability, "%s finds %d of the keys %q after it has revoked their lease", c.Name, found, keys)
	}
	return err
}

// register registers a client with package discovery.
func (w *workload) register(ctx context.Context, c *service.Client, key string, ttl time.Duration) (_ *service.Lease, err error) {
	var r *discovery.Registration
	if c.Block(func() { r, err = discovery.Register(ctx, handleOf(c).scheduled(), key, c.Name, ttl) }); err != nil {
		return nil, err
	}
	return &service.Lease{
		TTL: ttl, Lost: r.Err,
		Exists: func(ctx context.Context, other *service.Client) (bool, error) {
			names, err := discover.Call(ctx, other, key)
			if len(names) > 0 && !maps.Equal(names, map[string]string{"": c.Name}) {
				w.Failf(service.APIContract, "%s discovers %v under %q, expected %s", other.Name, names, key, c.Name)
			}
			return len(names) > 0, err
		},
		Release: func(ctx context.Context, c *service.Client) (err error) {
			c.Block(func() { err = r.Close(ctx) })
			return err
		},
	}, nil
}

var discover = service.NewOp("store.discovery.Follow", func(ctx context.Context, h *handle, prefix string) (map[string]string, error) {
	return first(discovery.Follow[string](ctx, h.scheduled(), prefix))
})

func first[T any](all iter.Seq2[T, error]) (zero T, _ error) {
	for v, err := range all {
		return v, err
	}
	return zero, errors.New("the sequence is empty")
}

// visit registers a client, discovers it, and ends the registration.
func (w *workload) visit(ctx context.Context, c *service.Client) error {
	key, begun, restores := w.newKey(leasedMark), w.Elapsed(), w.restores
	r, err := w.register(ctx, c, key, w.shortTTL())
	if err != nil {
		return err
	}
	young := func() bool { return w.Elapsed()-begun < r.TTL/2 && w.restores == restores } // so it has its first lease
	if exists, err := r.Exists(ctx, c); err == nil && !exists && young() {
		w.Failf(service.Linearizability, "%s does not discover %q, which it has registered", c.Name, key)
	}
	if err := r.Release(ctx, c); err != nil || !young() {
		return err
	}
	exists, err := r.Exists(ctx, c)
	if exists {
		w.Failf(service.Linearizability, "%s discovers %q after it has closed the registration", c.Name, key)
	}
	return err
}

// hold returns a registration. If that exists right after a handoff, Exists says so.
func (w *workload) hold(ctx context.Context, c *service.Client) (*service.Lease, error) {
	key := w.newKey(heldMark)
	r, err := w.register(ctx, c, key, 10*time.Second)
	if err != nil {
		return nil, err
	}
	exists, home := r.Exists, ownerOf(w.layout(), key).Number
	var recentUntil time.Duration
	r.Exists = func(ctx context.Context, c *service.Client) (bool, error) {
		found, err := exists(ctx, c)
		if owner := ownerOf(w.layout(), key).Number; owner != home {
			home, recentUntil = owner, w.Elapsed()+r.TTL*3/2
		}
		if (found || err != nil) && w.Elapsed() < recentUntil {
			return found, errors.Join(errors.New("it has not ended, and its shard was handed off within about its TTL"), err)
		}
		return found, err
	}
	return r, nil
}

// scheduled is a store from which package discovery gets its scheduler.
type scheduled struct {
	api
	scheduler *sched.Scheduler
}

func (s scheduled) Scheduler() *sched.Scheduler { return s.scheduler }

func (h *handle) scheduled() scheduled { return scheduled{h.api, h.process.Scheduler} }
