package group_test

import (
	"context"
	"testing"
	"time"

	"github.com/tenet-go/tenet/twopc"
)

// An errgroup cancels its context with the error of another transaction.
func TestTheCauseOfAContextIsNoOutcome(t *testing.T) {
	aborted := twopc.Ended{Outcome: twopc.Aborted}.Err()
	for _, cause := range []error{aborted, twopc.ErrUnknown, twopc.ErrCommitted} {
		run(t, false, func(c *cluster) {
			txn := c.begin(2, 3)
			ctx, cancel := context.WithCancelCause(c.Context())
			time.AfterFunc(hop+hop/2, func() { cancel(cause) })
			requireKind(c, txn.Commit(ctx), twopc.ErrUnknown, "resolve it at any node")
			_, err := c.begin().Enlist(ctx, 2, "a")
			requireKind(c, err, twopc.ErrNotApplied, "canceled")
		})
	}
}
