package lemmas

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/semantic"
)

// literal says that an atom has a value for some variables of a cube.
type literal struct {
	atom  *atom
	args  []int
	value bool
}

// cube is a conjunction of literals. A lemma says that a cube is false for all
// values of its variables.
type cube struct {
	sorts    []*sort // by variable
	literals []literal
}

func (a *atom) costOf(value bool) int {
	if value {
		return a.cost[1]
	}
	return a.cost[0]
}

func (c cube) cost() int {
	cost := len(c.sorts)
	for _, l := range c.literals {
		cost += l.atom.costOf(l.value)
	}
	return cost
}

func (c cube) usable() bool {
	return !slices.ContainsFunc(c.literals, func(l literal) bool { return l.atom.unusable })
}

// byReadiness groups the literals by how many of the first variables they need.
func (c cube) byReadiness() [][]literal {
	ready := make([][]literal, len(c.sorts)+1)
	for _, l := range c.literals {
		need := 0
		for _, x := range l.args {
			need = max(need, x+1)
		}
		ready[need] = append(ready[need], l)
	}
	return ready
}

// normal returns the cube with its premises first, and with only the variables
// that it uses, numbered in the order of their use.
func (c cube) normal() cube {
	rank := func(l literal) int {
		switch {
		case l.atom.origin == equality:
			return 2
		case l.value:
			return 0
		}
		return 1
	}
	var used []int
	n := cube{literals: slices.Clone(c.literals)}
	slices.SortStableFunc(n.literals, func(a, b literal) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.atom.id, b.atom.id))
	})
	for i := range n.literals {
		args := slices.Clone(n.literals[i].args)
		for j, x := range args {
			if !slices.Contains(used, x) {
				used, n.sorts = append(used, x), append(n.sorts, c.sorts[x])
			}
			args[j] = slices.Index(used, x)
		}
		if n.literals[i].atom.origin == equality {
			slices.Sort(args)
		}
		n.literals[i].args = args
	}
	return n
}

// generalized returns a cube that is true in more states, as long as it stays
// impossible: it drops literals, and gives an occurrence of a variable its own.
func (c cube) generalized(impossible func(cube) bool) cube {
	for i := len(c.literals) - 1; i >= 0; i-- {
		if shorter := (cube{c.sorts, slices.Delete(slices.Clone(c.literals), i, i+1)}).normal(); impossible(shorter) {
			return shorter.generalized(impossible)
		}
	}
	for i, l := range c.literals {
		for j, x := range l.args {
			wider := cube{append(slices.Clip(c.sorts), c.sorts[x]), slices.Clone(c.literals)}
			wider.literals[i].args = slices.Replace(slices.Clone(l.args), j, j+1, len(c.sorts))
			if wider = wider.normal(); len(wider.sorts) > len(c.sorts) && len(wider.sorts) <= maxVariables && impossible(wider) {
				return wider.generalized(impossible)
			}
		}
	}
	return c
}

// lemma is the negation of a cube.
type lemma struct {
	cube
	// text is the formula on one line, and lines is the same for reading.
	text, lines string
	reads       eval.Variables
	ready       [][]literal
	challenges  int
	// before and after have a bit for each of the first judged counterexamples:
	// whether the lemma holds in its first and in its second state.
	before, after row
	judged        int
}

// lineWidth is the length from which a lemma is written on several lines.
const lineWidth = 84

// newLemma writes a lemma as an implication from the true literals of its cube.
func newLemma(c cube, root *semantic.Module) *lemma {
	l := &lemma{cube: c, ready: c.byReadiness()}
	var variables []*variable
	for _, s := range c.sorts {
		variables = append(variables, s.variable())
	}
	var premises, conclusions []*term
	for _, x := range c.literals {
		t := x.atom.body
		for i, param := range x.atom.params {
			t = t.with(param, variables[x.args[i]].term())
		}
		if l.reads |= x.atom.reads; x.value {
			premises = append(premises, t)
		} else {
			conclusions = append(conclusions, t)
		}
	}
	body := clause(premises, conclusions)
	p, head := newPrinter(root), ""
	if len(variables) > 0 {
		head = `\A ` + p.bounds(variables) + " : "
	}
	l.text = head + p.text(body)
	if l.lines = l.text; len(l.text) > lineWidth && head != "" {
		l.lines = "\n  " + strings.TrimSpace(head) + "\n    " + p.text(body)
	}
	return l
}

// clause returns the implication from all premises to some conclusion.
func clause(premises, conclusions []*term) *term {
	if last := len(premises) - 1; len(conclusions) == 0 {
		premises, conclusions = premises[:last], []*term{not(premises[last])}
	}
	if len(premises) == 0 && len(conclusions) > 1 {
		// x # {} => p reads better than x = {} \/ p.
		i := 0
		for j, t := range conclusions {
			if t.is(infix, "=") && t.args[1].form != bound {
				i = j
			}
		}
		premises = []*term{not(conclusions[i])}
		conclusions = slices.Delete(conclusions, i, i+1)
	}
	if len(premises) == 0 {
		return conclusions[0]
	}
	return binary(join(`/\`, premises), "=>", join(`\/`, conclusions))
}
