package paxoscommittest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// Ghost is the state outside of the nodes: the clients, and the applications at
// their participants. It is an immutable value.
type Ghost struct {
	config *Config
	// Clients are those of Config.Scopes. All requests about the transaction of
	// the k-th, counted from 1, have the ID k.
	Clients []Client
	// WrongWork says that an application was given work that was not enlisted,
	// and WrongAnswer that a client got an answer that is not its own.
	WrongWork, WrongAnswer bool
}

// Client is a client that runs one transaction, and what has come of it.
type Client struct {
	// Txn is its transaction. The Number is 0 until the client is told.
	Txn twopc.Txn
	// Began and Asked say that it has asked to begin and to commit.
	Began, Asked bool
	// Told says which outcomes it was told.
	Told [twopc.OutcomeUnknown + 1]bool
	// These are the nodes that were asked to enlist, resolve, abort and forget,
	// and those that owe an answer about the outcome.
	Enlisted, Resolved, GaveUp, Forgotten, Waiting twopc.NodeSet
	// Voted are the nodes whose vote has left.
	Voted twopc.NodeSet
	// These are the nodes whose application holds locks, was told to commit, and
	// was told to abort.
	Locked, Committed, Aborted twopc.NodeSet
}

func (g *Ghost) scope(k int) twopc.NodeSet { return twopc.NewNodeSet(g.config.Scopes[k]...) }

func work(k int) string { return fmt.Sprintf("work of client %d", k+1) }

// Offers returns the requests that clients and applications may make.
func (g *Ghost) Offers() (offers []explore.Offer) {
	for k := range g.Clients {
		c := &g.Clients[k]
		offer := func(when bool, op machine.Op, at ...machine.NodeID) {
			for _, id := range at {
				if when {
					offers = append(offers, explore.Offer{Node: id, Request: machine.Request{ID: machine.RequestID(k + 1), Op: op}})
				}
			}
		}
		coordinator := machine.NodeID(1)
		if g.config.Spread {
			coordinator += machine.NodeID(k % g.config.Nodes)
		}
		if !c.Began { // clients begin in order, as in the specification
			offer(true, twopc.Begin{}, coordinator)
			break
		}
		if c.Txn.Number == 0 {
			continue
		}
		if c.Asked {
			offer(true, paxoscommit.Resolve{Txn: c.Txn}, twopc.NodeSet(g.config.Resolvers).Without(c.Resolved...)...)
		} else {
			missing := g.scope(k).Without(c.Enlisted...)
			offer(true, twopc.Enlist{Txn: c.Txn, Work: work(k)}, missing...)
			offer(g.config.ReadOnly, twopc.Enlist{Txn: c.Txn, Work: work(k), ReadOnly: true}, missing...)
			offer(len(missing) == 0, twopc.Commit{Txn: c.Txn, Participants: c.Enlisted}, coordinator)
		}
		if g.config.Abort {
			offer(true, twopc.Abort{Txn: c.Txn}, c.Enlisted.With(coordinator).Without(c.GaveUp...)...)
		}
		if g.config.Forget && len(c.Forgotten) < len(c.Committed)+len(c.Aborted) {
			offer(true, twopc.Forget{Txn: c.Txn}, c.Committed.Union(c.Aborted).Without(c.Forgotten...)...)
		}
	}
	return offers
}

// Observe returns the client model after a step.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	e := step.Event
	isVote := func(e explore.Envelope) bool { _, is := unstamped(e.Message).(paxoscommit.Vote); return is }
	if e.Kind != explore.Ask && e.Kind != explore.Crash && len(step.Replies)+len(step.Applies) == 0 && !slices.ContainsFunc(step.Sends, isVote) {
		return g
	}
	next := *g
	next.Clients = slices.Clone(g.Clients)
	switch e.Kind {
	case explore.Ask:
		next.Clients[e.Request.ID-1].ask(e.Node, e.Request.Op)
	case explore.Crash:
		for k := range next.Clients {
			c := &next.Clients[k]
			c.Locked, c.Waiting = c.Locked.Without(e.Node), c.Waiting.Without(e.Node)
		}
	}
	for _, r := range step.Replies {
		next.answered(e.Node, r)
	}
	for _, sent := range step.Sends {
		if vote, is := unstamped(sent.Message).(paxoscommit.Vote); is {
			c := next.clientOf(vote.Txn, nil)
			c.Voted = c.Voted.With(e.Node)
		}
	}
	for _, a := range step.Applies {
		next.told(e.Node, a.Command)
	}
	return &next
}

