// Package sat is a small incremental CDCL solver that justifies each clause
// that it learns, so that a caller need not trust it. It is deterministic.
package sat

import "slices"

// A Lit is a variable, numbered from 1, or its negation -v.
type Lit int32

// Var returns the variable of l.
func (l Lit) Var() Lit { return max(l, -l) }

func (l Lit) index() int { return int(l<<1 ^ l>>31) }

// A Clause is a disjunction. A learned clause has Hints: the indexes of earlier
// clauses that refute its negation by unit propagation, in that order.
type Clause struct {
	Lits  []Lit
	Hints []int32
}

type variable struct {
	phase, seen      bool
	level            int32
	reason           int32 // the clause that implied it; a unit clause at level 0
	stamp            int   // position in the decision queue; the highest is first
	earlier, further Lit   // neighbors in the queue, toward its front and back
}

type watch struct {
	clause  int32
	blocker Lit
}

// A Solver holds a growing set of clauses. The zero value is empty.
type Solver struct {
	Clauses []Clause // added and learned; after a refutation, the last is empty
	Work    int      // clauses visited and variables assigned so far

	vars    []variable // vars[0] closes the decision queue to a ring
	holds   []bool     // by Lit.index
	watches [][]watch  // by Lit.index
	trail   []Lit
	levels  []int // where each decision level starts on the trail
	head    int   // the trail before head is propagated
	next    Lit   // the variables before next in the queue are assigned
	clock   int
	refuted bool
}

// Holds reports whether l is true in the model that Solve just found.
func (s *Solver) Holds(l Lit) bool { return s.holds[l.index()] }

// Reset discards the model. The next Solve first tries false for the variables
// that forget accepts, and its last value for any other.
func (s *Solver) Reset(forget func(Lit) bool) {
	s.backtrack(0)
	for v := 1; v < len(s.vars); v++ {
		s.vars[v].phase = s.vars[v].phase && !forget(Lit(v))
	}
}

// Grow declares the variables up to last.
func (s *Solver) Grow(last Lit) {
	for v := Lit(len(s.vars)); v <= last; v++ {
		s.vars = append(s.vars, variable{stamp: -int(v)})
		s.holds = append(s.holds, false, false)
		s.watches = append(s.watches, nil, nil)
		s.link(v, s.vars[0].earlier)
		s.next = s.vars[0].further
	}
}

// link inserts v into the decision queue behind at.
func (s *Solver) link(v, at Lit) {
	after := s.vars[at].further
	s.vars[v].earlier, s.vars[v].further = at, after
	s.vars[at].further, s.vars[after].earlier = v, v
}

// Add adds a copy of a clause over declared variables, and returns its index in
// Clauses, or -1 if the solver is already refuted.
func (s *Solver) Add(clause []Lit) int32 {
	if s.refuted {
		return -1
	}
	s.backtrack(0)
	lits, open := make([]Lit, 0, len(clause)), 0
	for _, l := range clause {
		if !slices.Contains(lits, l) {
			if lits = append(lits, l); !s.Holds(-l) {
				lits[open], lits[len(lits)-1] = l, lits[open]
				open++
			}
		}
	}
	c := s.store(lits, nil)
	if open == 0 {
		s.refute(c)
	} else if open == 1 && !s.Holds(lits[0]) {
		s.assign(lits[0], c)
	}
	return c
}

func (s *Solver) store(lits []Lit, hints []int32) int32 {
	c := int32(len(s.Clauses))
	s.Clauses = append(s.Clauses, Clause{lits, hints})
	for i := 0; i < 2 && len(lits) > 1; i++ {
		s.watches[lits[i].index()] = append(s.watches[lits[i].index()], watch{c, lits[1-i]})
	}
	return c
}

// shorten learns rest, which is clause c without its literals that are false at
// level 0.
func (s *Solver) shorten(c int32, rest ...Lit) int32 {
	var hints []int32
	for _, l := range s.Clauses[c].Lits {
		if s.Holds(-l) {
			hints = append(hints, s.vars[l.Var()].reason)
		}
	}
	return s.store(rest, append(hints, c))
}

func (s *Solver) refute(conflict int32) {
	s.shorten(conflict)
	s.refuted = true
}

func (s *Solver) assign(l Lit, reason int32) {
	if len(s.levels) == 0 && len(s.Clauses[reason].Lits) > 1 {
		reason = s.shorten(reason, l)
	}
	v := &s.vars[l.Var()]
	v.phase, v.level, v.reason = l > 0, int32(len(s.levels)), reason
	s.holds[l.index()] = true
	s.trail = append(s.trail, l)
}

