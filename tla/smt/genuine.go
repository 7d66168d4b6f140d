package smt

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/smt/internal/ground"
)

// A prover's model may be no counterexample: it can have three numbers between 8
// and 10, or lack a subset of Node. So an obligation fails only if its facts are
// also true when the model is completed to the integers and to all subsets.

// Limits of that evaluation. A model that exceeds them counts as no counterexample.
const (
	maxEvaluation = 20_000_000 // values of bound names
	maxMembers    = 8          // of a sort whose subsets a formula ranges over
	maxGap        = 32         // between numbers, up to which all are tried
	maxComputed   = 64         // new numbers of one evaluation
	maxRounds     = 4          // of evaluations that compute new numbers
)

// partial returns the value of a symbol, and whether a model has one for these
// arguments.
type partial func(s *symbol) func(args []datum.Datum) (datum.Datum, bool)

// satisfies reports whether the facts are true in the completion of a model.
//
// A name ranges over the integers near those of the model, and one that is bound
// further inside reaches further out, so that no number is the last. For new
// arguments a relation is false, and a function has its value at the nearest ones.
//
// Arithmetic can tell distant numbers apart, as in \E k \in Nat : k \div 50 = N.
// So an evaluation counts only if it computes with no numbers but the model's.
// Otherwise it is repeated with the new ones.
func satisfies(ctx context.Context, elements map[string][]datum.Datum, meaning partial, facts []definition) bool {
	s, work, tooLarge := &structure{elements: maps.Clone(elements)}, 0, false
	for _, x := range signatureOf(facts).symbols {
		if x.role == literal && x.sort.kind == numbers {
			s.elements[x.sort.sort()] = slices.Clip(s.elements[x.sort.sort()])
			s.add(x.sort, datum.Int(int64(x.number())))
		}
	}
	reach := 1
	for _, d := range facts {
		d.formula.each(func(x *term) { reach = max(reach, 1+x.distance()) })
	}
	s.stop = func() bool { work++; return work > maxEvaluation || work%1024 == 0 && ctx.Err() != nil }
	s.meaning = func(x *symbol) func([]datum.Datum) datum.Datum { return s.completed(x, elements, meaning(x)) }
	s.domain = func(t *valueType, depth int) []datum.Datum {
		switch {
		case t.kind == numbers:
			return around(s.elements[t.sort()], reach*(depth+1))
		case t.kind != setElements:
			return s.elements[t.sort()]
		}
		members := s.elements[t.of.sort()]
		if t.of.kind == numbers && t.name == "" { // as in SUBSET (1..5)
			members = around(members, 0)
		}
		if tooLarge = tooLarge || len(members) > maxMembers; tooLarge {
			return nil
		}
		return datum.Elements(datum.Powerset(datum.Set(slices.Clone(members))))
	}
	for _, s.last = range []bool{false, true} {
		if s.settles(facts) && !tooLarge && work <= maxEvaluation && ctx.Err() == nil {
			return true
		}
	}
	return false
}

// settles reports whether the facts are true in an evaluation that computes no new
// number. The structure gains the numbers of the evaluations before it.
func (s *structure) settles(facts []definition) bool {
	type number struct {
		sort  string
		value int64
	}
	var found map[number]bool
	overflows := false
	note := func(t *valueType, values ...datum.Datum) {
		for i := 0; i < len(values) && t.kind == numbers; i++ {
			n := values[i].Int()
			found[number{t.sort(), n}], overflows = true, overflows || n != int64(int32(n))
		}
	}
	s.computes = func(x *symbol, args []datum.Datum, result datum.Datum) {
		if note(x.sort, result); x.name == sizeOp {
			note(x.args[0].of, datum.Elements(args[0])...)
		} else {
			note(x.sort, args...)
		}
	}
	for range maxRounds {
		found = map[number]bool{}
		if slices.ContainsFunc(facts, func(d definition) bool { return !s.compile(d.formula, nil)().Bool() }) || overflows {
			return false
		}
		for sort, known := range s.elements {
			for _, d := range known {
				if d.IsInt() {
					delete(found, number{sort, d.Int()})
				}
			}
		}
		if len(found) == 0 || len(found) > maxComputed {
			return len(found) == 0
		}
		for n := range found {
			s.elements[n.sort] = append(slices.Clip(s.elements[n.sort]), datum.Int(n.value))
		}
	}
	return false
}

// distance returns how many successors or predecessors a term takes.
func (x *term) distance() int {
	if x.isBuiltin(nextOp) || x.isBuiltin(previousOp) {
		return 1 + x.args[0].distance()
	}
	return 0
}

// around returns the integers within some distance of the given ones, and those
// in small gaps between them.
func around(given []datum.Datum, distance int) (all []datum.Datum) {
	points := []int64{0}
	for _, d := range given {
		points = append(points, d.Int())
	}
	slices.Sort(points)
	next := points[0] - int64(distance)
	for _, p := range points {
		if p-next > maxGap {
			next = p - int64(distance)
		}
		for ; next <= p+int64(distance); next++ {
			all = append(all, datum.Int(next))
		}
	}
	return all
}

