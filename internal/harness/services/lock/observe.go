package lock

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/lock"
)

// maxObserved is the number of results after which an observer stops.
const maxObserved = 4

var observe = newOp("observe", (*program).observe)

// observe returns the results of Observe until the lock is free, for up to a TTL.
func (p *program) observe(ctx context.Context, name string) (seen []lock.Holding, _ error) {
	ctx, cancel := p.process.WithTimeout(ctx, p.link.TTL)
	defer cancel()
	for h, err := range p.shared.Observe(ctx, name) {
		if err != nil && len(seen) == 0 {
			return nil, err
		} else if err != nil {
			break
		}
		if seen = append(seen, h); len(h.Holders) == 0 || len(seen) == maxObserved {
			break
		}
	}
	return seen, nil
}

// follow observes a lock with one permit. Each result must be as recent as one of
// Who, and must be a change that does not go back in time.
func (w *workload) follow(ctx context.Context, c *service.Client, name string) error {
	check := w.holdersCheck(name)
	seen, err := observe.Call(ctx, c, name)
	for i, h := range seen {
		check(h)
		if i == 0 || len(h.Holders) == 0 {
			continue
		}
		if before := seen[i-1]; slices.Equal(h.Holders, before.Holders) || h.Holders[0].Grant.Token < before.Holders[0].Grant.Token {
			w.Failf(service.Linearizability, "Observe yields %.200v, and then %.200v", before, h)
		}
	}
	return err
}

// resign releases a lock while it is observed. The observer must be notified.
func (w *workload) resign(ctx context.Context, c *service.Client) error {
	q, err := w.takeFree(ctx, c, 0, sharedClient)
	if err != nil {
		return err
	}
	var errs [2]error
	var returned [2]time.Duration
	c.Together(2, func(i int) {
		if i == 0 {
			c.Sleep(lock.Tick / 2)
			errs[i] = w.release(ctx, q)
		} else {
			errs[i] = w.follow(ctx, c, q.Name)
		}
		returned[i] = w.Elapsed()
	})
	if delay := returned[1] - returned[0]; delay > lock.Tick && w.Setting("log") != "replay" { // a standby applies its log late
		err = fmt.Errorf("an observer returns %v after the lock was released", delay)
	}
	return errors.Join(err, errs[0], errs[1])
}
