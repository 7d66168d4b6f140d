package twopcmodel

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Ghost is the state outside of the nodes: the clients, and the applications at
// the participants. It is an immutable value.
type Ghost struct {
	config *Config
	// Clients are the clients of Config.Scopes. The first is client 1.
	Clients []Client
	// Applications are the applications at the participants. The first is at
	// node 1.
	Applications []Application
	// WrongWork says that an application was given work that was never
	// enlisted.
	WrongWork bool
	// WrongAnswer says that a client got an answer without having asked, or an
	// answer about a transaction that is not its own.
	WrongAnswer bool
}

// Client is a client that runs one transaction, and what its participants have
// said about the transaction.
type Client struct {
	// Txn is its transaction. The Number is 0 before Began.
	Txn      twopc.Txn
	Enlisted twopc.NodeSet
	// Asked says that the client has asked to commit. GaveUp says that it has
	// asked its coordinator to abort, before or after that. GaveUpAt are the
	// participants that it has asked to abort.
	Asked, GaveUp bool
	GaveUpAt      twopc.NodeSet
	Told          Telling
	// Promised are the participants that have sent a vote of yes. Read are
	// those that have voted read-only.
	Promised, Read twopc.NodeSet
}

// Application is the application at a participant.
type Application struct {
	// Locks are the transactions whose branches it works on or keeps, in order.
	Locks []twopc.Txn
	// Ends are the transactions that it was told the end of.
	Ends []End
	// Forgotten are the transactions that it has asked to forget.
	Forgotten []twopc.Txn
}

// End is what an application was told about the end of a transaction.
type End struct {
	Txn  twopc.Txn
	Told Telling
}

// Telling is the set of outcomes that a client or an application was told. It
// must not have both ToldAbort and ToldCommit.
type Telling uint8

// The outcomes that may be told.
const (
	ToldAbort Telling = 1 << iota
	ToldCommit
	// ToldUnknown means that the only answer was that the outcome is not known.
	ToldUnknown
)

func telling(o twopc.Outcome) Telling {
	return [...]Telling{twopc.Aborted: ToldAbort, twopc.Committed: ToldCommit, twopc.OutcomeUnknown: ToldUnknown}[o]
}

// and returns t with the outcomes of more. An outcome replaces ToldUnknown.
func (t Telling) and(more Telling) Telling {
	if outcomes := (t | more) &^ ToldUnknown; outcomes != 0 {
		return outcomes
	}
	return t | more
}

func newGhost(c *Config) *Ghost {
	return &Ghost{config: c, Clients: make([]Client, len(c.Scopes)), Applications: make([]Application, c.Participants)}
}

// Application returns the application at a participant.
func (g *Ghost) Application(id machine.NodeID) *Application { return &g.Applications[id-1] }

// Scope returns the participants of the k-th client, counted from 0.
func (g *Ghost) Scope(k int) twopc.NodeSet { return twopc.NewNodeSet(g.config.Scopes[k]...) }

// coordinator returns the coordinator of the k-th client, counted from 0.
func (g *Ghost) coordinator(k int) machine.NodeID {
	all := CoordinatorIDs(g.config)
	return all[k%len(all)]
}

// work returns the work that the k-th client, counted from 0, enlists.
func work(k int) string { return fmt.Sprintf("work of client %d", k+1) }

// clientOf returns the client of transaction t, counted from 0, or -1 if there
// is none.
func (g *Ghost) clientOf(t twopc.Txn) int {
	return slices.IndexFunc(g.Clients, func(c Client) bool { return c.Txn == t })
}

// Told returns what the application was told of t.
func (a *Application) Told(t twopc.Txn) Telling {
	for _, end := range a.Ends {
		if end.Txn == t {
			return end.Told
		}
	}
	return 0
}

// These numbers are added to the IDs of requests to abort, and of repeated
// requests to commit, because such a request may wait for its answer at the
// same time as another one of the same client.
const (
	aborting = 1 << 20
	// Repeating is added to the IDs of repeated requests to commit.
	Repeating = 2 << 20
)

// requester returns the client that has made the request with that ID, counted
// from 0, and whether it is a request to abort. known is false if there is no
// such client.
func (g *Ghost) requester(id machine.RequestID) (k int, abort, known bool) {
	abort = id > aborting && id < Repeating
	id %= aborting
	return int(id) - 1, abort, id >= 1 && int(id) <= len(g.Clients)
}

