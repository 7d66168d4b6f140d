package lemmas

import (
	"cmp"
	"context"
	"math/bits"
	"slices"
)

// language bounds the lemmas that are tried.
type language struct {
	literals int    // in one lemma, without equalities of its variables
	origin   origin // the last one whose atoms are allowed
}

// Limits of the search for one lemma.
const (
	maxVariables  = 7
	maxCandidates = 24
	maxWork       = 30_000_000 // roughly, operations on words
	nearRows      = 64
)

// exclusion is the search for lemmas that exclude one state.
//
// A set of the state's facts, with variables in the place of elements, is the
// cube of a lemma if no known state matches it. A state that does match differs
// from the excluded one in some facts, and each larger set that is to succeed
// needs one of those. So the cubes are hitting sets of such differences, and
// the search branches only on a smallest difference that is not yet hit.
type exclusion struct {
	*inference
	in *instance
	// state has the values of the facts, and usable those that a cube may have.
	state, usable row
	differences   []row
	found         []cube
	work          int
}

func (f *inference) newExclusion(in *instance, state row) *exclusion {
	x := &exclusion{inference: f, in: in, state: state, usable: in.emptyRow()}
	for i, fact := range in.facts {
		a := fact.atom
		// Where \E is a premise, a variable of the lemma does the same.
		if !a.unusable && (a.origin == written || a.origin == closure && f.language.origin == closure && !state.has(i)) {
			x.usable.set(i)
		}
	}
	rows := slices.Concat(in.reached.rows, in.conceded.rows)
	distances := make([]int, len(rows))
	for i, r := range rows {
		for j, word := range r {
			distances[i] += bits.OnesCount64((word ^ state[j]) & x.usable[j])
		}
	}
	order := identity(len(rows))
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(distances[a]-distances[b], a-b) })
	for _, i := range order[:min(len(order), nearRows)] {
		d := in.emptyRow()
		for j, word := range rows[i] {
			d[j] = (word ^ state[j]) & x.usable[j]
		}
		x.differences = append(x.differences, d)
	}
	return x
}

// best returns the simplest lemma that the search finds with at most so many
// literals, or nil.
func (x *exclusion) best(ctx context.Context, literals int) (best *lemma) {
	x.found, x.work = nil, 0
	x.extend(ctx, nil, slices.Clone(x.usable), literals)
	for _, c := range x.found {
		l := x.lemma(c.normal().generalized(func(c cube) bool { return x.match(c) == nil }))
		if !x.rejected[l] && (best == nil || l.cost() < best.cost()) {
			best = l
		}
	}
	return best
}

// extend finds the cubes that add at most so many of the open facts to the chosen.
func (x *exclusion) extend(ctx context.Context, chosen []int, open row, more int) {
	branches, hit := x.branches(chosen, open, more == 1, 0)
	if hit {
		c, elements := x.lift(chosen)
		if len(c.sorts) > maxVariables {
			return
		}
		m := x.match(c)
		if x.work += 20 * len(x.in.facts); m == nil {
			x.found = append(x.found, c)
			return
		}
		x.differences = append(x.differences, x.difference(c, elements, m))
		branches, _ = x.branches(chosen, open, false, len(x.differences)-1)
	}
	if more == 0 {
		return
	}
	open = slices.Clone(open)
	for _, f := range branches {
		if len(x.found) >= maxCandidates || x.work > maxWork || ctx.Err() != nil {
			return
		}
		open[f>>6] &^= 1 << (f & 63)
		x.extend(ctx, append(slices.Clip(chosen), f), open, more-1)
	}
}

// branches returns the open facts of the smallest difference that the chosen
// facts do not hit or, for the last fact, those that all such differences have.
// hit says that there is no such difference, from the first on.
func (x *exclusion) branches(chosen []int, open row, last bool, first int) (facts []int, hit bool) {
	best, least := slices.Clone(open), -1
	for _, d := range x.differences[first:] {
		if x.work += len(chosen); slices.ContainsFunc(chosen, d.has) {
			continue
		}
		x.work += len(d)
		size := 0
		for i := range d {
			if last {
				best[i] &= d[i]
				size += bits.OnesCount64(best[i])
			} else {
				size += bits.OnesCount64(d[i] & open[i])
			}
		}
		if size == 0 {
			return nil, false
		}
		if !last && (least < 0 || size < least) {
			for i := range d {
				best[i] = d[i] & open[i]
			}
		}
		if least < 0 || size < least {
			least = size
		}
	}
	if least < 0 {
		return nil, true
	}
	return best.members(), false
}

// lift returns the cube of some facts, with a variable for each of their
// elements. Variables of one sort are different.
func (x *exclusion) lift(facts []int) (c cube, elements []int) {
	variable := func(s *sort, element int) int {
		for i := range c.sorts {
			if c.sorts[i] == s && elements[i] == element {
				return i
			}
		}
		for i := range c.sorts {
			if c.sorts[i] == s {
				c.literals = append(c.literals, literal{x.equalities[s], []int{i, len(c.sorts)}, false})
			}
		}
		c.sorts, elements = append(c.sorts, s), append(elements, element)
		return len(c.sorts) - 1
	}
	for _, i := range facts {
		f := x.in.facts[i]
		l := literal{atom: f.atom, value: x.state.has(i)}
		for j, param := range f.atom.params {
			l.args = append(l.args, variable(param.sort, f.elements[j]))
		}
		c.literals = append(c.literals, l)
	}
	return c, elements
}

// difference returns the facts of the state that a match does not share, if
// elements are renamed as the match has them.
func (x *exclusion) difference(c cube, elements []int, m *match) row {
	renamings := make([][]int, len(x.in.sizes))
	for s := range renamings {
		renamings[s] = slices.Repeat([]int{-1}, x.in.sizes[s])
	}
	for i, s := range c.sorts {
		renamings[s.id][elements[i]] = m.values[i]
	}
	for s, renaming := range renamings {
		for to := range m.in.sizes[s] {
			if from := slices.Index(renaming, -1); from >= 0 && !slices.Contains(renaming, to) {
				renaming[from] = to
			}
		}
	}
	d, order, renamed := x.in.emptyRow(), identity(maxParams), []int(nil)
	for _, i := range x.usable.members() {
		f := x.in.facts[i]
		renamed = renamed[:0]
		for j, param := range f.atom.params {
			renamed = append(renamed, renamings[param.sort.id][f.elements[j]])
		}
		if slices.Contains(renamed, -1) || m.row.has(m.in.number(f.atom, order, renamed)) != x.state.has(i) {
			d.set(i)
		}
	}
	return d
}
