package replicated

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// addressBook has the addresses at which a client looks for the cluster.
type addressBook struct {
	// addresses are never empty. The first one is tried next.
	addresses []string
	// members are the addresses that nodes have reported since version, outside
	// a membership change.
	members []string
	version uint64
}

// postpone lets all other addresses be tried before this one.
func (b *addressBook) postpone(address string) {
	if i := slices.Index(b.addresses, address); i >= 0 {
		b.addresses = append(slices.Delete(b.addresses, i, i+1), address)
	}
}

// SetAddresses replaces the addresses at which the client looks for the cluster,
// for a caller that knows where its nodes have moved. It keeps the current
// connection and the calls in progress, and ignores an empty list.
func (c *Client) SetAddresses(addresses []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(addresses) > 0 {
		c.book = addressBook{addresses: slices.Clone(addresses)}
	}
}

// learn adds the addresses of members other than witnesses. For a newer
// version, it also drops former members. It keeps an address that never
// belonged to a member, which may be a proxy. It also keeps one reported only
// during a change, because the version that lacks it may predate the change.
func (b *addressBook) learn(version uint64, members []Member) {
	var now []string
	for _, m := range members {
		if m.Kind != Witness && m.Address != "" {
			now = append(now, m.Address)
		}
	}
	if version > b.version && len(now) > 0 {
		b.addresses = slices.DeleteFunc(b.addresses, func(a string) bool { return slices.Contains(b.members, a) && !slices.Contains(now, a) })
		b.members, b.version = now, version
	}
	for _, a := range now {
		if !slices.Contains(b.addresses, a) {
			b.addresses = append(b.addresses, a)
		}
		if version != 0 && !slices.Contains(b.members, a) {
			b.members = append(b.members, a)
		}
	}
}

// hear records the leader and members that a node reports.
func (c *Client) hear(l *link, h hello) {
	l.leader.Store(&h.leader)
	if h.leader == "" {
		l.leaderless.Add(1)
	} else {
		l.leaderless.Store(0)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.book.learn(h.version, h.members)
}

// follow switches from l to a connection to the leader, if the leader is
// reachable. Every node serves clients, but the leader saves a hop.
func (c *Client) follow(l *link) {
	if leader := *l.leader.Load(); leader != "" {
		c.visit(leader, l)
	}
}

// askAround dials all other addresses after l's node was removed. That node may
// not know the new members, and the nodes that do may have been removed too, in
// which case they stop after an election timeout.
func (c *Client) askAround(l *link) {
	c.mu.Lock()
	addresses := slices.Clone(c.book.addresses)
	c.mu.Unlock()
	for _, address := range addresses {
		c.visit(address, l)
	}
}

// visit dials another node in the background. The new connection replaces l if
// l is still current.
func (c *Client) visit(address string, l *link) {
	if address == l.address {
		return
	}
	c.start(func() {
		ctx, cancel := c.rt.WithTimeout(c.ctx, time.Second)
		defer cancel()
		next, err := c.connect(ctx, address)
		if err != nil {
			return
		}
		if c.replace(l, next) {
			l.leave()
		} else {
			next.leave()
		}
	})
}

// replace makes next the connection in use, unless that is no longer old.
func (c *Client) replace(old, next *link) bool {
	c.mu.Lock()
	current := c.link == old
	if current {
		c.link = next
	}
	c.mu.Unlock()
	if current {
		c.follow(next)
	}
	return current
}

// stayInTouch redials a lost connection even while no call needs it, so that an
// idle client sees membership changes. It also switches away from a node that
// has had no leader for several seconds, because that node may be partitioned
// or may have missed its removal. After a missed heartbeat, it switches if
// another node knows of a new leader. A lazy client that is idle pauses the
// heartbeats instead.
func (c *Client) stayInTouch() {
	for last, wait := machine.RequestID(0), clientInterval; ; {
		select {
		case <-sched.Case(c.rt, c.resumed):
			wait = clientInterval / 4 // the node may have failed long ago
			continue
		case <-sched.Case(c.rt, c.rt.After(wait)):
			wait = clientInterval
		case <-sched.Wait(c.rt, c.ctx.Done()):
			return
		}
		c.mu.Lock()
		l := c.link
		silent := l != nil && !l.heard.Swap(false)
		if silent {
			c.book.postpone(l.address)
		}
		address := c.book.addresses[0]
		idle := c.lazy && c.last == last
		last = c.last
		c.mu.Unlock()
		if l == nil || idle && !l.alive() {
			continue
		}
		if l.alive() && l.leaderless.Load() < patience && !silent {
			if idle {
				l.pause(c.ctx)
			}
			continue
		}
		next, err := c.connect(c.ctx, address)
		c.mu.Lock()
		c.book.postpone(address)
		c.mu.Unlock()
		switch {
		case err != nil:
		case l.inferior(next) && c.replace(l, next):
			l.conn.Close() // what waits there is retried
		default:
			next.conn.Close()
		}
	}
}

// inferior reports whether a connection that is in doubt should give way to a new one.
func (l *link) inferior(next *link) bool {
	leader := *next.leader.Load()
	return !l.alive() || leader != "" && (l.leaderless.Load() >= patience || leader != *l.leader.Load())
}
