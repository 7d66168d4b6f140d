package multipaxosmodel

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/multipaxos"
)

// Ghost is the state outside of the nodes: the log as applications know it, and
// the clients of Config. It is an immutable value.
type Ghost struct {
	Order logmodel.Order
	Asked logmodel.Asked
	members
}

func newGhost(c *Config) *Ghost {
	return &Ghost{logmodel.NewOrder(c.Nodes, c.Committed...), logmodel.NewAsked(&c.script), newMembers(c)}
}

// Offers returns the requests that clients and applications may make.
func (g *Ghost) Offers() []explore.Offer { return g.offerChange(g.Asked.Offers(g.Order.Applied)) }

// Observe returns the client model after a step.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	order, changed := g.Order.After(step)
	members, rest, moved := g.members.after(step)
	asked, wrong, answered := g.Asked.After(rest, g.Order.Len())
	if !changed && !answered && !moved {
		return g
	}
	if order.Wrong == "" {
		order.Wrong = wrong
	}
	return &Ghost{order, asked, members}
}

// AppendTo appends the canonical encoding to b.
func (g *Ghost) AppendTo(b []byte) []byte {
	return g.Asked.AppendTo(g.Order.AppendTo(g.members.appendTo(b)))
}

func ghostOf(w *explore.World) *Ghost { return w.Ghost.(*Ghost) }

// NodeOf returns the machine of a running node.
func NodeOf(n *explore.Node) *multipaxos.Node { return n.Innermost().(*multipaxos.Node) }

// StorageOf returns what is durable at a node.
func StorageOf(n *explore.Node) *multipaxos.Storage { return n.Durable.(*multipaxos.Storage) }

// ConfigOf returns the configuration of the system of g.
func ConfigOf(g *Ghost) *Config { return g.config }
