package ground

import (
	"math/bits"
	"slices"

	"github.com/tenet-go/tenet/tla/smt/internal/checker"
)

// unknown is the element of an unassigned variable.
const unknown = -1

// A model is the finite structure that the SAT assignment describes. Its
// elements are the classes of equal terms in the relevant literals.
type model struct {
	*search
	relevant            []bool // by node
	terms, literals     []ref
	universal, existent []ref // relevant quantified formulas: true, and false without a witness

	parent  []ref   // by term: a spanning forest of the classes
	element []int   // by term
	shallow []ref   // by element: its shallowest term
	domain  [][]int // by sort
	tables  []table // by Symbol.ID
	values  []int   // of the variables, by Symbol.ID
	stack   []int   // of evaluated arguments
}

// A table holds a function's defined terms or a predicate's true atoms, or for
// a total order the rank of each element.
type table struct {
	rows   []ref
	blocks [][]uint64 // for 64 rows each: by argument and element, the rows that have it
	rank   []int
}

// newModel builds the model. If the assignment contradicts equality or a total
// order, it adds clauses that exclude it, and the model is unusable.
func newModel(s *search) *model {
	n := len(s.Nodes)
	m := &model{search: s, relevant: make([]bool, n), parent: make([]ref, n), element: make([]int, n)}
	s.solver.Work += n
	m.justifyAll()
	slices.SortFunc(m.terms, func(a, b ref) int { return (s.notes[a].depth-s.notes[b].depth)*n + int(a-b) })
	for _, l := range m.literals {
		if node := s.Nodes[l.Var()]; l > 0 && node.Op == checker.Equal {
			m.merge(node.Args[0], node.Args[1])
		}
	}
	for !m.tabulate() {
	}
	for _, l := range m.literals {
		if node := s.Nodes[l.Var()]; l > 0 && node.Op == checker.Function {
			m.insert(l)
		}
	}
	for _, l := range m.literals {
		if node := s.Nodes[l.Var()]; l < 0 && node.Op == checker.Function {
			if row := m.lookup(node.Symbol, m.elements(node.Args)); row != 0 {
				m.explainCongruence(row, -l)
			}
		} else if l < 0 && m.element[node.Args[0]] == m.element[node.Args[1]] {
			m.explainEqual(node.Args[0], node.Args[1])
		}
	}
	for _, o := range s.orders {
		m.rank(o)
	}
	return m
}

// justifyAll marks what the assertions need, and the instances over the terms
// so marked. The other instances stem from earlier assignments.
func (m *model) justifyAll() {
	for _, st := range m.steps[:len(m.script.Names)] {
		m.justify(st.result)
	}
	var waiting []*step
	for next, size := 0, -1; size != len(m.terms)+len(m.universal); {
		size = len(m.terms) + len(m.universal)
		for ; next < len(m.universal); next++ {
			waiting = append(waiting, m.notes[m.universal[next]].instances...)
		}
		m.solver.Work += len(waiting)
		waiting = slices.DeleteFunc(waiting, func(st *step) bool {
			ready := !slices.ContainsFunc(st.terms, func(t ref) bool { return !m.relevant[t] })
			if ready {
				m.justify(st.result)
			}
			return ready
		})
		for sort := 1; sort < len(m.Terms) && size == len(m.terms)+len(m.universal); sort++ {
			if !slices.ContainsFunc(m.Terms[sort], func(t ref) bool { return m.relevant[t] }) {
				m.justify(m.Terms[sort][0])
			}
		}
	}
}

// justify marks a term, or a true literal and enough others to imply it.
func (m *model) justify(l ref) {
	if m.relevant[l.Var()] {
		return
	}
	m.relevant[l.Var()] = true
	n := m.Nodes[l.Var()]
	if n.Op == checker.And && l < 0 {
		best, least := ref(0), 9
		for _, a := range n.Args {
			if m.solver.Holds(-a) && m.cost(-a) < least {
				best, least = -a, m.cost(-a)
			}
		}
		m.justify(best)
		return
	}
	for _, a := range n.Args {
		m.justify(a)
	}
	switch {
	case n.Sort != checker.Bool:
		m.terms = append(m.terms, l)
	case n.Op == checker.And, m.builtin[l]:
	case n.Op != checker.Forall:
		m.literals = append(m.literals, l)
	case l > 0:
		m.universal = append(m.universal, l)
	case m.notes[-l].witness != nil:
		m.justify(m.notes[-l].witness.result)
	default:
		m.existent = append(m.existent, -l)
	}
}

