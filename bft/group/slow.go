package group

import (
	"net"
	"time"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// On a slow link, a large batch takes longer than any timeout. A copy that is sent
// meanwhile only delays the votes for the original.

// slowRate is the rate of the slowest link that is allowed for, in bytes per second.
const slowRate = 16 << 10

// transferTime returns how long a message takes at slowRate.
func transferTime(bytes int) time.Duration { return time.Duration(bytes) * time.Second / slowRate }

// Postpone is called by the host with each timer that is due. Once in each view, it
// gives the leader the time to send the waiting batches at half the rate at which
// they came from their clients. On a fast network that is next to nothing.
func (a application) Postpone(t machine.Timer) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, ok := t.(bft.ViewTimer); !ok || a.postponed == a.view.Load() {
		return 0
	}
	a.postponed = a.view.Load()
	return min(2*a.pool.transit(), maxPostponement)
}

// maxPostponement limits what a slow client lets a faulty leader add to its view.
const maxPostponement = 10 * time.Second

// silenceGrace is how much longer than usual a connection between nodes may be silent.
// These have no flow control, so keep-alive frames can wait behind a whole block.
const silenceGrace = 8 * time.Second

// peerConn is a connection between nodes.
type peerConn struct {
	net.Conn
	closed func()
}

// Scheduler is for sched.Of.
func (c *peerConn) Scheduler() *sched.Scheduler { return sched.Of(c.Conn) }

func (c *peerConn) SetReadDeadline(t time.Time) error {
	if !t.IsZero() {
		t = t.Add(silenceGrace)
	}
	return c.Conn.SetReadDeadline(t)
}

func (c *peerConn) Close() error {
	defer c.closed()
	return c.Conn.Close()
}
