package symbolic

import (
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// For a range over a function, go/ssa turns the body into a closure, and adds a
// hidden variable that says whether the body may be called. A loop in the iterator
// needs the invariant that this variable is as it was on entry. No proof can name
// the variable, so the verifier adds that invariant, and proves it like any other.

// rangeStates returns the hidden variables of the ranges whose iterators are
// running in the callers.
func (x *executor) rangeStates() (states tuple) {
	for f := x.frame.caller; f != nil; f = f.caller {
		call, ok := f.current.(*ssa.Call)
		if !ok || len(call.Call.Args) != 1 {
			continue
		}
		body, ok := call.Call.Args[0].(*ssa.MakeClosure)
		if !ok {
			continue
		}
		for _, captured := range body.Bindings {
			if v, ok := captured.(*ssa.Alloc); ok && strings.HasPrefix(v.Comment, "jump$") {
				states = append(states, x.load(element(v.Type()), f.values[v]))
			}
		}
	}
	return states
}

// rangesGoOn returns the formula that rangeStates is as it was before a loop.
func (x *executor) rangesGoOn(before tuple) *term.Term { return identical(before, x.rangeStates()) }
