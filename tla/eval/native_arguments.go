package eval

import "github.com/tenet-go/tenet/tla/datum"

// ordinals are the names of argument positions in errors.
var ordinals = [...]string{"first", "second", "third", "fourth", "fifth"}

// refuseArgument ends the evaluation with the error that the i-th argument of
// an operator, counted from 0, is not of the kind that the operator wants.
func refuseArgument(i int, operator, want string, got datum.Datum) {
	refuse("the %s argument of %s should be %s, but it is %s", ordinals[i], operator, want, got)
}

// integerArgument returns the i-th argument of an operator, which must be an
// integer.
func integerArgument(i int, operator string, d datum.Datum) int64 {
	if !d.IsInt() {
		refuseArgument(i, operator, "an integer", d)
	}
	return d.Int()
}

// sequenceArgument returns the elements of the i-th argument of an operator,
// which must be a sequence. The caller must not change the elements.
func sequenceArgument(i int, operator string, d datum.Datum) []datum.Datum {
	if !datum.IsSequence(d) {
		refuseArgument(i, operator, "a sequence", d)
	}
	return datum.Values(d)
}

// functionArgument returns the arguments and values of the function that is the
// i-th argument of an operator. Its domain must be finite.
func functionArgument(i int, operator string, d datum.Datum) (keys, values []datum.Datum) {
	if !d.IsFunction() {
		refuseArgument(i, operator, "a function", d)
	}
	return datum.Elements(datum.Domain(d)), datum.Values(d)
}

// setArgument returns the i-th argument of an operator, which must be a finite
// set.
func setArgument(i int, operator string, d datum.Datum) datum.Datum {
	if !d.IsSet() {
		refuseArgument(i, operator, "a finite set", d)
	}
	if !datum.IsFinite(d) {
		refuseLimit("the %s argument of %s should be a finite set, but it is %s", ordinals[i], operator, d)
	}
	return d
}

// holds applies an operator that is the second argument of another operator.
// Its value must be a Boolean.
func (c *call) holds(operator string, args ...datum.Datum) bool {
	answer := c.op(1, args...)
	if !answer.IsBool() {
		refuse("the second argument of %s should be an operator that is TRUE or FALSE, but it gives %s", operator, answer)
	}
	return answer.Bool()
}

// unsupportedNative returns an operator that exists but cannot be evaluated by
// this engine. Its error says why.
func unsupportedNative(operator, why string) native {
	return native{impure: true, call: func(c *call) datum.Datum {
		panic(&failure{Unsupported, c.at, operator + " is not supported: " + why})
	}}
}
