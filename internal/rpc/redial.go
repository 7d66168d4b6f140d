package rpc

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
)

// SuspiciousWait is how long a call must have waited for its timeout to count against
// the node.
const SuspiciousWait = 500 * time.Millisecond

// Redial makes later calls to an address use a new connection, which a load balancer
// may lead to another node. The old one is closed within a second after its last call.
// A connection that is still being made is kept.
func (c *Client) Redial(address string) {
	c.retire(address, func(*link) bool { return true })
}

// RedialAfter is Redial for a call that has failed with err, if the node may be at fault.
//
// A timeout alone does not show that. The deadline may leave room for a call, but not for
// a handshake before it. Each new connection would then cause the next timeout.
func (c *Client) RedialAfter(ctx context.Context, address string, begun time.Time, err error) {
	ended := errors.Is(err, context.DeadlineExceeded) || outcome.ContextErr(ctx) != nil
	if !ended {
		c.Redial(address)
		return
	}
	c.retire(address, func(l *link) bool {
		waited := min(c.rt.Since(begun), c.rt.Since(l.opened))
		// A handshake takes at least a round trip, which any response needs too.
		return waited >= SuspiciousWait+l.handshake
	})
}

// retire stops the use of an established connection, if it meets a condition.
func (c *Client) retire(address string, meets func(*link) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	l := c.links[address]
	if l == nil {
		return
	}
	select {
	case <-l.ready:
	default:
		return
	}
	if meets(l) {
		l.retired = true
		delete(c.links, address)
	}
}
