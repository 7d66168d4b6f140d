package machine

import "errors"

// The outcomes of a failed call, for errors.Is. All services use these two
// values, under their own names too, and no error is both.
var (
	// ErrNotApplied means that the call has had no effect and will have none.
	ErrNotApplied = errors.New("not applied")
	// ErrUnknown means that the call may have taken effect, or may yet.
	ErrUnknown = errors.New("outcome unknown")
)
