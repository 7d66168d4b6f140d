package indoubt

import (
	"errors"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// Keys follows the advice of docs/build/kv.md for strong keys. Each method uses
// keys of its own, and can be called once for a cluster.
type Keys struct {
	Cluster Cluster
	Fault   Fault
	// Store makes the call whose outcome is unknown. Other is a client in another
	// process.
	Store, Other kv.Store
}

// ReadThenRetry repeats an Update unless a read through the same store shows it.
func (k Keys) ReadThenRetry(t *testing.T) {
	t.Helper()
	counters := kv.In[int](k.Store, "a/read/")
	_, err := counters.Put(Patient(t), "n", 0)
	require.NoError(t, err)

	// Update reads first. An earlier fault would fail that read.
	begin := sync.OnceFunc(func() { k.Fault.Begin(k.Cluster) })
	_, err = counters.Update(Hasty(t), "n", func(n int) (int, error) {
		begin()
		return n + 1, nil
	})
	require.ErrorIs(t, err, machine.ErrUnknown)

	seen, err := counters.Get(Patient(t), "n")
	require.NoError(t, err)
	// A retry at once could overtake the first write, and so hide it.
	Settle()
	if seen.Value == 0 {
		_, err = counters.Update(Patient(t), "n", func(n int) (int, error) { return n + 1, nil })
		require.NoError(t, err)
	}
	require.Equal(t, "1", k.settled(t, "a/read/n").Value, "the read after ErrUnknown has shown %d", seen.Value)
}

// RetryWithMarker repeats a transaction that is guarded by a key of its own, from
// another process.
func (k Keys) RetryWithMarker(t *testing.T) {
	t.Helper()
	payment := kv.Txn{
		If:   []kv.Condition{kv.Missing("a/payments/8")},
		Then: []kv.Op{kv.Put("a/accounts/ann", "90"), kv.Put("a/payments/8", "10")},
	}
	k.warmUp(t)
	k.Fault.Begin(k.Cluster)
	_, err := k.Store.Txn(Hasty(t), payment)
	require.ErrorIs(t, err, machine.ErrUnknown)

	retryWhileUnknown(t, func() error {
		_, err := k.Other.Txn(Patient(t), payment)
		return err
	})
	require.EqualValues(t, 1, k.settled(t, "a/accounts/ann").Version, "the number of writes")
}

// RetryAtRevision repeats a Replace with the same revision, from another process.
func (k Keys) RetryAtRevision(t *testing.T) {
	t.Helper()
	revision, err := kv.In[int](k.Store, "a/replace/").Put(Patient(t), "n", 0)
	require.NoError(t, err)
	k.Fault.Begin(k.Cluster)
	_, err = kv.In[int](k.Store, "a/replace/").Replace(Hasty(t), "n", 1, revision)
	require.ErrorIs(t, err, machine.ErrUnknown)

	retryWhileUnknown(t, func() error {
		_, err := kv.In[int](k.Other, "a/replace/").Replace(Patient(t), "n", 1, revision)
		if errors.Is(err, kv.ErrChanged) { // by the first attempt
			return nil
		}
		return err
	})
	pair := k.settled(t, "a/replace/n")
	require.Equal(t, "1", pair.Value)
	require.EqualValues(t, 2, pair.Version, "the number of writes, with the first Put")
}

// warmUp opens the store's connection and session. Without them, a write fails
// before it is sent.
func (k Keys) warmUp(t *testing.T) {
	t.Helper()
	_, err := k.Store.Txn(Patient(t), kv.Txn{Then: []kv.Op{kv.Put("a/warm", "")}})
	require.NoError(t, err)
}

// settled returns a key once no write is in flight.
func (k Keys) settled(t *testing.T, key string) kv.Pair {
	t.Helper()
	Settle()
	a, err := k.Other.Get(Patient(t), kv.Get(kv.Span{Key: key}), 0)
	require.NoError(t, err)
	require.Len(t, a.Results[0].Pairs, 1)
	return a.Results[0].Pairs[0]
}

// retryWhileUnknown requires that a call succeeds. An etcd client needs several
// attempts if its server loses the leader.
func retryWhileUnknown(t *testing.T, call func() error) {
	t.Helper()
	const maxAttempts = 5
	err := call()
	for attempts := 1; attempts < maxAttempts && errors.Is(err, machine.ErrUnknown); attempts++ {
		err = call()
	}
	require.NoError(t, err)
}
