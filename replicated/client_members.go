package replicated

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// addressBook has the addresses at which a client looks for the cluster.
type addressBook struct {
	// addresses are never empty. The first one is tried next.
	addresses []string
	// members are those of them that nodes have named since this version, outside
	// of a change.
	members []string
	version uint64
}

// postpone lets all other addresses be tried before this one.
func (b *addressBook) postpone(address string) {
	if i := slices.Index(b.addresses, address); i >= 0 {
		b.addresses = append(slices.Delete(b.addresses, i, i+1), address)
	}
}

// learn adds the members that have data. If they are of a newer version, it
// forgets those that have left. An address that was never a member's stays: it may
// be that of a proxy. So does one that was named only during a change: the version
// that does not have it may be older than the change.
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

// hear notes what a node says about the cluster.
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

// follow connects to the leader, if it can be reached, and uses that connection
// instead of l. All nodes serve clients, but the leader does so without asking
// another node.
func (c *Client) follow(l *link) {
	if leader := *l.leader.Load(); leader != "" {
		c.visit(leader, l)
	}
}

// askAround connects to all other addresses when the node behind l was removed.
// That node may not know the new members, and the nodes that do may have been
// removed too: they stop after an election timeout.
func (c *Client) askAround(l *link) {
	c.mu.Lock()
	addresses := slices.Clone(c.book.addresses)
	c.mu.Unlock()
	for _, address := range addresses {
		c.visit(address, l)
	}
}

// visit connects to another node than that behind l, in the background. The new
// connection replaces l if l is still the one in use.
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

// stayInTouch replaces a connection that is lost, even if no call needs one:
// otherwise an idle client would miss changes of the members. It also leaves a node
// that has known no leader for some seconds for one that knows a leader. The first
// may be cut off, or may have missed its removal.
func (c *Client) stayInTouch() {
	for {
		select {
		case <-sched.Case(c.rt, c.rt.After(clientInterval)):
		case <-sched.Wait(c.rt, c.ctx.Done()):
			return
		}
		c.mu.Lock()
		l, address := c.link, c.book.addresses[0]
		c.mu.Unlock()
		if l.alive() && l.leaderless.Load() < patience {
			continue
		}
		next, err := c.connect(c.ctx, address)
		c.mu.Lock()
		c.book.postpone(address)
		c.mu.Unlock()
		switch {
		case err != nil:
		case (!l.alive() || next.leaderless.Load() == 0) && c.replace(l, next):
			l.conn.Close() // what waits there is asked again
		default:
			next.conn.Close()
		}
	}
}
