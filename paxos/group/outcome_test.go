package group_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

func TestEachErrorHasOneOutcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		r := register[int](c, 1)
		update := func(f func()) error {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			return r.Update(ctx, func(n int) (int, error) { f(); return n + 1, nil })
		}
		require.ErrorIs(t, update(func() {}), machine.ErrNotApplied, "not joined")
		require.NoError(t, r.Join(t.Context()))
		err := update(func() {})
		require.ErrorIs(t, err, machine.ErrNotApplied, "no quorum for phase 1")
		require.NotErrorIs(t, err, machine.ErrUnknown)

		require.NoError(t, register[int](c, 2).Join(t.Context()))
		_, err = r.Read(t.Context()) // waits out the backoff of the abandoned request
		require.NoError(t, err)
		err = update(func() { c.network.Isolate("node1") })
		require.ErrorIs(t, err, machine.ErrUnknown, "no quorum for phase 2")
		require.NotErrorIs(t, err, machine.ErrNotApplied)
	})
}
