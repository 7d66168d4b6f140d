package steps

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
)

// This file has the steps in which the system makes progress.

const (
	// maxRounds ends a step in a protocol that never becomes quiet.
	maxRounds = 16
	// maxBurst ends a turn of a node that keeps itself busy.
	maxBurst = 64
	// anyone stands for any sender.
	anyone = -1
)

// condition ends a step after an event.
type condition func(*explore.Step) bool

func never(*explore.Step) bool { return false }

func (r *run) settle(s Step) { r.until(s.Node, never) }

func (r *run) advance(s Step) {
	last := r.events + s.Variant
	r.until(s.Node, func(*explore.Step) bool { return r.events > last })
}

func (r *run) awaitResult(s Step) {
	r.until(s.Node, func(step *explore.Step) bool { return len(step.Replies)+len(step.Applies) > 0 })
}

// exchange makes up to four round trips between the leader and one node. If the
// leader has nothing to send, its first timer fires.
func (r *run) exchange(s Step) {
	leader, other := r.leader, r.follower(s.Node)
	r.turn(leader, other, never)
	if len(r.hosts[other].inFlight) == 0 && r.leads(r.node(leader)) {
		r.fire(Step{})
	}
	for range 1 + s.Variant%4 {
		r.turn(other, leader, never)
		r.turn(leader, other, never)
	}
}

// fire fires a timer of the leader half of the time.
func (r *run) fire(s Step) {
	if s.Node%2 == 0 {
		s.Node = 0
	} else {
		s.Node = 1 + s.Node/2
	}
	r.fireAny(s)
}

// fireAny fires a timer of the step's node, or of the next node that has one.
func (r *run) fireAny(s Step) {
	for i := range r.hosts {
		place := r.place(s.Node + i)
		if timers := r.node(place).Timers; len(timers) > 0 {
			r.do(place, explore.Event{Kind: explore.Fire, Timer: timers[s.Variant%len(timers)]})
			return
		}
	}
}

// tick advances the clocks by up to four units. With an odd variant, the clock of
// one node then stays behind.
func (r *run) tick(s Step) {
	for left := s.Variant / 4; left >= 0; left-- {
		for place := range r.hosts {
			if left > 0 || s.Variant%2 == 0 || place != r.place(s.Node) {
				r.do(place, explore.Event{Kind: explore.Tick})
			}
		}
	}
}

// until gives the nodes turns until they are quiet or the condition is met. It starts
// with the node that comes first after the leader.
func (r *run) until(first int, done condition) {
	first = r.place(first)
	for range maxRounds {
		before := r.events
		for i := range r.hosts {
			if r.turn((first+i)%len(r.hosts), anyone, done) {
				return
			}
		}
		if r.events == before {
			return
		}
	}
}

// turn lets a node receive the messages from a sender, sync and flush. It reports
// whether the condition has ended it.
func (r *run) turn(place, from int, done condition) bool {
	for range maxBurst {
		step := r.next(place, from)
		if step == nil {
			break
		}
		if done(step) {
			return true
		}
	}
	return false
}

// next lets the next event of a turn happen, or returns nil.
func (r *run) next(place, from int) *explore.Step {
	h := &r.hosts[place]
	step := r.receiveLate(place)
	if step == nil {
		step = r.receive(place, from)
	}
	if step == nil && !h.stalled && !h.jammed && len(r.node(place).Unsynced) > 0 {
		step = r.do(place, explore.Event{Kind: explore.Persist})
	}
	// A run that is over may get an extension, which then still needs the flush.
	if step == nil && h.unflushed && !r.over() {
		step = r.do(place, explore.Event{Kind: explore.Flush})
		h.unflushed = false
	}
	return step
}

// receive delivers the oldest message in flight from a sender, or returns nil.
// Messages that cannot arrive become old, except on an ordered network, where they wait.
func (r *run) receive(place, from int) *explore.Step {
	h := &r.hosts[place]
	for i := 0; i < len(h.inFlight) && !r.over(); {
		e := h.inFlight[i]
		sender := r.system.Place(e.From)
		if from != anyone && sender != from && sender != place {
			i++
			continue
		}
		var step *explore.Step
		delivery := explore.Event{Kind: explore.Deliver, Node: e.To, Envelope: e}
		connected := r.hosts[sender].side == h.side && !slices.Contains(h.deafTo, sender)
		if connected {
			step = r.do(place, delivery)
		}
		// The calm phase loses no message because a guard puts it off.
		putOff := step == nil && r.calm != nil && connected && !enabled(r.system, r.world(), delivery)
		if putOff || step == nil && r.system.Network == explore.Ordered {
			i++
			continue
		}
		h.inFlight = slices.Delete(h.inFlight, i, i+1)
		if step == nil || r.system.Network == explore.Unreliable {
			h.old = append(h.old, e)
		}
		if step != nil {
			return step
		}
	}
	return nil
}
