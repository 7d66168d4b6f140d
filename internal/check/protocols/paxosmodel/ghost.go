package paxosmodel

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Ghost is the state outside of the nodes: the clients, and what was said by
// acceptors and proposers. It is an immutable value.
type Ghost struct {
	config *Config
	// Clients are the clients, of which the first is client 1.
	Clients []Client
	// Said has for each acceptor the highest ballot in which it has said to take
	// part, and Rejoined whether its disk was lost.
	Said     []paxos.Ballot
	Rejoined []bool
	// Proposed are the ballots in which a value was proposed, in order.
	Proposed []paxos.Vote
	// WrongAnswer says that a client got an answer without having asked. TwoValues
	// is a ballot in which two values were proposed.
	WrongAnswer bool
	TwoValues   paxos.Ballot
}

// Client is a client that proposes one value at one proposer.
type Client struct {
	// Asked says that it has asked.
	Asked bool
	// Waiting means that the client need not retry: it is waiting for a
	// response, or has one. A crash of its proposer ends the wait.
	Waiting bool
	// Told is what it was told, "" before that.
	Told string
}

func newGhost(c *Config) *Ghost {
	n := len(c.acceptors())
	return &Ghost{config: c, Clients: make([]Client, c.Clients), Said: make([]paxos.Ballot, n), Rejoined: make([]bool, n)}
}

// home returns the proposer of the k-th client, counted from 0.
func (g *Ghost) home(k int) machine.NodeID {
	all := g.config.proposers()
	return all[k%len(all)]
}

// Value returns what the k-th client, counted from 0, proposes.
func Value(k int) string { return fmt.Sprintf("v%d", k+1) }

// rejoining is added to the IDs of requests to join again.
const rejoining = 1 << 20

// Offers returns the requests that clients and the operator may make. The request
// of client k has the ID k.
func (g *Ghost) Offers() []explore.Offer {
	var offers []explore.Offer
	for k, c := range g.Clients {
		if !c.Waiting {
			offers = append(offers, explore.Offer{Node: g.home(k), Request: machine.Request{
				ID: machine.RequestID(k + 1), Op: paxos.Propose{Value: Value(k)},
			}})
		}
	}
	for _, id := range g.config.Losing {
		if !g.Rejoined[id-1] {
			offers = append(offers, explore.Offer{Node: id, Request: machine.Request{ID: rejoining + machine.RequestID(id), Op: paxos.Join{}}})
		}
	}
	return offers
}

// Observe returns the client model after a step.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	if step.Event.Kind != explore.Ask && step.Event.Kind != explore.Crash && len(step.Replies) == 0 && len(step.Sends) == 0 {
		return g
	}
	next := *g
	next.Clients = slices.Clone(g.Clients)
	next.happened(step.Event)
	for _, r := range step.Replies {
		next.answered(r)
	}
	for _, e := range step.Sends {
		next.sent(e)
	}
	return &next
}

// happened notes a request, or a crash that loses requests.
func (g *Ghost) happened(e explore.Event) {
	switch e.Kind {
	case explore.Ask:
		if e.Request.ID > rejoining {
			g.Rejoined = slices.Clone(g.Rejoined)
			g.Rejoined[e.Node-1] = true
			return
		}
		c := &g.Clients[e.Request.ID-1]
		c.Asked, c.Waiting = true, true
	case explore.Crash:
		for k := range g.Clients {
			if c := &g.Clients[k]; c.Told == "" && g.home(k) == e.Node {
				c.Waiting = false
			}
		}
	case explore.Deliver, explore.Drop, explore.Fire, explore.Flush, explore.Persist, explore.Recover:
	}
}

func (g *Ghost) answered(r machine.Reply) {
	chosen, ok := r.Result.(paxos.Chosen)
	if !ok {
		g.WrongAnswer = g.WrongAnswer || r.ID <= rejoining
		return
	}
	if r.ID < 1 || int(r.ID) > len(g.Clients) || !g.Clients[r.ID-1].Waiting || g.Clients[r.ID-1].Told != "" {
		g.WrongAnswer = true
		return
	}
	g.Clients[r.ID-1].Told = chosen.Value
}

func (g *Ghost) sent(e explore.Envelope) {
	switch m := e.Message.(type) {
	case paxos.Promise:
		g.said(e.From, m.Ballot)
	case paxos.Accepted:
		g.said(e.From, m.Ballot)
	case paxos.Accept:
		at, found := slices.BinarySearchFunc(g.Proposed, m.Ballot, func(v paxos.Vote, b paxos.Ballot) int { return v.Ballot.Compare(b) })
		switch {
		case !found:
			g.Proposed = slices.Insert(slices.Clone(g.Proposed), at, paxos.Vote(m))
		case g.Proposed[at].Value != m.Value:
			g.TwoValues = m.Ballot
		}
	}
}

func (g *Ghost) said(acceptor machine.NodeID, b paxos.Ballot) {
	if b.Compare(g.Said[acceptor-1]) > 0 {
		g.Said = slices.Clone(g.Said)
		g.Said[acceptor-1] = b
	}
}

// AppendTo appends the canonical encoding to b.
func (g *Ghost) AppendTo(b []byte) []byte {
	for _, c := range g.Clients {
		b = append(append(b, wire.Bit(c.Asked), wire.Bit(c.Waiting), byte(len(c.Told))), c.Told...)
	}
	for i, said := range g.Said {
		b = append(said.AppendTo(b), wire.Bit(g.Rejoined[i]))
	}
	for _, v := range g.Proposed {
		b = v.AppendTo(append(b, 1))
	}
	return append(g.TwoValues.AppendTo(append(b, 0)), wire.Bit(g.WrongAnswer))
}

// ConfigOf returns the configuration of the system of g.
func ConfigOf(g *Ghost) *Config { return g.config }

// Operations counts the clients that have asked, and those that were answered.
func Operations(g explore.Ghost) (asked, answered int) {
	if w, is := g.(*writers); is {
		return w.asks, w.answers
	}
	for _, c := range g.(*Ghost).Clients {
		if c.Asked {
			asked++
		}
		if c.Told != "" {
			answered++
		}
	}
	return asked, answered
}
