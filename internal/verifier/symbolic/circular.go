package symbolic

import (
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
)

// The proof of a lemma or a contract takes those that it uses for granted. If
// they use it in turn, none of them is proved. So the uses must have no cycle.

// reliance has, for each lemma and contract, the others that it uses.
type reliance map[*ssa.Function][]*ssa.Function

// chain returns the uses that lead from one function to another, or nil.
func (r reliance) chain(from, to *ssa.Function) []string {
	if from == to {
		return []string{to.Name()}
	}
	for _, next := range r[from] {
		if rest := r.chain(next, to); rest != nil {
			return append([]string{from.Name()}, rest...)
		}
	}
	return nil
}

// claimant returns the innermost lemma or contract that is being executed, or nil.
func (x *executor) claimant() *ssa.Function {
	for f := x.frame; f != nil; f = f.caller {
		if f.fn.lemma || f.wrapping != nil && f.wrapping.directive.kind != "around" {
			return f.fn.Function
		}
	}
	return nil
}

// rely records a use of a lemma or a contract, and refuses one that closes a cycle.
func (x *executor) rely(used *ssa.Function) {
	user := x.claimant()
	if user == nil || slices.Contains(x.report.relies[user], used) {
		return
	}
	if back := x.report.relies.chain(used, user); back != nil {
		panic(refuse("circular reasoning: %s uses %s; remove one of these uses", user.Name(), strings.Join(back, ", which uses ")))
	}
	if x.report.relies == nil {
		x.report.relies = reliance{}
	}
	x.report.relies[user] = append(x.report.relies[user], used)
}
