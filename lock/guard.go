package lock

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
)

// ErrOldToken means that a fencing token is stale: another client has acquired
// the lock since.
var ErrOldToken = errors.New("old fencing token")

// Guard protects a resource by rejecting stale fencing tokens. A lock alone is
// not enough, because a process can pause after it checks the lock and resume
// its write after the lock has expired.
//
// A Guard must last as long as its resource. If the resource outlives the
// process, persist [Guard.Highest] with it and restore it with [NewGuard];
// package fence does the equivalent in a database. The zero Guard is ready to
// use. A Guard must not be copied.
type Guard struct {
	mu      sync.Mutex
	highest Token
	// inside counts the running calls. They all have the token current, and their
	// contexts are canceled with lost, which lose cancels.
	inside  int
	current Token
	lost    context.Context
	lose    context.CancelFunc
	// changed wakes those that wait. It is nil before the first call.
	changed *sched.Cond
}

// NewGuard returns a guard that rejects tokens below highest.
func NewGuard(highest Token) *Guard { return &Guard{highest: highest} }

// Highest returns the highest token seen so far, or 0.
func (g *Guard) Highest() Token {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.highest
}

// Do calls f and returns its error. It returns ErrOldToken instead if the guard
// has seen a higher token, or ErrNoToken if token is 0.
//
// Calls with the same token run concurrently. Once a call with a higher token
// arrives, the guard rejects new calls with lower tokens. The call with the
// higher token waits, without a timeout, for the running calls to return. If f
// can block on a process that may pause, use [Guard.DoContext].
func (g *Guard) Do(token Token, f func() error) error {
	return g.DoContext(context.Background(), token, func(context.Context) error { return f() })
}

// DoContext is like Do but supports cancellation. If ctx is done while
// DoContext waits for calls with lower tokens, the error wraps
// context.Cause(ctx). The context passed to f is canceled when ctx is done or a
// higher token arrives; in the latter case its cause is ErrOldToken. f should
// then return promptly, because the new holder is waiting for it.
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

// enter blocks until a call may run. The returned context is canceled when a
// higher token arrives.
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
		return nil, fmt.Errorf("%w: got %d, but the highest seen is %d", ErrOldToken, token, g.highest)
	}
	if g.inside == 0 {
		g.current = token
		g.lost, g.lose = context.WithCancel(context.Background())
	}
	g.inside++
	return g.lost, nil
}

// wait blocks until no call with an older token is running, or a higher token
// arrives. The caller holds mu, which wait releases while it blocks.
func (g *Guard) wait(ctx context.Context, token Token) error {
	// A Guard has no host, so a simulation passes its scheduler as a method of ctx.
	rt := sched.Of(ctx)
	defer rt.OnDone(ctx, func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.changed.Broadcast()
	})()
	return g.awaitTurn(ctx, rt, token)
}

// awaitTurn is the loop of wait. It notices that ctx is done only when it is
// woken.
func (g *Guard) awaitTurn(ctx context.Context, rt *sched.Scheduler, token Token) error {
	for token == g.highest && g.inside > 0 && g.current != token {
		if ctx.Err() != nil {
			return fmt.Errorf("wait for calls with an older token: %w", context.Cause(ctx))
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
