package group_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/rsm"
)

func TestAChangeIsUndoneAfterItsNewNodesHaveDied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{})
		s.put(1, "k", "value")
		s.start(4)
		s.start(5)
		time.Sleep(time.Second)
		require.ErrorIs(t, s.try(50*time.Millisecond, 3, 3, 4, 5), rsm.ErrUnknown)
		s.crash(4)
		s.crash(5)
		require.NoError(t, s.try(time.Minute, 3, 1, 2, 3))
		require.Equal(t, []string{"value"}, s.read(1, "k").Values)
	})
}

func TestKeysWithoutASurvivingCopyAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{Replicas: 1})
		s.crash(2)
		require.NoError(t, s.try(time.Minute, 1, 1))
		health := s.nodes[1].Health(t.Context())
		require.True(t, health.Ready)
		require.Contains(t, strings.Join(health.Problems, "\n"), "partitions are lost")
	})
}

func TestTwoRingsOfOneVersionConverge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 4, group.Config{})
		s.put(1, "k", "value")
		time.Sleep(time.Second)
		s.network.Isolate(name(1))
		require.ErrorIs(t, s.try(50*time.Millisecond, 1, 1, 2, 3), rsm.ErrUnknown)
		require.ErrorIs(t, s.try(50*time.Millisecond, 2, 1, 2, 4), rsm.ErrUnknown)
		s.network.Rejoin(name(1))
		require.NoError(t, s.try(time.Minute, 1, 1, 2, 3, 4))
		require.Equal(t, []string{"value"}, s.read(1, "k").Values)
	})
}

func TestTheTombstonesOfADeadNodeAreRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{})
		s.put(3, "deleted", "value")
		s.put(3, "kept", "value")
		s.crash(3)
		require.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: "deleted", Delete: true, Blind: true}))
		s.start(4)
		s.change(1, 1, 2, 4)
		s.until("only the value is left", func() bool { return s.entries() == 3 })
		require.Equal(t, []string{"value"}, s.read(4, "kept").Values)
	})
}
