package ground

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/tla/smt/internal/checker"
)

// An order is a relation with the three axioms of a total order. A model ranks
// its elements, which spares the search most instances of these axioms.
type order struct {
	relation                         *checker.Symbol
	total, antisymmetric, transitive ref
}

// findOrders recognizes the axioms by their shape. Axioms in other words are
// instantiated like any formula.
func (s *search) findOrders() {
	found := map[*checker.Symbol]map[string]ref{}
	for _, st := range s.steps {
		if q := s.Nodes[st.result.Var()]; st.result > 0 && q.Op == checker.Forall {
			var relation *checker.Symbol
			var shape func(*checker.Expr) string
			shape = func(e *checker.Expr) string {
				if relation == nil && e.Op == checker.Function {
					relation = e.Symbol
				}
				text := map[checker.Op]string{checker.Not: "!", checker.And: "&", checker.Equal: "="}[e.Op]
				if e.Op == checker.Variable {
					return fmt.Sprint(slices.Index(q.Bound, e.Symbol))
				} else if e.Symbol == relation {
					text = "R"
				}
				text += "("
				for _, a := range e.Args {
					text += shape(a)
				}
				return text + ")"
			}
			text := fmt.Sprint(len(q.Bound), shape(q.Body))
			if found[relation] == nil {
				found[relation] = map[string]ref{}
			}
			found[relation][text] = st.result
		}
	}
	for _, f := range s.script.Symbols {
		o := order{f, found[f]["2!(&(!(R(01))!(R(10))))"], found[f]["2!(&(R(01)R(10)!(=(01))))"], found[f]["3!(&(R(01)R(12)!(R(02))))"]}
		if o.total != 0 && o.antisymmetric != 0 && o.transitive != 0 {
			s.orders = append(s.orders, o)
			s.builtin[o.total], s.builtin[o.transitive] = true, true
		}
	}
}

// An edge states low <= high, or low < high as the negation of high <= low.
type edge struct {
	low, high ref
	strict    bool
}

// rank sorts the elements topologically by the relevant literals of o, and
// explains the cycles that it meets.
func (m *model) rank(o order) {
	above := make([][]edge, len(m.shallow))
	for _, l := range m.literals {
		if n := m.Nodes[l.Var()]; n.Symbol == o.relation {
			e := edge{n.Args[0], n.Args[1], l < 0}
			if e.strict {
				e.low, e.high = e.high, e.low
			}
			if low := m.element[e.low]; e.strict || low != m.element[e.high] {
				above[low] = append(above[low], e)
			}
		}
	}
	rank, next := make([]int, len(m.shallow)), len(m.shallow)
	var visit func(x int, via edge)
	visit = func(x int, via edge) {
		if rank[x] == unknown {
			m.explainCycle(o, m.shortest(above, via))
		} else if rank[x] == 0 {
			rank[x] = unknown
			for _, e := range above[x] {
				visit(m.element[e.high], e)
			}
			rank[x], next = next, next-1
		}
	}
	for x := range rank {
		visit(x, edge{})
	}
	m.tables[o.relation.ID].rank = rank
}

// shortest returns a shortest cycle that ends with last, which is on a cycle.
func (m *model) shortest(above [][]edge, last edge) []edge {
	paths := map[int][]edge{m.element[last.high]: {}}
	for queue := []int{m.element[last.high]}; paths[m.element[last.low]] == nil; queue = queue[1:] {
		for _, e := range above[queue[0]] {
			if y := m.element[e.high]; paths[y] == nil {
				paths[y], queue = append(slices.Clip(paths[queue[0]]), e), append(queue, y)
			}
		}
	}
	return append(paths[m.element[last.low]], last)
}

// explainCycle adds the clauses that derive the converse of the last edge from
// the others. That is a contradiction, or makes the ends of that edge equal.
func (m *model) explainCycle(o order, cycle []edge) {
	start, end, last := cycle[0].low, cycle[0].low, cycle[len(cycle)-1]
	if len(cycle) == 1 {
		m.expand(o.total, start, start)
	}
	for i, e := range cycle[:len(cycle)-1] {
		if e.strict {
			m.expand(o.total, min(e.low, e.high), max(e.low, e.high))
		}
		if i > 0 {
			m.explainCongruence(m.Node(o.relation, start, end), m.Node(o.relation, start, e.low))
			m.expand(o.transitive, start, e.low, e.high)
		}
		end = e.high
	}
	m.explainCongruence(m.Node(o.relation, start, end), m.Node(o.relation, last.high, last.low))
	if !last.strict {
		m.expand(o.antisymmetric, min(last.low, last.high), max(last.low, last.high))
	}
}
