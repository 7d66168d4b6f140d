package transport

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

// The express connection carries each machine.Express while the connection for
// messages is congested. Priorities within one connection would not do, because
// socket buffers and proxies hold megabytes.
const (
	forExpress = forClient + 1
	purposes   = forExpress + 1
	// expressVersion is the first version with express connections.
	expressVersion = 2
	// expressBytes bounds the queue of an express connection.
	expressBytes = 1 << 20
)

const (
	// slowRate is the rate in bytes per second at which written bytes are
	// assumed to leave the buffers of the network.
	slowRate = 512 << 10
	// maxBuffered is how many bytes these buffers are assumed to hold at most.
	maxBuffered = 8 << 20
	// congestedBytes is the backlog at which a connection is congested.
	congestedBytes = 16 << 10
)

// backlog estimates the bytes that were written but have not arrived. To
// overestimate costs little: heartbeats take the other connection.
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

// overtake sends m, or a part of it, on the express connection if that is
// needed. It reports whether nothing is left to send.
func (p *peer) overtake(channel uint64, m machine.Express) bool {
	if !p.expressUp.Load() || !p.messages.congested() {
		return false
	}
	ahead, replaces := m.Express()
	p.express.add(channel, ahead)
	return replaces
}

// awaitExpress waits until there is a connection for messages to a peer that
// accepts express connections. It returns false if the transport is closed.
func (p *peer) awaitExpress() bool {
	for p.t.closing.Err() == nil {
		p.mu.Lock()
		wanted := p.stats.Connected && p.stats.Version >= expressVersion
		p.mu.Unlock()
		if wanted {
			return true
		}
		select {
		case <-p.needed[forExpress]:
		case <-p.t.closing.Done():
		}
	}
	return false
}
