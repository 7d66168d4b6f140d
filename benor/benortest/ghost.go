package benortest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/benor"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// values is a set of values.
type values uint8

func (s values) has(v benor.Value) bool { return s&(1<<v) != 0 }

// ghost is the client model. It proposes values, and offers both results of each
// coin flip, so that a search enumerates them.
type ghost struct {
	config   *Config
	clients  []client // one for each node
	proposed values
	hasty    string // describes a vote that was sent before it was durable
}

type client struct {
	voted, needsCoin bool
	learned          values
}

func (g *ghost) Offers() (offers []explore.Offer) {
	for i, c := range g.clients {
		id := machine.NodeID(i + 1)
		for j, at := range [][]machine.NodeID{g.config.No, g.config.Yes} {
			if v := benor.No + benor.Value(j); c.needsCoin {
				offers = append(offers, explore.Offer{Node: id, Request: machine.Request{Op: benor.Flip{Value: v}}})
			} else if !c.voted && slices.Contains(at, id) {
				offers = append(offers, explore.Offer{Node: id, Request: machine.Request{Op: benor.Propose{Value: v}}})
			}
		}
	}
	return offers
}

func (g *ghost) Observe(step *explore.Step) explore.Ghost {
	n, next := step.After, *g
	c := g.clients[n.ID-1]
	c.voted, c.needsCoin = Machine(n).Vote().Round > 0, n.Up() && Machine(n).NeedsCoin()
	for _, a := range step.Applies {
		c.learned |= 1 << a.Command.(benor.Vote).Value
	}
	if c != g.clients[n.ID-1] {
		next.clients = slices.Clone(g.clients)
		next.clients[n.ID-1] = c
	}
	if p, is := step.Event.Request.Op.(benor.Propose); is {
		next.proposed |= 1 << p.Value
	}
	for _, e := range step.Sends {
		if e.Message != stored(n) {
			next.hasty = fmt.Sprintf("node %d sends %q, but its disk has %q", n.ID, e.Message, stored(n))
		}
	}
	return &next
}

func (g *ghost) AppendTo(b []byte) []byte {
	for _, c := range g.clients {
		b = append(b, wire.Bit(c.voted), wire.Bit(c.needsCoin), byte(c.learned))
	}
	return wire.AppendString(append(b, byte(g.proposed)), g.hasty)
}
