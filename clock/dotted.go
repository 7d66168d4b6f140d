package clock

import (
	"fmt"
	"slices"
)

// Dotted is a dotted version vector, the version of one value (Preguiça et al.,
// "Dotted Version Vectors: Logical Clocks for Optimistic Replication", 2010).
// Dot identifies the write, and Past holds the writes that its writer had seen.
type Dotted struct {
	Dot  Dot
	Past Vector
}

// Compare returns the causal order of d relative to o: d is Before o if the
// writer of o had seen d. It takes time logarithmic in the number of nodes.
func (d Dotted) Compare(o Dotted) Order {
	switch {
	case d.Dot == o.Dot:
		return Equal
	case o.Past.Has(d.Dot):
		return Before
	case d.Past.Has(o.Dot):
		return After
	}
	return Concurrent
}

func (d Dotted) String() string { return fmt.Sprintf("%v after %v", d.Dot, d.Past) }

// AppendTo appends the canonical encoding to b.
func (d Dotted) AppendTo(b []byte) []byte { return d.Past.AppendTo(d.Dot.AppendTo(b)) }

// Siblings holds the values of one key that no later write has replaced.
// Usually there is one. Concurrent writes leave several, which the next reader
// reconciles. The zero value is empty.
type Siblings[V any] struct {
	seen   Vector
	values []Sibling[V] // in the order of their dots
}

// Sibling is a value with the dot of its write.
type Sibling[V any] struct {
	Dot   Dot
	Value V
}

// Values returns the values, sorted by dot. The caller must not modify the
// result.
func (s *Siblings[V]) Values() []Sibling[V] { return s.values }

// Context returns the causal context of the current values. Pass it to Put or
// Delete to replace them.
func (s *Siblings[V]) Context() Vector { return s.seen.Clone() }

// Put writes a value at a node and returns its dot. It replaces the values
// covered by context. Pass the vector that Context returned when the writer
// read the values, or the zero Vector if the writer has read nothing.
func (s *Siblings[V]) Put(node uint64, context Vector, value V) Dot {
	s.Delete(context)
	d := s.seen.Next(node)
	at, _ := slices.BinarySearchFunc(s.values, d, Sibling[V].compare)
	s.values = slices.Insert(s.values, at, Sibling[V]{d, value})
	return d
}

// Delete removes the values covered by context.
func (s *Siblings[V]) Delete(context Vector) {
	s.values = slices.DeleteFunc(s.values, func(v Sibling[V]) bool { return context.Has(v.Dot) })
	s.seen.Merge(context)
}

// Merge merges another replica's values into s. It drops a value that either
// side has seen and since replaced.
func (s *Siblings[V]) Merge(o *Siblings[V]) {
	has := func(all []Sibling[V], d Dot) bool {
		_, found := slices.BinarySearchFunc(all, d, Sibling[V].compare)
		return found
	}
	merged := make([]Sibling[V], 0, len(s.values)+len(o.values))
	for _, v := range s.values {
		if !o.seen.Has(v.Dot) || has(o.values, v.Dot) {
			merged = append(merged, v)
		}
	}
	for _, v := range o.values {
		if !s.seen.Has(v.Dot) {
			merged = append(merged, v)
		}
	}
	slices.SortFunc(merged, func(a, b Sibling[V]) int { return a.compare(b.Dot) })
	s.values = merged
	s.seen.Merge(o.seen)
}

func (v Sibling[V]) compare(d Dot) int { return v.Dot.Compare(d) }