func (c *Client) ask(at machine.NodeID, op machine.Op) {
	switch op.(type) {
	case twopc.Begin:
		c.Began = true
	case twopc.Enlist:
		c.Enlisted, c.Locked = c.Enlisted.With(at), c.Locked.With(at)
	case twopc.Commit:
		c.Asked, c.Waiting = true, c.Waiting.With(at)
	case paxoscommit.Resolve:
		c.Resolved, c.Waiting = c.Resolved.With(at), c.Waiting.With(at)
	case twopc.Abort:
		c.GaveUp = c.GaveUp.With(at)
	case twopc.Forget:
		c.Forgotten = c.Forgotten.With(at)
	}
}

func (g *Ghost) answered(by machine.NodeID, r machine.Reply) {
	if r.ID < 1 || int(r.ID) > len(g.Clients) {
		g.WrongAnswer = true
		return
	}
	c := &g.Clients[r.ID-1]
	fits := false
	switch result := r.Result.(type) {
	case twopc.Began:
		fits, c.Txn = c.Txn.Number == 0, result.Txn
	case twopc.Enlisted:
		fits = result.Txn == c.Txn
	case twopc.Forgotten:
		fits = result.Txn == c.Txn
	case twopc.Ended:
		fits = result.Txn == c.Txn && (c.Waiting.Has(by) || c.GaveUp.Has(by))
		c.Told[result.Outcome], c.Waiting = true, c.Waiting.Without(by)
	}
	g.WrongAnswer = g.WrongAnswer || !fits
}

// clientOf returns the client of t. given is the work that an application was
// given for it, or nil.
func (g *Ghost) clientOf(t twopc.Txn, given *string) *Client {
	k := slices.IndexFunc(g.Clients, func(c Client) bool { return c.Txn == t })
	if k < 0 || given != nil && *given != work(k) {
		g.WrongWork = true
		return &Client{}
	}
	return &g.Clients[k]
}

func (g *Ghost) told(at machine.NodeID, command machine.Command) {
	switch m := command.(type) {
	case twopc.RestoreBranch:
		c := g.clientOf(m.Txn, &m.Work)
		c.Locked = c.Locked.With(at)
	case twopc.CommitBranch:
		c := g.clientOf(m.Txn, &m.Work)
		c.Locked, c.Committed = c.Locked.Without(at), c.Committed.With(at)
	case twopc.AbortBranch:
		c := g.clientOf(m.Txn, nil)
		c.Locked, c.Aborted = c.Locked.Without(at), c.Aborted.With(at)
	case twopc.ReleaseBranch:
		c := g.clientOf(m.Txn, nil)
		c.Locked = c.Locked.Without(at)
	}
}

// AppendTo appends the canonical encoding to b.
func (g *Ghost) AppendTo(b []byte) []byte {
	for i := range g.Clients {
		c := &g.Clients[i]
		b = append(c.Txn.AppendTo(b), bits(c.Began, c.Asked), bits(c.Told[:]...))
		for _, set := range []twopc.NodeSet{c.Enlisted, c.Resolved, c.GaveUp, c.Forgotten, c.Waiting, c.Voted, c.Locked, c.Committed, c.Aborted} {
			b = set.AppendTo(b)
		}
	}
	return append(b, bits(g.WrongWork, g.WrongAnswer))
}

func bits(flags ...bool) (b byte) {
	for i, flag := range flags {
		if flag {
			b |= 1 << i
		}
	}
	return b
}
