package logtest

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// The names of the properties that every replicated log has. Those of clients
// and their sessions are beside what they check.
const (
	// LogOrder says that applications are told to apply the entries of one log,
	// in order, each once, and that snapshots take the place of entries that the
	// application lacks.
	LogOrder = logmodel.LogOrder
	// TermsGrow says that the term that a node knows never goes down while it runs.
	TermsGrow = "terms grow"
	// SomebodyLeads says that there is a leader that all members follow, once faults
	// have ended.
	SomebodyLeads = logmodel.SomebodyLeads
	// EverybodyApplies says that all applications have then applied the whole log.
	EverybodyApplies = logmodel.EverybodyApplies
)

// The situations that simulations must reach.
const (
	AnsweredSeen = "an operation is answered"
	// RepeatedSeen means that a command is proposed again after it was applied,
	// and is answered with its first result.
	RepeatedSeen = "a command is answered by the result of an earlier attempt"
	// RememberedSeen means that this happens at a node that knows the earlier
	// attempt from a snapshot.
	RememberedSeen = "a command is answered by a result in a snapshot"
	// ExpiredSeen means that a session expires while its client still uses it.
	ExpiredSeen = "a client's session has expired"
	// MissedSeen means that a snapshot takes the place of entries that a node has
	// missed while it ran.
	MissedSeen = "a snapshot takes the place of missed entries"
)

// Properties returns all properties of this package.
func Properties() []explore.Property {
	return append(append([]explore.Property{
		{Name: LogOrder, Holds: func(w *explore.World) error { return said(of(w).Order.Wrong) }},
		{Name: TermsGrow, Holds: func(w *explore.World) error { return said(of(w).Backward) }},
		reachable(MissedSeen, func(g *Crowd) bool { return g.Order.Missed }),
	}, Clients()...),
		eventually(SomebodyLeads, somebodyLeads), eventually(EverybodyApplies, everybodyApplies),
		eventually(ReplicasAreEqual, replicasAreEqual), eventually(Linearizability, linearizable))
}

// Clients returns the properties of clients and their sessions that hold
// always, and the situations that simulations must reach.
func Clients() []explore.Property {
	return []explore.Property{
		{Name: SessionOnce, Holds: func(w *explore.World) error { return said(of(w).Twice) }},
		{Name: OutcomesAreTrue, Holds: func(w *explore.World) error { return said(of(w).Untrue) }},
		reachable(AnsweredSeen, func(g *Crowd) bool { return g.counts.Answered > 0 }),
		reachable(RepeatedSeen, func(g *Crowd) bool { return g.counts.Repeated > 0 }),
		reachable(RememberedSeen, func(g *Crowd) bool { return g.counts.Remembered > 0 }),
		reachable(ExpiredSeen, func(g *Crowd) bool { return g.counts.Expired > 0 }),
	}
}

// Healed returns the properties of clients and replicas that hold once faults
// have ended.
func Healed() []explore.Property {
	return []explore.Property{eventually(ReplicasAreEqual, replicasAreEqual), eventually(Linearizability, linearizable)}
}

func reachable(name string, seen func(g *Crowd) bool) explore.Property {
	return explore.Property{Name: name, Kind: explore.Reachable, Holds: func(w *explore.World) error {
		if !seen(of(w)) {
			return errNotHere
		}
		return nil
	}}
}

func eventually(name string, holds func(w *explore.World) error) explore.Property {
	return explore.Property{Name: name, Kind: explore.Eventually, Holds: holds}
}

func said(wrong string) error {
	if wrong == "" {
		return nil
	}
	return errors.New(wrong)
}

func nodeOf(n *explore.Node) replog.Node { return n.Innermost().(replog.Node) }

func somebodyLeads(w *explore.World) error {
	var leader machine.NodeID
	for _, n := range w.Nodes {
		if _, is := of(w).member(n.ID); !is {
			continue
		}
		if !n.Up() {
			return fmt.Errorf("node %d is down", n.ID)
		}
		known, _ := nodeOf(n).Reign()
		switch {
		case known == 0:
			return fmt.Errorf("node %d has no leader", n.ID)
		case leader != 0 && known != leader:
			return fmt.Errorf("node %d follows node %d, but another node follows node %d", n.ID, known, leader)
		}
		leader = known
	}
	return nil
}

func everybodyApplies(w *explore.World) error {
	g := of(w)
	for i, r := range g.replicas {
		if m, is := g.member(machine.NodeID(i + 1)); is && m.Kind != replog.Witness && r.Applied() < g.Order.Len() {
			return fmt.Errorf("node %d has applied the log up to %d of %d", i+1, r.Applied(), g.Order.Len())
		}
	}
	return nil
}
