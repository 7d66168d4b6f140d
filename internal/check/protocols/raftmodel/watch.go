package raftmodel

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// Watch is a client model for tests that make their own requests: it has no
// clients, and only remembers the history. It is an immutable value.
type Watch struct{ History }

// NewWatch returns the client model for the given number of nodes. committed
// has the entries that are committed at the beginning.
func NewWatch(nodes int, committed ...raft.Entry) *Watch { return &Watch{NewHistory(nodes, committed)} }

// Safety returns the properties of nodes and their history, for a Watch. nodes
// are the first voters and witnesses.
func Safety(nodes []machine.NodeID) []explore.Property { return safety(nodes) }

// Offers returns no offers.
func (g *Watch) Offers() []explore.Offer { return nil }

// Observe returns the client model after a step.
func (g *Watch) Observe(step *explore.Step) explore.Ghost {
	if history, changed := g.after(step); changed {
		return &Watch{history}
	}
	return g
}

// AppendTo appends the canonical encoding to b.
func (g *Watch) AppendTo(b []byte) []byte { return g.appendTo(b) }
