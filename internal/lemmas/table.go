package lemmas

import (
	"math/bits"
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
}

// Limits of the facts of one instance.
const (
	maxFactsOfAtom = 1024
	maxFacts       = 20_000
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
	in.layout, in.reached, in.conceded = layout{sizes: in.sizes, atoms: atoms}, table{}, table{}
	for _, a := range atoms {
		p := newPrinter(in.model.Spec.Root)
		text := ""
		if len(a.params) > 0 {
			text = "[" + p.bounds(a.params) + " |-> " + p.text(a.body) + "]"
		} else {
			text = "<<" + p.text(a.body) + ">>"
		}
		in.texts, in.firsts = append(in.texts, text), append(in.firsts, len(in.facts))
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

// row is a set of facts.
type row []uint64

func (l *layout) emptyRow() row { return make(row, (len(l.facts)+63)/64) }

func (r row) has(i int) bool { return r[i>>6]>>(i&63)&1 != 0 }

func (r row) set(i int) { r[i>>6] |= 1 << (i & 63) }

func (r row) members() (all []int) {
	for i, word := range r {
		for ; word != 0; word &= word - 1 {
			all = append(all, i<<6+bits.TrailingZeros64(word))
		}
	}
	return all
}

// hash is a fingerprint. A collision only loses a sample.
func (r row) hash() (h uint64) {
	for _, word := range r {
		h = mix(h, word)
	}
	return h
}

func mix(hash, word uint64) uint64 {
	high, low := bits.Mul64(hash^word^0x9e3779b97f4a7c15, 0xd6e8feb86659fd93)
	return high ^ low
}

// row returns the facts that are true in a state. An atom that has no truth
// value there becomes unusable.
func (in *instance) row(s eval.State) row {
	r := in.emptyRow()
	for i, a := range in.atoms {
		if a.unusable {
			continue
		}
		f, err := in.evaluate(in.texts[i], s)
		var values []datum.Datum
		a.unusable = err != nil || safely(func() { values = datum.Values(datum.Forced(f)) }) != nil
		for j, value := range values {
			if !value.IsBool() {
				a.unusable = true
			} else if value.Bool() {
				r.set(in.firsts[i] + j)
			}
		}
	}
	return r
}

// lanes has one bit for each row of a block.
type lanes [8]uint64

const blockRows = 64 * len(lanes{})

// table is a set of rows. It also stores them by fact, so that a few operations
// on words test a conjunction of facts in hundreds of states.
type table struct {
	rows   []row
	blocks [][]lanes // by block of rows, then by fact
	seen   map[uint64]bool
}

func (t *table) add(r row) {
	if t.seen == nil {
		t.seen = map[uint64]bool{}
	}
	hash, lane := r.hash(), len(t.rows)%blockRows
	if t.seen[hash] {
		return
	}
	if lane == 0 {
		t.blocks = append(t.blocks, make([]lanes, 64*len(r)))
	}
	for _, i := range r.members() {
		t.blocks[len(t.blocks)-1][i][lane>>6] |= 1 << (lane & 63)
	}
	t.rows, t.seen[hash] = append(t.rows, r), true
}

// match is a row in which a cube is true, with the values of its variables.
type match struct {
	in     *instance
	row    row
	values []int
}

// matcher looks for values of a cube's variables, one variable after the other.
type matcher struct {
	*layout
	sorts []*sort
	// ready has the literals by the number of variables that they need.
	ready  [][]literal
	values []int
	block  []lanes
}

// match returns a row of an instance in which a cube is true, or nil.
func (in *instance) match(c cube) *match {
	m := matcher{layout: &in.layout, sorts: c.sorts, ready: make([][]literal, len(c.sorts)+1), values: make([]int, len(c.sorts))}
	for _, l := range c.literals {
		need := 0
		for _, x := range l.args {
			need = max(need, x+1)
		}
		m.ready[need] = append(m.ready[need], l)
	}
	for _, t := range []*table{&in.reached, &in.conceded} {
		for b, block := range t.blocks {
			var used lanes
			for i := range used {
				used[i] = 1<<min(max(len(t.rows)-b*blockRows-64*i, 0), 64) - 1
			}
			m.block = block
			if lane := m.find(0, used); lane >= 0 {
				return &match{in, t.rows[b*blockRows+lane], m.values}
			}
		}
	}
	return nil
}

// find returns one of some rows in which the cube is true, or -1. The first
// variables have their values.
func (m *matcher) find(assigned int, rows lanes) int {
	for _, l := range m.ready[assigned] {
		column, flip, left := &m.block[m.number(l.atom, l.args, m.values)], ^uint64(0), uint64(0)
		if l.value {
			flip = 0
		}
		for i := range rows {
			rows[i] &= column[i] ^ flip
			left |= rows[i]
		}
		if left == 0 {
			return -1
		}
	}
	if assigned == len(m.sorts) {
		i := slices.IndexFunc(rows[:], func(word uint64) bool { return word != 0 })
		return 64*i + bits.TrailingZeros64(rows[i])
	}
	for m.values[assigned] = 0; m.values[assigned] < m.sizes[m.sorts[assigned].id]; m.values[assigned]++ {
		if lane := m.find(assigned+1, rows); lane >= 0 {
			return lane
		}
	}
	return -1
}
