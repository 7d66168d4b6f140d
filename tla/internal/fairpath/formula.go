package fairpath

import "slices"

// Formula is a formula about infinite paths. Only atoms are negated in it.
type Formula struct {
	op    operator
	atom  int
	parts []*Formula
}

// operator is the kind of a formula. The dual of op is op^1.
type operator uint8

const (
	isTrue operator = iota
	isFalse
	and
	or
	always
	eventually
)

// Atom is true of a path whose first step has this atom in its label.
func Atom(number int) *Formula { return &Formula{op: isTrue, atom: number} }

// And is true if all parts are true.
func And(parts ...*Formula) *Formula { return &Formula{op: and, parts: parts} }

// Or is true if at least one part is true.
func Or(parts ...*Formula) *Formula { return &Formula{op: or, parts: parts} }

// Always is []f: f is true from each step on.
func Always(f *Formula) *Formula { return &Formula{op: always, parts: []*Formula{f}} }

// Eventually is <>f: f is true from some step on.
func Eventually(f *Formula) *Formula { return &Formula{op: eventually, parts: []*Formula{f}} }

// Not is true if f is false.
func Not(f *Formula) *Formula {
	dual := &Formula{op: f.op ^ 1, atom: f.atom}
	for _, part := range f.parts {
		dual.parts = append(dual.parts, Not(part))
	}
	return dual
}

// Fairness is WF or SF of an action.
type Fairness struct {
	// Enabled and Taken are the atoms ENABLED <<A>>_v and <<A>>_v.
	Enabled, Taken int
	// Strong means SF.
	Strong bool
}

// demands is a set of formulas that must be true of the rest of a path. Bit i
// stands for formula i of a tableau.
type demands uint64

// MaxOperators is how many Always and Eventually a formula may have.
const MaxOperators = 63

// tableau lists what can be demanded: the whole formula, and then its parts of
// the forms []f and <>f.
type tableau []*Formula

func (t *tableau) collect(f *Formula) {
	if f.op >= always && !slices.Contains(*t, f) {
		*t = append(*t, f)
	}
	for _, part := range f.parts {
		t.collect(part)
	}
}

// Atoms returns the greatest number of an atom of f, plus 1.
func (f *Formula) Atoms() (n int) {
	if f.op <= isFalse {
		return f.atom + 1
	}
	for _, part := range f.parts {
		n = max(n, part.Atoms())
	}
	return n
}

// mask sets the bits of the atoms of f.
func (f *Formula) mask(bits step) {
	if f.op <= isFalse {
		bits.set(f.atom)
	}
	for _, part := range f.parts {
		part.mask(bits)
	}
}

// after returns the ways in which a path can meet demands if it begins with a
// step with this label. Each way is what the rest of the path must meet.
func (t tableau) after(d demands, label step) []demands {
	ways := []demands{0}
	for i, f := range t {
		if d&(1<<i) != 0 {
			ways = both(ways, t.ways(f, label))
		}
	}
	return ways
}

// ways is like after, for one formula.
func (t tableau) ways(f *Formula, label step) (ways []demands) {
	switch f.op {
	case isTrue, isFalse:
		if label.has(f.atom) == (f.op == isTrue) {
			ways = []demands{0}
		}
	case and:
		ways = []demands{0}
		for _, part := range f.parts {
			ways = both(ways, t.ways(part, label))
		}
	case or:
		for _, part := range f.parts {
			ways = either(ways, t.ways(part, label)...)
		}
	case always:
		ways = both(t.ways(f.parts[0], label), []demands{1 << slices.Index(t, f)})
	case eventually:
		ways = either(t.ways(f.parts[0], label), 1<<slices.Index(t, f))
	}
	return ways
}

func both(a, b []demands) (ways []demands) {
	for _, x := range a {
		for _, y := range b {
			ways = either(ways, x|y)
		}
	}
	return ways
}

// either adds ways, and leaves out those that demand more than another one.
func either(ways []demands, more ...demands) []demands {
	for _, d := range more {
		if !slices.ContainsFunc(ways, func(w demands) bool { return w&^d == 0 }) {
			ways = append(slices.DeleteFunc(ways, func(w demands) bool { return d&^w == 0 }), d)
		}
	}
	return ways
}
