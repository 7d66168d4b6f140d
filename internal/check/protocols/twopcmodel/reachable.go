package twopcmodel

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// reachability returns the situations that must be seen. If they were not seen,
// the safety properties would say little.
func reachability(c *Config) []explore.Property {
	properties := []explore.Property{
		props.GoalOf("a client is told of a commit", told(ToldCommit)),
		props.GoalOf("a client is told of an abort", told(ToldAbort)),
		props.GoalOf("a participant is in doubt", someBranch(func(s twopc.BranchState) bool { return s == twopc.BranchPrepared })),
		props.GoalOf("a commit is forgotten by its coordinator", someClient(func(w *World, _ int, c *Client) bool {
			return c.Told == ToldCommit && len(c.Promised) > 0 && !w.decided(c.Txn)
		})),
	}
	if c.ReadOnly {
		properties = append(properties, props.GoalOf("all have only read", someClient(func(w *World, k int, c *Client) bool {
			return c.Told == ToldCommit && c.Read.Equal(w.ghost().Scope(k))
		})))
	}
	if c.Forget {
		properties = append(properties, props.GoalOf("a commit is forgotten by a participant", someClient(func(w *World, _ int, c *Client) bool {
			for p, n := range w.participants() {
				if w.forgotten(p, c.Txn) && c.Told == ToldCommit && w.storage(n).State(c.Txn) == twopc.BranchAbsent {
					return true
				}
			}
			return false
		})))
	}
	if len(c.Scopes) > 1 {
		properties = append(properties, props.GoalOf("all clients are told of commits", allCommitted))
	}
	if c.Crashes > 0 {
		properties = append(properties, crashing(c)...)
	}
	return properties
}

// crashing returns the situations that must be seen if nodes may crash.
func crashing(c *Config) []explore.Property {
	var properties []explore.Property
	participants, coordinators := false, false
	for _, id := range NodeIDs(c) {
		isCoordinator := id == 0 || int(id) > c.Participants
		participants = participants || !isCoordinator && bounds.Among(c.Crashing, id)
		coordinators = coordinators || isCoordinator && bounds.Among(c.Crashing, id)
	}
	if participants {
		properties = append(properties, props.GoalOf("a participant crashes in doubt", crashedInDoubt))
	}
	if coordinators {
		properties = append(properties,
			props.GoalOf("a client never learns of its commit", someClient(unknown)),
			props.GoalOf("a client is told that the outcome is unknown", told(ToldUnknown)),
			props.GoalOf("a participant in doubt is told of a presumed abort", someClient(presumedAbort)))
	}
	peers := slices.ContainsFunc(c.Scopes, func(scope []machine.NodeID) bool { return len(scope) > 1 })
	if coordinators && peers && c.Network == explore.Unreliable {
		properties = append(properties, props.GoalOf("a peer ends the doubt while the coordinator is down", someClient(endedByPeer)))
	}
	return properties
}

func someClient(holds func(w *World, k int, c *Client) bool) func(w *World) bool {
	return func(w *World) bool {
		clients := w.ghost().Clients
		for k := range clients {
			if clients[k].Txn.Number != 0 && holds(w, k, &clients[k]) {
				return true
			}
		}
		return false
	}
}

func told(outcome Telling) func(w *World) bool {
	return someClient(func(_ *World, _ int, c *Client) bool { return c.Told == outcome })
}

func someBranch(in func(s twopc.BranchState) bool) func(w *World) bool {
	return someClient(func(w *World, _ int, c *Client) bool {
		for _, n := range w.participants() {
			if n.Up() && in(ParticipantOf(n).State(c.Txn)) {
				return true
			}
		}
		return false
	})
}

func allCommitted(w *World) bool {
	return !slices.ContainsFunc(w.ghost().Clients, func(c Client) bool { return c.Told != ToldCommit })
}

func crashedInDoubt(w *World) bool {
	for _, n := range w.participants() {
		if n.Up() {
			continue
		}
		for _, branch := range w.storage(n).Branches() {
			if branch.State == twopc.BranchPrepared {
				return true
			}
		}
	}
	return false
}

// unknown reports whether a client has got no answer about its commit, because
// the coordinator has crashed before it could answer.
func unknown(w *World, _ int, c *Client) bool {
	coordinator := w.coordinator(c.Txn)
	return c.Asked && c.Told == 0 && w.decided(c.Txn) && coordinator != nil && coordinator.Epoch() > c.Txn.Epoch
}

// presumedAbort reports whether a participant that has voted yes has aborted
// after a crash of the coordinator, which no longer knew the transaction.
func presumedAbort(w *World, _ int, c *Client) bool {
	coordinator := w.coordinator(c.Txn)
	if coordinator == nil || coordinator.Epoch() == c.Txn.Epoch {
		return false
	}
	for p, n := range w.participants() {
		if n.Up() && c.Promised.Has(p) && ParticipantOf(n).State(c.Txn) == twopc.BranchAborted {
			return true
		}
	}
	return false
}

// endedByPeer reports whether a branch that has voted yes has ended because a
// peer has told it the outcome, while the coordinator is down and has not told
// it.
func endedByPeer(w *World, _ int, c *Client) bool {
	if w.coordinator(c.Txn) != nil {
		return false
	}
	for p, n := range w.participants() {
		if c.Promised.Has(p) && n.Up() && !isOpen(ParticipantOf(n).State(c.Txn)) && !w.told(c.Txn.Coordinator, p, c.Txn) {
			return true
		}
	}
	return false
}

// told reports whether a decision of t has been sent from one node to another.
// It works only on unreliable networks.
func (w *World) told(from, to machine.NodeID, t twopc.Txn) bool {
	return props.SomeMessage(w.Inboxes[to:to+1], func(e explore.Envelope, m twopc.Decision) bool { return e.From == from && m.Txn == t })
}
