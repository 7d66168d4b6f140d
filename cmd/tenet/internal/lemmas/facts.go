package lemmas

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// A fact is an atom with elements of an instance for its parameters.
type fact struct {
	atom     *atom
	elements []int // places in the sorts of the parameters
}

// layout numbers the facts of an instance.
type layout struct {
	sizes  []int // by sort
	atoms  []*atom
	texts  []string // by atom: a function from its parameters to its value
	firsts []int    // by atom: the number of its first fact
	facts  []fact

	// memo has the values of an atom's facts, by a fingerprint of the atom and of
	// the state variables that it reads. Most of those recur in many states.
	memo     map[uint64][]bool
	memoSize int
	// current has the values of the atoms of the lemma that is being evaluated.
	current [][]bool
}

// Limits of the facts of one instance.
const (
	maxFactsOfAtom = 1024
	maxFacts       = 20_000
	maxMemoBytes   = 16 << 20
)

// count returns the number of facts of an atom.
func (l *layout) count(a *atom) int {
	n := 1
	for _, x := range a.params {
		n *= l.sizes[x.sort.id]
	}
	return n
}

// measure sets the sizes of the sorts. It reports whether all are small.
func (in *instance) measure(sorts []*sort) bool {
	in.sizes = nil
	for _, s := range sorts {
		elements, ok := in.enumerate(s.set)
		if !ok {
			return false
		}
		in.sizes = append(in.sizes, len(elements))
	}
	return true
}

// arrange numbers the facts of some atoms, and empties the tables.
func (in *instance) arrange(atoms []*atom) {
	in.layout, in.reached, in.conceded = layout{sizes: in.sizes, atoms: atoms, current: make([][]bool, len(atoms))}, table{}, table{}
	for _, a := range atoms {
		p := newPrinter(in.model.Spec.Root)
		in.texts, in.firsts = append(in.texts, p.function(a)), append(in.firsts, len(in.facts))
		for n := range in.count(a) {
			elements := make([]int, len(a.params))
			for i, x := range slices.Backward(a.params) {
				elements[i], n = n%in.sizes[x.sort.id], n/in.sizes[x.sort.id]
			}
			in.facts = append(in.facts, fact{a, elements})
		}
	}
}

// number returns the number of the fact of an atom whose parameter i is the
// element values[args[i]].
func (l *layout) number(a *atom, args, values []int) int {
	n := 0
	for i, x := range a.params {
		n = n*l.sizes[x.sort.id] + values[args[i]]
	}
	return l.firsts[a.id] + n
}

// truths returns the values of an atom's facts in a state. An atom that has no
// truth value there becomes unusable.
func (in *instance) truths(a *atom, s eval.State) []bool {
	key := mix(0, uint64(a.id))
	for i, d := range s {
		if a.reads.With(i) == a.reads {
			key = mix(key, d.Hash())
		}
	}
	if known, ok := in.memo[key]; ok {
		return known
	}
	truths := make([]bool, in.count(a))
	f, err := in.evaluate(in.texts[a.id], s)
	var values []datum.Datum
	if err != nil || safely(func() { values = datum.Values(datum.Forced(f)) }) != nil {
		a.unusable = true
	}
	for i, value := range values {
		a.unusable = a.unusable || !value.IsBool()
		truths[i] = value.IsBool() && value.Bool()
	}
	const overhead = 64 // bytes for an entry of the map
	if in.memoSize += len(truths) + overhead; in.memo == nil || in.memoSize > maxMemoBytes {
		in.memo, in.memoSize = map[uint64][]bool{}, 0
	}
	in.memo[key] = truths
	return truths
}

// row returns the facts that are true in a state.
func (in *instance) row(s eval.State) row {
	r := in.emptyRow()
	for _, a := range in.atoms {
		if a.unusable {
			continue
		}
		for i, truth := range in.truths(a, s) {
			if truth {
				r.set(in.firsts[a.id] + i)
			}
		}
	}
	return r
}

// holds reports whether a lemma is true in a state.
func (in *instance) holds(l *lemma, s eval.State) bool {
	for _, x := range l.literals {
		in.current[x.atom.id] = in.truths(x.atom, s)
	}
	var values [maxVariables]int
	return !in.violates(l, values[:0])
}

// violates reports whether the cube of a lemma is true for some values of its
// variables that begin with the given ones.
func (in *instance) violates(l *lemma, values []int) bool {
	for _, x := range l.ready[len(values)] {
		if in.current[x.atom.id][in.number(x.atom, x.args, values)-in.firsts[x.atom.id]] != x.value {
			return false
		}
	}
	if len(values) == len(l.sorts) {
		return true
	}
	for element := range in.sizes[l.sorts[len(values)].id] {
		if in.violates(l, append(values, element)) {
			return true
		}
	}
	return false
}

// satisfies reports whether some lemmas are true in a state, given that they are
// in one which differs only in the changed variables.
func (in *instance) satisfies(lemmas []*lemma, s eval.State, changed eval.Variables) bool {
	return !slices.ContainsFunc(lemmas, func(l *lemma) bool { return l.reads&changed != 0 && !in.holds(l, s) })
}