func (s *Solver) backtrack(level int) {
	if level < len(s.levels) {
		s.head = s.levels[level]
		for _, l := range s.trail[s.head:] {
			s.holds[l.index()] = false
			if s.next == 0 || s.vars[l.Var()].stamp > s.vars[s.next].stamp {
				s.next = l.Var()
			}
		}
		s.trail, s.levels = s.trail[:s.head], s.levels[:level]
	}
}

// propagate returns a clause that is false, or -1.
func (s *Solver) propagate() int32 {
	for ; s.head < len(s.trail); s.head++ {
		l := -s.trail[s.head]
		all := s.watches[l.index()]
		kept := all[:0]
		s.Work += 1 + len(all)
		for i, w := range all {
			if s.Holds(w.blocker) {
				kept = append(kept, w)
				continue
			}
			lits := s.Clauses[w.clause].Lits
			lits[0], lits[1] = lits[0]^lits[1]^l, l
			w.blocker = lits[0]
			k := 2
			for k < len(lits) && s.Holds(-lits[k]) {
				k++
			}
			if k < len(lits) && !s.Holds(lits[0]) {
				lits[1], lits[k] = lits[k], l
				s.watches[lits[1].index()] = append(s.watches[lits[1].index()], w)
				continue
			}
			if kept = append(kept, w); s.Holds(-lits[0]) {
				s.watches[l.index()] = append(kept, all[i+1:]...)
				return w.clause
			} else if !s.Holds(lits[0]) {
				s.assign(lits[0], w.clause)
			}
		}
		s.watches[l.index()] = kept
	}
	return -1
}

// learn derives the first-UIP clause of a conflict, backjumps, and moves the
// variables involved to the front of the decision queue.
func (s *Solver) learn(conflict int32) {
	lits, level, open := []Lit{0}, int32(0), 0
	var seen []Lit
	var units []int32
	chain := []int32{conflict}
	for i := len(s.trail) - 1; ; i-- {
		for _, l := range s.Clauses[chain[len(chain)-1]].Lits {
			v := &s.vars[l.Var()]
			if v.seen {
				continue
			}
			v.seen, seen = true, append(seen, l.Var())
			if v.level == 0 {
				units = append(units, v.reason)
			} else if int(v.level) == len(s.levels) {
				open++
			} else if lits = append(lits, l); v.level > level {
				level, lits[1], lits[len(lits)-1] = v.level, l, lits[1]
			}
		}
		for !s.vars[s.trail[i].Var()].seen {
			i--
		}
		if open--; open == 0 {
			lits[0] = -s.trail[i]
			break
		}
		chain = append(chain, s.vars[s.trail[i].Var()].reason)
	}
	slices.SortFunc(seen, func(a, b Lit) int { return s.vars[a].stamp - s.vars[b].stamp })
	for _, x := range seen {
		v := &s.vars[x]
		s.vars[v.earlier].further, s.vars[v.further].earlier = v.further, v.earlier
		s.link(x, 0)
		s.clock++
		v.seen, v.stamp, s.next = false, s.clock, x
	}
	s.backtrack(int(level))
	slices.Reverse(chain)
	s.assign(lits[0], s.store(lits, append(units, chain...)))
}

// Solve searches until it has a model or a refutation, or until Work exceeds
// limit, in which case both results are false.
func (s *Solver) Solve(limit int) (model, refuted bool) {
	for conflicts := 0; !s.refuted && s.Work <= limit; {
		if c := s.propagate(); c >= 0 && len(s.levels) == 0 {
			s.refute(c)
		} else if c >= 0 {
			s.learn(c)
			if conflicts++; conflicts%100 == 0 {
				s.backtrack(0)
			}
		} else {
			for s.next != 0 && (s.Holds(s.next) || s.Holds(-s.next)) {
				s.next = s.vars[s.next].further
			}
			l := s.next
			if l == 0 {
				return true, false
			} else if !s.vars[l].phase {
				l = -l
			}
			s.levels = append(s.levels, len(s.trail))
			s.assign(l, -1)
		}
	}
	return false, s.refuted
}

// Core reports, for each of Clauses, whether the refutation depends on it.
func (s *Solver) Core() []bool {
	used := make([]bool, len(s.Clauses))
	used[len(used)-1] = true
	for c, clause := range slices.Backward(s.Clauses) {
		for i := 0; used[c] && i < len(clause.Hints); i++ {
			used[clause.Hints[i]] = true
		}
	}
	return used
}
