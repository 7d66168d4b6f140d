package steps

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/feedback"
)

// This file lets single messages arrive late, while the other steps go on.

// lag selects the late messages. The zero value selects none.
type lag struct {
	// oneIn of the messages is late.
	oneIn uint64
	// state is that of the pseudo-random choices.
	state uint64
}

// lateMessage arrives once the run has had that many events.
type lateMessage struct {
	explore.Envelope
	events int
}

// slowDown replaces any earlier lag. It lasts until the calm phase.
func (r *run) slowDown(s Step) {
	if r.system.Network == explore.Ordered {
		return
	}
	r.lag = lag{
		oneIn: [...]uint64{3, 5, 8, 16}[s.Variant%4],
		state: feedback.Combine(uint64(s.Node*Variants+s.Variant), r.seed),
	}
}

// next returns by how many events the next message is late, or 0.
func (l *lag) next() int {
	if l.oneIn == 0 {
		return 0
	}
	if l.below(l.oneIn) != 0 {
		return 0
	}
	// Most are overtaken by a few messages, and some by several elections.
	most := [...]uint64{8, 16, 32, 128}[l.below(4)]
	return int(1 + l.below(most))
}

func (l *lag) below(n uint64) uint64 {
	l.state = feedback.Combine(l.state, 0)
	return l.state % n
}

// send puts a message in flight, unless the lag holds it back.
func (r *run) send(place int, e explore.Envelope) {
	h := &r.hosts[place]
	if late := r.lag.next(); late > 0 {
		h.late = append(h.late, lateMessage{e, r.events + late})
	} else {
		h.inFlight = append(h.inFlight, e)
	}
}

// receiveLate delivers a late message whose time has come, or returns nil. The
// message passes any partition, because it may be older than that.
func (r *run) receiveLate(place int) *explore.Step {
	h := &r.hosts[place]
	for !r.over() {
		at := slices.IndexFunc(h.late, func(m lateMessage) bool { return m.events <= r.events })
		if at < 0 {
			break
		}
		e := h.late[at].Envelope
		h.late = slices.Delete(h.late, at, at+1)
		step := r.do(place, explore.Event{Kind: explore.Deliver, Envelope: e})
		if step == nil || r.system.Network == explore.Unreliable {
			h.old = append(h.old, e)
		}
		if step != nil {
			return step
		}
	}
	return nil
}

// endLag puts the late messages in flight.
func (r *run) endLag() {
	r.lag = lag{}
	for i := range r.hosts {
		h := &r.hosts[i]
		for _, m := range h.late {
			h.inFlight = append(h.inFlight, m.Envelope)
		}
		h.late = nil
	}
}
