// Package tick advances the time of Tenet's own lock service and key-value
// store. Their time is a tick count that only commands advance, so the nodes
// must send commands when no client does.
package tick

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
)

// Node applies commands: a *replicated.Node.
type Node interface {
	Do(ctx context.Context, command string) (string, error)
}

type reader interface {
	Read(ctx context.Context, f func()) error
}

// Keeper proposes the end of each tick while something can expire. All nodes do,
// each after a random delay, so that mostly one command ends a tick. Further
// commands for the same tick have no effect.
type Keeper struct {
	// Unfinished, if set before Start, reports whether a command has done only a
	// part of the work that ends a tick. The next one then follows at once.
	Unfinished func(tick uint64, result string) bool

	app    any
	length time.Duration
	end    func(tick uint64) string

	mu    sync.Mutex
	node  Node
	rt    *sched.Scheduler // of node
	clock clock
	// busy says that a timer or a proposal is pending, or that the node is closed.
	busy bool
}

// clock is what a node has seen of the replicated time.
type clock struct {
	tick uint64
	// since is when the node first saw the tick, or last proposed its end.
	since  time.Time
	needed bool
	// retry says that the node has already proposed the end of the tick.
	retry bool
}

// NewKeeper returns the keeper of an application whose ticks have the given
// length. end returns the command that ends a tick.
func NewKeeper(app any, length time.Duration, end func(tick uint64) string) *Keeper {
	return &Keeper{app: app, length: length, end: end}
}

// See reports the application's tick after a command or a snapshot, and whether
// something waits to expire.
func (k *Keeper) See(tick uint64, needed bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if tick != k.clock.tick {
		k.clock = clock{tick: tick, since: k.rt.Now()}
	}
	k.clock.needed = needed
	k.schedule()
}

// Start sets the node through which k proposes. Only the first call counts.
func (k *Keeper) Start(n Node) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.node == nil {
		k.node, k.rt = n, sched.Of(n)
		if k.rt.Simulated() && !k.clock.since.IsZero() {
			k.clock.since = k.rt.Now() // See has read the real clock
		}
		k.schedule()
	}
}

// schedule sets a timer for the end of the tick. mu is held.
func (k *Keeper) schedule() {
	if k.busy || k.node == nil || !k.clock.needed {
		return
	}
	k.busy = true
	k.rt.AfterFunc(max(0, k.length-k.rt.Since(k.clock.since))+k.rt.Jitter(k.length/25), k.propose)
}

func (k *Keeper) propose() {
	k.mu.Lock()
	seen := k.clock
	k.mu.Unlock()
	due := seen.needed && k.rt.Since(seen.since) >= k.length
	if due && !k.send(seen.tick, seen.retry) {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if due && k.clock.tick == seen.tick {
		k.clock.since, k.clock.retry = k.rt.Now(), true // after a tick, not at once
	}
	k.busy = false
	k.schedule()
}

// send proposes the end of a tick, and reports whether the node still runs.
func (k *Keeper) send(tick uint64, retry bool) bool {
	if n, ok := k.node.(interface{ Err() error }); ok && n.Err() != nil {
		return false
	}
	for {
		if unfinished, err := k.sendOnce(tick, retry); !unfinished {
			return !errors.Is(err, outcome.Closed("closed"))
		}
	}
}

// sendOnce proposes one command, with a timeout of its own.
func (k *Keeper) sendOnce(tick uint64, retry bool) (unfinished bool, err error) {
	ctx, cancel := k.rt.WithTimeout(context.WithValue(context.Background(), keeperKey{}, true), 10*k.length)
	defer cancel()
	result, err := k.node.Do(deadline.Hide(ctx), k.end(tick))
	if err == nil && k.Unfinished != nil && k.Unfinished(tick, result) {
		return true, nil
	}
	if n, ok := k.node.(reader); ok && retry && err == nil {
		// A standby of recovery.Replay applies its log only for a read. Without one, it
		// would never see that the tick has ended, or that nothing can expire.
		err = n.Read(ctx, func() {})
	}
	return false, err
}

type keeperKey struct{}

// FromKeeper reports whether ctx is that of a Keeper's command. No caller waits
// for such a command, so a node that is closing need not wait for it either.
// There is one at a time, so it needs no admission control.
func FromKeeper(ctx context.Context) bool { return ctx.Value(keeperKey{}) != nil }

// Hook is embedded in an application, so that Attach finds its Keeper. It adds
// nothing to the application's API.
type Hook struct{ k *Keeper }

// NewHook returns the hook for a keeper.
func NewHook(k *Keeper) Hook { return Hook{k} }

func (h Hook) keeper() *Keeper { return h.k }

// Attach starts the Keeper of an application, if it has one. It does nothing for
// an application that only embeds one with a Keeper: its commands may have
// another format.
func Attach(app any, n Node) {
	if h, ok := app.(interface{ keeper() *Keeper }); ok && h.keeper() != nil && h.keeper().app == app {
		h.keeper().Start(n)
	}
}
