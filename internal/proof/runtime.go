package proof

import "reflect"

// Runtime gives the vocabulary its meaning in compiled code.
type Runtime interface {
	Assert(name string, ok bool)
	Assume(what string, ok bool)
	Given(hypothesis func())
	// Eval sets result to the value of the formula.
	Eval(result reflect.Value, formula string, args []any)
	Rule(call string, args []any)
	Name(x any) Atom
	// Universe returns the values of a type over which quantifiers range.
	Universe(t reflect.Type) []reflect.Value
}

var running Runtime

// Run calls f with r as the runtime. Calls must not overlap.
func Run(r Runtime, f func()) {
	running = r
	defer func() { running = nil }()
	f()
}

func universe[T any]() []T {
	var all []T
	for _, v := range running.Universe(reflect.TypeFor[T]()) {
		all = append(all, v.Interface().(T))
	}
	return all
}
