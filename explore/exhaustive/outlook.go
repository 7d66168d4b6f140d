package exhaustive

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// core is a node state without the messages that wait for its disk, with what
// the steps found so far say about its future.
type core struct {
	id   uint32
	node *explore.Node
	key  []byte
	hash uint64
	// effects has a hash of what each envelope does in this state and of what
	// properties read of it, 0 for nothing.
	effects []uint64
	// classes partitions the envelopes. Those of a class have the same effect in
	// this state and in each later one. Class 0 is dead: it has no effect.
	// Classes are numbered in the order of their first envelopes.
	classes []uint32
	// rank grows with every step, except with a crash and within a cycle.
	rank int
}

// outlook has the cores of one place.
type outlook struct {
	*place
	sys   *explore.System
	cores dictionary[*core]
	of    map[*node]*core
}

func (o *outlook) core(n *node) *core {
	if o.of[n] == nil {
		bare := *n.node
		bare.Unsynced = slices.Clone(bare.Unsynced)
		for i := range bare.Unsynced {
			bare.Unsynced[i].Sends = nil
		}
		key := bare.AppendTo(nil)
		added := &core{id: uint32(len(o.cores.values)), node: &bare, key: key, hash: hash(append([]byte{byte(o.at)}, key...))}
		id := o.cores.number(string(key), added)
		o.of[n] = o.cores.values[id]
	}
	return o.of[n]
}

// class returns the class of an envelope. One that was found after the last
// survey has a class of its own.
func (c *core) class(envelope uint32) uint32 {
	if int(envelope) < len(c.classes) {
		return c.classes[envelope]
	}
	return envelope + 1
}

// effect returns a hash of what an envelope does, 0 for nothing.
func (c *core) effect(sys *explore.System, e explore.Envelope) uint64 {
	event := explore.Event{Kind: explore.Deliver, Node: e.To, Envelope: e}
	if !c.node.Up() || !sys.Allows(c.node, event) {
		return 0
	}
	step := c.node.Step(sys.Protocol, event)
	switch {
	case step == nil:
		return 0
	case step.Err != nil:
		return 1
	case len(step.Sends)+len(step.Replies)+len(step.Applies) == 0 && bytes.Equal(step.After.AppendTo(nil), c.key):
		return 0
	}
	// The effects that leave at once are encoded as one more batch.
	after, out := *step.After, explore.Batch{Replies: step.Replies, Applies: step.Applies}
	for _, e := range step.Sends {
		out.Sends = append(out.Sends, machine.Send{To: e.To, Message: e.Message})
	}
	after.Unsynced = append(slices.Clip(after.Unsynced), out)
	return nonzero(hash(after.AppendTo(nil)))
}

// rank orders the cores, and returns the highest rank.
func (o *outlook) rank() (highest int) {
	g := o.graph(false)
	ranks := make([]int, len(g.fps))
	for _, component := range slices.Backward(g.components()) { // earlier states first
		rank := 0
		for _, id := range component {
			rank = max(rank, ranks[id])
		}
		for _, id := range component {
			o.cores.values[id].rank, highest = rank, max(highest, rank)
			for _, e := range g.from(id) {
				ranks[e.to] = max(ranks[e.to], rank+1)
			}
		}
	}
	return highest
}

// classify updates the classes of all cores. It reports whether the steps found
// since the last call have left the earlier classes intact.
func (o *outlook) classify(ctx context.Context) (intact bool) {
	intact = true
	g := o.graph(true)
	for _, component := range g.components() { // later states first
		if ctx.Err() != nil {
			return false
		}
		classes, before := make([]uint32, len(o.envelopes.values)), make([][]uint32, len(component))
		for i, id := range component {
			c := o.cores.values[id]
			before[i], c.classes = c.classes, nil
			for _, e := range o.envelopes.values[len(c.effects):] {
				effect := c.effect(o.sys, e)
				if observe := o.sys.Reducible.Observed; observe != nil {
					if seen := observe(c.node, e); seen != "" {
						effect += hash([]byte(seen))
					}
				}
				c.effects = append(c.effects, effect)
			}
			classes = split(classes, c.effects)
		}
		for _, id := range component {
			for _, e := range g.from(id) {
				if later := o.cores.values[e.to].classes; later != nil {
					classes = split(classes, later)
				}
			}
		}
		for i, id := range component {
			o.cores.values[id].classes = classes
			intact = intact && slices.Equal(before[i], classes[:len(before[i])])
		}
	}
	return intact
}

// split divides the classes whose envelopes differ in by.
func split[T uint32 | uint64](classes []uint32, by []T) []uint32 {
	numbers := map[[2]uint64]uint32{{}: 0}
	next := make([]uint32, len(by))
	for e := range by {
		pair := [2]uint64{uint64(classes[e]), uint64(by[e])}
		if _, known := numbers[pair]; !known {
			numbers[pair] = uint32(len(numbers))
		}
		next[e] = numbers[pair]
	}
	return next
}

// graph returns the cores with the steps found between them.
func (o *outlook) graph(crashes bool) *graph {
	later := map[uint32][]uint32{}
	for _, n := range o.nodes {
		from, steps := o.core(n).id, slices.Clone(n.local)
		for _, memo := range []map[uint32]*step{n.arrivals, n.asks, n.ticks} {
			steps = slices.AppendSeq(steps, maps.Values(memo))
		}
		if crashes {
			steps = append(steps, n.crashes...)
		}
		for _, t := range steps {
			if t != nil && !slices.Contains(later[from], o.core(t.after).id) {
				later[from] = append(later[from], o.core(t.after).id)
			}
		}
	}
	g := &graph{fps: make([]uint64, len(o.cores.values)), first: []uint64{0}}
	for _, c := range o.cores.values {
		for _, to := range later[c.id] {
			g.edges = append(g.edges, transition{to: to})
		}
		g.first = append(g.first, uint64(len(g.edges)))
	}
	return g
}
