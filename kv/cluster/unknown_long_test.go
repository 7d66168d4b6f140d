//go:build extended

package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/indoubt"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// lean and leanPlaced spare the tests of strong keys the background work of a
// large ring.
func lean(c *Config) { c.Eventual.Partitions = 1 }

func leanPlaced(c *Config) {
	placed(c)
	lean(c)
}

func TestAfterErrUnknownInOneShard(t *testing.T) {
	inDoubt(t, small, func(t *testing.T, d doubtful) {
		d.keys.ReadThenRetry(t)
		d.keys.RetryWithMarker(t)
		d.keys.RetryAtRevision(t)
	})
}

// transfer is a transaction that counts its executions in two keys. With the initial
// splits they are in different shards, and the first is at the transaction's home.
type transfer struct{ home, branch string }

func (tr transfer) keys() []string { return []string{tr.home, tr.branch} }

func (tr transfer) run(ctx context.Context, txn *kv.Txn) error {
	for _, key := range tr.keys() {
		if _, err := kv.In[int](txn, "").Update(ctx, key, func(n int) (int, error) { return n + 1, nil }); err != nil {
			return err
		}
	}
	return nil
}

// leaveInDoubt returns a transfer that has failed with ErrUnknown. Before its last
// round, a fault only aborts a commit. So each attempt begins the fault a little later.
// before is called just before each commit.
func (d doubtful) leaveInDoubt(t *testing.T, prefix string, before func()) transfer {
	t.Helper()
	const step, maxDelay = 3 * time.Millisecond, 60 * time.Millisecond
	// The delays of the network are random, so one pass can miss. Each further one is shifted.
	var delays []time.Duration
	for shift := time.Duration(0); shift < step; shift += step / 6 {
		for delay := shift; delay < maxDelay; delay += step {
			delays = append(delays, delay)
		}
	}
	for _, delay := range delays {
		tr := transfer{fmt.Sprint("a/", prefix, delay), fmt.Sprint("c/", prefix, delay)}
		warmUp := transfer{"a/warm", "c/warm"} // opens the sessions
		require.NoError(t, d.Txn(indoubt.Patient(t), func(txn *kv.Txn) error { return warmUp.run(indoubt.Patient(t), txn) }))

		begin := sync.OnceFunc(func() {
			before()
			time.AfterFunc(delay, d.beginFault)
		})
		ctx := indoubt.Hasty(t)
		err := d.Txn(ctx, func(txn *kv.Txn) error {
			defer begin()
			return tr.run(ctx, txn)
		})
		if errors.Is(err, replicated.ErrUnknown) {
			_, awaited := replicated.Await(indoubt.Patient(t), err)
			require.Equal(t, err, awaited, "Await must not report the outcome of one command as that of the transaction")
			return tr
		}
		if err == nil {
			d.requireExecutions(t, tr, 1)
		} else {
			require.ErrorIs(t, err, replicated.ErrNotApplied)
			d.requireExecutions(t, tr, 0)
		}
	}
	require.FailNow(t, "no fault has hit the last round of a commit")
	return transfer{}
}

// exists reads a key.
func exists(t *testing.T, source kv.Source, key string) bool {
	t.Helper()
	a, err := source.Get(indoubt.Patient(t), kv.Get(kv.Span{Key: key}), 0)
	require.NoError(t, err)
	return a.Results[0].Count > 0
}

// requireExecutions checks both keys of a transfer, once no write is in flight.
func (d doubtful) requireExecutions(t *testing.T, tr transfer, want int) {
	t.Helper()
	indoubt.Settle()
	for _, key := range tr.keys() {
		e, err := kv.In[int](d.keys.Other, "").Get(indoubt.Patient(t), key)
		if !errors.Is(err, kv.ErrNotFound) {
			require.NoError(t, err)
		}
		require.Equal(t, want, e.Value, key)
	}
}

// retryUnless repeats a transfer unless a read has shown it.
func (d doubtful) retryUnless(t *testing.T, shown bool, tr transfer) {
	t.Helper()
	indoubt.Settle() // a retry at once could overtake the first commit, and so hide it
	if !shown {
		ctx := indoubt.Patient(t)
		require.NoError(t, d.Txn(ctx, func(txn *kv.Txn) error { return tr.run(ctx, txn) }))
	}
	d.requireExecutions(t, tr, 1)
}

func TestAfterErrUnknownAcrossShards(t *testing.T) {
	inDoubt(t, lean, func(t *testing.T, d doubtful) {
		tr := d.leaveInDoubt(t, "home", func() {})
		d.retryUnless(t, exists(t, d.caller, tr.home), tr)

		tr = d.leaveInDoubt(t, "branch", func() {})
		d.retryUnless(t, exists(t, d.caller, tr.branch), tr)
	})
}

