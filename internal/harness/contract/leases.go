package contract

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
)

type lease struct {
	*service.Lease
	holder *service.Client
}

// hold returns a lease of a client, or nil if the service has none.
func (t *trial) hold(c *service.Client) *lease {
	if t.work.Hold == nil {
		return nil
	}
	l := &lease{holder: c}
	if !t.demand(service.Available, "a lease is granted", t.run.Within(failoverBound, func() error {
		return t.call(c, 10*time.Second, deadlineSlack, func(ctx context.Context, c *service.Client) (err error) {
			l.Lease, err = t.work.Hold(ctx, c)
			return err
		})
	})) {
		return nil
	}
	t.Sleep(t.Jitter(l.TTL / 2)) // to any moment between two renewals
	return l
}

var errLeaseExists = errors.New("it still exists")

// ended returns nil if the service says that the lease has ended.
func (t *trial) ended(l *lease) error {
	return t.call(t.someone().client(), callTimeout, deadlineSlack, func(ctx context.Context, c *service.Client) error {
		exists, err := l.Exists(ctx, c)
		if err == nil && exists {
			return errLeaseExists
		}
		return err
	})
}

// survivableTTL is the shortest TTL that must survive a failover.
const survivableTTL = 10 * time.Second

// demandKept demands that a lease outlasts a fault that leaves its holder what it
// needs, and then releases it. l may be nil.
func (t *trial) demandKept(l *lease) {
	if l == nil {
		return
	}
	live := (l.TTL >= survivableTTL || len(t.story) == 0) && (l.holder.ID == 0 || t.nodeWith(l.holder.ID).healthy())
	for _, p := range t.work.Probes() {
		live = live && t.possible(l.holder, p)
	}
	if live {
		t.Sleep(l.TTL)
		err := l.Lost()
		if err == nil {
			err = t.run.Within(failoverBound, func() error {
				if err := t.ended(l); !errors.Is(err, errLeaseExists) {
					return cmp.Or(err, errors.New("the service has ended it"))
				}
				return nil
			})
		}
		if err != nil {
			err = fmt.Errorf("%s loses a lease with a TTL of %v: %w", l.holder.Name, l.TTL, err)
		}
		t.demand(service.OnTime, "a live holder keeps its lease", err)
	}
	_ = t.call(l.holder, callTimeout, failoverBound, l.Release) // or else it expires
}

func (t *trial) demandEnded(promise service.Promise, l *lease, bound time.Duration) {
	err := t.run.Within(bound, func() error { return t.ended(l) })
	if err != nil {
		err = fmt.Errorf("the lease of %s, with a TTL of %v, after %v: %w", l.holder.Name, l.TTL, bound, err)
	}
	t.demand(promise, "a lease ends with its holder", err)
}

// deadHolder lets the holder of a lease die, in an idle cluster or amid tasks.
func (t *trial) deadHolder() {
	t.begin()
	defer t.undisturbed()() // a new leader may extend all leases
	t.demandKept(t.hold(t.anyClient()))
	var l *lease
	if p := t.connect(); p != nil {
		l = t.hold(p.client)
		t.tell("dead-client", "%s dies", p.host)
		t.Net().Crash(p.host)
		p.kill()
	} else if n := t.victim(); t.tolerated(n) {
		l = t.hold(n.client())
		t.inflict(n, down)
		t.demandService(service.Available)
	}
	if l == nil {
		return
	}
	ended := false
	t.paused = t.oneIn(3)
	t.Go(func() {
		for ; !ended && !t.paused; t.Sleep(t.Jitter(l.TTL / 4)) {
			t.administer()
		}
	})
	t.demandEnded(service.OnTime, l, 2*l.TTL+5*time.Second)
	ended = true
}
