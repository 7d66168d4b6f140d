package lock

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
)

// ErrOldToken means that somebody else has had the lock since: the caller holds
// it no more, whatever it believes.
var ErrOldToken = errors.New("old fencing token")

// Guard stands in front of what a lock protects, and lets nobody pass who has
// lost the lock. Holding the lock is not enough: a process can pause between its
// last look at the lock and its write, for longer than the lock lives.
//
// A Guard must live as long as what it guards. If that is kept when the process
// ends, keep Highest with it, and begin with NewGuard; package fence does so in a
// database. The zero Guard is ready for use. A Guard must not be copied.
type Guard struct {
	mu      sync.Mutex
	highest Token
	// inside is how many calls run. All have the token current, and their contexts
	// end with lost, which is ended by lose.
	inside  int
	current Token
	lost    context.Context
	lose    context.CancelFunc
	// changed wakes those that wait. It is nil before the first call.
	changed *sched.Cond
}

// NewGuard returns a guard that has seen a token, or none if it is 0.
func NewGuard(highest Token) *Guard { return &Guard{highest: highest} }

// Highest returns the highest token that was seen, or 0.
func (g *Guard) Highest() Token {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.highest
}

// Do calls f unless a higher token was seen, and returns its error. Otherwise it
// returns ErrOldToken, or ErrNoToken if the token is 0. Calls with the same token
// run together. A call with a higher token waits for them, and no further one of
// them begins.
//
// It waits for as long as they take. If f waits for somebody who may pause, use
// DoContext.
func (g *Guard) Do(token Token, f func() error) error {
	return g.DoContext(context.Background(), token, func(context.Context) error { return f() })
}

// DoContext is Do for calls that can end early. It waits for others until ctx
// ends, and then returns the cause. The context of f ends with ctx, and as soon as
// a higher token is seen, with the cause ErrOldToken: others wait for f from then
// on.
func (g *Guard) DoContext(ctx context.Context, token Token, f func(context.Context) error) error {
	lost, err := g.enter(ctx, token)
	if err != nil {
		return fmt.Errorf("lock: guard: %w", err)
	}
	defer g.leave()
	running, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer sched.Of(ctx).OnDone(lost, func() { cancel(ErrOldToken) })()
	return f(running)
}

// enter returns when a call may run, with a context that ends when its lock is
// lost.
func (g *Guard) enter(ctx context.Context, token Token) (lost context.Context, err error) {
	if token == 0 {
		return nil, ErrNoToken
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.changed == nil {
		g.changed = &sched.Cond{Cond: sync.Cond{L: &g.mu}}
	}
	if token > g.highest {
		g.highest = token
		if g.inside > 0 {
			g.lose()
		}
		g.changed.Broadcast()
	}
	if err := g.wait(ctx, token); err != nil {
		return nil, err
	}
	if token < g.highest {
		return nil, fmt.Errorf("%w: %d, but %d has come before", ErrOldToken, token, g.highest)
	}
	if g.inside == 0 {
		g.current = token
		g.lost, g.lose = context.WithCancel(context.Background())
	}
	g.inside++
	return g.lost, nil
}

// wait waits until no call with an older token runs, or a higher token was seen. mu
// is held, but not meanwhile.
func (g *Guard) wait(ctx context.Context, token Token) error {
	// A Guard has no host, so a simulation passes its scheduler as a method of ctx.
	rt := sched.Of(ctx)
	defer rt.OnDone(ctx, func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.changed.Broadcast()
	})()
	for token == g.highest && g.inside > 0 && g.current != token {
		if ctx.Err() != nil {
			return fmt.Errorf("wait for those with an older token: %w", context.Cause(ctx))
		}
		g.changed.Wait(rt)
	}
	return nil
}

func (g *Guard) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inside--
	g.changed.Broadcast()
}
