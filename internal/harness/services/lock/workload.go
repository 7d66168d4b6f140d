package lock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/operator"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
)

// The locks for which all clients compete.
const readWrite, semaphore = "rw", "semaphore"

var contested = []client.Request{{Name: readWrite}, {Name: readWrite}, {Name: readWrite, Limit: lock.Unlimited}, {Name: semaphore, Limit: 2}}

type workload struct {
	*service.Run
	ttl      time.Duration
	resource resource
	// requests has all by ID, noted those with a note, and grants the successful ones
	// by the name of their lock. archived are those of Fill.
	requests, archived []*request
	noted              map[string]*request
	grants             map[string][]*request
	log                map[uint64]applied
	sessions           map[uint64]*session
	model              *model
	ticks              timing.Ticks
	raw                [3]uint64 // the sessions of sendRaw
	clock              int       // counts releases
	names              int
}

func newWorkload(r *service.Run) *workload {
	return &workload{
		Run: r, ttl: cmp.Or(r.Duration("ttl"), defaultTTL), resource: resource{Run: r}, model: newModel(),
		noted: map[string]*request{}, grants: map[string][]*request{}, log: map[uint64]applied{}, sessions: map[uint64]*session{},
	}
}

func (w *workload) hooks() *service.Workload {
	return operator.Operator{Run: w.Run, BeforeBackup: w.beforeBackup}.Complete(&service.Workload{
		Operate: w.operate, Attend: w.attend, Observe: w.observe, Check: w.check, Finish: w.finish, Summary: w.summary,
		Probes: w.probes, Hold: w.hold, Fill: w.fill,
	})
}

func pick[T any](r *service.Run, from ...T) T { return from[r.Rand().IntN(len(from))] }

func (w *workload) oneIn(n int) bool { return w.Rand().IntN(n) == 0 }

// unique returns a new name or note of at least so many bytes.
func (w *workload) unique(size int) string {
	w.names++
	return fmt.Sprintf("%-*d", size, w.names)
}

// size is seldom the largest, and otherwise 0.
func (w *workload) size(largest int) int {
	if w.oneIn(30) {
		return largest
	}
	return 0
}

func (w *workload) note() string {
	if w.oneIn(3) {
		return ""
	}
	return w.unique(w.size(lock.MaxNote))
}

func (w *workload) operate(ctx context.Context, c *service.Client) error {
	switch kind := c.Rand().IntN(16); {
	case kind == 0:
		return w.follow(ctx, c, readWrite)
	case kind == 7 && w.oneIn(3):
		return w.campaign(ctx, c)
	case kind < 4:
		_, err := w.who(ctx, c, pick(w.Run, contested...).Name)
		return err
	case kind == 4:
		return w.drill(ctx, c)
	case kind == 6:
		return w.sendRaw(ctx, c)
	case kind == 5 && w.Bool("wrong-clock"): // ever further ahead, so that a backup lags behind
		_, err := skew.Call(ctx, c, min(100*w.Elapsed(), 10*time.Hour))
		return err
	}
	return w.compete(ctx, c)
}

// compete takes a contested lock, and keeps it for a while.
func (w *workload) compete(ctx context.Context, c *service.Client) error {
	r, owner := pick(w.Run, contested...), sharedClient
	if r.Try, r.Note = w.oneIn(3), w.note(); w.oneIn(8) {
		owner = ownClient
	}
	q, err := w.acquire(ctx, c, r, owner)
	if errors.Is(err, client.ErrBusy) {
		return nil
	}
	if err != nil {
		return err
	}
	if q.Name == readWrite {
		w.resource.send(q.Token)
	}
	c.Linger(ctx, min(5*time.Millisecond<<c.Rand().IntN(10), 16*w.Duration("think")))
	if q.ctx != nil && w.oneIn(2) { // the holder keeps the lock while it is partitioned
		// The lock may never end: a node on an old disk can renew it and serve no read.
		held, cancel := c.WithTimeout(q.ctx, w.ttl*3/2)
		_, _ = w.who(held, c, q.Name)
		cancel()
	}
	return errors.Join(w.confirm(ctx, q), w.release(ctx, q))
}

// takeFree takes a lock that no one has asked for.
func (w *workload) takeFree(ctx context.Context, c *service.Client, noteSize int, owner owner) (*request, error) {
	q, err := w.acquire(ctx, c, client.Request{Name: w.unique(0), Try: true, Note: w.unique(noteSize)}, owner)
	if errors.Is(err, client.ErrBusy) {
		w.Failf(grantedIfFree, "at %s, the first request for a lock returns: %v", c.Name, err)
	}
	return q, err
}

func (w *workload) probes() []service.Probe {
	return []service.Probe{
		{Name: "TryLock", Call: w.cycle},
		{Name: "Who", Call: func(ctx context.Context, c *service.Client) error {
			_, err := w.who(ctx, c, readWrite)
			return err
		}},
	}
}

// cycle takes a free lock, and releases it in the background, since Unlock may
// outlast a deadline.
func (w *workload) cycle(ctx context.Context, c *service.Client) error {
	q, err := w.takeFree(ctx, c, 0, sharedClient)
	if err != nil {
		return err
	}
	c.Go(func() {
		_ = w.release(c.Stopping, q) // the last check shows a lock that stays
	})
	return nil
}

func (w *workload) hold(ctx context.Context, c *service.Client) (*service.Lease, error) {
	q, err := w.takeFree(ctx, c, 0, pick(w.Run, sharedClient, ownClient))
	if err != nil {
		return nil, err
	}
	return &service.Lease{
		TTL: w.ttl, EndsWithShutdown: true,
		Lost: func() error {
			if q.valid() {
				return nil
			}
			return context.Cause(q.ctx)
		},
		Exists: func(ctx context.Context, c *service.Client) (bool, error) {
			found, err := w.who(ctx, c, q.Name)
			return len(found.Holders) > 0, err
		},
		Release: func(ctx context.Context, _ *service.Client) error { return w.release(ctx, q) },
	}, nil
}

// fill stores data in the notes of locks that outlast the run.
func (w *workload) fill(ctx context.Context, c *service.Client, bytes, size int) error {
	for size = min(size, lock.MaxNote); len(w.archived)*size < bytes; {
		q, err := w.takeFree(ctx, c, size, archiveClient)
		if err != nil {
			return err
		}
		w.archived = append(w.archived, q)
	}
	return nil
}

func (w *workload) summary() (string, map[string]any) {
	taken := len(w.grants[readWrite]) + len(w.grants[semaphore])
	return fmt.Sprintf("the clients of %d nodes took a lock %s times, writers one at a time and with growing tokens; served after healing",
		len(w.Members()), digits.Grouped(taken)), nil
}
