package lemmas

import (
	"math/bits"
	"slices"
)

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
	sorts  []*sort
	ready  [][]literal
	values []int
	block  []lanes
}

// match returns a row of an instance in which a cube is true, or nil.
func (in *instance) match(c cube) *match {
	m := matcher{layout: &in.layout, sorts: c.sorts, ready: c.byReadiness(), values: make([]int, len(c.sorts))}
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
