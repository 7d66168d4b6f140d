package service

import (
	"context"
	"math/rand/v2"
	"runtime"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// Thread is how workload code starts goroutines and waits. In every driver, only
// one goroutine runs workload code at a time, until it waits. The simulator works
// like that anyway. Elsewhere the goroutines take turns, and the service's own code
// runs in parallel with them.
//
// Once its process has ended, a goroutine does not return from a wait.
type Thread struct {
	// Scheduler is nil outside the simulator. Wait on it only within Block.
	Scheduler *sched.Scheduler
	// Turns is nil in the simulator.
	Turns *Turns
	// Ended is closed when the process has ended.
	Ended <-chan struct{}
}

// Turns is shared by all threads of a run outside the simulator.
type Turns struct {
	// Before, unless it is nil, is called at the beginning of each turn.
	Before func()

	mu      sync.Mutex
	running sync.WaitGroup
	random  *rand.Rand
}

// NewTurns returns the Turns of a run. The seed does not decide their order.
func NewTurns(seed uint64) *Turns { return &Turns{random: rand.New(rand.NewPCG(seed, 0))} }

func (t *Turns) take() {
	t.mu.Lock()
	if t.Before != nil {
		t.Before()
	}
}

// Wait waits until all goroutines of the threads have ended.
func (t *Turns) Wait() { t.running.Wait() }

// Go runs workload code in a new goroutine.
func (t Thread) Go(f func()) {
	if t.Turns == nil {
		t.Scheduler.Go(f)
		return
	}
	t.Turns.running.Go(func() {
		t.Resume(func() {
			if !t.Killed() {
				f()
			}
		})
	})
}

// Block calls f, which may wait or call the service, but must not touch what the
// workload shares.
func (t Thread) Block(f func()) {
	if t.Turns == nil {
		f()
		return
	}
	func() {
		t.Turns.mu.Unlock()
		defer t.Turns.take()
		f()
	}()
	if t.Killed() {
		runtime.Goexit()
	}
}

// Resume calls workload code from within Block, or from a callback of the service.
func (t Thread) Resume(f func()) {
	if t.Turns != nil {
		t.Turns.take()
		defer t.Turns.mu.Unlock()
	}
	f()
}

// Killed reports whether the process has ended.
func (t Thread) Killed() bool {
	select {
	case <-t.Ended:
		return true
	default:
		return false
	}
}

// Await waits until one of two channels is closed. Either may be nil.
func (t Thread) Await(a, b <-chan struct{}) {
	t.Block(func() {
		select {
		case <-sched.Case(t.Scheduler, a):
		case <-sched.Case(t.Scheduler, b):
		case <-sched.Wait(t.Scheduler, t.Ended):
		}
	})
}

// Sleep waits for d.
func (t Thread) Sleep(d time.Duration) {
	if t.Turns == nil {
		t.Scheduler.Sleep(d)
		return
	}
	ctx, cancel := t.WithTimeout(context.Background(), d)
	defer cancel()
	t.Await(ctx.Done(), nil)
}

// Linger waits for a random time of up to most, or until ctx ends.
func (t Thread) Linger(ctx context.Context, most time.Duration) {
	ctx, cancel := t.WithTimeout(ctx, t.Jitter(most))
	defer cancel()
	t.Await(ctx.Done(), nil)
}

// After runs workload code in a new goroutine after d.
func (t Thread) After(d time.Duration, f func()) {
	t.Go(func() {
		t.Sleep(d)
		f()
	})
}

// Together calls f with 0 to n-1 concurrently, and waits for all calls.
func (t Thread) Together(n int, f func(i int)) {
	done, left := make(chan struct{}), n
	for i := range n {
		t.Go(func() {
			f(i)
			if left--; left == 0 {
				close(done)
			}
		})
	}
	if n > 0 {
		t.Await(done, nil)
	}
}

// WithTimeout is context.WithTimeout on the process's clock.
func (t Thread) WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return t.Scheduler.WithTimeout(ctx, d)
}

// Rand returns the source of random numbers.
func (t Thread) Rand() *rand.Rand {
	if t.Turns == nil {
		return t.Scheduler.Rand()
	}
	return t.Turns.random
}

// Jitter returns a random duration in [0, d). d must be positive.
func (t Thread) Jitter(d time.Duration) time.Duration {
	return time.Duration(t.Rand().Int64N(int64(d)))
}
