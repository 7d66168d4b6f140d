package paxosmodel

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/tla/value"
)

// abstraction returns the refinement map from worlds of registers to states of
// spec/paxos/Register.tla.
func (c *RegisterConfig) abstraction() *explore.Abstraction {
	variables := []explore.Variable{
		{Name: "down", Of: explore.UnionOfNodes}, {Name: "prop", Of: explore.OfNodes, Element: 1}, {Name: "acc", Of: explore.OfNodes, Element: 2},
		{Name: "messages", Of: explore.UnionOfNodes, Element: 3},
		{Name: "client"}, {Name: "longest", Element: 1}, {Name: "lost", Element: 2}, {Name: "wrong", Element: 3}, {Name: "crashes", Element: 4}, {Name: "deleted", Element: 5},
	}
	return &explore.Abstraction{
		Spec: "Register",
		Node: func(n *explore.Node, inbox explore.Inbox) value.Value {
			down := value.Set()
			if !n.Up() {
				down = value.Set(value.Number(n.ID))
			}
			return value.Tuple(down, c.proposer(n), statesOf(n, c.storage), specmap.Inbox(inbox, c.message))
		},
		Ghost: func(g explore.Ghost, crashes int) value.Value {
			w := g.(*writers)
			clients := make([]value.Value, len(w.all))
			for i, one := range w.all {
				clients[i] = value.RecordOf("changes", value.Int(int64(one.changes)), "reads", value.Int(int64(one.reads)), "deletes", value.Int(int64(one.deletes)), "moves", value.Number(one.moves), "joins", value.Number(one.joins), "least", letters(one.least))
			}
			return value.Tuple(value.Tuple(clients...), letters(w.longest), value.Set(lettersOf(w.lost)...), value.Bool(w.wrong != ""), value.Int(int64(crashes)), value.Bool(w.deleted))
		},
		Variables: variables, Join: explore.Join(variables),
	}
}

// proposer returns what a node does for its client. One that is down does nothing.
func (c *RegisterConfig) proposer(n *explore.Node) value.Value {
	v := register.View{Phase: "idle", Kind: "read"}
	if n.Up() {
		v = n.Innermost().(*register.Node).View()
	}
	return value.RecordOf("phase", value.String(v.Phase), "bal", c.ballot(v.Ballot), "heard", value.Number(v.Heard%register.EpochRounds), "failed", value.Number(v.Failed), "kind", value.String(v.Kind),
		"change", c.ballot(v.Change), "before", c.cell(v.Before), "after", c.cell(v.After), "in", value.Bool(v.Included),
		"to", membership(v.To), "ended", c.cell(v.Ended), "found", c.vote(v.Found), "answers", value.Numbers(v.Answers),
		"next", value.RecordOf("bal", c.ballot(v.Next), "found", c.vote(v.NextFound), "answers", value.Numbers(v.NextAnswers)))
}

// storage returns what storage holds.
func (c *RegisterConfig) storage(s *paxos.AcceptorStorage) value.Value {
	return value.RecordOf("standing", value.String(s.Standing().String()), "promised", c.ballot(s.Promised()), "vote", c.vote(s.Vote()))
}

func (c *RegisterConfig) message(e explore.Envelope) value.Value {
	message := func(name string, b paxos.Ballot, more ...any) value.Value {
		return value.RecordOf(append([]any{"type", value.String(name), "bal", c.ballot(b)}, more...)...)
	}
	addressed := specmap.Envelope(e)
	switch m := e.Message.(type) {
	case paxos.Prepare:
		return message("prepare", m.Ballot, "to", value.Number(e.To))
	case paxos.Promise:
		return message("promise", m.Ballot, "from", value.Number(e.From), "vote", c.vote(m.Vote))
	case paxos.Accept:
		return message("accept", m.Ballot, "to", value.Number(e.To), "cell", c.cell(m.Value))
	case paxos.Accepted:
		if m == (paxos.Accepted{}) {
			return addressed("confirmed")
		}
		return message("accepted", m.Ballot, "from", value.Number(e.From))
	case paxos.Decision:
		return addressed("deletion", "cell", c.cell(m.Value))
	case paxos.Reject:
		return message("reject", m.Ballot, "from", value.Number(e.From), "round", value.Number(m.Round%register.EpochRounds))
	case register.Handover:
		return addressed("handover", "vote", c.vote(m.Vote))
	case register.Referral:
		return addressed("referral", "cell", c.cell(m.Cell))
	case register.Behind:
		return addressed("behind", "epoch", value.Number(m.Epoch))
	}
	panic("paxostest: an unknown message, " + e.Message.String())
}

func (c *RegisterConfig) ballot(b paxos.Ballot) value.Value {
	n := 1000 * register.EpochOf(b)
	if round := b.Round % register.EpochRounds; round > 0 {
		n += (round-1)*uint64(c.Nodes) + uint64(b.Proposer)
	}
	return value.Number(n)
}

func (c *RegisterConfig) vote(v paxos.Vote) value.Value {
	return value.RecordOf("bal", c.ballot(v.Ballot), "cell", c.cell(v.Value))
}

func (c *RegisterConfig) cell(encoded string) value.Value {
	cell, err := register.Decode(encoded)
	if err != nil {
		return value.String(err.Error()) // no state of the specification
	}
	last := slices.Repeat([]value.Value{value.Int(0)}, c.Nodes)
	for _, change := range cell.Changes {
		last[change.Proposer-1] = c.ballot(change)
	}
	return value.RecordOf("val", letters(cell.Value), "last", value.Tuple(last...), "deleted", value.Bool(cell.Deleted), "at", membership(cell.Membership))
}

func membership(m register.Membership) value.Value {
	if m == (register.Membership{}) {
		return value.RecordOf("epoch", value.Int(0))
	}
	return value.RecordOf("epoch", value.Number(m.Epoch), "nodes", quorums(m.Nodes), "former", quorums(m.Former))
}

// quorums returns the smallest quorums of an encoded system.
func quorums(encoded string) value.Value {
	s, err := quorum.Decode(encoded)
	if err != nil {
		return value.String(err.Error()) // no state of the specification
	}
	smallest := func(enough func(quorum.Set) bool) value.Value {
		var found []quorum.Set
		var all []value.Value
		for set := range quorum.Set(1) << len(s.Members()) { // each after its subsets
			if enough(set) && !slices.ContainsFunc(found, func(q quorum.Set) bool { return set&q == q }) {
				found, all = append(found, set), append(all, value.Numbers(s.Nodes(set)))
			}
		}
		return value.Set(all...)
	}
	return value.RecordOf("members", value.Numbers(s.Members()), "phase1", smallest(s.Phase1), "phase2", smallest(s.Phase2))
}

// letters returns the changes in a value, as numbers.
func letters(text string) value.Value { return value.Tuple(lettersOf(text)...) }

func lettersOf(text string) []value.Value {
	return specmap.Each([]byte(text), func(letter byte) value.Value { return value.Int(int64(letter) - 'a' + 1) })
}
