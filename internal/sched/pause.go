package sched

import "time"

// pauses has the ends of a process's pauses.
type pauses struct {
	all, some time.Duration
	// chooser decides which goroutines are among some.
	chooser uint64
}

// Pause stops all goroutines of a process for d, like SIGSTOP. Its clock runs on.
func (s *Scheduler) Pause(d time.Duration) { s.pauses.all = max(s.pauses.all, s.sim.now+d) }

// Starve stops about a quarter of a process's goroutines for d, as if their threads
// got no processor. The others go on, so work piles up for those that are stopped.
func (s *Scheduler) Starve(d time.Duration) {
	s.pauses.some = max(s.pauses.some, s.sim.now+d)
	s.pauses.chooser = s.sim.random.Uint64() | 1
}

// pausedUntil returns the time before which a task must not run.
func (s *Scheduler) pausedUntil(t *task) time.Duration {
	// The top two bits of the product are a random function of the ID.
	if chosen := (t.id*s.pauses.chooser)>>62 == 0; chosen {
		return max(s.pauses.all, s.pauses.some)
	}
	return s.pauses.all
}
