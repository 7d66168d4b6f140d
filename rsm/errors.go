package rsm

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// Errors for use with errors.Is. Every error about a proposal matches either
// ErrNotApplied or ErrUnknown.
var (
	// ErrNotApplied means that the proposal has had no effect and never will.
	// It is safe to retry, even as a new command.
	ErrNotApplied = machine.ErrNotApplied
	// ErrUnknown means that the command may have taken effect. It is safe to
	// retry with the same session and sequence number, but not as a new
	// command.
	ErrUnknown = machine.ErrUnknown

	// ErrExpired means that the session has expired or never existed. If
	// Client.Begin returned the error, it also matches ErrNotApplied. Otherwise
	// it also matches ErrUnknown.
	ErrExpired = errors.New("session expired")
	// ErrFreed means that the command's result was already acknowledged and
	// freed. The error also matches ErrUnknown.
	ErrFreed = errors.New("result freed")
	// ErrOutstanding means that a client has too many outstanding commands. The
	// error also matches ErrNotApplied.
	ErrOutstanding = errors.New("too many outstanding commands")

	// ErrDamaged means that a snapshot is corrupt or truncated.
	ErrDamaged = errors.New("corrupt snapshot")
	// ErrLimits means that a snapshot was taken by a replica with other Limits.
	ErrLimits = errors.New("limits differ")
	// ErrOutdated means that the log requires a later version of the
	// application. See RequireVersion.
	ErrOutdated = errors.New("the application is too old")
	// ErrSnapshot means that the application has failed to write a snapshot,
	// although the writer has not failed.
	ErrSnapshot = errors.New("the application's snapshot failed")
)

// Error is an error about a proposal.
type Error struct {
	// Outcome is the outcome of the proposal.
	Outcome Outcome
	// Why explains the cause and the remedy.
	Why   string
	kinds []error
}

func (e *Error) Error() string {
	about := "proposal"
	switch o := e.Outcome; {
	case o.Seq != 0:
		about = fmt.Sprintf("command %d of session %d", o.Seq, o.Session)
	case o.Session != 0:
		about = fmt.Sprintf("session %d", o.Session)
	}
	return fmt.Sprintf("rsm: %s: %v: %s", about, e.Outcome.Kind, e.Why)
}

// Is reports whether e matches kind, for errors.Is.
func (e *Error) Is(kind error) bool {
	for _, k := range e.kinds {
		if k == kind {
			return true
		}
	}
	return false
}
