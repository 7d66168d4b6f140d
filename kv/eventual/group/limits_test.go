package group_test

import (
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
)

// The writes that wait are 0.6 s of the link, and each has 2 s.
func TestRepeatedMessagesDoNotChokeASlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{})
		s.put(1, "first", "value")
		s.network.Slow(name(1), name(2), 1<<20)
		value := strings.Repeat("v", 100<<10)
		var wg sync.WaitGroup
		for writer := range 6 {
			wg.Go(func() {
				for i := range 6 {
					assert.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: key(10*writer + i), Value: value}))
				}
			})
		}
		wg.Wait()
	})
}

func TestARepairedNodeDoesNotStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{})
		s.put(1, "k", "value")
		require.NoError(t, s.hosts[1].Close())
		c := host.Config{ID: 1, Cluster: "test", Listen: "node1:1", Peers: map[machine.NodeID]string{1: "node1:1", 2: "node2:1"}, Dynamic: true, Folder: s.disks[1].Folder()}
		require.NoError(t, host.Repair(c, func(host.Identity) ([]machine.Record, error) { return nil, nil }))
		_, err := group.Start(s.open(1), s.config)
		require.ErrorContains(t, err, "node 1 was repaired")
	})
}

// One page takes longer than an Interval, so its sweep seems to be lost.
func TestLargeValuesMoveOverASlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 1, group.Config{})
		for i := range 16 {
			s.put(1, key(i), strings.Repeat("v", 256<<10))
		}
		s.start(2)
		s.network.Slow(name(1), name(2), 256<<10)
		require.NoError(t, s.try(2*time.Minute, 1, 2), "the values are 16 s of the link")
		require.Equal(t, 16, s.status(2).Entries)
	})
}

// Nodes 1 and 2 each have a value of the key, which the other knows to be deleted.
func TestKeysLeavesOutAKeyWhoseOwnersHaveDifferentDeletedValues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{Interval: time.Hour, ReadQuorum: 1, WriteQuorum: 1})
		only := func(running ...machine.NodeID) {
			for id := range s.nodes {
				s.crash(id)
			}
			for _, id := range running {
				s.start(id)
			}
			time.Sleep(healing)
		}
		contexts := map[machine.NodeID]string{}
		for id := machine.NodeID(1); id <= 2; id++ {
			only(id)
			s.put(id, "k", "value")
			contexts[id] = s.read(id, "k").Context
		}
		s.config.ReadQuorum, s.config.WriteQuorum = 2, 2
		for id := machine.NodeID(1); id <= 2; id++ {
			only(id, 3)
			require.NoError(t, s.nodes[id].Write(t.Context(), kv.Write{Key: "k", Delete: true, Context: contexts[3-id]}))
		}
		only(1, 2)
		require.Equal(t, 2, s.entries())
		keys, err := s.nodes[1].Keys(t.Context(), "")
		require.NoError(t, err)
		require.Empty(t, keys)
	})
}
