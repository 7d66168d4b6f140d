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

// failure adds to a cause what the init may have done.
func failure(last Request, cause error) error {
	if last.Accepted == "" {
		return fmt.Errorf("nothing was changed: %w", cause)
	}
	return fmt.Errorf("the cluster may have been created, and it is safe to repeat the init: %w", cause)
}
