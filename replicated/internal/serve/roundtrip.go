package serve

import (
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/replicated/internal/message"
)

// pingInterval is how often a client that makes requests with timeouts gets a ping.
const pingInterval = time.Second

// roundTrip measures the link to one client. A request can be in time at the node, and
// still late for its caller. It is safe for concurrent use.
type roundTrip struct {
	connected time.Time
	// pinged is when the request with the last ping arrived, since connected.
	pinged atomic.Int64
	// last is the last measurement, or 0.
	last atomic.Int64
}

// due reports whether a ping should be sent with the response to a request.
func (r *roundTrip) due(received time.Time) bool {
	age := received.Sub(r.connected)
	pinged := r.pinged.Load()
	if age-time.Duration(pinged) < pingInterval {
		return false
	}
	// Of concurrent requests, only one sends it.
	return r.pinged.CompareAndSwap(pinged, int64(age))
}

func (r *roundTrip) ping(now time.Time) message.Ping { return message.Ping(now.Sub(r.connected)) }

// returned takes a ping that the client has sent back.
func (r *roundTrip) returned(now time.Time, p message.Ping) {
	took := now.Sub(r.connected) - time.Duration(p)
	r.last.Store(int64(max(took, 0)))
}
