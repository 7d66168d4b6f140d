package logmodel

import "slices"

// Sequence is an immutable list to which elements are added at little cost.
type Sequence[E any] struct {
	chunks [][]E
	length int
}

const chunkLength = 32

// Len returns the number of elements.
func (s *Sequence[E]) Len() int { return s.length }

// At returns element i, which must not be changed.
func (s *Sequence[E]) At(i int) *E { return &s.chunks[i/chunkLength][i%chunkLength] }

// With returns the list with one more element. Chunks are never changed,
// because other lists may share them.
func (s *Sequence[E]) With(e E) Sequence[E] {
	last := len(s.chunks) - 1
	if s.length%chunkLength == 0 {
		return Sequence[E]{append(s.chunks[:last+1:last+1], []E{e}), s.length + 1}
	}
	grown := slices.Concat(s.chunks[last], []E{e})
	return Sequence[E]{append(s.chunks[:last:last], grown), s.length + 1}
}
