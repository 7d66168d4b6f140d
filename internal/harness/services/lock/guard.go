package lock

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

const fencing = "a guard admits only the latest holder"

var errAccess = errors.New("the access has failed")

// resource is what the read-write lock protects. It runs in the driver's thread.
type resource struct {
	*service.Run
	guard lock.Guard
	// offered is the highest token that has arrived, and admitted the last that has passed.
	offered, admitted lock.Token
	// open counts the accesses that have not returned, and inside those that have passed.
	open, inside int
}

// scheduled is how a Guard finds the scheduler.
type scheduled struct {
	context.Context
	scheduler *sched.Scheduler
}

func (s scheduled) Scheduler() *sched.Scheduler { return s.scheduler }

// send starts an access, which may arrive long after its lock has ended.
func (r *resource) send(token lock.Token) {
	r.open++
	r.After(r.delay(), func() {
		r.access(token)
		r.open--
	})
}

func (r *resource) delay() time.Duration { return r.Jitter(2 * time.Second >> r.Rand().IntN(6)) }

func (r *resource) access(token lock.Token) {
	r.offered = max(r.offered, token)
	timeout, begun := pick(r.Run, time.Hour, time.Hour, r.delay()), r.Elapsed()
	caller, cancel := r.WithTimeout(context.Background(), timeout)
	defer cancel()
	var err error
	admitted, result := false, pick(r.Run, nil, errAccess)
	r.Block(func() {
		err = r.guard.DoContext(scheduled{caller, r.Scheduler}, token, func(ctx context.Context) error {
			admitted = true
			r.Resume(func() { r.use(caller, ctx, token) })
			return result
		})
	})
	stale, expired := errors.Is(err, lock.ErrOldToken) && token < r.offered, errors.Is(err, context.DeadlineExceeded) && caller.Err() != nil
	switch late := r.Elapsed() - begun - timeout; {
	case admitted && !errors.Is(err, result):
		r.Failf(service.APIContract, "an access returns %v, but DoContext returns: %v", result, err)
	case !admitted && !stale && !expired:
		r.Failf(fencing, "the token %d is rejected, and the highest is %d: %v", token, r.offered, err)
	case !admitted && r.Scheduler != nil && late > 100*time.Millisecond:
		r.Fail(service.OnTime, service.DeadlinesHold, "DoContext waits for "+late.String()+" after its deadline")
	}
	if highest := r.guard.Highest(); highest < token || highest > r.offered {
		r.Failf(fencing, "Highest returns %d, expected %d to %d", highest, token, r.offered)
	}
}

func (r *resource) use(caller, ctx context.Context, token lock.Token) {
	if token < r.admitted || r.inside > 0 && token != r.admitted {
		r.Failf(fencing, "the token %d is admitted after %d, which has %d accesses in progress", token, r.admitted, r.inside)
	}
	r.admitted = token
	r.inside++
	if r.Sleep(r.delay()); r.guard.Highest() > token {
		r.Await(ctx.Done(), nil) // or else the last check finds it open
	}
	if ctx.Err() != nil && caller.Err() == nil && token == r.offered {
		r.Failf(fencing, "an access with the highest token %d is canceled: %v", token, context.Cause(ctx))
	}
	r.inside--
}
