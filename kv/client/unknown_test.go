package client

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/indoubt"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// inDoubt runs a test for each fault, and for each place where a caller can be.
func inDoubt(t *testing.T, test func(*testing.T, indoubt.Keys)) {
	t.Helper()
	callers := map[string]func(*testing.T, *replicatedtest.Cluster) *Store{
		"leader":   func(t *testing.T, c *replicatedtest.Cluster) *Store { return at(t, c, c.Leader()) },
		"follower": func(t *testing.T, c *replicatedtest.Cluster) *Store { return at(t, c, follower(c)) },
		"remote":   func(_ *testing.T, c *replicatedtest.Cluster) *Store { return New(c.Dial()) },
	}
	for name, caller := range callers {
		for _, fault := range indoubt.Faults {
			t.Run(name+"/"+fault.Name, func(t *testing.T) {
				cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
					test(t, indoubt.Keys{Cluster: indoubt.Of(c, 3), Fault: fault, Store: caller(t, c), Other: New(c.Dial())})
				})
			})
		}
	}
}

func TestAfterErrUnknownAReadDecides(t *testing.T) {
	inDoubt(t, func(t *testing.T, k indoubt.Keys) { k.ReadThenRetry(t) })
}

func TestAfterErrUnknownAGuardedRetryWritesOnce(t *testing.T) {
	inDoubt(t, func(t *testing.T, k indoubt.Keys) {
		k.RetryWithMarker(t)
		k.RetryAtRevision(t)
	})
}

func TestAfterErrUnknownAwaitReturnsTheResponse(t *testing.T) {
	inDoubt(t, func(t *testing.T, k indoubt.Keys) {
		put := kv.Txn{Then: []kv.Op{kv.Put("a", "")}}
		first, err := k.Store.Txn(indoubt.Patient(t), put)
		require.NoError(t, err)
		k.Fault.Begin(k.Cluster)
		_, err = k.Store.Txn(indoubt.Hasty(t), put)
		require.ErrorIs(t, err, replicated.ErrUnknown)

		result, err := replicated.Await(indoubt.Patient(t), err)
		want := first.Revision
		if !errors.Is(err, replicated.ErrNotApplied) {
			require.NoError(t, err)
			a, err := kv.DecodeAnswer(result)
			require.NoError(t, err)
			want++
			require.Equal(t, want, a.Revision)
		}
		indoubt.Settle()
		a, err := k.Other.Get(indoubt.Patient(t), kv.Get(kv.Span{Key: "a"}), 0)
		require.NoError(t, err)
		require.Equal(t, want, a.Revision)
	})
}

// Await has no error for a write whose condition is false.
func TestAfterErrUnknownAwaitShowsThatAnUpdateHasLost(t *testing.T) {
	answers := 0
	inDoubt(t, func(t *testing.T, k indoubt.Keys) {
		counters := kv.In[int](k.Store, "")
		_, err := counters.Put(indoubt.Patient(t), "n", 0)
		require.NoError(t, err)
		_, err = counters.Update(indoubt.Hasty(t), "n", func(n int) (int, error) {
			_, err := kv.In[int](k.Other, "").Put(indoubt.Patient(t), "n", 10)
			k.Fault.Begin(k.Cluster)
			return n + 1, err
		})
		require.ErrorIs(t, err, replicated.ErrUnknown)

		result, err := replicated.Await(indoubt.Patient(t), err)
		if errors.Is(err, replicated.ErrNotApplied) {
			return
		}
		require.NoError(t, err)
		answer, err := kv.DecodeAnswer(result)
		require.NoError(t, err)
		require.Equal(t, kv.Otherwise, answer.Outcome)
		answers++
	})
	require.Positive(t, answers)
}

func TestAnUpdateWhoseReadFailsIsNotApplied(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		counters := kv.In[int](New(c.Dial()), "")
		expired, cancel := context.WithTimeout(t.Context(), 0)
		defer cancel()
		_, err := counters.Update(expired, "n", func(n int) (int, error) { return n + 1, nil })
		require.ErrorIs(t, err, replicated.ErrNotApplied)
		require.ErrorIs(t, err, context.DeadlineExceeded)

		refusal := errors.New("no")
		_, err = counters.Update(t.Context(), "n", func(int) (int, error) { return 0, refusal })
		require.ErrorIs(t, err, refusal)
		require.NotErrorIs(t, err, replicated.ErrNotApplied, "a retry would not help")
	})
}

func TestAfterErrUnknownALeaseCallCanBeRepeated(t *testing.T) {
	const ttl = 10 * time.Second
	inDoubt(t, func(t *testing.T, k indoubt.Keys) {
		store := k.Store.(*Store)
		keys := kv.In[int](store, "")
		_, err := keys.Put(indoubt.Patient(t), "opens the session", 0)
		require.NoError(t, err)

		k.Fault.Begin(k.Cluster)
		_, err = store.Lease(indoubt.Hasty(t), ttl)
		require.ErrorIs(t, err, replicated.ErrUnknown)
		lease, err := store.Lease(t.Context(), time.Hour)
		require.NoError(t, err)
		_, err = keys.WithLease(lease.ID()).Put(indoubt.Patient(t), "owner", 1)
		require.NoError(t, err)
		indoubt.Settle()

		k.Fault.Begin(k.Cluster)
		require.ErrorIs(t, lease.Revoke(indoubt.Hasty(t)), replicated.ErrUnknown)
		if err := lease.Revoke(indoubt.Patient(t)); !errors.Is(err, kv.ErrNoLease) {
			require.NoError(t, err)
		}
		_, err = keys.Get(indoubt.Patient(t), "owner")
		require.ErrorIs(t, err, kv.ErrNotFound)

		indoubt.Settle()
		if store.near != nil {
			store.near.service.View(func(s *kv.State) {
				_, leases := s.Time()
				require.Zero(t, leases, "the lease of the first call has expired")
			})
		}
	})
}
