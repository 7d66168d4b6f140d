package client

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
)

// holders has the locks of one session, from their grants to the ends of their releases.
// Any of them may protect work, so Close waits for them. It is safe for concurrent use.
type holders struct {
	mu   sync.Mutex
	held map[uint64]*Held // by the numbers of their requests
	// released is nil until stop is called. It is closed once no lock is held.
	released chan struct{}
}

// add reports false if the client is closing.
func (all *holders) add(h *Held) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.released != nil {
		return false
	}
	if all.held == nil {
		all.held = map[uint64]*Held{}
	}
	all.held[h.number] = h
	return true
}

// remove may be called once for each lock.
func (all *holders) remove(h *Held) {
	all.mu.Lock()
	defer all.mu.Unlock()
	delete(all.held, h.number)
	if all.released != nil && len(all.held) == 0 {
		close(all.released)
	}
}

// stop refuses further locks. It returns those that are held, in a fixed order for
// simulations, and a channel that is closed when they are released.
func (all *holders) stop() ([]*Held, <-chan struct{}) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.released == nil {
		all.released = make(chan struct{})
		if len(all.held) == 0 {
			close(all.released)
		}
	}
	var held []*Held
	for _, number := range slices.Sorted(maps.Keys(all.held)) {
		held = append(held, all.held[number])
	}
	return held, all.released
}

// stillHeld refuses further locks, and returns those that the session holds. A session
// that has ended holds none.
func (s *session) stillHeld() []*Held {
	held, _ := s.holders.stop()
	if s.check() != nil {
		return nil
	}
	return held
}

// awaitingUnlock returns a lock of the session for which Unlock was not called, or nil.
func (s *session) awaitingUnlock() *Held {
	for _, h := range s.stillHeld() {
		if !h.released.Load() {
			return h
		}
	}
	return nil
}

// awaitReleases waits until a session that takes no further locks holds none, or ctx ends.
func (s *session) awaitReleases(ctx context.Context) {
	_, released := s.holders.stop()
	select {
	case <-sched.Case(s.rt, released):
	case <-sched.Case(s.rt, s.ctx.Done()):
	case <-sched.Wait(s.rt, ctx.Done()):
	}
}
