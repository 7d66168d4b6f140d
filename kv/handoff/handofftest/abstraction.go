package handofftest

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/tla/value"
	"github.com/tenet-go/tenet/twopc"
)

// abstraction returns the refinement map to spec/handoff/Handoff.tla.
func abstraction() *explore.Abstraction {
	var variables []explore.Variable
	for i, name := range strings.Fields("aborts acked begun copies directory info op sent shard views") {
		variables = append(variables, explore.Variable{Name: name, Of: explore.OfNode, Element: i})
	}
	return &explore.Abstraction{
		Spec: "Handoff", Variables: variables, Join: explore.Join(variables),
		Node:  func(n *explore.Node, _ explore.Inbox) value.Value { return storeOf(n).value() },
		Ghost: func(explore.Ghost, int) value.Value { return value.Tuple() },
	}
}

func (s *store) value() value.Value {
	byShard := func(f func(n int) value.Value) value.Value {
		return specmap.Function(s.numbers, func(n int) (k, v value.Value) { return value.Number(n), f(n) })
	}
	copies := specmap.Each(s.copies, directoryValue)
	return value.Tuple(
		value.Number(s.aborts),
		specmap.Set(s.acked, func(m move) value.Value {
			return specmap.Tuple([]int{m.to, m.from, m.key, m.since, m.revision}, value.Number[int])
		}),
		value.Number(s.begun), value.Set(copies...), copies[len(copies)-1],
		byShard(func(n int) value.Value {
			keys, handoff := s.info(n)
			return value.RecordOf("keys", value.Numbers(keys), "handoff", value.Number(handoff))
		}),
		specmap.Tuple(s.clients, func(c client) value.Value {
			return value.RecordOf("stage", value.String(c.stage), "home", value.Number(c.home), "at", value.Number(c.at),
				"epoch", value.Number(c.epoch), "era", value.Number(c.era))
		}),
		specmap.Set(slices.DeleteFunc(slices.Clone(s.sent), func(m move) bool { return m.action != "Deliver" }), func(m move) value.Value {
			kind, txn, era := m.message()
			return specmap.Kind(kind, "op", value.Number(txn.Number), "era", value.Number(era))
		}),
		byShard(func(n int) value.Value { return s.shards[n].value() }),
		byShard(func(n int) value.Value {
			return specmap.Set(s.views[n], func(r *replica) value.Value { return r.viewValue() })
		}),
	)
}

// message takes a Deliver apart.
func (m move) message() (kind string, txn twopc.Txn, era uint64) {
	c := m.forShard().(shard.Deliver)
	switch m := c.Message.(type) {
	case twopc.Inquiry:
		return "inquiry", m.Txn, c.Era
	case twopc.Ack:
		return "ack", m.Txn, c.Era
	}
	d := c.Message.(twopc.Decision)
	if d.Outcome == twopc.Committed {
		return "commit", d.Txn, c.Era
	}
	return "abort", d.Txn, c.Era
}

// info returns the keys of a shard, and the handoff that made it or 0.
func (s *store) info(n int) (keys []int, handoff int) {
	if n < len(s.founders) {
		return s.keysOf(s.copies[0].Serving[n].Span), 0
	}
	for _, d := range s.copies {
		for _, h := range d.Handoffs {
			if at := n - h.ID(); at >= 0 && at < len(h.To) {
				return s.keysOf(h.To[at].Span), h.ID()
			}
		}
	}
	return nil, 0
}

func (s *store) keysOf(span kv.Span) (keys []int) {
	for k := range s.values {
		if span.Contains(strconv.Itoa(k + 1)) {
			keys = append(keys, k+1)
		}
	}
	return keys
}

func directoryValue(d *directory.Directory) value.Value {
	number := func(s directory.Shard) value.Value { return value.Number(s.Number) }
	handoffs := specmap.Set(d.Handoffs, func(h directory.Handoff) value.Value {
		return value.RecordOf("id", value.Number(h.ID()), "from", value.Numbers(h.From()), "waiting", value.Numbers(h.Waiting))
	})
	return value.RecordOf("serving", specmap.Set(d.Serving, number), "handoffs", handoffs, "retired", specmap.Set(d.Retired, number), "next", value.Number(d.Next))
}

func (r *replica) data() value.Value {
	return specmap.Tuple(r.pairs, func(p kv.Pair) value.Value {
		return value.RecordOf("value", value.Number(number(p.Value)), "revision", value.Number(p.ModRevision))
	})
}

func (r *replica) mapShard() value.Value {
	var eras []uint64
	for revision := max(r.Keys().Compacted(), 2); revision <= r.Keys().Revision() && r.phase != "filling"; revision++ {
		eras = append(eras, r.EraOf(revision))
	}
	return value.RecordOf("phase", value.String(r.phase), "handoff", value.Number(r.handoff), "data", r.data(),
		"revision", value.Number(r.Keys().Revision()), "era", value.Number(r.Era()), "eras", specmap.Tuple(eras, value.Number[uint64]),
		"branches", specmap.Set(r.Branches(), func(b shard.Branch) value.Value { return value.Number(b.Txn.Number) }),
		"decided", specmap.Set(r.Decisions(), func(d shard.Decided) value.Value { return value.Tuple(value.Number(d.Txn.Number), value.Number(d.Era)) }),
		"epoch", value.Number(r.Epoch()))
}

func (r *replica) mapView() value.Value {
	phase, _ := r.Phase()
	content := &replica{State: shard.NewState(), pairs: make([]kv.Pair, len(r.pairs))}
	if r.content != nil {
		content = r
	}
	return value.RecordOf("phase", value.String(phase.String()), "handoff", value.Number(r.handoff), "idle", value.Bool(len(r.Decisions()) == 0),
		"data", content.data(), "revision", value.Number(content.Keys().Revision()), "era", value.Number(r.frozenEra()))
}
