package client

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

// replica is this node of one shard: an rsm.StateMachine that can be read at any
// time, and wakes those who wait for it.
type replica struct {
	rt   *sched.Scheduler
	node *replicated.Node

	mu    sync.RWMutex
	state *shard.State
	// changed is closed by the next command, if wanted shows a waiter.
	changed chan struct{}
	wanted  atomic.Bool

	// era and epoch are the latest that this node knows the shard to have.
	era, epoch atomic.Uint64
	// advancing has a value while a goroutine advances the era.
	advancing chan struct{}
	// fresh is when a read began whose state the node has reached.
	fresh atomic.Pointer[time.Time]
}

func newReplica() *replica {
	return &replica{state: shard.NewState(), changed: make(chan struct{}), advancing: make(chan struct{}, 1)}
}

// Apply implements rsm.StateMachine.
func (r *replica) Apply(index uint64, command string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	defer r.wake()
	return r.state.Apply(index, command)
}

// Renumber implements replicated.Renumberer.
func (r *replica) Renumber(origin string, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.state.Renumber(origin, now)
	r.wake()
}

// Snapshot implements rsm.StateMachine.
func (r *replica) Snapshot() io.WriterTo {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state.Snapshot()
}

// Restore implements rsm.StateMachine.
func (r *replica) Restore(in io.Reader) error {
	restored := shard.NewState()
	if err := restored.Restore(in); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.state = restored
	r.wake()
	return nil
}

// wake notifies waiters of a state change. mu is held.
func (r *replica) wake() {
	raise(&r.era, r.state.Era())
	raise(&r.epoch, r.state.Epoch())
	if r.wanted.Swap(false) {
		close(r.changed)
		r.changed = make(chan struct{})
	}
}

func raise(n *atomic.Uint64, to uint64) {
	for old := n.Load(); old < to && !n.CompareAndSwap(old, to); {
		old = n.Load()
	}
}

// view calls f with the state of this node, which may be behind that of others.
func (r *replica) view(f func(*shard.State)) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	f(r.state)
}

func (r *replica) place() (place shard.Open, opened bool) {
	r.view(func(s *shard.State) { place, opened = s.Place() })
	return place, opened
}

// until calls f with the state now and after changes, until it returns true.
func (r *replica) until(ctx context.Context, f func(*shard.State) bool) error {
	for {
		var changed chan struct{}
		r.view(func(s *shard.State) {
			if !f(s) {
				changed = r.changed
				r.wanted.Store(true)
			}
		})
		if changed == nil {
			return nil
		}
		select {
		case <-sched.Case(r.rt, changed):
		case <-sched.Case(r.rt, ctx.Done()):
			return ctx.Err()
		case <-sched.Wait(r.rt, r.node.Done()):
			return r.node.Err()
		}
	}
}

// carryOut executes a command, avoiding the log where possible.
func (r *replica) carryOut(ctx context.Context, c shard.Command) (shard.Answer, error) {
	switch c := c.(type) {
	case shard.Recall: // a stale state may respond
		return r.ask(ctx, c)
	case shard.Question:
		if err := r.catchUp(ctx); err != nil {
			return shard.Answer{}, err
		}
		return r.ask(ctx, c)
	case shard.Advance:
		return r.advance(ctx, c)
	}
	return r.do(ctx, c)
}

// catchUp waits until the state has all that was acknowledged before.
func (r *replica) catchUp(ctx context.Context) error {
	now := r.rt.Now()
	return r.node.Read(ctx, func() { r.fresh.Store(&now) })
}

// ask runs a query. If a transaction blocks it, ask waits for that transaction,
// but not for the next one, since there may always be another.
func (r *replica) ask(ctx context.Context, q shard.Question) (a shard.Answer, err error) {
	var first *shard.ID
	err = r.until(ctx, func(s *shard.State) bool {
		var by shard.ID
		if a, by = s.Ask(q); first == nil {
			first = &by
		}
		return a.Outcome != shard.Blocked || by != *first
	})
	return a, err
}

// advance writes to the log only if the shard is not known to have the era.
func (r *replica) advance(ctx context.Context, c shard.Advance) (shard.Answer, error) {
	if r.era.Load() < c.Era {
		select {
		case sched.Slot(r.rt, r.advancing) <- struct{}{}:
			defer func() { <-sched.Wait(r.rt, r.advancing) }()
		case <-sched.Wait(r.rt, ctx.Done()):
			return shard.Answer{}, ctx.Err()
		}
	}
	if era := r.era.Load(); era >= c.Era {
		return shard.Answer{Outcome: shard.Done, Era: era}, nil
	}
	return r.do(ctx, c)
}

// do applies a command, exactly once.
func (r *replica) do(ctx context.Context, c shard.Command) (shard.Answer, error) {
	result, err := r.node.Do(ctx, string(c.AppendTo(make([]byte, 0, 256))))
	if err != nil {
		return shard.Answer{}, err
	}
	a, err := shard.DecodeAnswer(result)
	if err != nil {
		return a, fmt.Errorf("%w: %w", replicated.ErrUnknown, err)
	}
	raise(&r.era, a.Era)
	raise(&r.epoch, a.Epoch)
	return a, nil
}
