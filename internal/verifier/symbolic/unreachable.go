package symbolic

import (
	"cmp"
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// A proof says nothing about code that its assumptions and invariants exclude. So
// each branch of production code that no theorem can take must be listed, with
// //proof:unreachable. A branch into a panic is proved unreachable, and is exempt.

// liveBlock names a basic block. The instances of a generic function share it.
type liveBlock struct {
	fn    *ssa.Function
	index int
}

func blockOf(b *ssa.BasicBlock) liveBlock {
	return liveBlock{cmp.Or(b.Parent().Origin(), b.Parent()), b.Index}
}

// visit notes that the execution has come to a block.
func (x *executor) visit(b *ssa.BasicBlock) {
	f := x.frame.fn
	x.report.cover(f, b)
	if x.report.live == nil || x.report.live[blockOf(b)] != nil || f.role() != production || f.Syntax() == nil {
		return
	}
	c := x.condition()
	if !x.possible[c] && !x.feasible(term.True) {
		return
	}
	x.report.live[blockOf(b)] = b
}

// deadBranch is a condition that is never true where it is tested.
type deadBranch struct {
	fn        *ssa.Function
	condition string
	position  token.Pos
}

// deadBranches returns the branches from blocks that are reached to blocks that are
// not, in the order of the source.
func (r *Report) deadBranches() (all []deadBranch) {
	for b := range maps.Values(r.live) {
		test, ok := b.Instrs[len(b.Instrs)-1].(*ssa.If)
		if !ok {
			continue
		}
		for i, next := range b.Succs {
			if _, panics := next.Instrs[len(next.Instrs)-1].(*ssa.Panic); panics || r.live[blockOf(next)] != nil {
				continue
			}
			condition, position := r.program.conditionOf(test)
			if i == 1 {
				condition = "!(" + condition + ")"
			}
			all = append(all, deadBranch{b.Parent(), condition, position})
		}
	}
	slices.SortFunc(all, func(a, b deadBranch) int {
		at, other := r.program.ssa.Fset.Position(a.position), r.program.ssa.Fset.Position(b.position)
		return cmp.Or(cmp.Compare(at.Filename, other.Filename), cmp.Compare(at.Offset, other.Offset), cmp.Compare(a.condition, b.condition))
	})
	return all
}

// conditionOf returns the expression that a branch tests. For a case or a range,
// which have none, it returns the line.
func (p *Program) conditionOf(test *ssa.If) (text string, position token.Pos) {
	for _, instr := range slices.Backward(test.Block().Instrs) {
		if ref, ok := instr.(*ssa.DebugRef); ok && ref.X == test.Cond {
			return types.ExprString(ref.Expr), ref.Pos()
		}
	}
	if l := p.function(test.Parent()).loops[test.Block()]; l != nil {
		return p.line(l.position), l.position
	}
	for b := test.Block(); b != nil; b = b.Idom() {
		for _, instr := range slices.Backward(b.Instrs) {
			position = cmp.Or(position, instr.Pos())
		}
	}
	return p.line(position), position
}

// checkBranches compares the dead branches with the directives.
func (r *Report) checkBranches() {
	p := r.program
	for _, b := range r.deadBranches() {
		name := shortName(b.fn, p.root.Types)
		at := slices.IndexFunc(p.directives, func(d *directive) bool {
			return d.kind == "unreachable" && d.name == name && d.condition == b.condition
		})
		if at >= 0 {
			r.used[p.directives[at]] = true
			r.Unreachable++
			continue
		}
		r.Failures = append(r.Failures, Failure{
			Theorem: "vacuity", Name: "a branch of the code is unreachable", Stack: p.describe(b.position),
			Hints: []string{fmt.Sprintf("if that is intended, give the reason in a comment with //proof:unreachable %s %s", name, b.condition)},
		})
	}
	for _, d := range p.directives {
		if d.kind == "unreachable" && !r.used[d] {
			r.Failures = append(r.Failures, Failure{
				Theorem: "vacuity", Stack: p.describe(d.fn.Pos()),
				Name: fmt.Sprintf("remove //proof:unreachable %s %s: there is no such unreachable branch", d.name, d.condition),
			})
		}
	}
}
