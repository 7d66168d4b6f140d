package outcome

import "errors"

// Step marks the error of a command that is only one step of a call, such as the commit
// of a transaction. That command's outcome is not the call's, so replicated.Await must not
// report it. The error matches all that err matches. nil stays nil.
func Step(err error) error {
	if err == nil {
		return nil
	}
	return stepError{err}
}

// IsStep reports whether err wraps a result of Step.
func IsStep(err error) bool {
	_, is := errors.AsType[stepError](err)
	return is
}

type stepError struct{ error }

func (e stepError) Unwrap() error { return e.error }
