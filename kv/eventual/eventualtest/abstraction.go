package eventualtest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// abstraction returns the refinement map to spec/eventual/Eventual.tla. It leaves
// out timers, which follow from the ring and the requests, and the times of
// siblings, which follow from their values.
func abstraction(c *Config) *explore.Abstraction {
	a := &mapping{config: c, keys: c.keys()}
	a.invert()
	return specmap.New("Eventual", "up disk unsynced requests moves messages", "status found earlier crashes", a.node, ghost)
}

type mapping struct {
	config *Config
	keys   int
	// live and seen have what each hash stands for.
	live, seen map[eventual.Hash]value.Value
}

func ghost(of explore.Ghost, crashes int) value.Value {
	var statuses, found, earlier []value.Value
	clients := of.(*Ghost).clients
	for _, c := range clients {
		var before []int
		for k := 1; k <= len(clients); k++ {
			if c.earlier.has(k) {
				before = append(before, k)
			}
		}
		statuses, found, earlier = append(statuses, value.String(string(c.status))), append(found, entry(c.found)), append(earlier, value.Numbers(before))
	}
	return value.Tuple(value.Tuple(statuses...), value.Tuple(found...), value.Tuple(earlier...), value.Number(crashes))
}

func (a *mapping) node(n *explore.Node, inbox explore.Inbox) value.Value {
	var requests []value.Value
	var move eventual.Move
	if n.Up() {
		move = nodeOf(n).Move(0)
		for _, r := range nodeOf(n).Requests() {
			requests = append(requests, value.RecordOf(
				"id", value.Number(r.ID), "phase", value.String(r.Phase.String()), "key", key(r.Entry.Key), "entry", entry(r.Entry),
				"asked", value.Numbers(r.Asked), "heard", value.Numbers(r.Heard), "have", value.Numbers(r.Have)))
		}
	}
	moved := value.RecordOf("told", value.Numbers(move.Told), "handed", value.Numbers(move.Handed), "sources", value.Numbers(move.Sources),
		"survivors", value.Numbers(move.Survivors), "salvaged", value.Numbers(move.Salvaged))
	return value.Tuple(value.Bool(n.Up()), a.data(storageOf(n)), a.unsynced(n), value.Set(requests...), moved, specmap.Inbox(inbox, a.message))
}

func (a *mapping) data(s *eventual.Storage) value.Value {
	return value.RecordOf(
		"version", value.Number(s.Ring().Version), "waiting", value.Bool(s.Waiting(0)), "count", value.Number(s.Count(0)),
		"covered", dots(s.Covered(0)), "entries", a.entries(eventual.Range{}, s.Entries(0)))
}

// unsynced returns the data after each record in flight, with the effects that
// wait for it.
func (a *mapping) unsynced(n *explore.Node) value.Value {
	var batches []value.Value
	after := n.Durable.Clone()
	for _, b := range n.Unsynced {
		for _, r := range b.Records {
			if err := after.Add(r); err != nil {
				panic(err) // the step that has written it breaks the contract
			}
		}
		var replies []value.Value
		for _, r := range b.Replies {
			answer, outcome := r.Result.(eventual.Answer), done
			if answer.Failed {
				outcome = failed
			}
			replies = append(replies, value.RecordOf("id", value.Number(r.ID), "status", value.String(string(outcome)), "entry", entry(answer.Entry)))
		}
		batches = append(batches, value.RecordOf("data", a.data(after.(*eventual.Storage)), "sends", specmap.Sends(n.ID, b.Sends, a.message), "replies", value.Set(replies...)))
	}
	return value.Tuple(batches...)
}

func (a *mapping) message(e explore.Envelope) value.Value {
	packet := e.Message.(eventual.Packet)
	var fields []any
	switch m := packet.Messages[0].(type) {
	case eventual.Put:
		fields = []any{"id", value.Number(m.Request), "key", key(m.Entry.Key), "entry", entry(m.Entry)}
	case eventual.Ack:
		fields = []any{"id", value.Number(m.Request)}
	case eventual.Get:
		fields = []any{"id", value.Number(m.Request), "key", key(m.Key)}
	case eventual.Got:
		fields = []any{"id", value.Number(m.Request), "key", key(m.Entry.Key), "entry", entry(m.Entry)}
	case eventual.Root:
		fields = []any{"covered", dots(m.Covered), "live", lookUp(a.live, m.Live)}
	case eventual.Pull:
		fields = []any{"sweep", a.sweep(m.Sweep), "range", keyRange(m.Range), "first", value.Number(m.First)}
	case eventual.Sums:
		var sums []value.Pair
		for i, sum := range m.Children {
			if k := eventual.Fanout - len(m.Children) + i + 1; k <= a.keys {
				sums = append(sums, value.Pair{Key: value.Number(k), Value: a.sum(sum)})
			}
		}
		fields = []any{"sweep", a.sweep(m.Sweep), "sums", value.Function(sums...)}
	case eventual.Page:
		fields = []any{"sweep", a.sweep(m.Sweep), "range", keyRange(m.Range), "covered", dots(m.Covered), "entries", a.entries(m.Range, m.Entries)}
	case eventual.Done:
		fields = []any{"sweep", a.sweep(m.Sweep)}
	}
	body := value.RecordOf(append(fields, "type", value.String(typeOf(packet.Messages[0])))...)
	return value.RecordOf("from", value.Number(e.From), "to", value.Number(e.To), "version", value.Number(packet.Epoch.Version), "body", body)
}