// cost estimates how much the justification of l adds to the model.
func (m *model) cost(l ref) int {
	switch op := m.Nodes[l.Var()].Op; {
	case m.relevant[l.Var()]:
		return 0
	case op == checker.Forall:
		return 4
	case op == checker.And:
		return 3
	case l > 0:
		return 2
	}
	return 1
}

// ancestors returns the path from t to the root of its class.
func (m *model) ancestors(t ref) (path []ref) {
	for ; t != 0; t = m.parent[t] {
		path = append(path, t)
	}
	return path
}

func (m *model) root(t ref) ref {
	for m.parent[t] != 0 {
		t = m.parent[t]
	}
	return t
}

// merge joins two classes by the edge a-b, and reports whether they differed.
func (m *model) merge(a, b ref) bool {
	if m.root(a) == m.root(b) {
		return false
	}
	for a != 0 {
		a, b, m.parent[a] = m.parent[a], a, b
	}
	return true
}

// tabulate numbers the classes and fills the tables of the functions. It
// reports false if it had to merge congruent terms.
func (m *model) tabulate() (closed bool) {
	m.shallow, m.domain, m.tables = nil, make([][]int, len(m.Terms)), make([]table, len(m.script.Symbols))
	numbers := map[ref]int{}
	for _, t := range m.terms {
		e, ok := numbers[m.root(t)]
		if sort := m.Nodes[t].Sort; !ok {
			e = len(m.shallow)
			numbers[m.root(t)], m.shallow, m.domain[sort] = e, append(m.shallow, t), append(m.domain[sort], e)
		}
		m.element[t] = e
	}
	closed = true
	for _, t := range m.terms {
		if m.Nodes[t].Op == checker.Function && m.merge(t, m.insert(t)) {
			closed = false
		}
	}
	return closed
}

func (m *model) elements(terms []ref) []int {
	elements := make([]int, len(terms))
	for i, t := range terms {
		elements[i] = m.element[t]
	}
	return elements
}

// insert returns the row that is congruent to r, and adds r if there is none.
func (m *model) insert(r ref) ref {
	n := m.Nodes[r]
	if row := m.lookup(n.Symbol, m.elements(n.Args)); row != 0 {
		return row
	}
	t := &m.tables[n.ID]
	if len(t.rows)%64 == 0 {
		t.blocks = append(t.blocks, make([]uint64, len(n.Args)*len(m.shallow)))
	}
	for i, a := range n.Args {
		t.blocks[len(t.rows)/64][i*len(m.shallow)+m.element[a]] |= 1 << (len(t.rows) % 64)
	}
	t.rows = append(t.rows, r)
	return r
}

// lookup returns a row of f that has the known ones of args, or 0.
func (m *model) lookup(f *checker.Symbol, args []int) ref {
	t := &m.tables[f.ID]
	for b, block := range t.blocks {
		rows := ^uint64(0)
		for i, e := range args {
			if e != unknown {
				rows &= block[i*len(m.shallow)+e]
			}
		}
		if rows != 0 {
			return t.rows[64*b+bits.TrailingZeros64(rows)]
		}
	}
	return 0
}

// explainEqual adds the clauses that derive a = b for two terms of one class.
func (m *model) explainEqual(a, b ref) {
	up, down := m.ancestors(a), m.ancestors(b)
	for len(up) > 1 && len(down) > 1 && up[len(up)-2] == down[len(down)-2] {
		up, down = up[:len(up)-1], down[:len(down)-1]
	}
	slices.Reverse(down)
	path := slices.Concat(up, down[1:])
	for i, y := range path[1:] {
		x := path[i]
		if eq := m.Equal(x, y); int(eq) >= len(m.relevant) || !m.relevant[eq] || !m.solver.Holds(eq) {
			m.explainCongruence(x, y)
		}
		if i > 0 && m.once(transitivity, a, x, y) {
			m.Transitivity(a, x, y)
		}
	}
}

// explainCongruence adds the clauses that derive that two applications agree.
func (m *model) explainCongruence(a, b ref) {
	for i, x := range m.Nodes[a].Args {
		m.explainEqual(x, m.Nodes[b].Args[i])
	}
	if a != b && m.once(congruence, min(a, b), max(a, b)) {
		m.Congruence(a, b)
	}
}
