package lockmodel

import (
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
)

// Client is a client with one session, which wants one lock. It has one command
// in flight at a time.
type Client struct {
	session uint64
	lease   lock.Lease
	// token is that of the lock, 0 without it.
	token lock.Token
	// gets is how often the client may still ask.
	gets int
	// busy says that a command is on its way, wrote that the client has used the
	// lock, and over that it wants no lock any more, or can get none.
	busy, wrote, over bool
}

// holds reports whether the client believes that it holds the lock.
func (c *Client) holds(now time.Duration) bool { return c.token != 0 && now < c.lease.Until }

// wish carries out what the client's user wants.
func (c *Client) wish(now time.Duration, w Wish, out *machine.Output) {
	switch w {
	case Get:
		c.get(now, out)
	case Use:
		c.use(now, out)
	case Unlock:
		c.unlock(now, out)
	}
}

func (c *Client) send(now time.Duration, op lock.Op, out *machine.Output) {
	c.busy = true
	out.Send(ServiceNode, Ask{now, lock.Command{Stamp: lock.Stamp{Seen: c.lease.Seen(now)}, Op: op}}, 0)
}

// get asks for the lock. To ask again renews the session, and tells how the request
// stands (action Get in spec/lock/Lock.tla).
func (c *Client) get(now time.Duration, out *machine.Output) {
	if !c.busy && !c.over && c.gets > 0 {
		out.Action = ActionGet
		c.gets--
		c.send(now, lock.Acquire{Session: c.session, Request: 1, Name: file, Limit: 1}, out)
	}
}

// use looks whether the lock is held, and writes. The write may be late (action Use
// in spec/lock/Lock.tla).
func (c *Client) use(now time.Duration, out *machine.Output) {
	if c.holds(now) && !c.wrote {
		out.Action = ActionUse
		c.wrote = true
		out.Send(ServiceNode, Write{c.token}, 0)
	}
}

// unlock gives the lock back, and first stops to believe in it (action Unlock in
// spec/lock/Lock.tla).
func (c *Client) unlock(now time.Duration, out *machine.Output) {
	if c.holds(now) && !c.busy {
		out.Action = ActionUnlock
		c.token, c.over = 0, true
		c.send(now, lock.Release{Session: c.session, Request: 1}, out)
	}
}

// handleTold takes an answer (action HandleTold in spec/lock/Lock.tla).
func (c *Client) handleTold(now time.Duration, m Told, out *machine.Output) {
	out.Action = ActionHandleTold
	c.busy = false
	c.lease.See(m.Answer.Tick, now)
	if m.Answer.Outcome == lock.Gone {
		c.token, c.over = 0, true
		return
	}
	c.lease.Renewed(m.At)
	if m.Answer.Outcome == lock.Granted {
		c.token = m.Answer.Grant.Token
	}
}

func (c *Client) appendTo(b []byte) []byte {
	b = wire.AppendUints(b, uint64(c.lease.Until), c.lease.Tick, uint64(c.lease.Since), uint64(c.token), uint64(c.gets))
	for _, v := range [...]bool{c.busy, c.wrote, c.over} {
		if v {
			b = append(b, 1)
		} else {
			b = append(b, 0)
		}
	}
	return b
}