func (a *mapping) sweep(s eventual.Sweep) value.Value {
	purpose := s.Purpose.String()
	if s.Salvages() {
		purpose, s.Start = "salvage", eventual.Sum{}
	}
	return value.RecordOf("purpose", value.String(purpose), "promise", dots(s.Promise), "start", a.sum(s.Start))
}

// entries returns a function from the keys of a range to their entries.
func (a *mapping) entries(r eventual.Range, stored []eventual.Entry) value.Value {
	var pairs []value.Pair
	for _, name := range keyNames[:a.keys] {
		var e eventual.Entry
		if i := slices.IndexFunc(stored, func(e eventual.Entry) bool { return e.Key == name }); i >= 0 {
			e = stored[i]
		}
		if r.Has(name) {
			pairs = append(pairs, value.Pair{Key: key(name), Value: entry(e)})
		}
	}
	return value.Function(pairs...)
}

func (a *mapping) sum(s eventual.Sum) value.Value {
	return value.RecordOf("live", lookUp(a.live, s.Live), "seen", lookUp(a.seen, s.Seen))
}

func lookUp(table map[eventual.Hash]value.Value, h eventual.Hash) value.Value {
	if v, is := table[h]; is {
		return v
	}
	return value.String(fmt.Sprintf("the unknown hash %v", h))
}

// invert hashes all that the writes of the model can leave in a tree.
func (a *mapping) invert() {
	subsets, counts := [][]clock.Dot{nil}, map[machine.NodeID]uint64{}
	for _, op := range a.config.Ops {
		if op.Kind == Put {
			counts[op.Node]++
			for _, without := range subsets {
				subsets = append(subsets, append(slices.Clone(without), dot(op.Node, counts[op.Node])))
			}
		}
	}
	a.live, a.seen = map[eventual.Hash]value.Value{}, map[eventual.Hash]value.Value{}
	for _, subset := range subsets {
		var e eventual.Entry
		for _, d := range subset {
			e.Siblings = append(e.Siblings, eventual.Sibling{Dot: d})
		}
		a.live[eventual.SumOf(e).Live] = dots(eventual.DotsOf(subset...))
	}
	var choose func(chosen []eventual.Entry, pairs []value.Value)
	choose = func(chosen []eventual.Entry, pairs []value.Value) {
		if len(chosen) == a.keys {
			a.seen[eventual.SumOf(chosen...).Seen] = value.Set(pairs...)
			return
		}
		for _, subset := range subsets {
			name, more := keyNames[len(chosen)], slices.Clone(pairs)
			for _, d := range subset {
				more = append(more, value.Tuple(key(name), dotValue(d)))
			}
			choose(append(slices.Clone(chosen), eventual.Entry{Key: name, Seen: eventual.DotsOf(subset...)}), more)
		}
	}
	choose(nil, nil)
}

func dot(node machine.NodeID, count uint64) clock.Dot {
	return clock.Dot{Node: uint64(node), Count: count}
}

func dotValue(d clock.Dot) value.Value {
	return value.Tuple(value.Number(d.Node), value.Number(d.Count))
}

func dots(d eventual.Dots) value.Value {
	var all []value.Value
	for one := range d.All() {
		all = append(all, dotValue(one))
	}
	return value.Set(all...)
}

func entry(e eventual.Entry) value.Value {
	live := specmap.Set(e.Siblings, func(s eventual.Sibling) value.Value {
		return value.RecordOf("dot", dotValue(s.Dot), "value", value.Number(writer(s)))
	})
	return value.RecordOf("live", live, "seen", dots(e.Seen))
}

func key(name string) value.Value { return value.Number(slices.Index(keyNames[:], name) + 1) }

// keyRange returns 0 for the whole partition, and else the key of a child.
func keyRange(r eventual.Range) value.Value { return value.Number(uint64(r.Depth) + r.Prefix) }
