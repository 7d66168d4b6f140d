// Package pacing drops and delays the messages that a machine's Pacer marks as stale,
// redundant or spare. A network could do the same, so no protocol depends on it.
package pacing

import (
	"maps"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// spareInterval is the least time between two spare messages to a peer. It is
// what a read can lose if a follower that was prompt so far does not respond.
const spareInterval = time.Millisecond

// Sender is for the group's goroutine only.
type Sender struct {
	rt      *sched.Scheduler
	pacer   machine.Pacer   // nil if the machine has none
	dropper machine.Dropper // the pacer, if it is one
	send    func(machine.NodeID, machine.Message)

	// mu guards spares, which the goroutines of timers use too.
	mu     sync.Mutex
	spares map[machine.NodeID]*limiter
}

// New returns the Sender for a machine, which need not be a machine.Paced. send passes a
// message to the network, and must be safe for concurrent use.
func New(rt *sched.Scheduler, m machine.Machine, send func(machine.NodeID, machine.Message)) *Sender {
	s := &Sender{rt: rt, send: send, spares: map[machine.NodeID]*limiter{}}
	if paced, ok := m.(machine.Paced); ok {
		s.pacer = paced.Pacer()
		s.dropper, _ = s.pacer.(machine.Dropper)
	}
	return s
}

// Receiving shows the pacer a message that has arrived, since what it sends depends on the
// responses. It reports whether to drop that message.
func (s *Sender) Receiving(from machine.NodeID, m machine.Message) (stale bool) {
	return s.pacer != nil && s.pacer.Receiving(from, m)
}

// Send sends a message, at once unless it is spare or redundant.
func (s *Sender) Send(to machine.NodeID, m machine.Message) {
	if s.pacer == nil {
		s.send(to, m)
		return
	}
	if s.dropper != nil && s.dropper.Redundant(to, m) {
		return
	}
	spare := s.pacer.Sending(to, m)
	if spare {
		held := s.hold(to, m)
		if held {
			return
		}
	}
	s.send(to, m)
}

// hold keeps a spare message for later if it comes too soon, and reports whether it has.
func (s *Sender) hold(to machine.NodeID, m machine.Message) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.spares[to]
	if l == nil {
		s.forgetIdle()
		l = new(limiter)
		s.spares[to] = l
	}
	held, releaseAfter := l.offer(s.rt.Now(), m)
	if releaseAfter > 0 {
		s.rt.AfterFunc(releaseAfter, func() { s.release(to, l) })
	}
	return held
}

// maxIdle is the number of peers from which a Sender forgets the idle ones.
const maxIdle = 256

// forgetIdle keeps former peers from accumulating. An idle limiter is like a new one.
func (s *Sender) forgetIdle() {
	if len(s.spares) < maxIdle {
		return
	}
	now := s.rt.Now()
	maps.DeleteFunc(s.spares, func(_ machine.NodeID, l *limiter) bool {
		return l.held == nil && !l.next.After(now)
	})
}

func (s *Sender) release(to machine.NodeID, l *limiter) {
	s.mu.Lock()
	m := l.release(s.rt.Now())
	s.mu.Unlock()
	s.send(to, m)
}

// limiter limits the rate of spare messages to one peer.
type limiter struct {
	next time.Time       // when the next one may leave
	held machine.Message // the newest one that waits for that
}

// offer holds a message unless it may leave now. If releaseAfter is not 0, the caller
// must call release after that time.
func (l *limiter) offer(now time.Time, m machine.Message) (held bool, releaseAfter time.Duration) {
	if l.held != nil {
		// The release of the earlier message is scheduled, and takes this one instead.
		l.held = m
		return true, 0
	}
	if wait := l.next.Sub(now); wait > 0 {
		l.held = m
		return true, wait
	}
	l.next = now.Add(spareInterval)
	return false, 0
}

// release returns the message that is held.
func (l *limiter) release(now time.Time) machine.Message {
	m := l.held
	l.held = nil
	l.next = now.Add(spareInterval)
	return m
}
