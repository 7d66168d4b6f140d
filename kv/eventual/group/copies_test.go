package group_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/release7"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
)

func (s *cluster) problems(id machine.NodeID) string {
	return strings.Join(s.nodes[id].Health(s.Context()).Problems, "; ")
}

func (s *cluster) requireKeys(at machine.NodeID, n int) {
	s.Helper()
	for i := range n {
		require.Equal(s, []string{"v"}, s.read(at, key(i)).Values)
	}
}

func TestTheCopiesFollowTheMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 1, group.Config{Replicas: 3})
		for i := range 30 {
			s.put(1, key(i), "v")
		}
		require.Contains(t, s.problems(1), "each eventual key has 1 of 3 copies: add nodes")
		s.start(2)
		s.change(1, 1, 2)
		s.start(3)
		s.change(1, 1, 2, 3)
		require.Equal(t, 3*30, s.entries())
		require.Empty(t, s.problems(1))

		s.crash(1)
		time.Sleep(suspicion)
		s.requireKeys(2, 30)
		s.change(2, 2, 3)
		s.change(3, 3)
		require.Equal(t, 1, s.status(3).Replicas)
		s.requireKeys(3, 30)
	})
}

func TestAStoreOfRelease7GetsItsCopiesAfterTheFinalization(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 1, group.Config{})
		for i := range 30 {
			s.put(1, key(i), "v")
		}
		require.NoError(t, s.hosts[1].Close())
		release7.Backdate(t, s.disks[1].Folder())
		for id := range machine.NodeID(3) {
			s.start(id + 1)
		}
		s.change(1, 1, 2, 3)
		time.Sleep(healing)
		require.Equal(t, 30, s.entries())
		require.Contains(t, s.problems(2), `has 1 of 3 copies: run "tenet node finalize"`)

		require.NoError(t, s.hosts[2].Finalize(t.Context()))
		time.Sleep(healing)
		require.Equal(t, 3*30, s.entries())
		require.Empty(t, s.problems(2))
		s.requireKeys(3, 30)
	})
}

func TestSettingsThatDifferOnlyInALargerRingAreReported(t *testing.T) {
	for name, odd := range map[string]group.Config{"quorum": {WriteQuorum: 1}, "replicas": {Replicas: 1}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newCluster(t, 1, group.Config{})
				odd.Partitions = s.config.Partitions
				s.config = odd
				s.start(2)
				time.Sleep(healing)
				require.Contains(t, s.problems(1), "the growth to Replicas is N=2 R=2 W=2, N=3 R=2 W=2 at node 1")
			})
		})
	}
}
