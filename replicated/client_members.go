package replicated

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/private"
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

// SetAddresses is for Tenet's own services, which may know where the nodes have
// moved. It replaces the addresses at which the client looks for the cluster. It
// keeps the current connection and the calls in progress, and ignores an empty list.
func (c *Client) SetAddresses(_ private.Key, addresses []string) {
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
// l is still current, unless it leads to a leader that cannot serve.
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
		stalled := address == *l.leader.Load() && next.leaderless.Load() > 0
		if !stalled && c.replace(l, next) {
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
		c.restoredAt = time.Time{}
	}
	c.mu.Unlock()
	if current {
		c.follow(next)
	}
	return current
}

// suspect handles a heartbeat that names no leader.
func (c *Client) suspect(l *link) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leaving {
		l.conn.Close() // its requests are retried on the current connection
	} else {
		signal(c.doubt)
	}
}

// stayInTouch redials a lost connection even while no call needs it, so that an
// idle client sees membership changes. It also switches away from a node that
// names no leader, because that node may be stalled or partitioned, or may have
// missed its removal. After a missed heartbeat, it switches if another node knows
// of a new leader. None of this depends on the deadlines of calls. A lazy client
// that is idle pauses the heartbeats instead.
func (c *Client) stayInTouch() {
	const soon = clientInterval / 4
	for last, wait := machine.RequestID(0), clientInterval; ; {
		select {
		case <-sched.Case(c.rt, c.doubt):
			wait = soon
			continue
		case <-sched.Case(c.rt, c.rt.After(wait)):
			wait = clientInterval
		case <-sched.Wait(c.rt, c.ctx.Done()):
			return
		}
		c.mu.Lock()
		l, idle := c.link, c.lazy && c.last == last
		last = c.last
		c.mu.Unlock()
		heard, leaderless := l.heard.Swap(false), l.leaderless.Load()
		switch {
		case !l.alive():
			if !idle {
				c.tryAnother(l)
			}
		case leaderless > 0 || !heard:
			if leaderless > 0 && leaderless <= patience { // an election is about to end
				wait = soon
			}
			c.tryAnother(l)
		case idle:
			l.pause(c.ctx)
		}
	}
}

// tryAnother dials the next address, and switches to it if l is inferior. It does
// so in the background, so that a node without power does not delay the search.
func (c *Client) tryAnother(l *link) {
	c.mu.Lock()
	if l.alive() {
		c.book.postpone(l.address)
	}
	address := c.book.addresses[0]
	c.book.postpone(address)
	c.mu.Unlock()
	c.start(func() {
		ctx, cancel := c.rt.WithTimeout(c.ctx, clientSilence)
		defer cancel()
		switch next, err := c.connect(ctx, address); {
		case err != nil:
		case l.inferior(next) && c.replace(l, next):
			l.conn.Close() // what waits there is retried
		default:
			next.conn.Close()
		}
	})
}

// inferior reports whether a connection that is in doubt should give way to a new one.
func (l *link) inferior(next *link) bool {
	leader := *next.leader.Load()
	return !l.alive() || leader != "" && leader != *l.leader.Load()
}