func TestAfterErrUnknownATransactionCanCheckItsOwnMarker(t *testing.T) {
	inDoubt(t, lean, func(t *testing.T, d doubtful) {
		tr := d.leaveInDoubt(t, "marker", func() {})
		ctx := indoubt.Patient(t)
		require.NoError(t, d.client(nil, 1, 2, 3).Txn(ctx, func(txn *kv.Txn) error {
			if _, err := txn.Value(ctx, tr.home); !errors.Is(err, kv.ErrNotFound) {
				return err // nil if the first attempt has committed
			}
			return tr.run(ctx, txn)
		}))
		d.requireExecutions(t, tr, 1)
	})
}

func TestAfterErrUnknownDuringAHandoff(t *testing.T) {
	inDoubt(t, leanPlaced, func(t *testing.T, d doubtful) {
		var handoffs sync.WaitGroup
		defer handoffs.Wait()
		split := func() {
			handoffs.Go(func() { assert.NoError(t, d.at(1).Shards().Split(indoubt.Patient(t), "b")) })
		}
		tr := d.leaveInDoubt(t, "split", split)
		d.retryUnless(t, exists(t, d.caller, tr.home), tr)

		// Here the transaction has two shards, and both are gone before the read.
		tr = d.leaveInDoubt(t, "merge", func() {})
		require.NoError(t, d.at(1).Shards().Merge(indoubt.Patient(t), "b"))
		d.retryUnless(t, exists(t, d.caller, tr.branch), tr)
	})
}

func TestAfterErrUnknownResizeAndRevokeCanBeRepeated(t *testing.T) {
	inDoubt(t, lean, func(t *testing.T, d doubtful) {
		lease, err := d.Lease(t.Context(), time.Hour)
		require.NoError(t, err)
		for _, key := range []string{"a/owner", "c/owner"} {
			_, err := kv.In[int](d.caller, "").WithLease(lease.ID()).Put(indoubt.Patient(t), key, 1)
			require.NoError(t, err)
		}
		d.beginFault()
		require.ErrorIs(t, lease.Revoke(indoubt.Hasty(t)), replicated.ErrUnknown)
		require.NoError(t, lease.Revoke(indoubt.Patient(t)))
		require.False(t, exists(t, d.caller, "a/owner"))
		require.False(t, exists(t, d.caller, "c/owner"))
		indoubt.Settle()

		limits := kv.Limits{Total: 1000, History: 1000}
		d.beginFault()
		require.ErrorIs(t, d.Shards().Resize(indoubt.Hasty(t), limits), replicated.ErrUnknown)
		require.NoError(t, d.Shards().Resize(indoubt.Patient(t), limits))
		indoubt.Settle()
		for _, key := range []string{"a", "b", "c"} {
			_, err := kv.In[[]int](d.caller, "").Put(indoubt.Patient(t), key, make([]int, limits.Total))
			require.ErrorIs(t, err, kv.ErrFull, "the shard of %s", key)
		}
	})
}

func TestAfterErrUnknownARegistrationCanBeRepeated(t *testing.T) {
	const ttl = 10 * time.Second
	inDoubt(t, small, func(t *testing.T, d doubtful) {
		_, err := kv.In[int](d.caller, "").Put(indoubt.Patient(t), "opens the session", 0)
		require.NoError(t, err)
		_, err = discovery.Register(indoubt.Hasty(t), faultAtPut{d.keys.Store, d}, "a/server", "first", ttl)
		require.Error(t, err)
		server, err := discovery.Register(indoubt.Patient(t), d.caller, "a/server", "second", ttl)
		require.NoError(t, err)

		indoubt.Settle()
		time.Sleep(ttl) // the first lease has expired, and must not take the key along
		e, err := kv.In[string](d.keys.Other, "").Get(indoubt.Patient(t), "a/server")
		require.NoError(t, err)
		require.Equal(t, "second", e.Value)
		require.NoError(t, server.Close(indoubt.Patient(t)))
	})
}

// faultAtPut is a store whose writes each begin a fault.
type faultAtPut struct {
	kv.Store
	doubtful doubtful
}

func (f faultAtPut) Lease(ctx context.Context, ttl time.Duration) (*client.Lease, error) {
	return f.doubtful.Lease(ctx, ttl)
}

func (f faultAtPut) Txn(ctx context.Context, txn kv.Txn) (kv.Answer, error) {
	// The store's first put with a lease has two commands. This one has only the grant.
	if _, err := f.Store.Txn(ctx, kv.Txn{If: []kv.Condition{kv.Unchanged("a/none", 1)}, Then: txn.Then}); err != nil {
		return kv.Answer{}, err
	}
	f.doubtful.beginFault()
	return f.Store.Txn(ctx, txn)
}

func TestAfterErrUnknownASplitCanBeRepeated(t *testing.T) {
	for _, fault := range indoubt.Faults {
		t.Run(fault.Name, func(t *testing.T) {
			inDoubtAt(t, leanPlaced, callers["leader"], fault, func(t *testing.T, d doubtful) {
				// A read from the leader comes first, and must not be what fails.
				time.AfterFunc(30*time.Millisecond, d.beginFault)
				require.ErrorIs(t, d.Shards().Split(indoubt.Hasty(t), "b"), replicated.ErrUnknown)
				require.NoError(t, d.Shards().Split(indoubt.Patient(t), "b"))
				indoubt.Settle()
				require.Len(t, d.Shards().Layout().Shards, 2)
			})
		})
	}
}

