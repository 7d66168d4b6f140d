package raftmodel

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/tla/value"
)

// Ghost is the state outside of the nodes: the history, and the clients of
// Config. It is an immutable value.
type Ghost struct {
	History
	logmodel.Asked
	// Clients and Reads repeat the fields of Asked, so that a composite literal
	// can set them. If a caller sets them, they take precedence.
	Clients [][]Telling
	Reads   []Read
	// clients and reads are what this package has set Clients and Reads to.
	clients [][]Telling
	reads   []Read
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
	return ghostOf(NewHistory(c.Nodes, c.Committed), logmodel.NewAsked(&c.script), c.changeOffers())
}

func ghostOf(h History, a logmodel.Asked, changes []explore.Offer) *Ghost {
	return &Ghost{History: h, Asked: a, Clients: a.Clients, Reads: a.Reads, clients: a.Clients, reads: a.Reads, changes: changes}
}

// asked returns Asked, with Clients and Reads applied if a caller has set them.
func (g *Ghost) asked() *logmodel.Asked {
	if identical(g.Clients, g.clients) && identical(g.Reads, g.reads) {
		return &g.Asked
	}
	a := g.Asked
	if !identical(g.Clients, g.clients) {
		a.Clients = g.Clients
	}
	if !identical(g.Reads, g.reads) {
		a.Reads = g.Reads
	}
	return &a
}

// identical reports whether two slices are the same elements in memory.
func identical[T any](a, b []T) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

// Offers returns the requests that clients and applications may make.
func (g *Ghost) Offers() []explore.Offer { return append(g.asked().Offers(g.Applied), g.changes...) }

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
	return ghostOf(history, asked, g.changes)
}

// AppendTo appends the canonical encoding to b.
func (g *Ghost) AppendTo(b []byte) []byte { return g.asked().AppendTo(g.appendTo(b)) }

// After is [logmodel.Asked.After] for the Clients and Reads of g.
func (g *Ghost) After(step *explore.Step, committed uint64) (next logmodel.Asked, wrong string, changed bool) {
	return g.asked().After(step, committed)
}

// Told is [logmodel.Asked.Told] for the Clients of g.
func (g *Ghost) Told(fate Telling) bool { return g.asked().Told(fate) }

// AreTrue is [logmodel.Asked.AreTrue] for the Clients of g.
func (g *Ghost) AreTrue(times func(data string) int) error { return g.asked().AreTrue(times) }

// AreFresh is [logmodel.Asked.AreFresh] for the Reads of g.
func (g *Ghost) AreFresh(committed uint64) error { return g.asked().AreFresh(committed) }

// Values is [logmodel.Asked.Values] for the Clients and Reads of g.
func (g *Ghost) Values() (clients, reads value.Value) { return g.asked().Values() }
