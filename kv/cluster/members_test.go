package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func members(ids ...machine.NodeID) (all []Member) {
	for _, id := range ids {
		all = append(all, Member{ID: id, Address: address(id)})
	}
	return all
}

// The causal keys take many round trips, more than the change of a shard.
func TestCausalKeysMoveBeforeTheirNodesLeave(t *testing.T) {
	sample.Deep(t)
	simulate(t, 1, func(c *Config) { c.Splits, c.Eventual.Partitions = nil, 1 }, func(t *testing.T, w *world) {
		const keys = 100
		for i := range keys {
			_, err := kv.In[string](w.at(1), "", kv.Causal).Put(t.Context(), fmt.Sprint(i), strings.Repeat("x", 130<<10))
			require.NoError(t, err)
		}
		for id := machine.NodeID(4); id <= 6; id++ {
			w.start(id)
			for old := machine.NodeID(1); old <= 3; old++ {
				w.net.Delay(name(old), name(id), 100*time.Millisecond, 100*time.Millisecond)
			}
		}
		require.NoError(t, w.at(1).Change(within(t, time.Minute), members(1, 4, 5)...))
		w.crash(2)
		w.crash(3)
		require.NoError(t, w.at(4).Change(within(t, time.Minute), members(4, 5, 6)...))
		w.crash(1)
		found, err := w.at(6).Weak(kv.Causal).Keys(t.Context(), "")
		require.NoError(t, err)
		require.Len(t, found, keys)
	})
}

func TestANodeThatHasMissedAChangeCanRepeatIt(t *testing.T) {
	simulate(t, 1, func(c *Config) { c.Splits, c.Eventual.Partitions = nil, 1 }, func(t *testing.T, w *world) {
		w.start(4)
		w.crash(3)
		require.NoError(t, w.at(1).Shards().Nodes()[0].Add(within(t, time.Minute), replicated.Member{ID: 4, Address: address(4)}))
		w.start(3)
		require.NoError(t, w.at(3).Change(within(t, time.Minute), members(1, 2, 3, 4)...))
	})
}

func TestADeadNodeIsReplaced(t *testing.T) {
	simulate(t, 1, func(c *Config) { c.Eventual.Partitions = 8 }, func(t *testing.T, w *world) {
		w.fill(1, 1)
		w.crash(3)
		w.start(4)
		require.NoError(t, w.at(1).Change(within(t, 30*time.Second), members(1, 2, 4)...))
		w.crash(1)
		w.filled(4, 1)
	})
}

// It would change only the shards that it knows.
func TestANodeWithOtherSplitsRefusesAChange(t *testing.T) {
	simulate(t, 1, func(c *Config) { c.Eventual.Partitions = 1 }, func(t *testing.T, w *world) {
		w.fill(1, 1)
		w.start(4)
		w.crash(1)
		w.change = func(c *Config) { c.Splits, c.Eventual.Partitions = nil, 1 }
		w.start(1)
		err := w.at(1).Change(within(t, time.Minute), members(1, 2, 4)...)
		require.ErrorIs(t, err, shard.ErrForeign)
		require.ErrorIs(t, err, replicated.ErrNotApplied)
	})
}

func TestChangeCorrectsAnAddressWhileTheStoreGetsItsMap(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		ctx := within(t, time.Hour)
		require.NoError(t, w.at(2).first.Transfer(ctx, 2)) // only a leader founds the map unasked
		w.crash(1)
		w.change = func(c *Config) {
			small(c)
			c.ReplicationFactor = 3
		}
		w.start(1)
		want := members(1, 2, 3)
		want[2].Address = "elsewhere:7000"
		require.NoError(t, w.at(1).Change(ctx, want...))
		got, err := w.at(1).Members(ctx)
		require.NoError(t, err)
		require.Equal(t, want, got)
	})
}
