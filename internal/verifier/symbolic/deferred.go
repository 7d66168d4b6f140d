package symbolic

import (
	"slices"

	"golang.org/x/tools/go/ssa"
)

// Each panic is proved unreachable or ends the program, since recover is refused. So
// only the deferred calls at a return matter. The verifier accepts a defer statement
// if the control flow alone decides, for each return, whether the statement has run.

// deferCall executes a defer statement. The operands of its call are values of the
// frame, which keep until runDeferred needs them.
func (x *executor) deferCall(d *ssa.Defer) {
	f := x.frame
	_, isBuiltin := d.Call.Value.(*ssa.Builtin)
	switch {
	case isBuiltin:
		panic(refuse("a deferred call of a builtin; call it in a function literal"))
	case d.DeferStack != nil || leadsTo(d.Block(), d.Block()):
		panic(refuse("a defer in a loop"))
	case f.wrapping != nil:
		// It could call the target a second time, which findTarget does not see.
		panic(refuse("a defer in a function that stands in for another"))
	}
	if d.Call.IsInvoke() {
		x.safe("the interface is not nil", as[choice](x.value(d.Call.Value)).present())
	}
}

// recovers reports whether fn calls recover on any path. It is not enough to
// refuse that call where it is reached: an assumed contract may exclude the panic
// that leads there.
func recovers(fn *ssa.Function) bool {
	for _, block := range fn.Blocks {
		for _, instr := range block.Instrs {
			call, isCall := instr.(*ssa.Call)
			if !isCall {
				continue
			}
			builtin, isBuiltin := call.Call.Value.(*ssa.Builtin)
			if isBuiltin && builtin.Name() == "recover" {
				return true
			}
		}
	}
	return false
}

// runDeferred makes the deferred calls before a return, the last one first.
func (x *executor) runDeferred(exit *ssa.BasicBlock) {
	f := x.frame
	for _, instr := range slices.Backward(instructionsOf(f.fn.order)) {
		d, isDefer := instr.(*ssa.Defer)
		switch {
		case !isDefer || x.dead():
		case d.Block().Dominates(exit):
			f.position = d.Pos()
			x.callInstruction(&d.Call)
		case leadsTo(d.Block(), exit):
			panic(refuse("a return that may or may not follow a defer"))
		}
	}
}

// leadsTo reports whether one or more jumps lead from a block to another.
func leadsTo(from, to *ssa.BasicBlock) bool {
	reached := slices.Clone(from.Succs)
	for i := 0; i < len(reached); i++ {
		for _, next := range reached[i].Succs {
			if !slices.Contains(reached, next) {
				reached = append(reached, next)
			}
		}
	}
	return slices.Contains(reached, to)
}
