package group_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/machine"
)

// An errgroup cancels its context with the error of the first call that fails.
func TestEachErrorHasOneOutcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, group.Config{Bounded: true})
		n := s.nodes[1]
		is := func(want, err error) {
			t.Helper()
			for _, kind := range []error{machine.ErrNotApplied, machine.ErrUnknown} {
				require.Equal(t, errors.Is(want, kind), errors.Is(err, kind), "%v", err)
			}
		}
		refused := n.Add(t.Context(), -1)
		is(machine.ErrNotApplied, refused)

		time.Sleep(5 * time.Second) // virtual: peers are connected
		s.disks[1].Stall("log/*")
		ctx, cancel := context.WithCancelCause(t.Context())
		time.AfterFunc(time.Second, func() { cancel(refused) })
		unknown := n.Add(ctx, 1)
		s.disks[1].Resume()
		is(machine.ErrUnknown, unknown)

		ctx, cancel = context.WithCancelCause(t.Context())
		cancel(unknown)
		is(machine.ErrNotApplied, n.Add(ctx, 1))
		n.Close()
		is(machine.ErrNotApplied, n.Add(t.Context(), 1))
	})
}
