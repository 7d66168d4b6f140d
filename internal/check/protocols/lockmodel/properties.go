package lockmodel

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/lock"
)

// The names of the properties that always hold.
const (
	// OnlyTheHolderBelieves requires that a client that considers itself the
	// holder of the lock is the holder, for any clocks within the bounds.
	OnlyTheHolderBelieves = "only the holder believes that it holds the lock"
	// NoLateWrite says that nobody writes to the file who had the lock before the
	// one who wrote last.
	NoLateWrite = "no write comes late"
)

func safety(c *Config) []explore.Property {
	return []explore.Property{
		{Name: OnlyTheHolderBelieves, Holds: c.onlyTheHolderBelieves},
		{Name: NoLateWrite, Holds: func(w *explore.World) error {
			if g := w.Ghost.(*Ghost); g.late != 0 {
				return fmt.Errorf("the file accepted a write with fencing token %d after one with token %d", g.late, g.written)
			}
			return nil
		}},
	}
}

func (c *Config) onlyTheHolderBelieves(w *explore.World) error {
	for _, n := range w.Nodes {
		if !n.Up() || !nodeOf(n).holds(Measured(c, int(n.Clock.Now/Unit))) {
			continue
		}
		client, holders := &nodeOf(n).Client, holders(w)
		if len(holders) != 1 || holders[0].Session != client.session || holders[0].Grant.Token != client.token {
			return fmt.Errorf("client %d considers itself the holder, with token %d, but the holders are: %+v", n.ID, client.token, holders)
		}
	}
	return nil
}

// reachability returns the situations that a system reaches.
func reachability(c *Config) []explore.Property {
	clients := len(c.Gets)
	passed := props.Goal("a second client holds the lock, and knows it", func(w *explore.World) bool {
		for _, n := range w.Nodes {
			if n.Up() && nodeOf(n).token > lock.Token(clients+1) && nodeOf(n).holds(Measured(c, int(n.Clock.Now/Unit))) {
				return true
			}
		}
		return false
	})
	expired := props.Goal("a session expires, and the lock passes on", func(w *explore.World) bool {
		return len(nodeOf(w.Nodes[0]).Table().State().Sessions) < clients && len(holders(w)) > 0
	})
	late := props.Goal("a write is on its way from one who has lost the lock, and the next one has written", func(w *explore.World) bool {
		return props.SomeMessage(w.Inboxes[:1], func(_ explore.Envelope, m Write) bool { return m.Token < w.Ghost.(*Ghost).written })
	})
	switch {
	case c.Until < 2*c.Length: // no session expires
		return []explore.Property{passed}
	case len(c.Using) < 2:
		return []explore.Property{passed, expired}
	}
	return []explore.Property{passed, expired, late}
}

func nodeOf(n *explore.Node) *Node { return n.Innermost().(*Node) }

// holders returns who holds the lock.
func holders(w *explore.World) []lock.Holder {
	h, err := lock.DecodeHolding(nodeOf(w.Nodes[0]).Table().Query(lock.Who{Name: file}.Encode()))
	if err != nil {
		panic(err) // the table has written it
	}
	return h.Holders
}
