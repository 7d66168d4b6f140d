// Package directory is the map of a sharded store: which shard holds which keys,
// on which nodes. It is a pure state machine on the log of the first shard, and
// the commit point of every handoff. See docs/internals/handoff.md.
package directory

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// Directory is immutable. Every fact that a node derives from it is permanent,
// or is checked again by a shard, so a stale copy is safe to use.
type Directory struct {
	// Version counts the changes. It is 0 in a static store.
	Version uint64
	// Factor is the number of replicas that a shard should have.
	Factor int
	// Leaving are the nodes that get no new replicas, in order.
	Leaving []machine.NodeID
	// Serving are the shards that own the keys, in key order and without gaps.
	Serving []Shard
	// Handoffs are those in progress, the oldest first.
	Handoffs []Handoff
	// Retired are former owners that are not yet gone.
	Retired []Shard
	// Next is the number of the next shard. Numbers are never reused.
	Next int
	// Outboxes are those of the sources that have copied their keys, until they
	// resume or are gone. A source that copies only after its freeze records none.
	Outboxes []Outbox
}

// Outbox has the unacknowledged decisions of a frozen shard. Unless the shard
// resumes, it makes no others.
type Outbox struct {
	Shard     int
	Decisions []shard.Request
}

// Shard describes a shard. None of its fields ever changes.
type Shard struct {
	Number int
	Span   kv.Span
	// Nodes hold the replicas, in order. The shards of a static store have none,
	// which stands for all nodes.
	Nodes []machine.NodeID
	// From are the sources of the handoff that created the shard.
	From []int
}

// On reports whether a node holds a replica.
func (s *Shard) On(node machine.NodeID) bool { return s.Nodes == nil || slices.Contains(s.Nodes, node) }

// Handoff replaces adjacent shards by new ones that hold the same keys.
type Handoff struct {
	To []Shard
	// Waiting are the sources that have not yet copied their keys.
	Waiting []int
}

// ID identifies the handoff. Later ones have higher IDs.
func (h *Handoff) ID() int { return h.To[0].Number }

// From returns the sources, in key order.
func (h *Handoff) From() []int { return h.To[0].From }

// Static returns the directory of a store that has no replication factor.
func Static(splits shard.Splits) *Directory {
	d := &Directory{Next: shard.MaxShards}
	for i := range splits.Shards() {
		d.Serving = append(d.Serving, Shard{Number: i, Span: splits.Span(i)})
	}
	return d
}

// Shards returns all shards that are not gone, by number.
func (d *Directory) Shards() []Shard {
	all := slices.Concat(d.Serving, d.Retired)
	for _, h := range d.Handoffs {
		all = append(all, h.To...)
	}
	slices.SortFunc(all, func(a, b Shard) int { return cmp.Compare(a.Number, b.Number) })
	return all
}

func index(shards []Shard, number int) int {
	return slices.IndexFunc(shards, func(s Shard) bool { return s.Number == number })
}

// Serves reports whether a shard owns its keys.
func (d *Directory) Serves(number int) bool { return index(d.Serving, number) >= 0 }

// Gone reports whether a shard has ended for ever, so that its replicas can be
// destroyed and shard.Gone can respond for it.
func (d *Directory) Gone(number int) bool {
	return d.Version > 0 && number < d.Next && !d.Serves(number) && index(d.Retired, number) < 0 &&
		!slices.ContainsFunc(d.Handoffs, func(h Handoff) bool { return index(h.To, number) >= 0 })
}

// HandoffOf returns the handoff that has a shard as a source, or nil.
func (d *Directory) HandoffOf(source int) *Handoff {
	for i := range d.Handoffs {
		if slices.Contains(d.Handoffs[i].From(), source) {
			return &d.Handoffs[i]
		}
	}
	return nil
}

// Successors returns the shards that took over the keys of a shard and are not
// gone, in key order.
func (d *Directory) Successors(number int) []Shard {
	all := slices.DeleteFunc(slices.Concat(d.Serving, d.Retired), func(s Shard) bool { return !slices.Contains(s.From, number) })
	slices.SortFunc(all, func(a, b Shard) int { return cmp.Compare(a.Span.Key, b.Span.Key) })
	return all
}

// Overlap returns the keys that a span has in common with a shard's, and reports
// whether there are any.
func (s *Shard) Overlap(span kv.Span) (kv.Span, bool) {
	first := max(span.Key, s.Span.Key)
	if span.End == "" || !span.Contains(first) || !s.Span.Contains(first) {
		return span, span.End == "" && s.Span.Contains(span.Key)
	}
	if span.Key = first; s.Span.End != kv.Last && span.Contains(s.Span.End) {
		span.End = s.Span.End
	}
	return span, true
}
