package timing

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
)

const (
	// rounding allows for the arithmetic of drifting clocks.
	rounding = time.Microsecond
	// A lease is polled pollsPerSpan times in its span. Its client may be silent for
	// maxSilent polls, and its timers may be late by maxOverdue polls.
	pollsPerSpan, maxSilent, maxOverdue = 8, 5, 2

	endsInTime = "a lease ends in time"
	isKept     = "a live holder keeps its lease"
)

// Lease checks a client's lease or session against its commands. The client must
// renew it while it is needed, and rely on it for exactly one span after it has sent
// the last successful command.
type Lease struct {
	p      *service.Process
	name   string
	span   time.Duration
	needed func() bool

	until   time.Time
	holders []*holder
	// lapsed says that until has passed, even if a late response has extended it since.
	lapsed, ended             bool
	inFlight, silent, overdue int
}

type holder struct {
	// derived ends only if the client cancels it. direct, which may be nil, also reads the clock.
	derived, direct context.Context
}

// NewLease starts the checks of a lease whose grant was sent at some time.
func NewLease(p *service.Process, name string, sent time.Time, ttl time.Duration, drift float64, needed func() bool) *Lease {
	span := ttl - time.Duration(float64(ttl)*drift)
	l := &Lease{p: p, name: name, span: span, needed: needed, until: sent.Add(span)}
	l.schedule()
	return l
}

// Send is called before a command that renews the lease, and done after it.
func (l *Lease) Send() (done func(renewed bool)) {
	until := l.p.Now().Add(l.span)
	l.inFlight++
	return func(renewed bool) {
		l.inFlight--
		l.silent, l.lapsed = 0, !l.Live()
		if renewed && until.After(l.until) {
			l.until, l.overdue = until, 0
		}
	}
}

// End ends the checks, because the client has closed the lease or the service has ended it.
func (l *Lease) End() { l.ended = true }

// Live reports whether the client has had no reason to give up the lease.
func (l *Lease) Live() bool { return !l.ended && !l.lapsed && l.p.Until(l.until) > rounding }

// Hold checks a context that must end with the lease, until release is called.
func (l *Lease) Hold(ctx context.Context) (release func()) {
	derived, cancel := context.WithCancel(ctx)
	h := &holder{derived: derived}
	if l.p.Rand().IntN(3) == 0 { // a call of its Err would hide a missing timer
		h.direct = ctx
	}
	remove := l.add(h)
	return func() {
		remove()
		cancel()
	}
}

// Wait checks a call that must return when the lease ends.
func (l *Lease) Wait() (returned func()) { return l.add(&holder{derived: context.Background()}) }

func (l *Lease) add(h *holder) (remove func()) {
	l.holders = append(l.holders, h)
	return func() { l.holders = slices.DeleteFunc(l.holders, func(other *holder) bool { return other == h }) }
}

func (l *Lease) schedule() {
	pause := l.span / pollsPerSpan
	if left := l.p.Until(l.until); left > 0 {
		pause = min(pause, left+2*rounding)
	}
	l.p.AfterFunc(pause, l.poll)
}

func (l *Lease) poll() {
	switch {
	case l.ended || l.overdue > maxOverdue:
		return
	case l.p.Starving(): // this goroutine runs, but those of the client may not
	case l.p.Since(l.until) > rounding:
		l.checkLost()
	case l.Live() && l.needed():
		l.checkKept()
	}
	l.schedule()
}

func (l *Lease) checkLost() {
	l.overdue++
	for _, h := range l.holders {
		if h.direct != nil && h.direct.Err() == nil || l.overdue > maxOverdue && h.derived.Err() == nil {
			Failf(l.p, endsInTime, "%s may have expired %v ago, but a context or a call still relies on it", l.name, l.p.Since(l.until))
		}
	}
}

func (l *Lease) checkKept() {
	for _, h := range l.holders {
		if h.derived.Err() != nil {
			Failf(l.p, isKept, "%s lasts for another %v, but its context has ended: %v", l.name, l.p.Until(l.until), context.Cause(h.derived))
		}
	}
	if l.inFlight > 0 {
		return
	}
	if l.silent++; l.silent > maxSilent {
		Failf(l.p, isKept, "%s is in use, but its client has neither renewed nor released it for %v", l.name, l.span*maxSilent/pollsPerSpan)
	}
}