// completed extends the meaning of a symbol to all arguments.
func (s *structure) completed(x *symbol, known map[string][]datum.Datum, meaning func([]datum.Datum) (datum.Datum, bool)) func([]datum.Datum) datum.Datum {
	return func(args []datum.Datum) datum.Datum {
		d, ok := meaning(args)
		if !ok && x.sort != nil {
			nearest := slices.Clone(args)
			for i, t := range x.args {
				if candidates := known[t.sort()]; t.kind == numbers && len(candidates) > 0 {
					gap := func(d datum.Datum) int64 { return max(d.Int()-args[i].Int(), args[i].Int()-d.Int()) }
					nearest[i] = slices.MinFunc(candidates, func(a, b datum.Datum) int { return cmp.Compare(gap(a), gap(b)) })
				}
			}
			d, ok = meaning(nearest)
		}
		if !ok {
			return s.any(x.sort)
		}
		return d
	}
}

// isGenuine reports whether a model of the prover in Go is a counterexample, with
// its numbers either as close as possible or apart.
func isGenuine(ctx context.Context, m *ground.Model, facts []definition) bool {
	_, used := withAxioms(facts)
	for _, x := range signatureOf(facts).sorts {
		used.addSorts(x)
	}
	if used.hasSort(boxes) { // nothing completes a model to all sequences
		return false
	}
	for _, gap := range []int64{1, 2} {
		r := &reader{model: m, used: used, values: map[int]datum.Datum{}, structure: structure{elements: map[string][]datum.Datum{}}}
		if r.read(gap) && satisfies(ctx, r.elements, r.meaning, facts) {
			return true
		}
	}
	return false
}

// reader makes values of TLA+ of the elements of a model.
type reader struct {
	structure
	model  *ground.Model
	used   *signature
	values map[int]datum.Datum // by element
}

// read reports whether the numbers fit between the literals.
func (r *reader) read(gap int64) bool {
	for _, x := range r.used.symbols {
		if apply := r.model.Meaning(x.String()); x.role == literal && apply != nil {
			r.values[apply()] = fixedMeaning(x)(nil)
		}
	}
	for _, k := range []kind{elements, enumerations, numbers, setElements} { // sets need their elements
		for _, t := range r.used.sorts {
			if t.kind != k {
				continue
			}
			if k == numbers && !r.place(t, gap) {
				return false
			}
			for _, e := range r.model.Elements(sortName(t)) {
				r.add(t, r.value(t, e))
			}
			if k == elements && r.elements[t.sort()] == nil {
				r.add(t, datum.Model(t.sort()))
			}
		}
	}
	return true
}

func (r *reader) value(t *valueType, e int) datum.Datum {
	d, known := r.values[e]
	switch {
	case known:
	case t.kind == setElements:
		d = datum.EmptySet
		for _, member := range r.model.Elements(sortName(t.of)) {
			if r.holds(t, hasOp, e, member) {
				d = datum.Include(d, r.values[member])
			}
		}
	default:
		d = datum.Model("e" + strconv.Itoa(e))
	}
	r.values[e] = d
	return d
}

// holds applies a built-in relation, which is false if the script lacks it.
func (r *reader) holds(t *valueType, op string, x, y int) bool {
	apply := r.model.Meaning(sortName(t) + "." + op)
	return apply != nil && apply(x, y) == 1
}

// place makes integers of the elements of a sort. Neighbors differ by gap, unless
// one is the successor of the other or the literals leave no choice.
func (r *reader) place(t *valueType, gap int64) bool {
	all := slices.Clone(r.model.Elements(sortName(t)))
	slices.SortStableFunc(all, func(x, y int) int {
		if x != y && r.holds(t, atMostOp, x, y) {
			return -1
		}
		return 1
	})
	known := func(e int) bool { _, ok := r.values[e]; return ok }
	if len(all) > 0 && !slices.ContainsFunc(all, known) {
		r.values[all[0]] = datum.Int(0)
	}
	step := func(i int) int64 {
		if r.holds(t, followsOp, all[i-1], all[i]) {
			return 1
		}
		return gap
	}
	for i := len(all) - 1; i > 0; i-- {
		if known(all[i]) && !known(all[i-1]) && (r.holds(t, followsOp, all[i-1], all[i]) || !slices.ContainsFunc(all[:i], known)) {
			r.values[all[i-1]] = datum.Int(r.values[all[i]].Int() - step(i))
		}
	}
	for i := 1; i < len(all); i++ {
		if !known(all[i]) {
			r.values[all[i]] = datum.Int(r.values[all[i-1]].Int() + step(i))
		} else if r.values[all[i]].Int() <= r.values[all[i-1]].Int() {
			return false
		}
	}
	return true
}

// meaning is the partial meaning of the symbols.
func (r *reader) meaning(x *symbol) func([]datum.Datum) (datum.Datum, bool) {
	apply, indices := r.model.Meaning(x.String()), make([]int, len(x.args))
	var candidates [][]int
	for _, t := range x.args {
		candidates = append(candidates, r.model.Elements(sortName(t)))
	}
	return func(args []datum.Datum) (d datum.Datum, ok bool) {
		for i, arg := range args {
			at := slices.IndexFunc(candidates[i], func(e int) bool { return datum.Identical(r.values[e], arg) })
			if at < 0 {
				return d, false
			}
			indices[i] = candidates[i][at]
		}
		switch {
		case apply == nil:
			return d, false
		case x.sort == nil:
			return datum.Bool(apply(indices...) == 1), true
		}
		return r.values[apply(indices...)], true
	}
}
