// Package fifo has a queue that reuses its memory. A slice that grows at the end and
// shrinks at the front is reallocated again and again, even if its length is steady.
package fifo

import "slices"

// Queue has items in the order in which they were added. The zero value is empty. It
// is not safe for concurrent use.
type Queue[T any] struct {
	// The items are buffer[first:]. The elements before them are zero.
	buffer []T
	first  int
}

// Items returns the items, oldest first. The slice is valid until the queue changes.
func (q *Queue[T]) Items() []T { return q.buffer[q.first:] }

// Add adds an item at the end, in amortized constant time.
func (q *Queue[T]) Add(item T) {
	full := len(q.buffer) == cap(q.buffer)
	// Moving the items pays off only if that frees at least half of the buffer.
	if full && q.first >= len(q.Items()) {
		q.buffer = slices.Delete(q.buffer, 0, q.first)
		q.first = 0
	}
	q.buffer = append(q.buffer, item)
}

// Remove removes Items()[i]. For the oldest item, that takes constant time.
func (q *Queue[T]) Remove(i int) {
	if i > 0 {
		q.buffer = slices.Delete(q.buffer, q.first+i, q.first+i+1)
		return
	}
	var zero T
	q.buffer[q.first] = zero // so that the buffer does not keep it in memory
	q.first++
	if q.first == len(q.buffer) {
		// An empty queue begins at the front again, which saves the next move.
		q.buffer = q.buffer[:0]
		q.first = 0
	}
}

// Clone returns an independent copy.
func (q *Queue[T]) Clone() Queue[T] { return Queue[T]{buffer: slices.Clone(q.Items())} }
