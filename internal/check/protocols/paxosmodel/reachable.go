package paxosmodel

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/paxos"
)

// reachability returns the situations that must be seen. If they were not seen, the
// safety properties would say little.
func reachability(c *Config) []explore.Property {
	properties := []explore.Property{
		props.GoalOf("all clients are told", func(w *World) bool {
			return !slices.ContainsFunc(w.ghost().Clients, func(c Client) bool { return c.Told == "" })
		}),
	}
	if c.Proposers > 1 && c.Clients > 1 {
		properties = append(properties,
			props.GoalOf("a proposer gives up its client's value for one that was voted for", adopted),
			props.GoalOf("a ballot is overtaken", overtaken))
	}
	if len(c.Losing) > 0 {
		properties = append(properties,
			props.GoalOf("an acceptor that has lost its disk learns the decision", someAcceptor(func(n *explore.Node) bool {
				return StorageOf(n).Standing() == paxos.Informed
			})))
	}
	if c.Crashes > 0 {
		properties = append(properties, props.GoalOf("a node is down", func(w *World) bool {
			return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return !n.Up() })
		}))
	}
	return properties
}

func someAcceptor(holds func(n *explore.Node) bool) func(w *World) bool {
	return func(w *World) bool {
		for _, n := range w.acceptors() {
			if holds(n) {
				return true
			}
		}
		return false
	}
}

// adopted reports whether a proposer proposes what another client has asked for.
func adopted(w *World) bool {
	for id, p := range w.proposers() {
		for _, request := range p.Requests() {
			k := int(request) - 1
			if p.Phase() == paxos.Accepting && w.ghost().home(k) == id && p.Vote().Value != Value(k) {
				return true
			}
		}
	}
	return false
}

// overtaken reports whether an acceptor has promised a higher ballot than that of
// a proposer that waits for votes.
func overtaken(w *World) bool {
	for _, p := range w.proposers() {
		for _, n := range w.acceptors() {
			if s := StorageOf(n); p.Phase() == paxos.Accepting && s.Promised().Compare(p.Ballot()) > 0 {
				return true
			}
		}
	}
	return false
}
