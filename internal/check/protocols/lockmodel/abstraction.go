package lockmodel

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/tla/value"
)

// abstraction returns the refinement map from worlds to states of
// spec/lock/Lock.tla. Times are in units there. What was written follows from what
// the guard has seen.
func abstraction(c *Config) *explore.Abstraction {
	return &explore.Abstraction{
		Spec: "Lock",
		Node: func(n *explore.Node, inbox explore.Inbox) value.Value {
			table, highest := value.Number(0), value.Number(0)
			if n.ID == ServiceNode {
				service := nodeOf(n).Service
				table, highest = c.table(service.Table()), value.Number(service.highest)
			}
			return value.Tuple(value.Number(n.Clock.Now/Unit), c.client(n), c.channels(inbox), table, highest)
		},
		Ghost: func(_ explore.Ghost, crashes int) value.Value { return value.Tuple(value.Number(crashes)) },
		// There are no Variables, because "sent" depends on the inbox and is not a union.
		Join: explore.Join([]explore.Variable{
			{Name: "client", Of: explore.OfNodes, Element: 1}, {Name: "clock", Of: explore.OfNodes}, {Name: "crashes", Of: explore.OfGhost},
			{Name: "highest", Of: explore.OfNode, Element: 4}, {Name: "sent", Of: explore.OfNodes, Element: 2}, {Name: "table", Of: explore.OfNode, Element: 3},
		}),
	}
}

var down = value.RecordOf("up", value.Bool(false))

func (c *Config) client(n *explore.Node) value.Value {
	if !n.Up() {
		return down
	}
	m := nodeOf(n)
	return value.RecordOf("up", value.Bool(true),
		"until", value.Number(c.units(m.lease.Until)), "tick", value.Number(m.lease.Tick), "since", value.Number(c.units(m.lease.Since)),
		"token", value.Number(m.token), "gets", value.Number(m.gets), "busy", value.Bool(m.busy), "wrote", value.Bool(m.wrote), "over", value.Bool(m.over))
}

// table returns the time, the last number, the tick in which each session was
// renewed, or 0 if it has ended, and the queue with its holder first.
func (c *Config) table(t *lock.Table) value.Value {
	s := t.State()
	renewed := slices.Repeat([]value.Value{value.Number(0)}, len(c.Gets))
	for _, one := range s.Sessions {
		renewed[one.ID-1] = value.Number(one.Renewed)
	}
	var queue []value.Value
	for _, p := range t.Queue(file) {
		queue = append(queue, value.RecordOf("client", value.Number(p.Session), "token", value.Number(p.Grant.Token)))
	}
	return value.RecordOf("tick", value.Number(s.Tick), "last", value.Number(s.Last), "renewed", value.Tuple(renewed...), "queue", value.Tuple(queue...))
}

// channels returns the messages on their way from each node.
func (c *Config) channels(inbox explore.Inbox) value.Value {
	from := make([][]value.Value, len(c.Gets))
	for i := range inbox.Len() {
		e := inbox.At(i)
		from[e.From-1] = append(from[e.From-1], c.message(e))
	}
	return specmap.Tuple(from, func(messages []value.Value) value.Value { return value.Tuple(messages...) })
}

func (c *Config) message(e explore.Envelope) value.Value {
	switch m := e.Message.(type) {
	case Ask:
		kind := "get"
		if _, releases := m.Command.Op.(lock.Release); releases {
			kind = "release"
		}
		return value.RecordOf("type", value.String(kind), "at", value.Number(c.units(m.At)), "seen", value.Number(m.Command.Seen))
	case Told:
		a := m.Answer
		return value.RecordOf("type", value.String("told"), "at", value.Number(c.units(m.At)), "outcome", value.String(a.Outcome.String()),
			"tick", value.Number(a.Tick), "token", value.Number(a.Grant.Token))
	}
	return value.RecordOf("type", value.String("write"), "token", value.Number(e.Message.(Write).Token))
}
