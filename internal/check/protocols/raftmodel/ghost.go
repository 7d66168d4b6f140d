package raftmodel

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
)

// Ghost is the state outside of the nodes: the history, and the clients of
// Config. It is an immutable value.
type Ghost struct {
	History
	logmodel.Asked
	changes []explore.Offer
}

type (
	// Telling is the set of outcomes that a client was told of one attempt.
	Telling = logmodel.Telling
	// Read is a read of a client.
	Read = logmodel.Read
)

// The outcomes.
const (
	ToldApplied    = logmodel.ToldApplied
	ToldNotApplied = logmodel.ToldNotApplied
	ToldUnknown    = logmodel.ToldUnknown
)

func newGhost(c *Config) *Ghost {
	return &Ghost{History: NewHistory(c.Nodes, c.Committed), Asked: logmodel.NewAsked(&c.script), changes: c.changeOffers()}
}

// Offers returns the requests that clients and applications may make.
func (g *Ghost) Offers() []explore.Offer { return append(g.Asked.Offers(g.Applied), g.changes...) }

// Observe returns the client model after a step.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	history, changed := g.after(step)
	asked, wrong, answered := g.After(withoutChanges(step), g.Committed.Len())
	if !changed && !answered {
		return g
	}
	if wrong != "" {
		history.wrong("%s", wrong)
	}
	return &Ghost{History: history, Asked: asked, changes: g.changes}
}

// AppendTo appends the canonical encoding to b.
func (g *Ghost) AppendTo(b []byte) []byte { return g.Asked.AppendTo(g.appendTo(b)) }
