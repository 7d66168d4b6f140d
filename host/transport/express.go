package transport

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

// The express connection carries each machine.Express. Priorities within one
// connection would not do, because socket buffers and proxies hold megabytes.
//
// Two nodes share one, which the node with the lower ID dials. Each response
// then also carries TCP's acknowledgment of the request, which halves the packets
// of a linearizable read.
const (
	forExpress = forClient + 1
	purposes   = forExpress + 1
	// expressBytes bounds the queue of an express connection.
	expressBytes = 1 << 20
)

// expressLimit returns expressBytes, except in a simulation that scales the bound of
// all send queues below it. Scaling expressBytes itself would leave no room for one
// round of heartbeats.
func (t *Transport) expressLimit() int {
	return min(expressBytes, t.rt.Scale(defaultQueueBytes))
}

const (
	// slowRate is the rate in bytes per second at which written bytes are
	// assumed to leave the buffers of the network.
	slowRate = 32 << 10
	// maxBuffered bounds the backlog: these buffers are assumed to drain in 16 s.
	maxBuffered = 16 * slowRate
	// congestedBytes is the backlog at which a connection is congested.
	congestedBytes = 16 << 10
)

// backlog estimates the bytes that were written but have not arrived. To
// overestimate costs little: some heartbeats are sent twice.
type backlog struct {
	bytes int
	at    time.Time
}

func (b *backlog) get(now time.Time) int {
	return int(max(float64(b.bytes)-now.Sub(b.at).Seconds()*slowRate, 0))
}

func (b *backlog) add(now time.Time, bytes int) {
	b.bytes, b.at = min(b.get(now)+bytes, maxBuffered), now
}

// overtake sends m on the express connection, or a part of m if the connection
// for messages is congested. It reports whether nothing is left to send.
func (p *peer) overtake(channel uint64, m machine.Express) bool {
	// Heartbeats must not keep a leader in office whose entries cannot leave.
	if !p.expressUp.Load() || !p.messagesUp.Load() {
		return false
	}
	ahead, replaces := m.Express()
	if replaces || p.messages.congested() {
		p.express.add(channel, ahead)
	}
	return replaces
}

// openExpress records an express connection, until end is called.
func (p *peer) openExpress() (end func()) {
	p.expressUp.Store(true)
	return func() {
		p.expressUp.Store(false)
		p.express.discard()
	}
}

// needsExpress reports whether there is a connection for messages, without
// which the express connection is not used.
func (p *peer) needsExpress() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stats.Connected
}
