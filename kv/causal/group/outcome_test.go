package group_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/machine"
)

// An errgroup cancels its context with the error of the first call that fails.
func TestTheCauseOfAContextIsNoOutcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{})
		c.disks[1].Stall("log/*")
		defer c.disks[1].Resume()
		for _, cause := range []error{machine.ErrNotApplied, machine.ErrUnknown} {
			ctx, cancel := context.WithCancelCause(t.Context())
			time.AfterFunc(100*time.Millisecond, func() { cancel(cause) })
			for _, want := range []error{machine.ErrUnknown, machine.ErrNotApplied} { // during and after the end of ctx
				err := c.nodes[1].Write(ctx, kv.Write{Key: "k", Value: "v"})
				require.ErrorIs(t, err, context.Canceled)
				for _, kind := range []error{machine.ErrNotApplied, machine.ErrUnknown} {
					require.Equal(t, errors.Is(want, kind), errors.Is(err, kind), "%v", err)
				}
			}
		}
	})
}
