package creation

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// The pause between two requests doubles from minPause to maxPause.
const (
	minPause = 10 * time.Millisecond
	maxPause = 500 * time.Millisecond
)

// Result is host.Creation.
type Result struct {
	ClusterID string
	Existed   bool
}

// Init has one node create its cluster. It repeats ask until all initial members have stored
// the cluster, an obstacle lasts, or ctx ends.
//
// It accepts only the first proposal. So however many responses and disks are lost meanwhile,
// it creates at most one cluster.
func Init(ctx context.Context, rt *sched.Scheduler, ask func(Request) (Response, error)) (Result, error) {
	var request Request
	obstacle := errors.New("the node has not responded")
	for pause := minPause; ctx.Err() == nil; pause = min(2*pause, maxPause) {
		r, err := ask(request)
		switch {
		case err != nil && ctx.Err() != nil:
			// The earlier obstacle tells more than this interruption.
		case err != nil:
			obstacle = err
		case r.IsLasting:
			return Result{}, failure(request, errors.New(r.Obstacle))
		case r.Obstacle != "":
			obstacle = errors.New(r.Obstacle)
		case r.Exists:
			isOwn := request.Accepted != "" && r.ClusterID == request.Accepted
			return Result{ClusterID: r.ClusterID, Existed: !isOwn}, nil
		case request.Accepted != "":
			return Result{}, failure(request, errors.New("a member has got another data directory meanwhile"))
		case r.Proposal != "":
			if err := outwait(ctx, rt, r.Delay); err != nil {
				return Result{}, failure(request, err)
			}
			request.Accepted = r.Proposal
			continue
		}
		select {
		case <-sched.Case(rt, rt.After(pause)):
		case <-sched.Wait(rt, ctx.Done()):
		}
	}
	return Result{}, failure(request, fmt.Errorf("%w: %w", obstacle, ctx.Err()))
}

// outwait waits for Response.Delay. All members were empty before, so no earlier cluster
// has run on their machines since then.
func outwait(ctx context.Context, rt *sched.Scheduler, delay time.Duration) error {
	if delay == 0 {
		return nil
	}
	tooShort := fmt.Errorf("the init must wait %v, until the locks of any earlier cluster have expired: allow more time (flag --timeout)", delay)
	if end, ok := ctx.Deadline(); ok && rt.Until(end) <= delay {
		return tooShort
	}
	timer := rt.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-sched.Case(rt, timer.C):
		return nil
	case <-sched.Wait(rt, ctx.Done()):
		return fmt.Errorf("%w: %w", tooShort, ctx.Err())
	}
}

// failure adds to a cause what the init may have done.
func failure(last Request, cause error) error {
	if last.Accepted == "" {
		return fmt.Errorf("nothing was changed: %w", cause)
	}
	return fmt.Errorf("the cluster may have been created, and it is safe to repeat the init: %w", cause)
}
