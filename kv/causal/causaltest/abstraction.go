package causaltest

import (
	"fmt"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// Abstraction returns the refinement map from global states of so many nodes to
// states of spec/causal/Causal.tla. It leaves out timers, which follow from the
// rest.
func Abstraction(nodes int) *explore.Abstraction {
	m := mapping{nodes}
	return specmap.New("Causal", "up shown disk unsynced queued held offers transfer silent messages", "status token answers made crashes", m.node, m.ghost)
}

type mapping struct{ nodes int }

func (m mapping) node(n *explore.Node, inbox explore.Inbox) value.Value {
	node, shown := &causal.Node{}, &causal.Replica{}
	if n.Up() {
		node, shown = nodeOf(n), nodeOf(n).Shown()
	}
	offers := make([]value.Value, m.nodes)
	for i := range offers {
		offers[i] = m.image(node.Offered(machine.NodeID(i + 1)))
	}
	source, next := node.Fetching()
	return value.Tuple(
		value.Bool(n.Up()), m.replica(shown), m.replica(diskOf(n)),
		specmap.Tuple(n.Unsynced, func(b explore.Batch) value.Value { return m.batch(n.ID, &b) }),
		specmap.Tuple(node.Queued(), value.Number),
		specmap.Tuple(node.Held(), func(h causal.Updates) value.Value { return m.data(h) }),
		value.Tuple(offers...),
		value.RecordOf("source", value.Number(source), "of", m.vector(next.Of), "offset", value.Number(next.Offset)),
		value.Numbers(node.Silent()), specmap.Inbox(inbox, m.envelope))
}

func (m mapping) ghost(ghost explore.Ghost, crashes int) value.Value {
	g := ghost.(*Ghost)
	var answers, made []value.Pair
	for k, f := range g.fates {
		if g.config.Ops[k].Kind == Read && f.status == told {
			answers = append(answers, value.Pair{Key: value.Number(k + 1), Value: specmap.Tuple(f.values, value.Number)})
		}
		if f.dot.Count > 0 {
			made = append(made, value.Pair{Key: value.Number(k + 1), Value: value.RecordOf(
				"node", value.Number(f.dot.Node), "count", value.Number(f.dot.Count), "past", m.vector(f.past))})
		}
	}
	return value.Tuple(
		specmap.Tuple(g.fates, func(f *fate) value.Value { return value.String(string(f.status)) }),
		specmap.Tuple(g.tokens, m.vector), value.Function(answers...), value.Function(made...), value.Number(crashes))
}

func (m mapping) vector(v clock.Vector) value.Value {
	counts := make([]value.Value, m.nodes)
	for i := range counts {
		counts[i] = value.Number(v.Count(uint64(i + 1)))
	}
	return value.Tuple(counts...)
}

func (m mapping) updates(all []*causal.Update) value.Value {
	return specmap.Set(all, func(u *causal.Update) value.Value {
		return value.RecordOf("node", value.Number(u.Dot.Node), "count", value.Number(u.Dot.Count), "rank", value.Number(u.Rank),
			"key", value.Number(number(u.Key)), "value", value.Number(number(u.Value)), "replaces", m.vector(u.Replaces))
	})
}

func (m mapping) image(of clock.Vector, values []*causal.Update) value.Value {
	return value.RecordOf("of", m.vector(of), "values", m.updates(values))
}

func (m mapping) replica(r *causal.Replica) value.Value {
	return value.RecordOf("seen", m.vector(r.Seen()), "values", m.updates(r.Values()), "log", m.updates(r.Log()), "staged", m.image(r.Staged()))
}

// batch returns a batch in flight. At the sizes of models it has one record.
func (m mapping) batch(id machine.NodeID, b *explore.Batch) value.Value {
	clients := specmap.Each(b.Replies, func(r machine.Reply) value.Value { return value.Number(r.ID) })
	return value.RecordOf("record", m.data(b.Records[0]), "sends", specmap.Sends(id, b.Sends, m.envelope), "clients", value.Set(clients...))
}

func (m mapping) envelope(e explore.Envelope) value.Value {
	return value.RecordOf("from", value.Number(e.From), "to", value.Number(e.To), "body", m.data(e.Message))
}

// data returns a message or a record.
func (m mapping) data(d machine.Data) value.Value {
	switch d := d.(type) {
	case causal.Updates:
		return value.RecordOf("type", value.String("updates"), "after", m.vector(d.After), "updates", m.updates(d.List), "more", value.Bool(d.More))
	case causal.Digest:
		return value.RecordOf("type", value.String("digest"), "have", m.vector(d.Have))
	case causal.Fetch:
		return value.RecordOf("type", value.String("fetch"), "of", m.vector(d.Of), "offset", value.Number(d.Offset))
	case causal.Part:
		return value.RecordOf("type", value.String("part"), "of", m.vector(d.Of), "offset", value.Number(d.Offset), "values", m.updates(d.Values), "last", value.Bool(d.Last))
	case causal.Batch:
		return value.RecordOf("type", value.String("batch"), "updates", m.updates(d))
	}
	panic(fmt.Sprintf("causaltest: the specification has no %T", d))
}