// Offers returns the requests that clients and applications may make. Requests
// of client k have the ID k, and so do the requests of applications about its
// transaction.
func (g *Ghost) Offers() []explore.Offer {
	var offers []explore.Offer
	for k := range g.Clients {
		for _, o := range g.clientOffers(k) {
			id := machine.RequestID(k + 1)
			switch o.op.(type) {
			case twopc.Abort:
				id += aborting
			case twopc.Commit:
				if g.Clients[k].Asked {
					id += Repeating
				}
			}
			offers = append(offers, explore.Offer{Node: o.node, Request: machine.Request{ID: id, Op: o.op}})
		}
	}
	return offers
}

type offer struct {
	node machine.NodeID
	op   machine.Op
}

func (g *Ghost) clientOffers(k int) []offer {
	c := &g.Clients[k]
	if c.Txn.Number == 0 {
		if k > 0 && g.Clients[k-1].Txn.Number == 0 {
			return nil // clients begin in order, as in the specification
		}
		return []offer{{g.coordinator(k), twopc.Begin{}}}
	}
	var offers []offer
	if !c.Asked && !c.GaveUp {
		offers = g.workOffers(k, c)
	}
	if c.Asked && g.config.Repeat {
		offers = append(offers, g.commitOffer(k, c))
	}
	if g.config.Abort {
		offers = append(offers, g.abortOffers(k, c)...)
	}
	if g.config.Forget {
		for _, p := range g.Scope(k) {
			a := g.Application(p)
			if a.Told(c.Txn) != 0 && !slices.Contains(a.Forgotten, c.Txn) {
				offers = append(offers, offer{p, twopc.Forget{Txn: c.Txn}})
			}
		}
	}
	return offers
}

func (g *Ghost) workOffers(k int, c *Client) []offer {
	var offers []offer
	scope := g.Scope(k)
	for _, p := range scope.Without(c.Enlisted...) {
		offers = append(offers, offer{p, twopc.Enlist{Txn: c.Txn, Work: work(k)}})
		if g.config.ReadOnly {
			offers = append(offers, offer{p, twopc.Enlist{Txn: c.Txn, ReadOnly: true, Work: work(k)}})
		}
	}
	if len(offers) == 0 {
		offers = append(offers, g.commitOffer(k, c))
	}
	return offers
}

func (g *Ghost) commitOffer(k int, c *Client) offer {
	return offer{c.Txn.Coordinator, twopc.Commit{Txn: c.Txn, Participants: g.Scope(k)}}
}

// abortOffers returns the requests to abort. A client may make them at any
// time, even while the transaction commits or after it has ended, but only once
// at each node.
func (g *Ghost) abortOffers(k int, c *Client) []offer {
	var offers []offer
	if !c.GaveUp {
		offers = append(offers, offer{c.Txn.Coordinator, twopc.Abort{Txn: c.Txn}})
	}
	for _, p := range g.Scope(k).Without(c.GaveUpAt...) {
		if c.Enlisted.Has(p) {
			offers = append(offers, offer{p, twopc.Abort{Txn: c.Txn}})
		}
	}
	return offers
}

// AppendTo appends the canonical encoding to b.
func (g *Ghost) AppendTo(b []byte) []byte {
	for i := range g.Clients {
		b = g.Clients[i].appendTo(b)
	}
	for i := range g.Applications {
		a := &g.Applications[i]
		b = appendTxns(b, a.Locks)
		b = binary.AppendUvarint(b, uint64(len(a.Ends)))
		for _, end := range a.Ends {
			b = append(end.Txn.AppendTo(b), byte(end.Told))
		}
		b = appendTxns(b, a.Forgotten)
	}
	return append(b, wire.Bit(g.WrongWork), wire.Bit(g.WrongAnswer))
}

func (c *Client) appendTo(b []byte) []byte {
	b = c.Enlisted.AppendTo(c.Txn.AppendTo(b))
	b = append(b, wire.Bit(c.Asked), wire.Bit(c.GaveUp), byte(c.Told))
	return c.Read.AppendTo(c.Promised.AppendTo(c.GaveUpAt.AppendTo(b)))
}

func appendTxns(b []byte, txns []twopc.Txn) []byte {
	b = binary.AppendUvarint(b, uint64(len(txns)))
	for _, t := range txns {
		b = t.AppendTo(b)
	}
	return b
}

// ConfigOf returns the configuration of the system of g.
func ConfigOf(g *Ghost) *Config { return g.config }