func TestAfterErrUnknownAChangeCanBeRepeated(t *testing.T) {
	for _, fault := range indoubt.Faults {
		t.Run(fault.Name, func(t *testing.T) {
			inDoubtAt(t, small, callers["leader"], fault, func(t *testing.T, d doubtful) {
				store := d.caller.(*Store)
				d.start(4)
				// A read from the leader comes first, and must not be what fails.
				// If it is, the next attempt gives it more time.
				err := replicated.ErrNotApplied
				for delay := 30 * time.Millisecond; errors.Is(err, replicated.ErrNotApplied) && delay < indoubt.Timeout; delay += 10 * time.Millisecond {
					indoubt.Settle()
					time.AfterFunc(delay, d.beginFault)
					err = store.Change(indoubt.Hasty(t), memberList(1, 2, 3, 4)...)
				}
				require.ErrorIs(t, err, replicated.ErrUnknown)
				require.NoError(t, store.Change(indoubt.Patient(t), memberList(1, 2, 3, 4)...))

				indoubt.Settle()
				require.Equal(t, []machine.NodeID{1, 2, 3, 4}, d.at(4).memberIDs())
				require.Nil(t, d.at(4).plan().Members, "no change is in progress")
			})
		})
	}
}

// weakInDoubt runs a test with a client of node 1, which a fault isolates. Causal and
// eventual keys have no leader.
func weakInDoubt(t *testing.T, test func(*testing.T, doubtful, kv.Consistency)) {
	t.Helper()
	faults := map[string]indoubt.Fault{"slow disk": indoubt.SlowDisk, "partition": indoubt.LeaderCutOff}
	ofNode1 := func(w *world) caller { return w.client(nil, 1) }
	for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
		for cause, fault := range faults {
			t.Run(fmt.Sprint(level, "/", cause), func(t *testing.T) {
				inDoubtAt(t, small, ofNode1, fault, func(t *testing.T, d doubtful) {
					d.keys.Cluster = d.faultTarget(func() machine.NodeID { return 1 })
					test(t, d, level)
				})
			})
		}
	}
}

func TestAfterErrUnknownAMergedWeakUpdateCanBeRepeated(t *testing.T) {
	merge := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	weakInDoubt(t, func(t *testing.T, d doubtful, level kv.Consistency) {
		carts := kv.In[[]string](d.caller, "carts/", level).Merging(merge)
		add := func(item string) func([]string) ([]string, error) {
			return func(items []string) ([]string, error) { return merge(items, []string{item}), nil }
		}
		_, err := carts.Update(indoubt.Hasty(t), "ann", func(items []string) ([]string, error) {
			d.beginFault()
			return add("hat")(items)
		})
		require.ErrorIs(t, err, replicated.ErrUnknown)
		for _, item := range []string{"hat", "scarf"} {
			_, err = carts.Update(indoubt.Patient(t), "ann", add(item))
			require.NoError(t, err)
		}

		indoubt.Settle()
		for id := range d.nodes {
			cart, err := kv.In[[]string](d.at(id), "carts/", level).Merging(merge).Get(indoubt.Patient(t), "ann")
			require.NoError(t, err)
			require.Equal(t, []string{"hat", "scarf"}, cart.Value)
		}
	})
}

// This is why the manual does not offer a read for causal and eventual keys.
func TestAfterErrUnknownACausalReadProvesNothing(t *testing.T) {
	inDoubtAt(t, small, callers["leader"], indoubt.SlowDisk, func(t *testing.T, d doubtful) {
		d.beginFault()
		err := d.Weak(kv.Causal).Write(indoubt.Hasty(t), kv.Write{Key: "k", Value: "late"})
		require.ErrorIs(t, err, replicated.ErrUnknown)
		require.Empty(t, siblings(indoubt.Patient(t), t, d.caller, kv.Causal, "k"))
		indoubt.Settle()
		require.Equal(t, []string{"late"}, siblings(indoubt.Patient(t), t, d.caller, kv.Causal, "k"))
	})
}

// A client closes the connection for its writes to a shard when that is idle.
func TestACommitInDoubtOutlastsAnIdlePeriod(t *testing.T) {
	inDoubtAt(t, small, callers["remote"], indoubt.SlowDisk, func(t *testing.T, d doubtful) {
		keys := kv.In[int](d.caller, "")
		_, err := keys.Put(indoubt.Patient(t), "opens the session", 0)
		require.NoError(t, err)
		d.net.Isolate("client")
		_, err = keys.Put(indoubt.Hasty(t), "a", 1)
		require.ErrorIs(t, err, replicated.ErrUnknown)
		time.Sleep(time.Minute)

		// No commit is possible, so nothing can rule out that the write still arrives.
		d.beginFault()
		d.net.Rejoin("client")
		_, err = keys.Get(indoubt.Hasty(t), "a")
		require.ErrorContains(t, err, "the read needs a commit")
	})
}
