package sched

import "slices"

// Mark names a rare branch. A simulation reports the marks that no run has
// reached, and injects faults at the moment when one is reached.
type Mark string

var marks []Mark

// NewMark registers a mark. It is for the initializer of a package variable.
func NewMark(name string) Mark {
	marks = append(marks, Mark(name))
	return Mark(name)
}

// Marks returns all registered marks, sorted.
func Marks() []Mark { return slices.Sorted(slices.Values(marks)) }

// Reach notes that the process is at a mark. It never waits.
func (s *Scheduler) Reach(m Mark) {
	if s != nil && !s.killed && s.sim.Reached != nil {
		s.sim.Reached(s, m)
	}
}
