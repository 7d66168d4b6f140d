package sched

import "time"

// pauses has the ends of a process's pauses.
type pauses struct {
	all, some time.Duration
	// began is the start of the pause of some, and chooser decides which those are.
	began   time.Duration
	chooser uint64
}

// Pause stops all goroutines of a process for d, like SIGSTOP. Its clock runs on.
func (s *Scheduler) Pause(d time.Duration) { s.pauses.all = max(s.pauses.all, s.sim.now+d) }

// Starve stops some goroutines of a process for d, as if their threads got no
// processor: those that have work at this instant, and an eighth of the rest. The
// others go on, so more work piles up for those that are stopped.
func (s *Scheduler) Starve(d time.Duration) {
	s.pauses.some = max(s.pauses.some, s.sim.now+d)
	s.pauses.began = s.sim.now
	s.pauses.chooser = s.sim.random.Uint64() | 1
}

// Starving reports whether Starve is in effect.
func (s *Scheduler) Starving() bool {
	return s != nil && s.sim.now <= s.pauses.some && s.pauses.some > 0
}

// pausedUntil returns the time before which a task must not run.
func (s *Scheduler) pausedUntil(t *task) time.Duration {
	chosen := (t.id*s.pauses.chooser)>>61 == 0 // the top bits are a random function of the ID
	if chosen || s.sim.now == s.pauses.began {
		return max(s.pauses.all, s.pauses.some)
	}
	return s.pauses.all
}
