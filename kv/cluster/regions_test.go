//go:build extended

package cluster

import (
	"encoding/json"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// A store that has eventual keys gets its regions in a rolling restart. A node without a
// Region announces none.
func TestEventualKeysSurviveTheLossOfARegion(t *testing.T) {
	upgraded := map[machine.NodeID]bool{}
	configure := func(c *Config) {
		placed(c)
		slowPaced(c)
		c.Eventual.Partitions = 32
		if upgraded[c.ID] {
			c.Region = regionOf(c.ID)
		}
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		all := members(1, 2, 3, 4, 5, 6)
		for i, m := range all {
			all[i].Zone = fmt.Sprint("zone", m.ID)
			if m.ID > firstNodes {
				w.start(m.ID)
			}
		}
		require.NoError(t, w.at(1).Change(within(t, time.Minute), all...))
		keys := func() *kv.Map[int] { return kv.In[int](w.at(1), "", kv.Eventual) }
		for i := range 100 {
			_, err := keys().Put(within(t, time.Minute), fmt.Sprint(i), i)
			require.NoError(t, err)
		}
		for _, m := range all {
			require.False(t, w.at(1).plan().ByRegion, "node %d has no region yet", m.ID)
			upgraded[m.ID] = true
			w.crash(m.ID)
			w.start(m.ID)
			time.Sleep(10 * time.Second) // virtual
		}
		until(t, "the ring follows the regions", func() bool { return w.ringByRegion(6) })
		w.settle(1, 2, 3, 4, 5, 6)
		listed, err := w.at(1).Members(within(t, time.Minute))
		require.NoError(t, err)
		require.Equal(t, all, listed, "the members keep their zones")

		w.crash(3)
		w.crash(6)
		for i := range 100 {
			entry, err := keys().Get(within(t, time.Minute), fmt.Sprint(i))
			require.NoError(t, err)
			require.Equal(t, i, entry.Value)
		}
		_, err = w.at(1).Backup(within(t, time.Minute), io.Discard)
		require.NoError(t, err)

		require.NoError(t, w.at(1).Change(within(t, 3*time.Minute), all[0], all[1], all[3], all[4]))
		until(t, "two regions leave it to the zones", func() bool { return !w.at(1).plan().ByRegion })
	})
}

func TestRegionsOutlastChanges(t *testing.T) {
	configure := func(c *Config) {
		placed(c)
		slowPaced(c)
		c.Region = regionOf(c.ID)
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		s := w.at(1)
		until(t, "the ring follows the regions", func() bool { return w.ringByRegion(3) })
		w.start(4)
		all := members(1, 2, 3, 4)
		all[0].Zone = "rack"
		require.NoError(t, s.Change(within(t, time.Minute), all...))
		until(t, "the new node is in its region", func() bool { return w.ringByRegion(4) })

		p, err := s.currentPlan(within(t, time.Minute))
		require.NoError(t, err)
		require.NoError(t, s.refuse(within(t, time.Minute), p, replicated.ErrMembers))
		listed, err := s.Members(within(t, time.Minute))
		require.NoError(t, err)
		require.Equal(t, all, listed, "a refused change leaves the zones")
		require.True(t, w.ringByRegion(4))
	})
}

// A log may have a plan that a leader of release 4 has rewritten, without the fields
// that it did not know.
func TestAStoredPlanHasTheInstalledRing(t *testing.T) {
	configure := func(c *Config) {
		placed(c)
		slowPaced(c)
		c.Region = regionOf(c.ID)
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		until(t, "the ring follows the regions", func() bool { return w.ringByRegion(3) })
		p, err := w.at(1).currentPlan(within(t, time.Minute))
		require.NoError(t, err)
		var older struct{ Ring []ring.Node }
		require.NoError(t, json.Unmarshal([]byte(p.stored), &older))
		require.Equal(t, p.owners(), older.Ring)

		text, err := json.Marshal(older)
		require.NoError(t, err)
		rewritten := decodePlan(string(text))
		require.Equal(t, p.owners(), rewritten.owners())
	})
}

// Node 1 is next to node 2, and far from the others.
func TestAReadOfOneReplicaWaitsForTheNearest(t *testing.T) {
	configure := func(c *Config) {
		slowPaced(c)
		c.Eventual.Nodes = []ring.Node{{ID: 2}, {ID: 3}}
		c.Eventual.ReadQuorum, c.Eventual.WriteQuorum = 1, 2
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		const far = 200 * time.Millisecond
		w.net.Delay(name(1), name(3), far, far)
		keys := kv.In[int](w.at(1), "", kv.Eventual)
		for i := range 20 {
			_, err := keys.Put(within(t, time.Minute), fmt.Sprint(i), i)
			require.NoError(t, err)
			entry, err := keys.Get(within(t, far/2), fmt.Sprint(i))
			require.NoError(t, err)
			require.Equal(t, i, entry.Value)
		}
	})
}
