package transport

import (
	"errors"
	"sync/atomic"
	"time"
)

// sender dials the connections of one purpose to a peer. It has a goroutine
// only while a connection is needed, so a departed node costs none.
type sender struct {
	from    source
	running atomic.Bool
	// The goroutine that has set running owns these.
	attempts int
	backOff  time.Duration
	// opened is when the current attempt completed its handshake, or zero.
	opened time.Time
	// unreachable means that a dial or handshake has failed, and that no
	// connection has worked since.
	unreachable bool
}

// need requests a connection. The caller has a hold on the peer, and has not
// locked Transport.peering.
func (p *peer) need(why purpose) {
	t, s := p.t, &p.senders[why]
	if why == forExpress && t.config.Self > p.id { // the peer dials it
		return
	}
	signal(p.needed[why])
	if s.running.Swap(true) {
		return
	}
	t.peering.Lock()
	defer t.peering.Unlock()
	if !t.sealed {
		p.holds++
		t.senders.Go(t.rt, func() {
			defer p.unhold()
			p.run(why)
		})
	}
}

// run keeps a connection to the peer for as long as one is needed.
func (p *peer) run(why purpose) {
	s := &p.senders[why]
	for p.t.closing.Err() == nil {
		if p.takeNeed(why) {
			p.attempt(why)
			continue
		}
		s.running.Store(false)
		// A request that came just before the store has started no goroutine.
		if len(p.needed[why]) == 0 || s.running.Swap(true) {
			return
		}
	}
	s.from.discard()
}

// takeNeed consumes a request for a connection, and reports whether to dial.
// Frames that the last connection has left in the queue also need one.
func (p *peer) takeNeed(why purpose) bool {
	requested := false
	select {
	case <-p.needed[why]:
		requested = true
	default:
	}
	if why == forExpress {
		return p.needsExpress()
	}
	queued, _, _ := p.senders[why].from.counts()
	return requested || queued > 0 || why == forMessages && p.kept.Load()
}

// attempt makes a connection, uses it until it ends, and backs off.
func (p *peer) attempt(why purpose) {
	s, began := &p.senders[why], p.t.rt.Now()
	s.opened = time.Time{}
	err := p.connect(why, s.from, p.addressFor(why, s.attempts))
	if p.t.closing.Err() != nil {
		return
	}
	p.failed(why, err)
	// The back-off of an outage ends with it. The next dial is urgent: it finds
	// out whether the peer has stopped again, and a failover waits for that.
	returned := s.recordAttempt(p.t.rt.Now())
	if returned || s.attempts == 0 || p.t.rt.Since(began) > mostBackOff {
		s.backOff = leastBackOff
	}
	if errors.As(err, new(*RefusedError)) {
		p.t.config.Refused(p.id, "")
	} else if d, ok := p.t.config.Directory.(urgent); ok && p.kept.Load() && d.RedialWithin(p.id) > 0 {
		s.backOff = min(s.backOff, d.RedialWithin(p.id)*2/3) // pause adds up to a half
	}
	p.pause(why, s.backOff)
	s.attempts, s.backOff = s.attempts+1, min(2*s.backOff, mostBackOff)
}

// recordAttempt records how the current attempt has ended. It reports whether
// that was the first connection that has worked after an outage. Later ones do
// not count, or a peer that keeps dropping connections would never get a longer
// pause.
func (s *sender) recordAttempt(now time.Time) (returned bool) {
	if s.opened.IsZero() {
		s.unreachable = true
		return false
	}
	if now.Sub(s.opened) <= leastBackOff {
		return false // a peer that hangs up at once has not returned
	}
	returned = s.unreachable
	s.unreachable = false
	return returned
}
