package smt

import (
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// The solver instantiates a clause for the terms that match a trigger, and does
// not match modulo arithmetic: f(offset + i) misses most reads of a slice. So a
// clause is asserted once for each offset, with i replaced by i - offset.

// trigger is a set of applications whose arguments have no variable, or are a
// variable plus its offset.
type trigger struct {
	terms   []*term.Term
	offsets map[*term.Term]*term.Term
	free    uint64
}

// maxCopies bounds how often one clause is asserted.
const maxCopies = 8

func (s *Solver) assertUniversal(unless string, c *term.Term) {
	var copies [][]trigger
	for _, t := range triggers(c) {
		at := slices.IndexFunc(copies, func(others []trigger) bool { return maps.Equal(others[0].offsets, t.offsets) })
		if at >= 0 {
			copies[at] = append(copies[at], t)
		} else if len(copies) < maxCopies {
			copies = append(copies, []trigger{t})
		}
	}
	if len(copies) == 0 && s.options.Quantifiers == Models {
		s.send("(assert (or %s (forall (%s) %s)))", unless, declarations(c.Free), s.print(c))
	}
	for _, same := range copies {
		shift := map[*term.Term]*term.Term{}
		for _, v := range term.Vars(c.Free) {
			shift[v] = term.Sub(v, same[0].offsets[v])
		}
		var patterns string
		for _, t := range same {
			var texts []string
			for _, part := range t.terms {
				texts = append(texts, s.print(term.Substitute(part, shift)))
			}
			patterns += fmt.Sprintf(" :pattern (%s)", strings.Join(texts, " "))
		}
		body := s.print(term.Substitute(c, shift))
		s.send("(assert (or %s (forall (%s) (! %s%s))))", unless, declarations(c.Free), body, patterns)
	}
}

// triggers returns triggers that have all variables of c: single applications if
// there are any, and otherwise one combination for each application.
func triggers(c *term.Term) (found []trigger) {
	parts := applications(c, false)
	if covered(parts) != c.Free {
		parts = applications(c, true)
	}
	if calm := slices.DeleteFunc(slices.Clone(parts), func(t trigger) bool { return t.loops(parts) }); covered(calm) == c.Free {
		parts = calm
	}
	slices.SortStableFunc(parts, func(a, b trigger) int { return bits.OnesCount64(b.free) - bits.OnesCount64(a.free) })
	for _, first := range parts {
		if len(found) > 0 && first.free != c.Free && len(found[0].terms) == 1 {
			break
		}
		t := first
		// Parts with the same offsets come first: they read the same slice.
		for _, alike := range []bool{true, false} {
			for _, part := range parts {
				if !alike || part.terms[0].Func == first.terms[0].Func {
					t = t.with(part)
				}
			}
		}
		slices.SortFunc(t.terms, func(a, b *term.Term) int { return a.ID - b.ID })
		if t.free == c.Free && !slices.ContainsFunc(found, func(o trigger) bool { return slices.Equal(o.terms, t.terms) }) {
			found = append(found, t)
		}
	}
	return found
}

// applications returns the triggers of one term in c. If nested is set, their
// arguments may be such terms too.
func applications(c *term.Term, nested bool) (parts []trigger) {
	c.Walk(func(t *term.Term) bool {
		// A witness has no applications before a clause with it has instances.
		offsets := map[*term.Term]*term.Term{}
		if t.Op == term.OpApply && t.Free != 0 && (nested || !t.Func.Skolem) && matchable(t, nested, offsets) {
			parts = append(parts, trigger{[]*term.Term{t}, offsets, t.Free})
		}
		return t.Free != 0 && t.Op != term.OpForall
	})
	return parts
}

// matchable reports whether an application can be a trigger, and adds its offsets.
func matchable(t *term.Term, nested bool, offsets map[*term.Term]*term.Term) bool {
	for _, a := range t.Args {
		if nested && a.Op == term.OpApply {
			if !matchable(a, nested, offsets) {
				return false
			}
			continue
		}
		for _, v := range term.Vars(a.Free) {
			offset := term.Sub(a, v)
			if offset.Free != 0 || offsets[v] != nil && offsets[v] != offset {
				return false
			}
			offsets[v] = offset
		}
	}
	return true
}

// with adds a part if it has a new variable, and agrees on the others.
func (t trigger) with(part trigger) trigger {
	if part.free&^t.free == 0 {
		return t
	}
	offsets := maps.Clone(t.offsets)
	for v, offset := range part.offsets {
		if offsets[v] != nil && offsets[v] != offset {
			return t
		}
		offsets[v] = offset
	}
	return trigger{slices.Concat(t.terms, part.terms), offsets, t.free | part.free}
}

// loops reports whether an instance for f(i) has f(i + k), which would match again.
func (t trigger) loops(parts []trigger) bool {
	a := t.terms[0]
	return slices.ContainsFunc(parts, func(other trigger) bool {
		b := other.terms[0]
		return a != b && a.Func == b.Func && slices.EqualFunc(a.Args, b.Args, func(x, y *term.Term) bool {
			return x == y || x.Free != 0 && term.Sub(x, y).Constant()
		})
	})
}

func covered(parts []trigger) (free uint64) {
	for _, part := range parts {
		free |= part.free
	}
	return free
}
