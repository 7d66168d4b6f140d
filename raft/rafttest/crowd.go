package rafttest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// Crowd is the state outside of the nodes in simulations: the history of the
// cluster, and the clients of a replicated key-value store, who are those of
// every replicated log. A Crowd is an immutable value.
type Crowd struct {
	raftmodel.History
	*logtest.Crowd
}

// Observe returns the client model after a step.
func (g *Crowd) Observe(step *explore.Step) explore.Ghost {
	next := *g
	next.Crowd = g.Crowd.Observe(step).(*logtest.Crowd)
	if history, changed := raftmodel.HistoryAfter(&g.History, step); changed {
		next.History = history
	}
	return &next
}

// AppendTo appends the encoding of the state that later steps depend on to b.
func (g *Crowd) AppendTo(b []byte) []byte {
	return g.Crowd.AppendTo(raftmodel.AppendHistory(b, &g.History))
}
