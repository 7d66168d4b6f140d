package host

import (
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// spareInterval is the least time between two spare messages to a peer. It is
// what a read can lose if a follower that was prompt so far does not respond.
const spareInterval = time.Millisecond

// pacing executes what the pacer of a machine.Paced decides.
type pacing struct {
	rt    *sched.Scheduler
	pacer machine.Pacer   // nil if the machine has none
	drops machine.Dropper // the pacer, if it is one
	out   func(machine.NodeID, machine.Message)

	mu     sync.Mutex
	spares map[machine.NodeID]*spare
}

// spare limits the rate of spare messages to one peer. It is deterministic:
// methods take the time as an argument.
type spare struct {
	next time.Time       // when the next one may leave
	held machine.Message // the newest one that waits for that
}

// offer reports whether m may leave now. If not, it is held, and release is due
// after wait, unless that is 0: then it is due already for an earlier message.
func (s *spare) offer(now time.Time, m machine.Message) (leaves bool, wait time.Duration) {
	if s.held == nil {
		if wait = s.next.Sub(now); wait <= 0 {
			s.next = now.Add(spareInterval)
			return true, 0
		}
	}
	s.held = m
	return false, wait
}

// release returns the message that is held.
func (s *spare) release(now time.Time) (m machine.Message) {
	m, s.held, s.next = s.held, nil, now.Add(spareInterval)
	return m
}

func newPacing(g *Group, m machine.Machine) *pacing {
	p := &pacing{rt: g.rt, out: func(to machine.NodeID, m machine.Message) { g.host.network.Send(to, machineChannel(g.config.ID), m) }}
	if m, ok := m.(machine.Paced); ok {
		p.pacer = m.Pacer()
		p.drops, _ = p.pacer.(machine.Dropper)
	}
	return p
}

// stale reports whether a message that has arrived is to be dropped.
func (p *pacing) stale(from machine.NodeID, m machine.Message) bool {
	return p.pacer != nil && p.pacer.Receiving(from, m)
}

// send sends a message, at once unless it is spare or redundant.
func (p *pacing) send(to machine.NodeID, m machine.Message) {
	if p.drops != nil && p.drops.Redundant(to, m) {
		return
	}
	if p.pacer == nil || !p.pacer.Sending(to, m) || !p.hold(to, m) {
		p.out(to, m)
	}
}

// hold reports whether a spare message has to wait.
func (p *pacing) hold(to machine.NodeID, m machine.Message) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.spares[to]
	if s == nil {
		if s = new(spare); p.spares == nil {
			p.spares = map[machine.NodeID]*spare{}
		}
		p.spares[to] = s
	}
	leaves, wait := s.offer(p.rt.Now(), m)
	if wait > 0 {
		p.rt.AfterFunc(wait, func() {
			p.mu.Lock()
			m := s.release(p.rt.Now())
			p.mu.Unlock()
			p.out(to, m)
		})
	}
	return !leaves
}
