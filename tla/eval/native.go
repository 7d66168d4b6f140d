package eval

import "github.com/tenet-go/tenet/tla/datum"

// native is an operator of a library module that is computed in Go, and not by
// its definition. One of its functions is set. The functions get evaluated
// arguments. If the operator is not defined for them, the functions panic with
// a *datum.Error (see refuse), to which the caller adds the place in the
// specification.
type native struct {
	unary  func(a datum.Datum) datum.Datum
	binary func(a, b datum.Datum) datum.Datum
	test   func(a, b datum.Datum) bool // a binary operator with a Boolean value
	// call is for all other operators: those that take operators, that do not
	// always evaluate their arguments, or that need the evaluator.
	call func(c *call) datum.Datum
	// impure operators are evaluated each time, because their value does not
	// depend only on their arguments.
	impure bool
	// chance is true for random operators. A constant whose definition uses
	// them keeps its value.
	chance bool
}

// call is a call of a native operator.
type call struct {
	evaluator *Evaluator
	frame     *frame
	args      []expr                                  // by name
	ops       []func(args ...datum.Datum) datum.Datum // for each argument an operator, or nil if the argument is a value
	at        site
	ahead     int64 // 1 under a prime, where TLCGet("level") is that of the next state
}

// eachInOrder is datum.EachInOrder, but the host can interrupt it.
func (c *call) eachInOrder(set datum.Datum, yield func(datum.Datum) bool) {
	datum.EachInOrder(set, func(x datum.Datum) bool {
		c.evaluator.poll(c.at)
		return yield(x)
	})
}

// arg evaluates the i-th argument.
func (c *call) arg(i int) datum.Datum {
	v := c.args[i](c.frame)
	c.evaluator.at = c.at
	return v
}

// op applies the operator that is the i-th argument.
func (c *call) op(i int, args ...datum.Datum) datum.Datum {
	c.evaluator.grow(c.at)
	v := c.ops[i](args...)
	c.evaluator.at = c.at
	return v
}

// natives maps the name of a module, and then the name of an operator, to the
// operator. The files native_*.go fill it.
var natives = map[string]map[string]native{}

// nativeValues holds the constants of modules, such as Nat and Int.
var nativeValues = map[string]map[string]datum.Datum{}

// register adds the operators of a module. It has a result only so that it can
// be called in a declaration.
func register(module string, operators map[string]native) struct{} { //nolint:unparam // see above
	natives[module] = operators
	return struct{}{}
}
