package ground

import (
	"math"
	"slices"

	"github.com/tenet-go/tenet/tla/smt/internal/checker"
)

// A truth is a value of Kleene's three-valued logic.
type truth int

const (
	no truth = iota - 1
	maybe
	yes
)

// perRound limits the instances of one formula in one round.
const perRound = 8

// instantiate adds the cheapest steps that the model violates. A step costs
// nothing unless it creates terms, and otherwise its price.
func (m *model) instantiate() {
	m.values = slices.Repeat([]int{unknown}, len(m.script.Symbols))
	var best []step
	least := math.MaxInt
	offer := func(cost int, st step) {
		if cost < least {
			best, least = best[:0], cost
		}
		if cost == least {
			best = append(best, st)
		}
	}
	for _, q := range m.existent {
		if len(m.Nodes[q].Args) == 0 {
			offer(-1, step{q: q})
		}
	}
	for _, q := range m.universal {
		n, found, cheapest := m.Nodes[q], 0, math.MaxInt
		if least < 0 || slices.ContainsFunc(m.orders, func(o order) bool { return o.antisymmetric == q }) {
			continue
		}
		m.bind(n.Free, n.Args)
		terms := make([]ref, len(n.Bound))
		m.violations(n.Body, n.Bound, func() bool {
			for i, v := range n.Bound {
				terms[i] = m.shallow[m.values[v.ID]]
			}
			cost := 0
			if m.creates(n.Body) {
				cost = m.price(q, terms)
			}
			if cost <= least && (cost < cheapest || found < perRound) && !m.done[key(expansion, q, terms)] {
				if found++; cost < cheapest {
					found, cheapest = 1, cost
				}
				offer(cost, step{q: q, terms: slices.Clone(terms)})
			}
			return cheapest > 0 || found < perRound
		})
		m.bind(n.Free, nil)
	}
	for _, q := range m.existent {
		if n := m.Nodes[q]; len(n.Args) > 0 && m.price(q, nil) <= least {
			if m.bind(n.Free, n.Args); m.forall(n.Symbol) != no {
				offer(m.price(q, nil), step{q: q})
			}
			m.bind(n.Free, nil)
		}
	}
	for _, st := range best {
		m.expand(st.q, st.terms...)
	}
}

// price returns the cost of a step on q that creates terms: their depth, and
// one more unless q stems from the last assertion, which is usually the goal.
func (s *search) price(q ref, terms []ref) int {
	depth := max(s.depthAbove(terms), s.depthAbove(s.Nodes[q].Args))
	source := s.notes[q].origin
	for source.q != 0 {
		source = s.notes[source.q].origin
	}
	if source != s.steps[len(s.script.Names)-1] {
		depth++
	}
	return depth
}

// bind assigns terms to variables, or unassigns them if terms is nil.
func (m *model) bind(variables []*checker.Symbol, terms []ref) {
	for i, v := range variables {
		if m.values[v.ID] = unknown; terms != nil {
			m.values[v.ID] = m.element[terms[i]]
		}
	}
}

// violations calls visit for each assignment of the variables that makes
// body false, while visit returns true and work is left. It skips partial
// assignments that already make body true, which amounts to a relational join.
func (m *model) violations(body *checker.Expr, variables []*checker.Symbol, visit func() bool) (more bool) {
	if m.formula(body) == yes {
		return true
	} else if len(variables) == 0 {
		return visit()
	}
	v := variables[0]
	for _, m.values[v.ID] = range m.domain[v.Sort] {
		if more = m.working() && m.violations(body, variables[1:], visit); !more {
			break
		}
	}
	m.values[v.ID] = unknown
	return more
}

func (m *model) forall(q *checker.Symbol) truth {
	if m.violations(q.Body, q.Bound, func() bool { return false }) {
		return yes
	}
	return no
}

func (m *model) formula(e *checker.Expr) truth {
	m.solver.Work++
	switch e.Op {
	case checker.Not:
		return -m.formula(e.Args[0])
	case checker.And:
		result := yes
		for i := 0; i < len(e.Args) && result != no; i++ {
			result = min(result, m.formula(e.Args[i]))
		}
		return result
	}
	args, known := m.arguments(e)
	rank, holds := m.tables[e.ID].rank, false
	switch {
	case e.Op == checker.Forall && known:
		return m.forall(e.Symbol)
	case e.Op == checker.Forall:
		return m.formula(e.Body)
	case e.Op == checker.Equal:
		holds = !known || args[0] == args[1]
	case rank != nil:
		holds = !known || rank[args[0]] <= rank[args[1]]
	default:
		holds = m.lookup(e.Symbol, args) != 0
	}
	if !holds {
		return no
	} else if !known {
		return maybe
	}
	return yes
}

// arguments evaluates the arguments of e. The next call overwrites the result.
func (m *model) arguments(e *checker.Expr) (args []int, known bool) {
	base := len(m.stack)
	known = true
	for _, a := range e.Args {
		x := m.values[a.ID]
		if a.Op == checker.Function && len(a.Args) == 0 && len(m.tables[a.ID].rows) > 0 {
			x = m.element[m.tables[a.ID].rows[0]]
		} else if a.Op == checker.Function {
			x, _ = m.term(a)
		}
		m.stack, known = append(m.stack, x), known && x != unknown
	}
	args, m.stack = m.stack[base:], m.stack[:base]
	return args, known
}

// term evaluates the application of a function. Outside its table, a function
// has the first element of its sort, which tends to be 0 for numbers.
func (m *model) term(e *checker.Expr) (element int, inTable bool) {
	m.solver.Work++
	args, known := m.arguments(e)
	if !known {
		return unknown, false
	} else if row := m.lookup(e.Symbol, args); row != 0 {
		return m.element[row], true
	}
	return m.domain[e.Sort][0], false
}

// creates reports whether e applies a function outside its table.
func (m *model) creates(e *checker.Expr) bool {
	if e.Op == checker.Function && e.Sort != checker.Bool && len(e.Args) > 0 {
		if _, inTable := m.term(e); !inTable {
			return true
		}
	}
	return slices.ContainsFunc(e.Args, m.creates)
}
