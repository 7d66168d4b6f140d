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
)

// drill is requests of one program for a lock that no other uses. So each result is
// known in advance, as long as no holder has lost the lock.
type drill struct {
	*workload
	client  *service.Client
	name    string
	holders []*request
}

var limits = []uint64{0, 1, 2, 2, 3, 3, lock.Unlimited, lock.Unlimited}

func (w *workload) drill(ctx context.Context, c *service.Client) error {
	d := &drill{workload: w, client: c, name: w.unique(w.size(lock.MaxName))}
	err := d.run(ctx)
	c.Together(len(d.holders), func(i int) {
		_ = w.release(ctx, d.holders[i]) // the client retries by itself
	})
	return err
}

func (d *drill) run(ctx context.Context) error {
	usual := pick(d.Run, limits...)
	for range 2 + d.Rand().IntN(3) {
		if err := d.try(ctx, pick(d.Run, usual, usual, pick(d.Run, limits...))); err != nil {
			return err
		}
		if len(d.holders) > 1 && d.oneIn(3) {
			first := d.holders[0]
			d.holders = d.holders[1:]
			if err := d.release(ctx, first); err != nil {
				return err
			}
		}
	}
	return d.withdraw(ctx)
}

// fits reports whether a request with a limit must be granted at once.
func (d *drill) fits(limit uint64) bool {
	return !slices.ContainsFunc(d.holders, func(h *request) bool {
		return uint64(len(d.holders)) >= min(limit, h.Limit) || h.shared() != (limit == lock.Unlimited)
	})
}

// intact returns nil if no holder has lost the lock.
func (d *drill) intact(ctx context.Context) error {
	for _, h := range d.holders {
		if err := d.confirm(ctx, h); err != nil {
			return err
		}
	}
	return nil
}

// try makes a request that waits only if it need not.
func (d *drill) try(ctx context.Context, limit uint64) error {
	fits, before := d.fits(limit), len(d.holders)
	q, err := d.acquire(ctx, d.client, client.Request{Name: d.name, Limit: limit, Try: !fits || d.oneIn(2), Note: d.note()}, sharedClient)
	if err != nil && !errors.Is(err, client.ErrBusy) {
		return err
	}
	if q != nil {
		d.holders = append(d.holders, q)
	}
	if err := d.intact(ctx); err != nil {
		return err
	}
	if fits != (q != nil) {
		d.Failf(grantedIfFree, "beside %d holders of %.20q, a request with the limit %d returns: %v", before, d.name, limit, err)
	}
	if q != nil && q.shared() && q.Token != d.holders[0].Token {
		d.Failf(tokensGrow, "%v has the token %d, and another reader has %d", q, q.Token, d.holders[0].Token)
	}
	return nil
}

// withdraw lets a writer wait, and give up. It must leave the queue.
func (d *drill) withdraw(ctx context.Context) error {
	short, cancel := d.client.WithTimeout(ctx, d.Jitter(lock.Tick>>d.Rand().IntN(8))+time.Microsecond)
	defer cancel()
	if q, err := d.acquire(short, d.client, client.Request{Name: d.name}, sharedClient); err == nil {
		d.holders = append(d.holders, q) // and intact fails
	}
	for pause := 10 * time.Millisecond; ctx.Err() == nil; pause = min(2*pause, lock.Tick) {
		found, err := d.who(ctx, d.client, d.name)
		if err := errors.Join(err, d.intact(ctx)); err != nil {
			return err
		}
		if len(found.Holders) != len(d.holders) || found.Waiting > 1 {
			d.Failf(service.Linearizability, "%.20q has %d holders and at most one waiter, but Who returns: %.200v", d.name, len(d.holders), found)
		}
		if found.Waiting == 0 {
			return nil
		}
		d.client.Linger(ctx, pause)
	}
	return fmt.Errorf("a request that was given up still waits: %w", ctx.Err())
}

// campaign lets several clients wait for so long that their renewals are batched.
func (w *workload) campaign(ctx context.Context, c *service.Client) error {
	leader, err := w.takeFree(ctx, c, 0, sharedClient)
	if err != nil {
		return err
	}
	errs := make([]error, 3)
	c.Together(len(errs), func(i int) {
		q := leader
		if i == 0 {
			c.Linger(ctx, w.ttl)
		} else if q, errs[i] = w.acquire(ctx, c, client.Request{Name: leader.Name, Note: w.note()}, ownClient); errs[i] != nil {
			return
		}
		errs[i] = w.release(ctx, q)
	})
	return errors.Join(errs...)
}
