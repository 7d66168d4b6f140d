package machine

import "errors"

// The two outcomes of a failed call, for use with errors.Is. All services use
// these values, and also export them under their own names. No error matches
// both.
var (
	// ErrNotApplied means that the call has had no effect and never will.
	ErrNotApplied = errors.New("not applied")
	// ErrUnknown means that the call may have taken effect, or may still do so.
	ErrUnknown = errors.New("outcome unknown")
)
