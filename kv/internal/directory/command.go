package directory

import (
	"slices"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// MaxShards is the number of shards, in any phase, at which Begin is refused.
const MaxShards = 1 << 16

// Command changes a Directory.
type Command interface {
	// AppendTo appends the binary encoding, which begins with Tag.
	AppendTo(b []byte) []byte
	// apply changes a shallow copy, and reports whether the command is valid.
	apply(d *Directory) bool
}

// The commands. Each may be repeated or arrive late.
type (
	// Found ends the static life of a store. All other commands need it.
	Found struct {
		Splits shard.Splits
		Factor int
	}
	// SetFactor sets Directory.Factor.
	SetFactor struct{ Factor int }
	// SetLeaving sets Directory.Leaving.
	SetLeaving struct{ Nodes []machine.NodeID }
	// Begin begins a handoff from adjacent shards, none of which is in another.
	// Splits divide their keys among the targets, whose nodes are To.
	Begin struct {
		From   []int
		Splits shard.Splits
		To     [][]machine.NodeID
	}
	// Copied says that the targets have all keys of a source that is frozen for
	// the handoff. The last source's Copied commits the handoff.
	Copied struct{ Handoff, Shard int }
	// CopiedWithOutbox is a Copied that also records the source's outbox.
	CopiedWithOutbox struct {
		Handoff int
		Outbox  Outbox
	}
	// Abort ends a handoff that has not committed. Its targets are gone.
	Abort struct{ Handoff int }
	// Forget makes a retired shard gone. Its decisions must have reached their branches.
	Forget struct{ Shard int }
)

// Apply returns the directory after a command, or d and false if it is refused.
func (d *Directory) Apply(c Command) (*Directory, bool) {
	next := *d
	if _, founds := c.(Found); founds != (d.Version == 0) || !c.apply(&next) {
		return d, false
	}
	next.Version++
	return &next, true
}

func (c Found) apply(d *Directory) bool {
	*d = *Static(c.Splits)
	return c.Splits.Check() == nil && SetFactor{c.Factor}.apply(d)
}

func (c SetFactor) apply(d *Directory) bool {
	d.Factor = c.Factor
	return c.Factor > 0
}

func (c SetLeaving) apply(d *Directory) bool {
	d.Leaving = c.Nodes
	return ascend(c.Nodes)
}

// ascend reports whether nodes is a sorted set of node IDs.
func ascend(nodes []machine.NodeID) bool {
	last := machine.NodeID(0)
	for _, id := range nodes {
		if id <= last {
			return false
		}
		last = id
	}
	return true
}

// span returns the keys of serving shards, and reports whether they are adjacent.
func (d *Directory) span(numbers []int) (kv.Span, bool) {
	if len(numbers) == 0 {
		return kv.Span{}, false
	}
	at := index(d.Serving, numbers[0])
	end := at + len(numbers)
	if at < 0 || end > len(d.Serving) || !slices.EqualFunc(d.Serving[at:end], numbers, func(s Shard, n int) bool { return s.Number == n }) {
		return kv.Span{}, false
	}
	return kv.Span{Key: d.Serving[at].Span.Key, End: d.Serving[end-1].Span.End}, true
}

func (c Begin) apply(d *Directory) bool {
	span, adjacent := d.span(c.From)
	busy := slices.ContainsFunc(c.From, func(n int) bool { return d.HandoffOf(n) != nil })
	full := len(d.Shards())+len(c.To) > MaxShards || d.Next+len(c.To) >= shard.MaxNumber
	if !adjacent || busy || full || c.Splits.Check() != nil || len(c.To) != c.Splits.Shards() {
		return false
	}
	h := Handoff{Waiting: c.From}
	for i, nodes := range c.To {
		to := Shard{Number: d.Next + i, Span: c.Splits.Span(i), Nodes: nodes, From: c.From}
		var ok bool
		to.Span, ok = to.Overlap(span)
		leaves := slices.ContainsFunc(nodes, func(id machine.NodeID) bool { return slices.Contains(d.Leaving, id) })
		if !ok || len(nodes) == 0 || !ascend(nodes) || leaves {
			return false
		}
		h.To = append(h.To, to)
	}
	d.Handoffs, d.Next = append(slices.Clip(d.Handoffs), h), d.Next+len(h.To)
	return true
}

func (d *Directory) findHandoff(id int) int {
	return slices.IndexFunc(d.Handoffs, func(h Handoff) bool { return h.ID() == id })
}

// without returns a copy of a list without one element.
func without[T any](list []T, at int) []T { return slices.Concat(list[:at], list[at+1:]) }

func (c Copied) apply(d *Directory) bool {
	at := d.findHandoff(c.Handoff)
	if at < 0 || !slices.Contains(d.Handoffs[at].Waiting, c.Shard) {
		return false
	}
	h := d.Handoffs[at]
	if h.Waiting = without(h.Waiting, slices.Index(h.Waiting, c.Shard)); len(h.Waiting) > 0 {
		d.Handoffs = slices.Clone(d.Handoffs)
		d.Handoffs[at] = h
		return true
	}
	first := index(d.Serving, h.From()[0])
	end := first + len(h.From())
	d.Handoffs, d.Retired = without(d.Handoffs, at), slices.Concat(d.Retired, d.Serving[first:end])
	d.Serving = slices.Concat(d.Serving[:first], h.To, d.Serving[end:])
	return true
}

func (c CopiedWithOutbox) apply(d *Directory) bool {
	d.Outboxes = append(slices.Clip(d.Outboxes), c.Outbox)
	return Copied{c.Handoff, c.Outbox.Shard}.apply(d)
}

func (d *Directory) dropOutboxes(shards ...int) {
	d.Outboxes = slices.DeleteFunc(slices.Clone(d.Outboxes), func(o Outbox) bool { return slices.Contains(shards, o.Shard) })
}

func (c Abort) apply(d *Directory) bool {
	at := d.findHandoff(c.Handoff)
	if at >= 0 {
		d.dropOutboxes(d.Handoffs[at].From()...)
		d.Handoffs = without(d.Handoffs, at)
	}
	return at >= 0
}

func (c Forget) apply(d *Directory) bool {
	at := index(d.Retired, c.Shard)
	if at >= 0 {
		d.Retired = without(d.Retired, at)
		d.dropOutboxes(c.Shard)
	}
	return at >= 0
}
