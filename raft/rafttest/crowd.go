package rafttest

import (
	"cmp"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// Crowd is the state outside of the nodes in simulations: the history of the
// cluster, and the clients of a replicated key-value store, who are those of
// every replicated log. A Crowd is an immutable value.
type Crowd struct {
	History
	*logtest.Crowd
	// Twice and Untrue repeat the fields of the embedded Crowd, so that a
	// composite literal can set them. Unless empty, they take precedence.
	Twice, Untrue string
}

// Counts has statistics of the clients.
type Counts = logtest.Counts

// Clients returns the embedded Crowd, with Twice and Untrue applied. It is
// never nil.
func (g Crowd) Clients() *logtest.Crowd {
	if g.Crowd != nil && g.Twice == g.Crowd.Twice && g.Untrue == g.Crowd.Untrue {
		return g.Crowd
	}
	var c logtest.Crowd
	if g.Crowd != nil {
		c = *g.Crowd
	}
	c.Twice, c.Untrue = cmp.Or(g.Twice, c.Twice), cmp.Or(g.Untrue, c.Untrue)
	return &c
}

// Operations returns how many operations clients have begun, and how many of
// them got their result.
func (g Crowd) Operations() (asked, answered int) { return g.Clients().Operations() }

// Counts returns the statistics of the clients so far.
func (g Crowd) Counts() Counts { return g.Clients().Counts() }

// Offers returns the requests that clients and applications may make.
func (g Crowd) Offers() []explore.Offer {
	if g.Crowd == nil {
		return nil
	}
	return g.Crowd.Offers()
}

// Observe returns the client model after a step.
func (g *Crowd) Observe(step *explore.Step) explore.Ghost {
	next := *g
	if g.Crowd != nil {
		next.Crowd = g.Clients().Observe(step).(*logtest.Crowd)
		next.Twice, next.Untrue = next.Crowd.Twice, next.Crowd.Untrue
	}
	if history, changed := raftmodel.HistoryAfter(&g.History, step); changed {
		next.History = history
	}
	return &next
}

// AppendTo appends the encoding of the state that later steps depend on to b.
func (g *Crowd) AppendTo(b []byte) []byte {
	return g.Clients().AppendTo(raftmodel.AppendHistory(b, &g.History))
}

// Seen returns what the clients of a simulation saw, as a history of one
// register for each key.
func Seen(w *explore.World) (*history.History, error) { return logtest.Seen(w) }

// The names of the properties of clients' sessions in simulations. Package
// logtest says what they mean.
const (
	SessionOnce      = logtest.SessionOnce
	OutcomesAreTrue  = logtest.OutcomesAreTrue
	ReplicasAreEqual = logtest.ReplicasAreEqual
	Linearizability  = logtest.Linearizability
)

// The reachability goals of sessions that simulations must reach.
const (
	RepeatedSeen   Situation = logtest.RepeatedSeen
	RememberedSeen Situation = logtest.RememberedSeen
	ExpiredSeen    Situation = logtest.ExpiredSeen
)
