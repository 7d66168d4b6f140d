package benortest

import (
	"github.com/tenet-go/tenet/benor"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/tla/value"
)

// abstraction maps states to those of spec/benor/BenOr.tla. It leaves out the
// timer, which follows from the rest.
func abstraction() *explore.Abstraction {
	message := func(e explore.Envelope) value.Value {
		return value.RecordOf("from", value.Number(e.From), "to", value.Number(e.To), "vote", vote(e.Message.(benor.Vote)))
	}
	return specmap.New("BenOr", "up vote heard seen writing disk messages", "proposed learned crashes",
		func(n *explore.Node, inbox explore.Inbox) value.Value {
			m, heard, writing := Machine(n), value.Set(), benor.Vote{}
			if n.Up() {
				heard = value.Numbers(m.Heard())
			}
			for _, batch := range n.Unsynced {
				writing = batch.Records[0].(benor.Vote)
			}
			return value.Tuple(value.Bool(n.Up()), vote(m.Vote()), heard, set(m.Saw), vote(writing), vote(stored(n)), specmap.Inbox(inbox, message))
		},
		func(eg explore.Ghost, crashes int) value.Value {
			g := eg.(*ghost)
			return value.Tuple(set(g.proposed.has), specmap.Tuple(g.clients, func(c client) value.Value { return set(c.learned.has) }), value.Number(crashes))
		})
}

func vote(v benor.Vote) value.Value {
	return value.RecordOf("round", value.Number(v.Round), "phase", value.Number(int(v.Phase)), "value", value.String(v.Value.String()))
}

func set(has func(benor.Value) bool) value.Value {
	var all []value.Value
	for v := benor.No; v <= benor.Abstain; v++ {
		if has(v) {
			all = append(all, value.String(v.String()))
		}
	}
	return value.Set(all...)
}

// bind maps a system to spec/benor/BenOrRules.tla. Each vote that a node sends or
// applies must follow a rule, and so must a decision that is only in memory.
func bind(s *explore.System) *rules.Binding {
	return &rules.Binding{
		Constants: map[string]string{
			"Node": rules.Value(s.Nodes).String(), "Last": "1000",
			"Quorum": `{Q \in SUBSET Node : Cardinality(Q) = Cardinality(Node) \div 2 + 1}`,
		},
		Apply: applications,
		Project: func(n *explore.Node) rules.Fields {
			var decided []value.Value
			if v := Machine(n).Vote(); v.Phase == benor.Decided {
				decided = append(decided, rules.Tuple(v.Round, v.Value.String()))
			}
			return rules.Fields{"decided": decided}
		},
		Views: map[string]string{"decided": `{d \in code.decided : Unanimous(d[1], "confirm", d[2])}`},
	}
}

func applications(step *explore.Step) (all []rules.Application) {
	if p, is := step.Event.Request.Op.(benor.Propose); is {
		all = append(all, rules.Do("Propose", p.Value.String()))
	}
	add := func(v benor.Vote) {
		switch id, x := step.After.ID, v.Value.String(); {
		case v.Phase == benor.Decided:
			all = append(all, rules.Do("Decide", v.Round, x))
		case v.Phase == benor.Confirm:
			all = append(all, rules.Do("Confirm", id, v.Round, x))
		case v.Phase == benor.Echo:
			all = append(all, rules.Do("Echo", id, v.Round, x))
		case v.Round == 1:
			all = append(all, rules.Do("Start", id, v.Round, x))
		default:
			all = append(all, rules.Do("NextRound", id, v.Round-1, x))
		}
	}
	for i, e := range step.Sends {
		if i == 0 || e.Message != step.Sends[i-1].Message {
			add(e.Message.(benor.Vote))
		}
	}
	for _, a := range step.Applies {
		add(a.Command.(benor.Vote))
	}
	return all
}
