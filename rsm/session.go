package rsm

import (
	"slices"
	"sort"
)

// session is what the replicas remember about one client.
type session struct {
	id uint64
	// active is the time of the log at the last entry of the session.
	active uint64
	// acknowledged is the largest number that the client has acknowledged. The
	// results up to it are freed.
	acknowledged uint64
	// results are the results of the commands that are applied and not freed,
	// in ascending order of their numbers.
	results []result
	// before and after are the sessions that were used before and after this one.
	before, after *session
}

// result is the result of a command.
type result struct {
	seq  uint64
	text string
}

// resultOverhead is the memory that a result takes in addition to its text.
const resultOverhead = 24

func sizeOf(results []result) (bytes uint64) {
	for _, r := range results {
		bytes += uint64(len(r.text)) + resultOverhead
	}
	return bytes
}

// acknowledge frees the results up to seq, and returns their size.
func (s *session) acknowledge(seq uint64) (bytes uint64) {
	if seq <= s.acknowledged {
		return 0
	}
	s.acknowledged = seq
	freed, _ := s.place(seq + 1)
	bytes = sizeOf(s.results[:freed])
	if 4*freed >= len(s.results) { // as after a batch: moving the rest is cheaper than growing again
		s.results = slices.Delete(s.results, 0, freed)
	} else {
		clear(s.results[:freed])
		s.results = s.results[freed:]
	}
	return bytes
}

// place returns where the result of seq is, or would be.
func (s *session) place(seq uint64) (at int, found bool) {
	if n := len(s.results); n == 0 || s.results[n-1].seq < seq { // a new command
		return n, false
	}
	at = sort.Search(len(s.results), func(i int) bool { return s.results[i].seq >= seq })
	return at, at < len(s.results) && s.results[at].seq == seq
}

// queue has all sessions in the order of their last use, the least recently
// used one first.
type queue struct{ first, last *session }

func (q *queue) push(s *session) {
	s.before, s.after = q.last, nil
	if q.last == nil {
		q.first = s
	} else {
		q.last.after = s
	}
	q.last = s
}

func (q *queue) remove(s *session) {
	if s.before == nil {
		q.first = s.after
	} else {
		s.before.after = s.after
	}
	if s.after == nil {
		q.last = s.before
	} else {
		s.after.before = s.before
	}
	s.before, s.after = nil, nil
}
