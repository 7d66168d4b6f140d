package countertest

import (
	"slices"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// Ghost is the state outside of the nodes: what became of each client's request.
// It is an immutable value.
type Ghost struct {
	config *Config
	// Requests are in the order of Config.Clients. The request of the first client
	// has the ID 1.
	Requests []Status
}

// Status is what became of a request.
type Status uint8

// The states of a request.
const (
	// Waiting means that the client has not asked.
	Waiting Status = iota
	// Asked means that the record is in flight to the disk.
	Asked
	// Told means that the client was answered.
	Told
	// Kept means that the node has crashed before it could answer, and that the
	// record is durable.
	Kept
	// Lost means that a crash has lost the record.
	Lost
	// Wrong means that an answer came to a client that did not wait for it.
	Wrong
)

func newGhost(c *Config) *Ghost { return &Ghost{c, make([]Status, len(c.Clients))} }

// Offers returns the requests that clients may make: at each node the next one.
func (g *Ghost) Offers() []explore.Offer {
	var offers []explore.Offer
	for k, status := range g.Requests {
		client := g.config.Clients[k]
		if status == Waiting && !slices.ContainsFunc(offers, func(o explore.Offer) bool { return o.Node == client.Node }) {
			offers = append(offers, explore.Offer{Node: client.Node, Request: machine.Request{ID: machine.RequestID(k + 1), Op: client.Op}})
			if len(offers) == g.config.Nodes {
				break
			}
		}
	}
	return offers
}

// Observe returns the client model after a step.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	crash := step.Event.Kind == explore.Crash && len(step.Before.Unsynced) > 0
	if step.Event.Kind != explore.Ask && len(step.Replies) == 0 && !crash {
		return g
	}
	next := &Ghost{g.config, slices.Clone(g.Requests)}
	if step.Event.Kind == explore.Ask {
		next.become(step.Event.Request.ID, Waiting, Asked)
	}
	for _, r := range step.Replies {
		next.become(r.ID, Asked, Told)
	}
	if crash {
		kept := step.Event.Kept
		for i := range step.Before.Unsynced {
			batch := &step.Before.Unsynced[i]
			kept -= len(batch.Records)
			for _, r := range batch.Replies {
				if kept >= 0 {
					next.become(r.ID, Asked, Kept)
				} else {
					next.become(r.ID, Asked, Lost)
				}
			}
		}
	}
	return next
}

func (g *Ghost) become(id machine.RequestID, from, to Status) {
	if id == 0 || int(id) > len(g.Requests) || g.Requests[id-1] != from {
		id, to = 1, Wrong
	}
	g.Requests[id-1] = to
}

// Counted yields the increments that are durable at the node that was asked: its
// number, the node, and the amount.
func (g *Ghost) counted(yield func(k int, node machine.NodeID, amount int64) bool) {
	for k, status := range g.Requests {
		if add, is := g.config.Clients[k].Op.(counter.Add); is && (status == Told || status == Kept) && !yield(k, g.config.Clients[k].Node, add.Amount) {
			return
		}
	}
}

// AppendTo appends the canonical encoding to b.
func (g *Ghost) AppendTo(b []byte) []byte {
	for _, status := range g.Requests {
		b = append(b, byte(status))
	}
	return b
}
