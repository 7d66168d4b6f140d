package eval

import (
	"errors"

	"github.com/tenet-go/tenet/tla/datum"
)

const needsTrace = "the engine does not keep the behavior while it evaluates"

var _ = register("TLCExt", map[string]native{
	"AssertEq":          {impure: true, call: assertEqual},
	"AssertError":       {call: assertError},
	"TLCGetOrDefault":   {impure: true, call: registerOrDefault},
	"TLCGetAndSet":      {impure: true, call: getAndSet},
	"TLCModelValue":     {unary: modelValue},
	"TLCNoOp":           {unary: func(v datum.Datum) datum.Datum { return v }},
	"TLCCache":          {call: func(c *call) datum.Datum { return c.arg(0) }},
	"TLCFP":             {unary: func(v datum.Datum) datum.Datum { return datum.Int(int64(v.Hash() & 0x7fffffff)) }},
	"Trace":             unsupportedNative("TLCExt!Trace", needsTrace),
	"CounterExample":    unsupportedNative("TLCExt!CounterExample", needsTrace),
	"ToTrace":           unsupportedNative("TLCExt!ToTrace", needsTrace),
	"TLCDefer":          unsupportedNative("TLCExt!TLCDefer", "steps are not chosen one by one"),
	"PickSuccessor":     {call: pickSuccessor},
	"TLCEvalDefinition": unsupportedNative("TLCExt!TLCEvalDefinition", "definitions have no names while the engine evaluates"),
})

func assertEqual(c *call) datum.Datum {
	a, b := c.arg(0), c.arg(1)
	if datum.Equal(a, b) {
		return datum.Bool(true)
	}
	c.evaluator.print("assertion failed: " + a.String() + " is not equal to " + b.String())
	return datum.Bool(false)
}

// assertError computes AssertError: TRUE if the expression fails with the given
// message, FALSE if it does not fail. Messages differ between engines, so another
// message proves nothing and is refused.
func assertError(c *call) datum.Datum {
	want := c.arg(0)
	if !want.IsString() {
		refuseArgument(0, "AssertError", "a string", want)
	}
	message, failed := c.failure(1)
	if failed && message != want.Text() {
		refuseLimit("AssertError expects the error %s, and this engine reports %q", want, message)
	}
	return datum.Bool(failed)
}

// failure evaluates the i-th argument. It reports whether the evaluation
// failed, and returns the message of the error. It does not catch failures that
// are the engine's.
func (c *call) failure(i int) (message string, failed bool) {
	defer func() {
		if panicked := recover(); panicked != nil {
			var err *Error
			if !errors.As(c.evaluator.program.recovered(c.evaluator, panicked), &err) || err.IsInconclusive() {
				panic(panicked)
			}
			message, failed = err.Message, true
		}
	}()
	c.arg(i)
	return "", false
}

func registerOrDefault(c *call) datum.Datum {
	if v, ok := c.lookUp(c.arg(0)); ok {
		return v
	}
	return c.arg(1)
}

// getAndSet computes TLCGetAndSet(key, Op, val, default).
func getAndSet(c *call) datum.Datum {
	key := c.arg(0)
	old, ok := c.evaluator.register(key)
	if !ok {
		old = c.arg(3)
	}
	if !c.evaluator.setRegister(key, datum.Forced(c.op(1, old, c.arg(2)))) {
		refuseLimit("TLCGetAndSet cannot set %s", key)
	}
	return old
}

func modelValue(name datum.Datum) datum.Datum {
	if !name.IsString() {
		refuse("the argument of TLCModelValue should be a string, but it is %s", name)
	}
	return datum.Model(name.Text())
}

// pickSuccessor computes PickSuccessor. It fails if the argument is not TRUE,
// because the engine cannot ask a user.
func pickSuccessor(c *call) datum.Datum {
	v := c.arg(0)
	if !v.IsBool() || !v.Bool() {
		refuseLimit("TLCExt!PickSuccessor is not supported: the engine is not interactive")
	}
	return v
}
