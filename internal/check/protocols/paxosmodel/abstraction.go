package paxosmodel

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/tla/value"
)

// Abstraction returns the refinement map from worlds of an unreliable network to
// states of spec/paxos/Synod.tla. It leaves out timers, requests and the effects
// that wait for the disk: they follow from the rest of the state.
func (c *Config) abstraction() *explore.Abstraction {
	return &explore.Abstraction{
		Spec: "Synod",
		Node: func(n *explore.Node, inbox explore.Inbox) value.Value {
			if storage, ok := n.Durable.(*paxos.ProposerStorage); ok {
				return value.Tuple(value.Bool(n.Up()), c.proposer(n, storage), value.Number(storage.Round()), specmap.Inbox(inbox, c.message))
			}
			return value.Tuple(value.Bool(n.Up()), statesOf(n, c.storage), value.Int(0), specmap.Inbox(inbox, c.message))
		},
		Ghost: func(g explore.Ghost, crashes int) value.Value {
			ghost := g.(*Ghost)
			return value.Tuple(clients(ghost), specmap.Where(ghost.Rejoined, func(is bool) bool { return is }), value.Int(int64(crashes)))
		},
		Join: c.join,
	}
}

// join makes the variables of the specification from the values of the nodes and of
// the ghost. The acceptors are the first nodes.
func (c *Config) join(nodes []value.Value, ghost value.Value) value.State {
	var down, sent []value.Value
	var acc []value.Value
	var prop, round []value.Pair
	for i, n := range nodes {
		id := value.Int(int64(i + 1))
		if n.Element(0) == value.Bool(false) {
			down = append(down, id)
		}
		if i < c.Acceptors {
			acc = append(acc, n.Element(1))
		} else {
			prop = append(prop, value.Pair{Key: id, Value: n.Element(1)})
			round = append(round, value.Pair{Key: id, Value: n.Element(2)})
		}
		sent = append(sent, n.Element(3))
	}
	return value.NewState( // by name
		value.Field{Name: "acc", Value: value.Tuple(acc...)},
		value.Field{Name: "client", Value: ghost.Element(0)},
		value.Field{Name: "crashes", Value: ghost.Element(2)},
		value.Field{Name: "down", Value: value.Set(down...)},
		value.Field{Name: "messages", Value: value.Union(sent...)},
		value.Field{Name: "prop", Value: value.Function(prop...)},
		value.Field{Name: "rejoined", Value: ghost.Element(1)},
		value.Field{Name: "round", Value: value.Function(round...)},
	)
}

// proposer returns the state of a proposer. One that is down is as it will be when
// it recovers.
func (c *Config) proposer(n *explore.Node, storage *paxos.ProposerStorage) value.Value {
	p, up := ProposerOf(n)
	if !up {
		return value.RecordOf("phase", value.String("idle"), "round", value.Number(storage.Round()), "heard", value.Int(0), "failed", value.Int(0), "own", value.Int(0),
			"vote", c.vote(paxos.Vote{}), "answers", value.Set())
	}
	return value.RecordOf("phase", value.String(p.Phase().String()), "round", value.Number(p.Ballot().Round), "heard", value.Number(p.Heard()), "failed", value.Number(p.Failed()), "own", valueNumber(p.Own()),
		"vote", c.vote(p.Vote()), "answers", value.Numbers(p.Answers()))
}

// statesOf returns what the storage of an acceptor holds, and will hold after each
// record in flight.
func statesOf(n *explore.Node, of func(s *paxos.AcceptorStorage) value.Value) value.Value {
	storage := StorageOf(n)
	states := []value.Value{of(storage)}
	for _, batch := range n.Unsynced {
		for _, r := range batch.Records {
			storage = storage.Clone().(*paxos.AcceptorStorage)
			if err := storage.Add(r); err != nil {
				return value.String(err.Error()) // no state of the specification
			}
			states = append(states, of(storage))
		}
	}
	return value.Tuple(states...)
}

func (c *Config) storage(s *paxos.AcceptorStorage) value.Value {
	return value.RecordOf("standing", value.String(s.Standing().String()), "promised", c.ballot(s.Promised()), "vote", c.vote(s.Vote()))
}

func (c *Config) message(e explore.Envelope) value.Value {
	message := specmap.Envelope(e)
	switch m := e.Message.(type) {
	case paxos.Prepare:
		return message("prepare", "bal", c.ballot(m.Ballot))
	case paxos.Promise:
		return message("promise", "bal", c.ballot(m.Ballot), "vote", c.vote(m.Vote))
	case paxos.Accept:
		return message("accept", "bal", c.ballot(m.Ballot), "val", valueNumber(m.Value))
	case paxos.Accepted:
		return message("accepted", "bal", c.ballot(m.Ballot))
	case paxos.Reject:
		return message("reject", "bal", c.ballot(m.Ballot), "round", value.Number(m.Round))
	case paxos.Decision:
		return message("decision", "val", valueNumber(m.Value))
	case paxos.Inquiry:
		return message("inquiry")
	}
	panic("paxostest: an unknown message, " + e.Message.String())
}

// ballot returns the number of a ballot: ballots are counted by round, and then by
// proposer.
func (c *Config) ballot(b paxos.Ballot) value.Value {
	if b.Round == 0 {
		return value.Int(0)
	}
	return value.Int(int64(b.Round-1)*int64(c.Proposers) + int64(b.Proposer) - int64(c.Acceptors))
}

func (c *Config) vote(v paxos.Vote) value.Value {
	return value.RecordOf("bal", c.ballot(v.Ballot), "val", valueNumber(v.Value))
}

func clients(g *Ghost) value.Value {
	return specmap.Tuple(g.Clients, func(c Client) value.Value {
		return value.RecordOf("asked", value.Bool(c.Asked), "waiting", value.Bool(c.Waiting), "told", valueNumber(c.Told))
	})
}

// valueNumber returns the number of the client that proposes a value, or 0.
func valueNumber(v string) value.Value {
	for k := range 10 {
		if Value(k) == v {
			return value.Int(int64(k + 1))
		}
	}
	return value.Int(0)
}
