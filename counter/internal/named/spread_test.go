package named

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// requireSpread lets some passes run. Then each founder has at least half of an
// even share of a stock, and no more rights move.
func (w *world) requireSpread(k Key, total int64) {
	w.run(4 * spreadTicks)
	share := total / int64(len(w.founders))
	for _, id := range w.founders {
		e := w.node(id).load(k)
		require.Equal(w.t, total, e.value())
		require.GreaterOrEqual(w.t, 2*e.rights(w.node(id).self), share, "node %d of %d, stock %d", id, len(w.founders), total)
	}
	w.streamed = 0
	w.run(2 * spreadTicks)
	require.Zero(w.t, w.streamed)
}

func TestADeliverySpreads(t *testing.T) {
	for _, members := range []int{2, 3, 7} {
		for _, total := range []int64{1, 3, 10, 300} {
			w := newWorld(t, members)
			require.NoError(t, w.add(1, stock, total))
			w.requireSpread(stock, total)
		}
	}
}

func TestRightsSpreadAfterARollingRestart(t *testing.T) {
	w := newWorld(t, 3)
	key := func(i int) Key { return Key{Name: fmt.Sprint(i), Bounded: true} }
	const counters = 5 // more than fit into a packet
	for i := range counters {
		require.NoError(t, w.add(1, key(i), 300))
	}
	for _, id := range w.founders {
		w.request(id, Drain)
		w.run(1)
		w.restart(id, w.node(id).disk)
		w.run(2)
	}
	for i := range counters {
		w.requireSpread(key(i), 300)
	}
	w.node(1).isolated = true
	require.NoError(t, w.add(2, key(0), -100))
}

func TestALostRequestForAShareIsRepeated(t *testing.T) {
	w := newWorld(t, 2)
	require.NoError(t, w.add(1, stock, 100))
	w.node(2).spreading.age = spreadTicks
	w.tick()
	require.True(t, w.node(2).awaitsRights())
	w.network = nil
	w.requireSpread(stock, 100)
}

func TestADrainingNodeKeepsNoShare(t *testing.T) {
	w := newWorld(t, 2)
	require.NoError(t, w.add(1, stock, 100))
	w.node(2).spreading.age = spreadTicks
	w.tick()
	w.request(2, Drain)
	over, _ := w.node(2).Drained()
	require.False(t, over, "rights are in flight")
	w.run(2 * spreadTicks)
	over, _ = w.node(2).Drained()
	require.True(t, over)
	e := w.node(1).load(stock)
	require.EqualValues(t, 100, e.rights(w.node(1).self))
}
