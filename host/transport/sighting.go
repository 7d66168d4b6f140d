package transport

import (
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// sighting has the time at which bytes last arrived from a peer. The end of a connection
// does not tell that, because a dead machine is noticed only after a timeout.
type sighting struct {
	// epoch never changes. It keeps the monotonic clock, which an integer cannot hold.
	epoch time.Time
	// afterEpoch is a time.Duration, and is valid once seen is set.
	afterEpoch atomic.Int64
	seen       atomic.Bool
}

// record does nothing if s is nil.
func (s *sighting) record(now time.Time) {
	if s == nil {
		return
	}
	s.afterEpoch.Store(int64(now.Sub(s.epoch)))
	s.seen.Store(true)
}

// SilenceOf is for package host. It returns the time since the connection to a peer last
// brought any bytes. A peer that runs sends some in each keep-alive interval.
func (t *Transport) SilenceOf(_ private.Key, id machine.NodeID) (_ time.Duration, seen bool) {
	t.peering.RLock()
	defer t.peering.RUnlock()
	p := t.peers[id]
	if p == nil || !p.sighting.seen.Load() {
		return 0, false
	}
	last := p.sighting.epoch.Add(time.Duration(p.sighting.afterEpoch.Load()))
	return t.rt.Since(last), true
}
