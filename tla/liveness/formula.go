package liveness

import "github.com/tenet-go/tenet/tla/internal/fairpath"

// Formula is a formula about infinite paths. Only atoms are negated in it.
type Formula fairpath.Formula

// MostOperators is how many Always and Eventually a formula may have.
const MostOperators = fairpath.MaxOperators

// Atom is true of a path whose first step has this atom in its label.
func Atom(number int) *Formula { return (*Formula)(fairpath.Atom(number)) }

// And is true if all parts are true.
func And(parts ...*Formula) *Formula { return (*Formula)(fairpath.And(inner(parts)...)) }

// Or is true if at least one part is true.
func Or(parts ...*Formula) *Formula { return (*Formula)(fairpath.Or(inner(parts)...)) }

// Always is []f: f is true from each step on.
func Always(f *Formula) *Formula { return (*Formula)(fairpath.Always((*fairpath.Formula)(f))) }

// Eventually is <>f: f is true from some step on.
func Eventually(f *Formula) *Formula { return (*Formula)(fairpath.Eventually((*fairpath.Formula)(f))) }

// Not is true if f is false.
func Not(f *Formula) *Formula { return (*Formula)(fairpath.Not((*fairpath.Formula)(f))) }

func inner(parts []*Formula) (all []*fairpath.Formula) {
	for _, f := range parts {
		all = append(all, (*fairpath.Formula)(f))
	}
	return all
}

// Fairness is WF or SF of an action.
type Fairness struct {
	// Enabled and Taken are the atoms ENABLED <<A>>_v and <<A>>_v.
	Enabled, Taken int
	// Strong means SF.
	Strong bool
}

// Formula returns the same condition as a formula.
func (f Fairness) Formula() *Formula {
	disabled, taken := Not(Atom(f.Enabled)), Always(Eventually(Atom(f.Taken)))
	if f.Strong {
		return Or(Eventually(Always(disabled)), taken)
	}
	return Or(Always(Eventually(disabled)), taken)
}
