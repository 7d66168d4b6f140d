package ground

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla/smt/internal/checker"
	"github.com/tenet-go/tenet/tla/smt/internal/sat"
)

// minimize returns the certificate of a refuted search. It starts from the
// unsatisfiable core, and tries to do without each step while work is left.
func (s *search) minimize(ctx context.Context) (string, error) {
	used := s.solver.Core()
	core := slices.DeleteFunc(slices.Clone(s.steps), func(st *step) bool {
		return s.loaded[st.clause] < 0 || !used[s.loaded[st.clause]]
	})
	needed := map[*step]bool{}
	for work := 0; work < maxWork/50 && ctx.Err() == nil; {
		i := len(core) - 1
		for i >= 0 && needed[core[i]] {
			i--
		}
		if i < 0 {
			break
		}
		needed[core[i]] = true
		rest := slices.Delete(slices.Clone(core), i, i+1)
		r := s.replay(rest)
		if _, kept := r.clause[core[i]]; kept || !r.AddEquality() {
			work += len(r.Clauses)
			continue
		}
		var solver sat.Solver
		solver.Grow(ref(len(r.Nodes)))
		loaded := make([]int32, len(r.Clauses))
		for c, lits := range r.Clauses {
			loaded[c] = solver.Add(lits)
		}
		if _, refuted := solver.Solve(maxWork / 50); refuted {
			used := solver.Core()
			core = slices.DeleteFunc(r.order, func(st *step) bool { return loaded[r.clause[st]] < 0 || !used[loaded[r.clause[st]]] })
		}
		work += solver.Work + 10*len(r.Clauses)
	}
	for { // until the steps that replay adds are in their places
		r := s.replay(core)
		if len(r.order) == len(core) {
			return strings.Join(r.names, " ") + ";" + strings.Join(r.text, " "), ctx.Err()
		}
		core = r.order
	}
}

// A replay repeats some steps of a search in a new problem, as the checker
// will, together with the steps that create the nodes that they refer to.
type replay struct {
	*checker.Problem
	from        *search
	fresh       map[ref]ref
	clause      map[*step]int
	order       []*step
	names, text []string
}

func (s *search) replay(steps []*step) *replay {
	r := &replay{Problem: checker.NewProblem(s.script), from: s, fresh: map[ref]ref{}, clause: map[*step]int{}}
	for sort := 1; sort < len(s.Terms); sort++ {
		r.fresh[s.Terms[sort][0]] = r.Terms[sort][0]
	}
	for _, st := range slices.SortedFunc(slices.Values(steps), func(a, b *step) int { return a.clause - b.clause }) {
		r.apply(st)
	}
	return r
}

// node translates a term or quantified formula of the search.
func (r *replay) node(old ref) ref {
	n := r.from.Nodes[old]
	if n.Op == checker.Variable {
		r.apply(r.from.notes[old].origin)
		return r.fresh[old]
	}
	args := make([]ref, len(n.Args))
	for i, a := range n.Args {
		args[i] = r.node(a)
	}
	if r.Lookup(n.Symbol, args...) == 0 {
		r.apply(r.from.notes[old].origin)
	}
	return r.Lookup(n.Symbol, args...)
}

func (r *replay) apply(st *step) {
	if _, done := r.clause[st]; done || st == nil {
		return
	}
	if st.q == 0 {
		r.Assert(st.name)
		r.names = append(r.names, st.name)
	} else {
		q := r.node(st.q)
		text, separator := strconv.Itoa(slices.Index(r.Quantifiers, q)), ":"
		if st.skolem {
			_, fresh := r.Skolemize(q)
			for i, t := range st.terms {
				r.fresh[t] = fresh[i]
			}
		} else {
			var terms []ref
			for _, old := range st.terms {
				t := r.node(old)
				terms = append(terms, t)
				text, separator = text+separator+strconv.Itoa(slices.Index(r.Terms[r.Nodes[t].Sort], t)), ","
			}
			r.Instantiate(q, terms)
		}
		r.text = append(r.text, text)
	}
	r.clause[st], r.order = len(r.Clauses)-1, append(r.order, st)
}
