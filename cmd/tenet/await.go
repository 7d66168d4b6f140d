package main

import (
	"context"
	"fmt"
	"time"
)

// awaitGrace is how long await waits for a check after a limit was reached. The
// check may have its verdict already, and still be computing the explanation.
const awaitGrace = 500 * time.Millisecond

// limitError reports that a check did not end within its time or memory limit.
type limitError struct{ cause error }

func (e limitError) Error() string { return fmt.Sprintf("while checking: %v", causeOf(e.cause)) }

// await returns what check returns. If ctx ends and check does not return soon
// after, await returns a limitError. Checks poll ctx themselves, but not during
// long steps such as sorting. Such a check keeps running until the program ends.
func await[T any](ctx context.Context, check func() (T, error)) (T, error) {
	type answer struct {
		value T
		err   error
	}
	answers := make(chan answer, 1)
	go func() {
		value, err := check()
		answers <- answer{value, err}
	}()
	select {
	case a := <-answers:
		return a.value, a.err
	case <-ctx.Done():
	}
	select {
	case a := <-answers:
		return a.value, a.err
	case <-time.After(awaitGrace):
		var none T
		return none, limitError{context.Cause(ctx)}
	}
}
