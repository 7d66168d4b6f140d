package sched

import (
	"fmt"
	"path"
	"runtime"
	"slices"
)

// Resource is something that work takes, and must give back on every path: a slot, a
// share of a budget, a flag that keeps others out. A leak does harm only after many
// repetitions, but shows in an idle process after the first.
type Resource struct {
	Name  string
	count func() int
	ended <-chan struct{}
}

// Track tells a simulation of a resource, which matters until ended is closed. ended
// may be nil. Only a simulation calls count, while no goroutine of the process runs,
// so count takes no lock.
func (s *Scheduler) Track(name string, ended <-chan struct{}, count func() int) {
	if s != nil {
		s.resources = append(s.resources, Resource{name, count, ended})
	}
}

// TrackFlag is Track for a resource that has one user at a time.
func (s *Scheduler) TrackFlag(name string, ended <-chan struct{}, taken func() bool) {
	s.Track(name, ended, func() int {
		if taken() {
			return 1
		}
		return 0
	})
}

// Resources returns what the process tracks. The Go runtime tracks nothing.
func (s *Scheduler) Resources() []Resource {
	if s == nil {
		return nil
	}
	return slices.Clone(s.resources)
}

// InUse returns how much of the resource is taken.
func (r Resource) InUse() int {
	select {
	case <-r.ended:
		return 0
	default:
		return r.count()
	}
}

// Untracked says that an idle process may hold a semaphore. All others that pass
// through Slot or Acquire are resources.
func (s *Scheduler) Untracked(semaphore chan<- struct{}) {
	if s == nil {
		return
	}
	if s.semaphores == nil {
		s.semaphores = map[chan<- struct{}]bool{}
	}
	s.semaphores[semaphore] = true
}

// trackSemaphore names a new semaphore after the caller of Slot or Acquire.
func (s *Scheduler) trackSemaphore(semaphore chan<- struct{}) {
	if s.semaphores[semaphore] {
		return
	}
	s.Untracked(semaphore) // by later calls
	_, file, line, _ := runtime.Caller(2)
	s.Track(fmt.Sprintf("slots of the semaphore in %s:%d", path.Base(file), line), nil, func() int { return len(semaphore) })
}
