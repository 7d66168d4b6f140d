package eventual

import (
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
)

// Dots is an immutable set of writes in one partition: a version vector that
// may have gaps. Gaps arise when a fallback node has handed off its earlier
// writes but still holds later ones. The zero Dots is empty.
type Dots struct {
	spans []span // in order, and none touches the next
}

// span is the writes of a node from first to last.
type span struct{ node, first, last uint64 }

// DotsOf returns the set of the given dots.
func DotsOf(all ...clock.Dot) Dots {
	var d Dots
	for _, dot := range all {
		d = d.Union(Dots{[]span{{dot.Node, dot.Count, dot.Count}}})
	}
	return d
}

// Empty reports whether the set is empty.
func (d Dots) Empty() bool { return len(d.spans) == 0 }

// Equal reports whether both sets have the same writes.
func (d Dots) Equal(o Dots) bool { return slices.Equal(d.spans, o.spans) }

// Has reports whether the set contains dot.
func (d Dots) Has(dot clock.Dot) bool {
	return slices.ContainsFunc(d.spans, func(s span) bool {
		return s.node == dot.Node && s.first <= dot.Count && dot.Count <= s.last
	})
}

// All yields the writes in order.
func (d Dots) All() iter.Seq[clock.Dot] {
	return func(yield func(clock.Dot) bool) {
		for _, s := range d.spans {
			for count := s.first; count <= s.last; count++ {
				if !yield(clock.Dot{Node: s.node, Count: count}) {
					return
				}
			}
		}
	}
}

// latest returns the highest count of a node, or 0.
func (d Dots) latest(node uint64) (count uint64) {
	for _, s := range d.spans {
		if s.node == node {
			count = s.last
		}
	}
	return count
}

// within reports whether o has all writes of d.
func (d Dots) within(o Dots) bool {
	outer := o.spans
	for _, s := range d.spans {
		for len(outer) > 0 && (outer[0].node < s.node || outer[0].node == s.node && outer[0].last < s.last) {
			outer = outer[1:]
		}
		if len(outer) == 0 || outer[0].node != s.node || outer[0].first > s.first {
			return false
		}
	}
	return true
}

// Union returns the writes of both sets.
func (d Dots) Union(o Dots) Dots {
	switch {
	case o.within(d):
		return d
	case d.within(o):
		return o
	}
	a, b := d.spans, o.spans
	all := make([]span, 0, max(len(a), len(b)))
	for len(a) > 0 || len(b) > 0 {
		if len(a) == 0 || len(b) > 0 && (b[0].node < a[0].node || b[0].node == a[0].node && b[0].first < a[0].first) {
			a, b = b, a
		}
		if end := len(all) - 1; end >= 0 && all[end].node == a[0].node && a[0].first <= all[end].last+1 {
			all[end].last = max(all[end].last, a[0].last)
		} else {
			all = append(all, a[0])
		}
		a = a[1:]
	}
	return Dots{all}
}

// Without returns the writes of d that are not in o.
func (d Dots) Without(o Dots) Dots {
	var left []span
	cuts := o.spans
	for _, s := range d.spans {
		for len(cuts) > 0 && (cuts[0].node < s.node || cuts[0].node == s.node && cuts[0].last < s.first) {
			cuts = cuts[1:]
		}
		for _, cut := range cuts {
			if cut.node != s.node || cut.first > s.last {
				break
			}
			if cut.first > s.first {
				left = append(left, span{s.node, s.first, cut.first - 1})
			}
			s.first = cut.last + 1
		}
		if s.first <= s.last {
			left = append(left, s)
		}
	}
	return Dots{left}
}

// String returns the writes by node, as in {1:1-5 2:3}.
func (d Dots) String() string {
	words := make([]string, len(d.spans))
	for i, s := range d.spans {
		if words[i] = fmt.Sprintf("%d:%d", s.node, s.first); s.last > s.first {
			words[i] += fmt.Sprintf("-%d", s.last)
		}
	}
	return "{" + strings.Join(words, " ") + "}"
}

// AppendTo appends the canonical encoding to b.
func (d Dots) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(d.spans)))
	for _, s := range d.spans {
		b = wire.AppendUints(b, s.node, s.first, s.last)
	}
	return b
}
