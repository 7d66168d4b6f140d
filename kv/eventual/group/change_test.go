package group_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// try gives a Change some time.
func (s *cluster) try(within time.Duration, at machine.NodeID, to ...machine.NodeID) error {
	ctx, cancel := context.WithTimeout(s.Context(), within)
	defer cancel()
	return s.nodes[at].Change(ctx, nodes(to...))
}

func TestANodeIsAddedWhenAllFirstNodesAreGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 1, group.Config{})
		s.put(1, "k", "value")
		s.start(2)
		s.change(1, 2)
		s.crash(1)
		s.start(3, 2)
		s.change(2, 3)
		s.crash(2)
		require.Equal(t, []string{"value"}, s.read(3, "k").Values)
	})
}

// Nodes 4 and 5 have nothing yet that they could give back.
func TestAChangeThatHasNotEndedIsTakenBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{})
		s.put(1, "k", "value")
		s.start(4)
		s.start(5)
		time.Sleep(time.Second)
		require.ErrorIs(t, s.try(50*time.Millisecond, 3, 3, 4, 5), rsm.ErrUnknown)
		s.change(3, 1, 2, 3)
		require.Equal(t, []string{"value"}, s.read(1, "k").Values)
	})
}

func TestChangeWaitsForOwnersToTakeFrom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{ReadQuorum: 1, WriteQuorum: 3})
		s.put(1, "k", "value")
		s.start(4)
		s.crash(3)
		time.Sleep(suspicion)
		err := s.try(time.Second, 1, 1, 2, 4)
		require.ErrorIs(t, err, rsm.ErrNotApplied)
		require.ErrorContains(t, err, "[3] are unreachable")

		s.config.Sloppy = true // gives up the promise
		for _, id := range []machine.NodeID{1, 2, 4} {
			s.crash(id)
			s.start(id)
		}
		s.change(1, 1, 2, 4)
		require.Equal(t, 1, s.status(4).Entries)
	})
}

func TestChangeRefusesANodeWithOtherSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 1, group.Config{})
		s.put(1, "k", "value")
		s.config.Partitions++
		s.start(2)
		err := s.try(time.Second, 1, 2)
		require.ErrorIs(t, err, rsm.ErrNotApplied)
		require.ErrorContains(t, err, "node 2 was started with different")
		require.Equal(t, []string{"value"}, s.read(1, "k").Values)
	})
}

// After a crash, node 2 would have to copy its partitions again. In a later ring it
// would have no source for them.
func TestChangeWaitsUntilNewOwnersHaveStoredTheirPartitions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 1, group.Config{})
		s.start(2)
		time.Sleep(time.Second)
		require.ErrorIs(t, s.try(50*time.Millisecond, 1, 1, 2), rsm.ErrUnknown)
		defer s.disks[2].Resume()
		<-s.disks[2].Stall("*.wal")
		require.ErrorContains(t, s.try(time.Second, 1, 1, 2), "node 2 is still receiving partitions")
		require.Zero(t, s.status(2).Joining, "it has them in memory")
		s.disks[2].Resume()
		s.change(1, 1, 2)
	})
}
