package shard

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/kv"
)

// Spans is an immutable set of spans. The zero value is empty.
type Spans struct {
	// Single keys are apart from ranges, so that they are found by binary search.
	// Both lists are in order.
	keys, ranges []kv.Span
	// older has further spans. Each level of a large set has more than twice the
	// spans of the one before, so adding a span copies few on average.
	older *Spans
}

// flatSpans is the size from which a level is not copied to add one span.
const flatSpans = 32

// SpansOf returns the set of the spans.
func SpansOf(spans ...kv.Span) Spans { return Spans{}.With(spans...) }

func compareSpans(a, b kv.Span) int {
	return cmp.Or(strings.Compare(a.Key, b.Key), strings.Compare(a.End, b.End))
}

// With returns the set with the given spans added.
func (s Spans) With(spans ...kv.Span) Spans {
	if s.Len() >= flatSpans {
		if spans = slices.DeleteFunc(slices.Clone(spans), s.has); len(spans) > 0 && s.level() >= flatSpans {
			older := s
			s = Spans{older: &older}
		}
	}
	s.keys, s.ranges = merge(s.keys, spans, true), merge(s.ranges, spans, false)
	for s.older != nil && 2*s.level() >= s.older.level() {
		s = s.joined()
	}
	return s
}

// level returns the number of spans in the first level.
func (s Spans) level() int { return len(s.keys) + len(s.ranges) }

// joined returns the set with its first two levels joined.
func (s Spans) joined() Spans {
	return Spans{merge(s.older.keys, s.keys, true), merge(s.older.ranges, s.ranges, false), s.older.older}
}

// merge returns a list with those spans added that are single keys, or are not.
func merge(list, spans []kv.Span, single bool) []kv.Span {
	merged := slices.Clip(list)
	for _, span := range spans {
		if (span.End == "") == single {
			merged = append(merged, span)
		}
	}
	if len(merged) == len(list) {
		return list
	}
	slices.SortFunc(merged, compareSpans)
	return slices.Compact(merged)
}

// Len returns the number of spans.
func (s Spans) Len() int {
	if s.older != nil {
		return s.level() + s.older.Len()
	}
	return s.level()
}

// All yields the single keys in order, then the ranges.
func (s Spans) All() iter.Seq[kv.Span] {
	return func(yield func(kv.Span) bool) {
		flat := s
		for flat.older != nil {
			flat = flat.joined()
		}
		for _, list := range [...][]kv.Span{flat.keys, flat.ranges} {
			for _, span := range list {
				if !yield(span) {
					return
				}
			}
		}
	}
}

func (s Spans) union(other Spans) Spans {
	if s.Len() == 0 {
		return other
	}
	return s.With(slices.Collect(other.All())...)
}

// has reports whether this very span is in the set.
func (s Spans) has(span kv.Span) bool {
	list := s.ranges
	if span.End == "" {
		list = s.keys
	}
	_, found := slices.BinarySearchFunc(list, span, compareSpans)
	return found || s.older != nil && s.older.has(span)
}

// touches reports whether a key of the span is in a span of the set.
func (s Spans) touches(span kv.Span) bool {
	at, _ := slices.BinarySearchFunc(s.keys, kv.Span{Key: span.Key}, compareSpans)
	if at < len(s.keys) && span.Contains(s.keys[at].Key) || s.older != nil && s.older.touches(span) {
		return true
	}
	return slices.ContainsFunc(s.ranges, func(r kv.Span) bool {
		first := max(r.Key, span.Key)
		return r.Contains(first) && span.Contains(first)
	})
}

// overlaps reports whether the sets have a key in common.
func (s Spans) overlaps(other Spans) bool {
	if s.Len() > other.Len() {
		s, other = other, s
	}
	return slices.ContainsFunc(s.keys, other.touches) || slices.ContainsFunc(s.ranges, other.touches) ||
		s.older != nil && s.older.overlaps(other)
}

func (s Spans) String() string {
	var parts []string
	for span := range s.All() {
		parts = append(parts, spanString(span))
	}
	return "{" + strings.Join(parts, " ") + "}"
}

func spanString(s kv.Span) string {
	if s.End == "" {
		return fmt.Sprintf("%q", s.Key)
	}
	return fmt.Sprintf("%q..%q", s.Key, s.End)
}

// Footprint holds a transaction's read and write sets in one shard.
type Footprint struct{ Reads, Writes Spans }

func (f Footprint) union(other Footprint) Footprint {
	return Footprint{f.Reads.union(other.Reads), f.Writes.union(other.Writes)}
}

// conflicts reports whether one of the two writes a key that the other one reads
// or writes.
func (f Footprint) conflicts(other Footprint) bool {
	return f.Writes.overlaps(other.Writes) || f.Writes.overlaps(other.Reads) || f.Reads.overlaps(other.Writes)
}

// add adds all that a transaction may read and write, whichever conditions hold.
func (f *Footprint) add(t *kv.Txn) {
	reads, writes := appendSpans(make([]kv.Span, 0, 4), make([]kv.Span, 0, 4), t)
	f.Reads, f.Writes = f.Reads.With(reads...), f.Writes.With(writes...)
}

func appendSpans(reads, writes []kv.Span, t *kv.Txn) (allReads, allWrites []kv.Span) {
	for i := range t.If {
		reads = append(reads, t.If[i].Span)
	}
	for _, ops := range [...][]kv.Op{t.Then, t.Else} {
		for i := range ops {
			switch o := &ops[i]; o.Kind {
			case kv.KindGet:
				reads = append(reads, o.Span)
			case kv.KindTxn:
				reads, writes = appendSpans(reads, writes, o.Txn)
			default:
				writes = append(writes, o.Span)
			}
		}
	}
	return reads, writes
}
