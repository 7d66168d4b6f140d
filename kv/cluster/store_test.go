package cluster

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var consistencies = []kv.Consistency{kv.Strong, kv.Causal, kv.Eventual}

func union(a, b []int) []int {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func (w *world) set(id machine.NodeID, c kv.Consistency) *kv.Map[[]int] {
	return kv.In[[]int](w.at(id), "", c).Merging(union)
}

func add(ctx context.Context, m *kv.Map[[]int], key string, n int) error {
	_, err := m.Update(ctx, key, func(old []int) ([]int, error) { return union(old, []int{n}), nil })
	return err
}

// A node that is cut off serves what does not need the others, and nothing that was
// acknowledged is lost.
func TestEachConsistencyInAPartition(t *testing.T) {
	alone := func(c *Config) { c.Eventual.ReadQuorum, c.Eventual.WriteQuorum = 1, 1 }
	simulate(t, 1, alone, func(t *testing.T, w *world) {
		for _, c := range consistencies {
			require.NoError(t, add(within(t, time.Minute), w.set(1, c), "a", 1))
		}
		w.net.Isolate(name(3))
		for _, c := range consistencies {
			require.NoError(t, add(within(t, time.Minute), w.set(2, c), "a", 2))
			err := add(within(t, 5*time.Second), w.set(3, c), "a", 3)
			require.Equal(t, c == kv.Strong, err != nil, "%v: %v", c, err)
		}

		session := &kv.Session{}
		require.NoError(t, add(kv.WithSession(t.Context(), session), w.set(1, kv.Causal), "b", 1))
		_, err := w.set(3, kv.Causal).Get(within(t, time.Second), "b")
		require.ErrorIs(t, err, kv.ErrNotFound)
		_, err = w.set(3, kv.Causal).Get(kv.WithSession(within(t, time.Second), session), "b")
		require.ErrorIs(t, err, context.DeadlineExceeded, "the session has seen more than this node has")

		w.net.Rejoin(name(3))
		time.Sleep(20 * time.Second) // virtual
		for c, want := range map[kv.Consistency][]int{kv.Strong: {1, 2}, kv.Causal: {1, 2, 3}, kv.Eventual: {1, 2, 3}} {
			for id := range w.nodes {
				e, err := w.set(id, c).Get(within(t, time.Minute), "a")
				require.NoError(t, err)
				require.Equal(t, want, e.Value, "%v at node %d", c, id)
			}
		}
	})
}

// fill adds a number to keys of each consistency, in all shards.
func (w *world) fill(id machine.NodeID, n int) {
	for _, c := range consistencies {
		for i := range 12 {
			require.NoError(w.t, add(within(w.t, time.Minute), w.set(id, c), fmt.Sprintf("%c%d", 'a'+i%3, i), n))
		}
	}
}

func (w *world) filled(id machine.NodeID, want ...int) {
	for _, c := range consistencies {
		all, _, err := w.set(id, c).All(within(w.t, time.Minute))
		require.NoError(w.t, err, c)
		require.Len(w.t, all, 12, c)
		for _, e := range all {
			require.Equal(w.t, want, e.Value, "%v %s at node %d", c, e.Key, id)
		}
	}
}

func TestAClosedNodeRefuses(t *testing.T) {
	simulate(t, 1, nil, func(t *testing.T, w *world) {
		w.fill(1, 1)
		require.NoError(t, w.at(1).Err())
		require.NoError(t, w.at(1).Wait(within(t, time.Second)))
		require.ErrorIs(t, w.at(1).Err(), replicated.ErrClosed)
		for _, c := range consistencies {
			_, err := w.set(1, c).Put(t.Context(), "a0", nil)
			require.ErrorIs(t, err, replicated.ErrNotApplied, c)
		}
		w.filled(2, 1)
	})
}

func TestAFailedStartSaysWhyAndLeavesTheFolderFree(t *testing.T) {
	simulate(t, 1, nil, func(t *testing.T, w *world) {
		w.fill(1, 1)
		require.NoError(t, w.at(1).Close(t.Context()))
		for says, change := range map[string]func(*Config){
			"Eventual.ID is 1": func(c *Config) { c.Eventual.ID = 1 },
			"ReadQuorum":       func(c *Config) { c.Eventual.ReadQuorum = 4 },
			"split":            func(c *Config) { c.Splits = []string{"b", "a"} },
		} {
			c := w.config(1)
			change(&c)
			_, err := Start(t.Context(), c)
			require.ErrorContains(t, err, says)
		}
		w.start(1)
		require.NoError(t, w.at(1).Close(t.Context()))

		// Release 7 has repaired such a node.
		noRecords := func(host.Identity) ([]machine.Record, error) { return nil, nil }
		require.NoError(t, host.Repair(host.Config{Folder: w.config(1).Folder}, noRecords))
		_, err := Start(t.Context(), w.config(1))
		require.ErrorContains(t, err, "replace it with a node that has a new ID")
	})
}
