package paxoscommittest

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// The names of the reachability goals that show that the properties are not
// vacuous.
const (
	Commits             = "a transaction is committed at all participants"
	AbortsAfterVote     = "a branch that has voted is aborted"
	CommitsWithoutIt    = "a leader is about to commit while the coordinator is down"
	AbortsWithoutIt     = "a leader is about to abort while the coordinator is down"
	InstancesDiffer     = "one instance has yes accepted and another one no"
	IsOutbid            = "a leader is outbid"
	CrashesInDoubt      = "a node is down while it is in doubt"
	ForgetsCommit       = "an acceptor has forgotten a commit"
	ForgetsWhileInDoubt = "an acceptor has forgotten what a participant is in doubt of"
	IsToldAborted       = "a client is told that its transaction is aborted"
	IsToldUnknown       = "a client is told that the outcome is forgotten"
	// IgnoresOtherAcceptors needs Config.Misconfigured.
	IgnoresOtherAcceptors = "a transaction is aborted while a node with other acceptors ignores its prepare"
)

func situations() []explore.Property {
	// A situation is one of a client and a node.
	situation := func(name string, is func(w *explore.World, c *Client, n *explore.Node) bool) explore.Property {
		return explore.Property{Name: name, Kind: explore.Reachable, Holds: func(w *explore.World) error {
			clients := ghost(w).Clients
			for k := range clients {
				if c := &clients[k]; c.Asked && slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return is(w, c, n) }) {
					return nil
				}
			}
			return props.ErrNotReached
		}}
	}
	leads := func(n *explore.Node, c *Client, is func(l paxoscommit.Lead) bool) bool {
		return n.Up() && slices.ContainsFunc(running(n).Leads(), func(l paxoscommit.Lead) bool { return l.Txn == c.Txn && is(l) })
	}
	withoutIt := func(outcome twopc.Outcome) func(*explore.World, *Client, *explore.Node) bool {
		return func(w *explore.World, c *Client, n *explore.Node) bool {
			return !at(w, c.Txn.Coordinator).Up() && leads(n, c, func(l paxoscommit.Lead) bool { return l.Proposing && l.Outcome() == outcome })
		}
	}
	return []explore.Property{
		situation(Commits, func(_ *explore.World, c *Client, _ *explore.Node) bool { return c.Committed.Equal(c.Enlisted) }),
		situation(AbortsAfterVote, func(_ *explore.World, c *Client, n *explore.Node) bool {
			return c.Aborted.Has(n.ID) && c.Voted.Has(n.ID)
		}),
		situation(CommitsWithoutIt, withoutIt(twopc.Committed)),
		situation(AbortsWithoutIt, withoutIt(twopc.Aborted)),
		situation(InstancesDiffer, func(_ *explore.World, c *Client, n *explore.Node) bool {
			r := storage(n).Report(c.Txn)
			return r.Accepted.Round > 0 && len(r.Yes) > 0 && r.Outcome() == twopc.Aborted
		}),
		situation(IsOutbid, func(_ *explore.World, c *Client, n *explore.Node) bool {
			return leads(n, c, func(l paxoscommit.Lead) bool { return l.Outbid > 0 })
		}),
		situation(CrashesInDoubt, func(_ *explore.World, c *Client, n *explore.Node) bool {
			return !n.Up() && storage(n).State(c.Txn) == twopc.BranchPrepared
		}),
		situation(ForgetsCommit, func(_ *explore.World, c *Client, n *explore.Node) bool {
			return c.isCommitted() && storage(n).Gone(c.Txn)
		}),
		situation(ForgetsWhileInDoubt, func(w *explore.World, c *Client, n *explore.Node) bool {
			return storage(n).Gone(c.Txn) && slices.ContainsFunc(w.Nodes, func(p *explore.Node) bool { return storage(p).State(c.Txn) == twopc.BranchPrepared })
		}),
		situation(IsToldAborted, func(_ *explore.World, c *Client, _ *explore.Node) bool { return c.Told[twopc.Aborted] }),
		situation(IsToldUnknown, func(_ *explore.World, c *Client, _ *explore.Node) bool { return c.Told[twopc.OutcomeUnknown] }),
		situation(IgnoresOtherAcceptors, func(w *explore.World, c *Client, n *explore.Node) bool {
			return c.Told[twopc.Aborted] && n.Up() && running(n).State(c.Txn) == twopc.BranchEnlisted && hasForeignPrepare(w, n.ID)
		}),
	}
}
