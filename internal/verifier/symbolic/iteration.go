package symbolic

import (
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// iteration is the arbitrary iteration of a loop. The executions that return to the
// loop's header end with it, so the facts about only those say nothing afterwards.
// They would still slow down each later query, and so the solver forgets them.
// Forgetting a fact never proves more.
type iteration struct {
	begin int      // the index of its first event
	scope int      // of the solver, from that event on
	facts []*event // that end with it
}

// beginIteration returns nil if the solver is to keep all facts.
func (x *executor) beginIteration() *iteration {
	// The solver's search depends on its whole history, and the proofs of nodes were
	// tuned to one without this.
	if x.program.machine == nil || len(term.Scope()) > 0 {
		return nil
	}
	it := &iteration{begin: len(x.events)}
	x.events = append(x.events, &event{kind: iterationBegins, formula: term.True, iteration: it})
	return it
}

// endIteration is called in the state that returns to the header.
func (x *executor) endIteration(it *iteration) {
	if it == nil || x.dead() {
		return
	}
	returning := x.literals()
	for _, e := range x.events[it.begin:] {
		mayHoldElsewhere := slices.ContainsFunc(returning, func(l *term.Term) bool { return !slices.Contains(e.guard, l) })
		if e.kind == fact && !mayHoldElsewhere {
			it.facts = append(it.facts, e)
		}
	}
	x.events = append(x.events, &event{kind: iterationEnds, formula: term.True, iteration: it})
}

// retire takes back all that the solver was told since the iteration began.
func (it *iteration) retire(s *smt.Solver) {
	s.PopTo(it.scope)
	for _, e := range it.facts {
		e.retired = true
	}
}
