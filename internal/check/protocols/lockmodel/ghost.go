package lockmodel

import (
	"encoding/binary"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
)

// Ghost are the users of the clients, who may want anything at any time, and what
// was written to the file.
type Ghost struct {
	offers []explore.Offer
	// written is the highest token with which the file was written, and late one
	// that came after it.
	written, late lock.Token
}

func newGhost(c *Config) *Ghost {
	g := &Ghost{}
	for i := range c.Gets {
		id := ServiceNode + machine.NodeID(i)
		for w, may := range map[Wish]bool{Get: true, Use: slices.Contains(c.Using, id), Unlock: slices.Contains(c.Unlocking, id)} {
			if may {
				g.offers = append(g.offers, explore.Offer{Node: id, Request: machine.Request{ID: 1, Op: w}})
			}
		}
	}
	slices.SortFunc(g.offers, func(a, b explore.Offer) int {
		return int(a.Node)*8 + int(a.Request.Op.(Wish)) - int(b.Node)*8 - int(b.Request.Op.(Wish))
	})
	return g
}

// Offers implements explore.Ghost.
func (g *Ghost) Offers() []explore.Offer { return g.offers }

// Observe implements explore.Ghost.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	if len(step.Applies) == 0 {
		return g
	}
	next := *g
	for _, a := range step.Applies {
		if w := a.Command.(Written); w.Token < g.written {
			next.late = w.Token
		} else {
			next.written = w.Token
		}
	}
	return &next
}

// AppendTo implements explore.Ghost.
func (g *Ghost) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, uint64(g.written)), uint64(g.late))
}
