package tenet_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// storeNodes are the nodes of a store, in virtual time.
type storeNodes struct {
	t       *testing.T
	network *transporttest.Net
	disks   map[machine.NodeID]*disktest.Disk
	running map[machine.NodeID]*tenet.KV
}

// withThreeStoreNodes runs a test on a store that has the key "a".
func withThreeStoreNodes(t *testing.T, test func(*testing.T, *storeNodes)) {
	synctest.Test(t, func(t *testing.T) {
		s := &storeNodes{
			t:       t,
			network: transporttest.NewLocal(1),
			disks:   map[machine.NodeID]*disktest.Disk{},
			running: map[machine.NodeID]*tenet.KV{},
		}
		defer func() {
			for id := range s.running {
				s.stop(id)
			}
		}()
		for id := machine.NodeID(1); id <= 3; id++ {
			require.NoError(t, s.start(id, 3))
		}
		_, err := kv.In[int](s.running[1], "").Put(t.Context(), "a", 42)
		require.NoError(t, err)
		time.Sleep(3 * time.Second) // virtual: all nodes store it
		test(t, s)
	})
}

// start starts a node whose Peers are the nodes 1 to size.
func (s *storeNodes) start(id machine.NodeID, size int) error {
	if s.disks[id] == nil {
		s.disks[id] = disktest.New(uint64(id))
	}
	store, err := tenet.StartKV(s.t.Context(), simulated(id, size, s.disks[id], s.network))
	if err == nil {
		s.running[id] = store
	}
	return err
}

func (s *storeNodes) stop(id machine.NodeID) {
	ctx, cancel := context.WithTimeout(background, 10*time.Second)
	defer cancel()
	_ = s.running[id].Shutdown(ctx) // the last nodes have no quorum
	delete(s.running, id)
}

func (s *storeNodes) requireWaiting(ids ...machine.NodeID) {
	for _, id := range ids {
		ctx, cancel := context.WithTimeout(background, 10*time.Second)
		_, err := kv.In[int](s.running[id], "").Get(ctx, "a")
		cancel()
		require.ErrorIs(s.t, err, tenet.ErrNoCluster, "node %d", id)
	}
}

// The replica count goes from 3 to 7, and each node derives Peers from it. So the
// four new nodes are a majority of their list.
func TestNewNodesWithALongerListOfPeersServeNoEmptyStore(t *testing.T) {
	withThreeStoreNodes(t, func(t *testing.T, s *storeNodes) {
		for id := machine.NodeID(4); id <= 7; id++ {
			require.NoError(t, s.start(id, 7))
		}
		s.requireWaiting(4, 5, 6, 7)
		for id := machine.NodeID(4); id <= 7; id++ {
			s.stop(id)
		}
		s.stop(3)
		require.NoError(t, s.start(3, 7))
		entry, err := kv.In[int](s.running[3], "").Get(t.Context(), "a")
		require.NoError(t, err)
		require.Equal(t, 42, entry.Value)
	})
}

func TestTwoOfThreeNodesOnEmptyDisksServeNoEmptyStore(t *testing.T) {
	withThreeStoreNodes(t, func(t *testing.T, s *storeNodes) {
		for id := machine.NodeID(2); id <= 3; id++ {
			s.stop(id)
			delete(s.disks, id)
		}
		require.NoError(t, s.start(2, 3))
		require.NoError(t, s.start(3, 3))
		s.requireWaiting(2, 3)
		require.NoError(t, s.running[1].Err())
	})
}
