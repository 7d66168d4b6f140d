package eventual

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
)

// Sibling is a value with the dot of its write.
type Sibling struct {
	Dot clock.Dot
	// Time orders siblings. It never determines which values are replaced.
	Time  clock.Timestamp
	Value string
}

// compare is the order of siblings, which is the same at every node.
func (s Sibling) compare(o Sibling) int { return cmp.Or(s.Time.Compare(o.Time), s.Dot.Compare(o.Dot)) }

func (s Sibling) String() string {
	if s.Time == (clock.Timestamp{}) {
		return fmt.Sprintf("%v=%q", s.Dot, s.Value)
	}
	return fmt.Sprintf("%v=%q@%d+%d", s.Dot, s.Value, s.Time.Wall, s.Time.Logical)
}

// Entry is the known state of a key. A write that is in Seen but not among the
// siblings was replaced or deleted. An entry without siblings is a tombstone.
// The Siblings slice is never modified in place.
type Entry struct {
	Key string
	// Siblings are sorted by time, then dot.
	Siblings []Sibling
	// Seen holds the known writes, which may include writes to other keys of the
	// partition. Storage omits those that the partition covers.
	Seen Dots
}

// Merge returns the join of two entries for the same key.
func (e Entry) Merge(o Entry) Entry {
	merged := Entry{Key: e.Key, Siblings: e.Siblings, Seen: e.Seen.Union(o.Seen)}
	if e.agrees(o) {
		return merged
	}
	merged.Siblings = nil
	for _, s := range e.Siblings {
		if o.has(s.Dot) || !o.Seen.Has(s.Dot) {
			merged.Siblings = append(merged.Siblings, s)
		}
	}
	for _, s := range o.Siblings {
		if !e.Seen.Has(s.Dot) && !e.has(s.Dot) {
			merged.Siblings = append(merged.Siblings, s)
		}
	}
	slices.SortFunc(merged.Siblings, Sibling.compare)
	return merged
}

func (e Entry) has(dot clock.Dot) bool {
	return slices.ContainsFunc(e.Siblings, func(s Sibling) bool { return s.Dot == dot })
}

// agrees reports whether both entries have the same siblings.
func (e Entry) agrees(o Entry) bool {
	return slices.EqualFunc(e.Siblings, o.Siblings, func(a, b Sibling) bool { return a.Dot == b.Dot })
}

// knowing returns the entry with more writes in Seen.
func (e Entry) knowing(covered Dots) Entry { return Entry{e.Key, e.Siblings, e.Seen.Union(covered)} }

// beyond returns the entry as it is stored in a partition that covers some
// writes.
func (e Entry) beyond(covered Dots) Entry { return Entry{e.Key, e.Siblings, e.Seen.Without(covered)} }

// void reports whether the entry carries no information.
func (e Entry) void() bool { return len(e.Siblings) == 0 && e.Seen.Empty() }

// size is about the number of bytes of the encoding.
func (e Entry) size() int {
	n := len(e.Key) + 8*len(e.Seen.spans)
	for _, s := range e.Siblings {
		n += len(s.Value) + 20
	}
	return n
}

func (e Entry) String() string { return fmt.Sprintf("%q %v seen %v", e.Key, e.Siblings, e.Seen) }

// AppendTo appends the canonical encoding to b.
func (e Entry) AppendTo(b []byte) []byte {
	b = wire.AppendUints(wire.AppendString(b, e.Key), uint64(len(e.Siblings)))
	for _, s := range e.Siblings {
		b = wire.AppendString(appendTime(s.Dot.AppendTo(b), s.Time), s.Value)
	}
	return e.Seen.AppendTo(b)
}
