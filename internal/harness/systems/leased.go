package systems

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard/client"
)

// leasedKeys adds leases and watches to a shardRun. Its keys lie between those of
// the transactions, whose range reads lock them.
type leasedKeys struct {
	*shardRun
	mirrors []*mirror
}

// mirror is what a follower of all keys has seen. pairs is nil between watches.
type mirror struct {
	p     *sim.Process
	pairs map[string]kv.Pair
}

func (r *leasedKeys) work(n *cluster.Node) {
	p, store, m := n.Process, r.stores[n], &mirror{p: n.Process}
	r.mirrors = append(r.mirrors, m)
	p.Go(func() {
		for ; p.Stopping.Err() == nil; linger(p.Stopping, p, time.Second) {
			r.follow(m, store)
		}
	})
	p.Go(func() {
		for ; p.Stopping.Err() == nil && !r.w.Healing(); linger(p.Stopping, p, 4*time.Second) {
			r.w.Logf("%s: a lease ends: %v", p.Name, r.lease(p, store))
		}
	})
}

// follow checks that each version of each key comes once, and in order.
func (r *leasedKeys) follow(m *mirror, store *client.Store) {
	for change, err := range kv.Follow(m.p.Stopping, store.Strong(), allKeys) {
		if err != nil {
			break
		}
		first := m.pairs == nil
		if first {
			m.pairs = map[string]kv.Pair{}
		}
		for _, p := range change.Pairs {
			old := m.pairs[p.Key]
			if !first && (p.ModRevision <= old.ModRevision || p.Version != old.Version+1 && (p.Version != 0 || old.Version == 0)) {
				r.w.Failf("watches have no gaps", "the watch at %s gets %+v after %+v", m.p.Name, p, old)
			}
			if m.pairs[p.Key] = p; p.Version == 0 {
				delete(m.pairs, p.Key)
			}
		}
	}
	m.pairs = nil
}

// lease puts new keys under a lease, checks after a while that they exist, and
// revokes or abandons the lease.
func (r *leasedKeys) lease(p *sim.Process, store *client.Store) error {
	ctx, cancel := p.WithTimeout(p.Stopping, 15*time.Second)
	defer cancel()
	lease, err := store.Lease(ctx, time.Second<<p.Rand().IntN(3))
	if err != nil {
		return err
	}
	keys := make([]string, 1+p.Rand().IntN(3))
	for i := range keys {
		keys[i] = fmt.Sprint(r.keys[p.Rand().IntN(len(r.keys))], " leased ", r.event())
		if _, err := kv.In[int](store.Strong(), "").WithLease(lease.ID()).Put(ctx, keys[i], 0); err != nil {
			wasRefused(r.w, "a put with a lease", err)
			return err
		}
	}
	count := func() (found int, _ error) {
		a, err := store.Strong().Get(ctx, kv.Get(allKeys), 0)
		if err != nil {
			return 0, err
		}
		return len(slices.DeleteFunc(a.Results[0].Pairs, func(p kv.Pair) bool { return p.Lease != lease.ID() })), nil
	}
	linger(lease.Context(), p, 6*time.Second)
	if found, err := count(); err != nil {
		return err
	} else if found != len(keys) && r.w.Int("drift") == 0 && lease.Context().Err() == nil {
		r.w.Failf("a lease's context ends first", "%s finds %d of the keys %q, but the context of their lease has not ended", p.Name, found, keys)
	}
	if p.Rand().IntN(2) == 0 {
		return context.Cause(lease.Context())
	}
	if err := lease.Revoke(ctx); err != nil {
		wasRefused(r.w, "Revoke", err)
		return err
	}
	found, err := count()
	if found > 0 {
		r.w.Failf(linearizability, "%s finds %d of the keys %q after it has revoked their lease", p.Name, found, keys)
	}
	return err
}

// check demands that all leases expire, and that all followers get the result.
func (r *leasedKeys) check(c *cluster.Cluster) {
	r.w.Eventually(func() error {
		want := map[string]kv.Pair{}
		for _, id := range c.Replicas() { // a standby applies commands only for a read
			err := c.At(id, func(ctx context.Context, n *cluster.Node) error {
				a, err := r.stores[n].Strong().Get(ctx, kv.Get(allKeys), 0)
				for i := 0; err == nil && i < len(a.Results[0].Pairs); i++ {
					p := a.Results[0].Pairs[i]
					if want[p.Key] = p; p.Lease != 0 {
						err = fmt.Errorf("the lease of %q has not expired", p.Key)
					}
				}
				return err
			})
			if err != nil {
				return err
			}
		}
		for _, m := range r.mirrors {
			if at := m.p.Machine; !m.p.Killed() && (at == nil || slices.Contains(c.Replicas(), at.ID)) && !maps.Equal(m.pairs, want) {
				return fmt.Errorf("the watch at %s has %v, expected %v", m.p.Name, m.pairs, want)
			}
		}
		return nil
	})
}
