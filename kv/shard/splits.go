package shard

import (
	"fmt"
	"iter"
	"slices"

	"github.com/tenet-go/tenet/kv"
)

// Splits are the shard boundaries, in ascending order. Shard 0 owns the keys
// before the first split, and the last shard owns the keys from the last split
// on.
type Splits []string

// MaxShards is the maximum number of shards that a store can start with.
const MaxShards = 1 << 10

// Check returns an error if the splits are invalid.
func (s Splits) Check() error {
	if s.Shards() > MaxShards {
		return fmt.Errorf("%d shards, expected at most %d", s.Shards(), MaxShards)
	}
	before := kv.Last // which is also the first key
	for i, key := range s {
		if key <= before {
			return fmt.Errorf("split %d is %.100q, expected a key after %.100q", i+1, key, before)
		}
		before = key
	}
	return nil
}

// Shards returns the number of shards.
func (s Splits) Shards() int { return len(s) + 1 }

// Of returns the shard that owns a key.
func (s Splits) Of(key string) int {
	at, found := slices.BinarySearch(s, key)
	if found {
		at++
	}
	return at
}

// Span returns the keys of a shard.
func (s Splits) Span(shard int) kv.Span {
	span := kv.Span{End: kv.Last}
	if shard > 0 {
		span.Key = s[shard-1]
	}
	if shard < len(s) {
		span.End = s[shard]
	}
	return span
}

// Cut yields, in order, each shard that overlaps a span, with its part of the
// span. It yields at least one.
func (s Splits) Cut(span kv.Span) iter.Seq2[int, kv.Span] {
	return func(yield func(int, kv.Span) bool) {
		rest, shard := span, s.Of(span.Key)
		for ; shard < len(s) && rest.Contains(s[shard]); shard++ {
			if !yield(shard, kv.Span{Key: rest.Key, End: s[shard]}) {
				return
			}
			rest.Key = s[shard]
		}
		yield(shard, rest)
	}
}

// Within returns the shard in which a span begins, and reports whether the span
// also ends there.
func (s Splits) Within(span kv.Span) (shard int, whole bool) {
	shard = s.Of(span.Key)
	return shard, shard == len(s) || !span.Contains(s[shard])
}

// Home returns a shard that t touches, and reports whether all keys of t are in
// that shard.
func (s Splits) Home(t *kv.Txn) (shard int, whole bool) {
	var f Footprint
	f.add(t)
	for _, spans := range [...]Spans{f.Reads, f.Writes} {
		for span := range spans.All() {
			return s.Of(span.Key), s.has(s.Of(span.Key), f)
		}
	}
	return 0, true
}

// has reports whether all keys of a footprint are in a shard.
func (s Splits) has(shard int, f Footprint) bool {
	for _, spans := range [...]Spans{f.Reads, f.Writes} {
		for span := range spans.All() {
			if at, whole := s.Within(span); at != shard || !whole {
				return false
			}
		}
	}
	return true
}
