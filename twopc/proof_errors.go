//go:build proof

package twopc

// What a client learns from errors.Is.

import "github.com/tenet-go/tenet/internal/proof"

// says reports whether an error is of a kind.
func (e *Error) says(kind error) bool {
	return proof.Exists(0, len(e.kinds), func(i int) bool { return proof.SameError(e.kinds[i], kind) })
}

//proof:theorem
func errorsAreOfTheirKinds(has [3]bool) {
	outcomes := [...]error{ErrCommitted, ErrAborted, ErrNotApplied}
	e := &Error{kinds: []error{ErrRefused, ErrRefused, ErrRefused}}
	for i, kind := range outcomes {
		if has[i] {
			e.kinds[i] = kind
		}
	}
	for i, kind := range outcomes {
		proof.Assert("an error tells only the outcomes that it lists", e.Is(kind) == has[i])
	}
}

//proof:theorem
func outcomesAreErrors(r Ended) {
	err := r.Err()
	proof.Assert("only a committed transaction has no error", (err == nil) == (r.Outcome == Committed))
	if e, ok := err.(*Error); ok { //nolint:errorlint // this very error is meant
		aborted := r.Outcome == Aborted
		proof.Assert("an error tells the outcome", !e.says(ErrCommitted) && e.says(ErrAborted) == aborted && e.says(ErrNotApplied) == aborted)
	}
}
