package named

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

const lockTTL = 2 * time.Second

// tokens is the workload of the lock service: all nodes compete for one lock.
type tokens struct {
	w       *sim.World
	granted map[lock.Token]bool
	highest lock.Token
}

func newTokens(w *sim.World) *tokens { return &tokens{w: w, granted: map[lock.Token]bool{}} }

func (t *tokens) start(p *sim.Process, c replicated.Config) (*node, error) {
	service := client.NewService()
	service.ShortenDelay(private.Key{}, lockTTL) // a minute without locks would take most of a run
	n, err := replicated.Start(p.Stopping, service, c)
	if err != nil {
		return nil, err
	}
	locks, err := client.New(service.At(n), client.Config{TTL: lockTTL, Drift: 0.1})
	if err != nil {
		return nil, errors.Join(err, n.Close(p.Stopping))
	}
	wait := func(stopping context.Context) error {
		select {
		case <-sched.Case(p.Scheduler, n.Done()):
		case <-sched.Wait(p.Scheduler, stopping.Done()):
		}
		ctx, cancel := p.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = locks.Close(ctx) // without a quorum, the lock expires
		return n.Wait(stopping)
	}
	take := func(ctx context.Context) error { return t.take(ctx, locks) }
	return &node{Node: n, wait: wait, work: take, verify: take}, nil
}

// take checks that a token is new, and above all that were granted before the call.
func (t *tokens) take(ctx context.Context, locks *client.Locks) error {
	before := t.highest
	held, err := locks.Lock(ctx, "a")
	if err != nil {
		return err
	}
	token := held.Token()
	if token <= before || t.granted[token] {
		t.w.Failf("tokens increase", "the token %v is granted twice, or after %v", token, before)
	}
	t.granted[token], t.highest = true, max(t.highest, token)
	return held.Unlock(ctx)
}
