// Package outcome builds the errors that Tenet's own services share.
//
// machine.ErrNotApplied and machine.ErrUnknown describe one call. When the
// error of an inner call becomes the cause of an outer one, the inner outcome
// must not show through, or a caller would retry what has taken effect.
package outcome

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// NotApplied returns an error that wraps cause and is machine.ErrNotApplied,
// but not machine.ErrUnknown. nil stays nil.
func NotApplied(cause error) error { return mark(machine.ErrNotApplied, machine.ErrUnknown, cause) }

// Unknown returns an error that wraps cause and is machine.ErrUnknown, but not
// machine.ErrNotApplied. nil stays nil.
func Unknown(cause error) error { return mark(machine.ErrUnknown, machine.ErrNotApplied, cause) }

func mark(is, isNot, cause error) error {
	if cause == nil || errors.Is(cause, is) && !errors.Is(cause, isNot) {
		return cause
	}
	return fmt.Errorf("%w: %w", is, Cause(cause))
}

// Cause returns err without its outcome. errors.Is and errors.As find
// everything else in it.
func Cause(err error) error {
	if !has(err) {
		return err
	}
	return inner{err}
}

func has(err error) bool {
	return errors.Is(err, machine.ErrNotApplied) || errors.Is(err, machine.ErrUnknown)
}

// inner is the error of an inner call. It has no Unwrap, through which
// errors.Is would find the outcome.
type inner struct{ err error }

// Error leaves out the inner outcome, which would contradict the outer one, if
// a common reason can stand for the error.
func (e inner) Error() string {
	for _, reason := range [...]error{context.Canceled, context.DeadlineExceeded, Closed("closed")} {
		if errors.Is(e.err, reason) {
			return reason.Error()
		}
	}
	return fmt.Sprintf("one step failed (%v)", e.err)
}

func (e inner) Is(target error) bool {
	return target != machine.ErrNotApplied && target != machine.ErrUnknown && errors.Is(e.err, target)
}

func (e inner) As(target any) bool { return errors.As(e.err, target) }

// ContextErr is context.Cause, unless the cause is the error of another call,
// as in an errgroup. Such an error says nothing about this call, so ContextErr
// returns ctx.Err() instead.
func ContextErr(ctx context.Context) error {
	if cause := context.Cause(ctx); !has(cause) {
		return cause
	}
	return ctx.Err()
}

// Closed returns the ErrClosed of a service. Each has its own text, and
// errors.Is takes any of them for any other.
func Closed(text string) error { return closed(text) }

type closed string

func (e closed) Error() string { return string(e) }

func (closed) Is(target error) bool {
	_, is := target.(closed)
	return is
}
