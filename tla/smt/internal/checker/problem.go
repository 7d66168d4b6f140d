package checker

import (
	"encoding/binary"
	"slices"

	"github.com/tenet-go/tenet/tla/smt/internal/sat"
)

// A Ref is the index of a node. The Ref of a formula is also its SAT literal:
// -r is the negation of r.
type Ref = sat.Lit

// True is the empty conjunction.
const True Ref = 1

// maxTerms limits the terms of a sort: their axioms of equality are cubic.
const maxTerms = 150

// A Node is a ground term or formula. One whose symbol is a Variable is a fresh
// constant. One whose symbol is a Forall is a propositional atom that stands
// for the quantified formula, with Args for its free variables.
type Node struct {
	*Symbol
	Args []Ref
}

// A Problem is a set of ground clauses that is satisfiable if its script is.
// Each method preserves that, given arguments of the right sorts.
type Problem struct {
	Nodes       []Node
	Terms       [][]Ref // by sort, in order of creation; the first is fresh
	Quantifiers []Ref   // in order of creation
	Clauses     [][]Ref

	script *Script
	index  map[string]Ref
	key    []byte
	values []Ref // of the variables, by Symbol.ID
	work   int
}

// NewProblem returns a problem that asserts nothing yet.
func NewProblem(s *Script) *Problem {
	p := &Problem{script: s, index: map[string]Ref{}, values: make([]Ref, len(s.Symbols))}
	p.Nodes, p.Terms = []Node{{}}, make([][]Ref, s.Sorts)
	p.Node(s.Symbols[2]) // True
	for sort := Bool + 1; sort < s.Sorts; sort++ {
		p.add(&Symbol{Op: Variable, Sort: sort}, nil)
	}
	return p
}

func (p *Problem) clause(lits ...Ref) { p.Clauses = append(p.Clauses, lits) }

func (p *Problem) add(f *Symbol, args []Ref) Ref {
	r := Ref(len(p.Nodes))
	p.Nodes = append(p.Nodes, Node{f, args})
	switch {
	case f.Sort != Bool:
		p.Terms[f.Sort] = append(p.Terms[f.Sort], r)
	case f.Op == Forall:
		p.Quantifiers = append(p.Quantifiers, r)
	case f.Op == And: // Tseitin's definition of r
		converse := []Ref{r}
		for _, a := range args {
			p.clause(-r, a)
			converse = append(converse, -a)
		}
		p.clause(converse...)
	}
	return r
}

// Lookup returns the node f(args), or 0 if there is none.
func (p *Problem) Lookup(f *Symbol, args ...Ref) Ref {
	p.key = binary.AppendVarint(p.key[:0], int64(f.ID))
	for _, a := range args {
		p.key = binary.AppendVarint(p.key, int64(a))
	}
	return p.index[string(p.key)]
}

// Node returns the node f(args), which it creates if necessary.
func (p *Problem) Node(f *Symbol, args ...Ref) Ref {
	r := p.Lookup(f, args...)
	if r == 0 {
		r = p.add(f, slices.Clone(args))
		p.index[string(p.key)] = r
	}
	return r
}

// Equal returns the atom a = b, with reflexivity and symmetry built in.
func (p *Problem) Equal(a, b Ref) Ref {
	if a == b {
		return True
	}
	return p.Node(p.script.Symbols[0], min(a, b), max(a, b))
}

// ground returns the node of e under the current values of its variables.
func (p *Problem) ground(e *Expr) Ref {
	p.work++
	switch e.Op {
	case Variable:
		return p.values[e.ID]
	case Not:
		return -p.ground(e.Args[0])
	case Equal:
		return p.Equal(p.ground(e.Args[0]), p.ground(e.Args[1]))
	}
	args := make([]Ref, 0, 8)
	for _, a := range e.Args {
		if r := p.ground(a); r == -True { // only an And has formulas as arguments
			return -True
		} else if r != True {
			args = append(args, r)
		}
	}
	if e.Op == And && len(args) == 1 {
		return args[0]
	}
	return p.Node(e.Symbol, args...)
}

// Assert adds the script's assertions of that name as one clause, the last, and
// returns their conjunction.
func (p *Problem) Assert(name string) Ref {
	r := p.ground(&Expr{Symbol: p.script.Symbols[2], Args: p.script.Named[name]})
	p.clause(r)
	return r
}

func (p *Problem) body(q Ref, terms []Ref) Ref {
	n := p.Nodes[q]
	for i, v := range n.Free {
		p.values[v.ID] = n.Args[i]
	}
	for i, v := range n.Bound {
		p.values[v.ID] = terms[i]
	}
	return p.ground(n.Body)
}

// Instantiate adds, as the last clause, that the quantified formula q implies
// its body for the given terms. It returns that instance of the body.
func (p *Problem) Instantiate(q Ref, terms []Ref) Ref {
	r := p.body(q, terms)
	p.clause(-q, r)
	return r
}

// Skolemize adds, as the last clause, that q holds or fresh constants refute
// it. It returns the negated body for these constants, and the constants.
func (p *Problem) Skolemize(q Ref) (Ref, []Ref) {
	var fresh []Ref
	for _, v := range p.Nodes[q].Bound {
		fresh = append(fresh, p.add(v, nil))
	}
	r := -p.body(q, fresh)
	p.clause(q, r)
	return r, fresh
}

// Transitivity adds that a = b and b = c imply a = c.
func (p *Problem) Transitivity(a, b, c Ref) {
	p.clause(-p.Equal(a, b), -p.Equal(b, c), p.Equal(a, c))
}

// Congruence adds that two applications of one Function are equal, or
// equivalent, if their arguments are equal.
func (p *Problem) Congruence(a, b Ref) {
	var differ []Ref
	for i, x := range p.Nodes[a].Args {
		if y := p.Nodes[b].Args[i]; x != y {
			differ = append(differ, -p.Equal(x, y))
		}
	}
	if differ = slices.Clip(differ); p.Nodes[a].Sort == Bool {
		p.clause(append(differ, -a, b)...)
		p.clause(append(differ, a, -b)...)
	} else {
		p.clause(append(differ, p.Equal(a, b))...)
	}
}

func (p *Problem) tooLarge() bool { return p.work+len(p.Clauses) > maxSize }

// AddEquality adds Transitivity and Congruence for all nodes (Ackermann's
// reduction). It reports false if the problem becomes too large.
func (p *Problem) AddEquality() bool {
	applications := make([][]Ref, len(p.script.Symbols))
	for r, end := True, Ref(len(p.Nodes)); r < end && !p.tooLarge(); r++ {
		if f := p.Nodes[r].Symbol; f.Op == Function {
			for _, other := range applications[f.ID] {
				p.Congruence(other, r)
			}
			applications[f.ID] = append(applications[f.ID], r)
		}
	}
	for _, terms := range p.Terms {
		if len(terms) > maxTerms || p.tooLarge() {
			return false
		}
		for i, a := range terms {
			for j, b := range terms[:i] {
				for _, c := range terms[:j] {
					p.Transitivity(a, b, c)
					p.Transitivity(b, c, a)
					p.Transitivity(c, a, b)
				}
			}
		}
	}
	return !p.tooLarge()
}
