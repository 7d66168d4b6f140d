package eval

import (
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/syntax"
)

// A row of a recursive table may use itself: T[i \in S] == [j \in S |-> ...
// T[i][j - 1] ...]. Building the whole row T[i] for this use would never end. So
// a recursive call is told which arguments its result is applied to, and the
// function constructors that yield its result compute only these points.

// notResult is the depth of a function constructor that is not a result.
const notResult = -1

// findResults records the function constructors whose value is the result of a
// routine (depth 0), a value of this result (depth 1), and so on.
func (u *unit) findResults(e syntax.Expr, depth int) {
	switch e := e.(type) {
	case *syntax.Paren:
		u.findResults(e.X, depth)
	case *syntax.Let:
		u.findResults(e.Body, depth)
	case *syntax.If:
		u.findResults(e.Then, depth)
		u.findResults(e.Else, depth)
	case *syntax.Case:
		for _, arm := range e.Arms {
			u.findResults(arm.Body, depth)
		}
		u.findResults(e.Other, depth)
	case *syntax.FunctionMap:
		u.results[e] = depth
		u.findResults(e.Body, depth+1)
	}
}

// calling returns the code of a call. Only a call from within the recursion can
// be partial: other callers may use the same result at many points.
func calling(args, routine deps, at site, call func(f *frame, path []datum.Datum) datum.Datum) code {
	x := code{deps: args.or(routine), site: at, value: func(f *frame) datum.Datum { return call(f, nil) }}
	if routine.has(onCall) {
		x.partial = call
	}
	return x
}

// applyPartial compiles f[x] where f is a recursive call, or a value of one.
func applyPartial(fn code, arg expr, all deps, at site) code {
	partial := fn.partial
	apply := func(f *frame, path []datum.Datum) datum.Datum {
		x := arg(f)
		h := partial(f, append([]datum.Datum{x}, path...))
		f.evaluator.at = at
		v, ok := datum.Apply(h, x)
		if !ok {
			f.fail(at, "%s is not in the domain of the function %s", x, abbreviated(h))
		}
		return v
	}
	return code{deps: all, partial: apply, value: func(f *frame) datum.Datum { return apply(f, nil) }}
}
