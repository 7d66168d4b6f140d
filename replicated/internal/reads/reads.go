// Package reads finds the log index that a linearizable read must wait for.
//
// Concurrent reads share one ReadIndex request, a round. A round serves only the
// reads that began before the machine received its request. Later reads wait in the
// next round, which starts when this one ends.
package reads

import (
	"context"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/calls"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

var markRetry = sched.NewMark("replicated: a read is retried")

// maxTimeouts bounds the wait for one request, in units of Config.Timeout. A follower's
// request takes two round trips, and a leader lasts only if one takes about that unit.
const maxTimeouts = 4

// Config connects a Batcher to its node.
type Config struct {
	Life  *lifecycle.Life
	Views *view.Tracker
	Calls *calls.Table
	// Lease returns the read index if this node has a valid lease.
	Lease func() (index uint64, ok bool)
	// ReadIndex returns the log's request for a read index.
	ReadIndex func() machine.Op
	// Timeout is how long such a request may take before it is retried.
	Timeout time.Duration
}

// Batcher runs the rounds of one node, one at a time. It is safe for concurrent use.
type Batcher struct {
	rt     *sched.Scheduler
	config Config

	mu sync.Mutex
	// next is the round that new reads join, or nil.
	next *round
	// busy means that a round is in flight, or about to be.
	busy bool

	// submitted is the last round that the machine has received. Only the group's
	// goroutine uses it.
	submitted *round
}

// round is one ReadIndex request, with its retries.
type round struct {
	batcher *Batcher
	// done is closed when index is set.
	done  chan struct{}
	index uint64
	// timeout retries the request if the machine does not respond.
	timeout sched.Timer
}

// New returns a Batcher without reads.
func New(rt *sched.Scheduler, c Config) *Batcher { return &Batcher{rt: rt, config: c} }

// Index returns the index up to which the log must be applied for a read that begins
// now.
func (b *Batcher) Index(ctx context.Context) (uint64, error) {
	views := b.config.Views
	if err := views.AwaitServing(ctx); err != nil {
		return 0, err
	}
	if index, ok := b.config.Lease(); ok {
		return index, nil
	}
	v := views.Current()
	if v.Removed {
		return 0, view.RemovedError(v.Self)
	}
	if v.Witness {
		return 0, view.ErrWitness
	}
	r, idle := b.join()
	if idle {
		b.submit(r)
	}
	select {
	case <-sched.Case(b.rt, r.done):
		return r.index, nil
	case <-sched.Case(b.rt, ctx.Done()):
		return 0, views.Explain(ctx.Err())
	case <-sched.Wait(b.rt, b.config.Life.Stopped()):
		return 0, b.config.Life.Err()
	}
}

// join returns the round for a read that begins now. If idle is true, no round is in
// flight, and the caller must submit this one.
func (b *Batcher) join() (r *round, idle bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next == nil {
		b.next = &round{batcher: b, done: make(chan struct{})}
	}
	idle = !b.busy
	b.busy = true
	return b.next, idle
}

// submit starts a round. Reads can join it until the machine receives the request,
// so callers woken by the previous response share this round instead of waiting for
// the next.
func (b *Batcher) submit(r *round) {
	id := b.config.Calls.Add(r)
	b.config.Calls.Decide(id, func(machine.Machine) machine.Op {
		// A read that begins from here on could miss a command that completes
		// after the leader has chosen this round's index.
		b.mu.Lock()
		b.next = nil
		b.mu.Unlock()

		r.timeout = b.rt.AfterFunc(b.config.Timeout, func() {
			// Either the response or the timeout continues the round, never both.
			wasPending := b.config.Calls.Cancel(id)
			if wasPending {
				b.retry(r)
			}
		})
		b.submitted = r
		return b.config.ReadIndex()
	})
}

// Receive implements calls.Receiver. It runs in the group's goroutine, so only a
// retry, which blocks, gets a goroutine of its own.
func (r *round) Receive(response calls.Response) {
	b := r.batcher
	r.timeout.Stop()
	if response.Answer.Outcome == replog.Done {
		b.finish(r, response.Answer.Index)
		return
	}
	b.rt.Go(func() { b.retry(r) })
}

// LeaderChanged retries the round in flight at once, because a failed leader never
// responds. Only the group's goroutine calls it.
func (b *Batcher) LeaderChanged() {
	r := b.submitted
	if r == nil {
		return
	}
	inFlight := r.timeout.Stop()
	if inFlight {
		r.timeout.Reset(0)
	}
}

func (b *Batcher) retry(r *round) {
	b.rt.Reach(markRetry)
	index, err := b.requestUntilDone()
	if err != nil {
		return // the node stops, which the waiting reads see
	}
	b.finish(r, index)
}

// requestUntilDone repeats ReadIndex until it succeeds. It belongs to no single
// caller, so only the end of the node cancels it.
func (b *Batcher) requestUntilDone() (uint64, error) {
	timeout := b.config.Timeout
	for {
		v, err := b.config.Views.AwaitLeader(context.Background())
		if err != nil {
			return 0, err
		}
		if v.Witness {
			return 0, nil // the applier rejects the reads
		}
		// This response can be lost too, and all later rounds wait behind it.
		ctx, cancel := b.rt.WithTimeout(context.Background(), timeout)
		answer, err := b.config.Calls.Request(ctx, b.config.ReadIndex())
		cancel()
		if err == nil && answer.Outcome == replog.Done {
			return answer.Index, nil
		}
		// A leader that has failed is given up by now. One that is still there may be
		// behind slow links, and would never respond within the same timeout.
		now := b.config.Views.Current()
		if err != nil && now.Leader == v.Leader && now.Term == v.Term {
			timeout = min(2*timeout, maxTimeouts*b.config.Timeout)
		} else {
			timeout = b.config.Timeout
		}
		if err := b.config.Views.Pause(context.Background(), v); err != nil {
			return 0, err
		}
	}
}

// finish releases the reads of a round, and submits the next one.
func (b *Batcher) finish(r *round, index uint64) {
	r.index = index
	b.mu.Lock()
	next := b.next
	b.busy = next != nil
	b.mu.Unlock()
	close(r.done)
	if next != nil {
		b.submit(next)
	}
}

// Track tells a simulation what an idle Batcher must have given back.
func (b *Batcher) Track() {
	b.rt.TrackFlag("turns to confirm reads", b.config.Life.Stopped(), func() bool { return b.busy })
}
