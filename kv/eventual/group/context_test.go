package group_test

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/eventual/group"
)

func TestAContextOfAnEarlierClusterReplacesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 1, group.Config{})
		s.put(1, "k", "seen")
		write := kv.Write{Key: "k", Value: "next", Context: s.read(1, "k").Context}

		s.crash(1)
		s.start(1)
		require.NoError(t, s.nodes[1].Write(t.Context(), write), "a restart keeps the cluster")

		s.crash(1)
		s.disks[1] = disktest.New(2)
		s.start(1)
		s.put(1, "k", "never seen")
		require.ErrorIs(t, s.nodes[1].Write(t.Context(), write), eventual.ErrContext)
		require.Equal(t, []string{"never seen"}, s.read(1, "k").Values)
	})
}
