package symbolic

import (
	"slices"

	"golang.org/x/tools/go/ssa"
)

// After a loop, or a call with a contract, the verifier knows that it has ended.
// That is sound for code that runs: if it does not end, nothing follows. But the
// verifier also executes hypothetical code, which the compiled program may skip:
// the predicate of a search for all elements, quantifiers, hypotheses, loop
// invariants, and the claims of contracts. Such code must be known to end.

// hypothetical reports whether the compiled program may skip the current code.
func (x *executor) hypothetical() bool {
	for f := x.frame; f != nil; f = f.caller {
		if f.wrapping != nil && !f.wrapping.inside {
			return true
		}
	}
	// The proof of a state machine may also stand in for code that the state calls.
	return x.supposing > 0 || x.program.machine != nil && x.actor() == author
}

// suppose marks what is executed as hypothetical, until done is called.
func (x *executor) suppose() (done func()) {
	x.supposing++
	return func() { x.supposing-- }
}

const hypotheticalCode = "in a search, a quantifier, a hypothesis, a loop invariant or the claims of a contract"

// needLoopEnds refuses a hypothetical loop that may not end.
func (x *executor) needLoopEnds(l *loop) {
	if x.hypothetical() && !l.ends() {
		panic(refuse("a loop that may not end, %s; write it as a range over a slice or an integer", hypotheticalCode))
	}
}

// needCallEnds refuses the hypothetical use of a contract whose function may not
// return: the contract says nothing about such a call.
func (x *executor) needCallEnds(d *directive) {
	if d.kind == "contract" && x.hypothetical() && !x.program.ends(d.target, nil) {
		panic(refuse("a call of %s, which may not return, %s; give it only loops with range, and only static calls",
			d.name, hypotheticalCode))
	}
}

// ends reports whether a loop has a bounded number of iterations.
func (l *loop) ends() bool {
	counter, _ := l.counter()
	return counter != nil
}

// ends reports whether fn returns or panics for all arguments.
func (p *Program) ends(fn *ssa.Function, callers []*ssa.Function) bool {
	f := p.function(fn)
	if library[f.path] != nil {
		return true // what a model calls is hypothetical, and so is checked itself
	}
	if f.flow == nil || f.irreducible || slices.Contains(callers, fn) {
		return false
	}
	for _, l := range f.loops {
		if !l.ends() {
			return false
		}
	}
	for _, instr := range instructionsOf(fn.Blocks) {
		call, ok := instr.(ssa.CallInstruction) // also a deferred one
		if !ok {
			continue
		}
		if _, isBuiltin := call.Common().Value.(*ssa.Builtin); isBuiltin {
			continue
		}
		callee := call.Common().StaticCallee()
		if callee == nil || !p.ends(callee, append(callers, fn)) {
			return false
		}
	}
	return true
}
