package sched

import (
	cryptorand "crypto/rand"
	"math/rand/v2"
	"runtime"
	"time"
)

// Scheduler is a simulated process, or the Go runtime if it is nil.
type Scheduler struct {
	// Paused counts how often Pause or Starve has held back a goroutine.
	Paused int

	sim   *Simulation
	name  string
	clock Clock

	tasks []*task // its goroutines
	polling
	pauses pauses
	killed bool

	resources []Resource
	// semaphores has those that are among the resources, or are not meant to be.
	semaphores map[chan<- struct{}]bool
}

// Of returns the scheduler of the first value that has one, or nil.
func Of(values ...any) *Scheduler {
	for _, v := range values {
		if v, ok := v.(interface{ Scheduler() *Scheduler }); ok {
			return v.Scheduler()
		}
	}
	return nil
}

// Simulated reports whether s is a simulated process, and not the Go runtime.
func (s *Scheduler) Simulated() bool { return s != nil }

// Go starts a goroutine.
func (s *Scheduler) Go(f func()) {
	if s == nil {
		go f()
		return
	}
	s.spawn(f, nil)
}

// Yield lets other goroutines run.
func (s *Scheduler) Yield() {
	if s == nil {
		runtime.Gosched()
		return
	}
	s.sim.await(func() bool { return true })
}

// Preempt marks a place where the Go runtime could expose a race, although the
// goroutine does not wait. A simulation with Lag sometimes runs all other
// goroutines there, until each waits for time to pass. Otherwise it does nothing.
func (s *Scheduler) Preempt() {
	if s != nil && s.sim.Lag > 0 && s.Rand().IntN(4) == 0 {
		s.Sleep(time.Nanosecond)
	}
}

// Rand returns a source of random numbers that goroutines may share.
func (s *Scheduler) Rand() *rand.Rand {
	if s == nil {
		return sharedRand
	}
	return s.sim.random
}

var sharedRand = rand.New(runtimeSource{})

type runtimeSource struct{}

func (runtimeSource) Uint64() uint64 { return rand.Uint64() }

// Jitter returns a random duration in [0, d). d must be positive.
func (s *Scheduler) Jitter(d time.Duration) time.Duration {
	return time.Duration(s.Rand().Int64N(int64(d)))
}

// Read fills b with random bytes, which are secure outside of a simulation.
func (s *Scheduler) Read(b []byte) {
	if s == nil {
		_, _ = cryptorand.Read(b) // never fails
		return
	}
	for i := range b {
		b[i] = byte(s.sim.random.Uint32())
	}
}

// Text returns 26 random characters, like crypto/rand.Text.
func (s *Scheduler) Text() string {
	b := make([]byte, 26)
	s.Read(b)
	for i := range b {
		b[i] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"[b[i]%32]
	}
	return string(b)
}
