package eval

import (
	"fmt"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/syntax"
)

// ErrorKind is a kind of evaluation error.
type ErrorKind uint8

// Kinds of errors.
const (
	Undefined   ErrorKind = iota + 1 // an expression has no value: 1 + "a", f[x] outside the domain, CHOOSE without a matching element
	Assertion                        // a TLC!Assert failed
	Unsupported                      // a construct that the engine cannot evaluate
	Incomplete                       // a next-state relation that leaves a variable without a value
	Interrupted                      // Host.Stop was set
	Limit                            // an expression may have a value, but the engine cannot compute it: an infinite set, an overflow, too deep a recursion
)

// Error says where and why an evaluation failed.
type Error struct {
	Kind    ErrorKind
	File    string
	Span    syntax.Span
	Message string
}

func (e *Error) Error() string {
	return fmt.Sprintf("%s:%d:%d: %s", e.File, e.Span.Start.Line, e.Span.Start.Col, e.Message)
}

// IsInconclusive reports whether an evaluation failed because of the engine, and
// so shows no error in the specification.
func (e *Error) IsInconclusive() bool {
	return e.Kind == Unsupported || e.Kind == Limit || e.Kind == Interrupted
}

// FormulaError says that a model uses a formula for a purpose that the formula
// is not suitable for, such as a constraint with primes, or names no next-state
// relation. TLC reports these errors only when it evaluates the formulas.
type FormulaError struct {
	Invariant bool // the formula is named as an invariant
	Err       error
}

func (e *FormulaError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *FormulaError) Unwrap() error { return e.Err }

// site is the number of a place in the specification.
type site int32

// place is the place that a site stands for.
type place struct {
	file string
	span syntax.Span
}

// failure is the value of the panic that ends an evaluation. The methods of an
// Evaluator turn it into an Error.
type failure struct {
	kind    ErrorKind
	site    site
	message string
}

// fail ends the evaluation with an error.
func (f *frame) fail(at site, format string, args ...any) {
	panic(&failure{Undefined, at, fmt.Sprintf(format, args...)})
}

// refuse ends the evaluation of a native operator with an error. The caller
// adds the place.
func refuse(format string, args ...any) {
	panic(&datum.Error{Message: fmt.Sprintf(format, args...)})
}

// refuseLimit is refuse for a value that the engine cannot compute.
func refuseLimit(format string, args ...any) {
	panic(&datum.Error{Message: fmt.Sprintf(format, args...), Limit: true})
}

// kindOf returns the kind of an error of package datum.
func kindOf(err *datum.Error) ErrorKind {
	if err.Limit {
		return Limit
	}
	return Undefined
}

// recovered turns the panic of an evaluation into an error. It panics again for
// all other panics.
func (p *Program) recovered(e *Evaluator, panicked any) error {
	switch reason := panicked.(type) {
	case *failure:
		return p.errorAt(reason.kind, reason.site, reason.message)
	case *datum.Error:
		return p.errorAt(kindOf(reason), e.at, reason.Message)
	case *assertion:
		return p.errorAt(Assertion, e.at, reason.message)
	}
	panic(panicked)
}

// assertion is the value of the panic of TLC!Assert.
type assertion struct{ message string }

func (p *Program) errorAt(kind ErrorKind, at site, message string) *Error {
	where := p.sites[at]
	return &Error{Kind: kind, File: where.file, Span: where.span, Message: message}
}
