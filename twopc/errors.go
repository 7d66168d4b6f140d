package twopc

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// The kinds of errors, for errors.Is. Each error is exactly one of the first
// three: either the transaction can be run again, or it must not be, or this is
// not known.
var (
	// ErrNotApplied means that the transaction has had no effect, and that the
	// request has not given it one.
	ErrNotApplied = machine.ErrNotApplied
	// ErrCommitted means that the request was refused because the transaction is
	// committed.
	ErrCommitted = errors.New("committed")
	// ErrUnknown means that the transaction may or may not be committed, now or
	// later.
	ErrUnknown = machine.ErrUnknown

	// ErrAborted means that the transaction was aborted. It is ErrNotApplied too.
	ErrAborted = errors.New("aborted")
	// ErrRefused means that the machine has refused the request, which has had
	// no effect. The other kind of the error says whether the transaction has
	// had an effect.
	ErrRefused = errors.New("refused")
	// ErrNotReady means that a coordinator has just started, and its epoch is
	// not durable. Try again. It is ErrRefused and ErrNotApplied too.
	ErrNotReady = errors.New("not ready")
)

// Error is an error about a transaction.
type Error struct {
	// Doing is the request.
	Doing machine.Op
	// Why says what was found and what to do.
	Why   string
	kinds []error
}

func (e *Error) Error() string { return fmt.Sprintf("twopc: %v: %s", e.Doing, e.Why) }

// Is reports whether e is of that kind.
func (e *Error) Is(kind error) bool {
	for _, k := range e.kinds {
		if k == kind {
			return true
		}
	}
	return false
}

// Err returns nil if the transaction is committed, an ErrAborted if it is
// aborted, and an ErrUnknown if the coordinator does not know.
func (r Ended) Err() error {
	switch r.Outcome {
	case Committed:
		return nil
	case Aborted:
		return &Error{Commit{Txn: r.Txn}, "the transaction was aborted and has no effect; retry it as a new transaction", []error{ErrAborted, ErrNotApplied}}
	}
	return &Error{Commit{Txn: r.Txn}, "the coordinator no longer knows how the transaction has ended. " +
		"If this was the first commit request, it is aborted; otherwise read what it would have changed, under the same locks", []error{ErrUnknown}}
}

// Unknown returns the ErrUnknown for a commit of t that got no answer. Servers
// of clients use it when the coordinator has crashed or the client does not
// want to wait any longer.
func Unknown(t Txn) error {
	return &Error{Commit{Txn: t}, "no response; the transaction may be committed or aborted. " +
		"Retry the commit, which returns the outcome if the coordinator knows it, or read what it would have changed, under the same locks", []error{ErrUnknown}}
}

// refused returns the error for a request that is refused. The kinds say what is
// known of the transaction.
func refused(op machine.Op, why string, kinds ...error) error {
	return &Error{op, why, append(kinds, ErrRefused)}
}
