package group_test

import (
	"context"
	"math/big"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
)

type account struct {
	Owner   string
	Balance int
}

var ann = account{Owner: "Ann", Balance: 5}

// withTypes runs nodes 1 and 2 with the type account, and node 3 with T.
func withTypes[T any](t *testing.T, test func(t *testing.T, first *group.Register[account], third *group.Register[T])) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		first, third := register[account](c, 1), register[T](c, 3)
		for _, join := range []func(context.Context) error{first.Join, register[account](c, 2).Join, third.Join} {
			require.NoError(t, join(t.Context()))
		}
		require.NoError(t, first.Update(t.Context(), func(account) (account, error) { return ann, nil }))
		test(t, first, third)
	})
}

func keep[T any](value T) (T, error) { return value, nil }

func requireAccount(t *testing.T, r *group.Register[account], want account) {
	t.Helper()
	got, err := r.Read(t.Context())
	require.NoError(t, err)
	require.Equal(t, want, got)
}

func TestARetypedFieldIsAnError(t *testing.T) {
	type retyped struct{ Owner, Balance string }
	withTypes(t, func(t *testing.T, old *group.Register[account], r *group.Register[retyped]) {
		_, err := r.Read(t.Context())
		require.ErrorContains(t, err, "Balance")
		require.ErrorIs(t, r.Update(t.Context(), keep), machine.ErrNotApplied)
		requireAccount(t, old, ann)
	})
}

func TestAnUpdateKeepsTheFieldsThatItsTypeLacks(t *testing.T) {
	type removed struct{ Balance int }
	withTypes(t, func(t *testing.T, old *group.Register[account], r *group.Register[removed]) {
		require.NoError(t, r.Update(t.Context(), func(removed) (removed, error) { return removed{Balance: 6}, nil }))
		requireAccount(t, old, account{Owner: ann.Owner, Balance: 6})
	})
}

func TestAFieldCanBecomeABigInt(t *testing.T) {
	type widened struct {
		Owner   string
		Balance big.Int
	}
	withTypes(t, func(t *testing.T, old *group.Register[account], r *group.Register[widened]) {
		require.NoError(t, r.Update(t.Context(), keep))
		requireAccount(t, old, ann)
	})
}

func TestAPanicInUpdateLeavesNothingStuck(t *testing.T) {
	withTypes(t, func(t *testing.T, r, other *group.Register[account]) {
		require.PanicsWithValue(t, faulty.Value, func() {
			_ = r.Update(t.Context(), func(account) (account, error) { panic(faulty.Value) })
		})
		time.Sleep(time.Minute)
		require.True(t, r.Health(t.Context()).Ready)
		for _, at := range []*group.Register[account]{r, other} {
			require.NoError(t, at.Update(t.Context(), keep))
			requireAccount(t, at, ann)
		}
	})
}

func TestAnUpdateThatBlocksIsNamed(t *testing.T) {
	withTypes(t, func(t *testing.T, r, other *group.Register[account]) {
		release := make(chan struct{})
		defer close(release)
		go func() {
			assert.ErrorIs(t, r.Update(context.Background(), func(account) (account, error) {
				<-release
				return account{}, nil
			}), machine.ErrNotApplied)
		}()
		time.Sleep(10 * time.Second)
		require.NoError(t, other.Update(t.Context(), keep))

		const want = "the application's function in Update has not returned"
		require.Contains(t, r.Health(t.Context()).Problems[0], want)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := r.Read(ctx)
		require.ErrorContains(t, err, want)
		require.ErrorContains(t, r.Shutdown(ctx), want)
	})
}
