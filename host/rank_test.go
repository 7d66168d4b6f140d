package host_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
)

// listThree stops a cluster of node 1 alone, and lists nodes 2 and 3 in its Peers.
func (s *site) listThree() {
	s.found(1, 1)
	s.stop(1)
	c := s.configs[1]
	c.Peers = s.empty(1, 3).Peers
	s.configs[1] = c
}

func TestARefusedEmptyNodeNeverFounds(t *testing.T) {
	onSite(t, func(s *site) {
		s.listThree()
		s.restart(1)
		for _, id := range []machine.NodeID{2, 3} {
			require.ErrorContains(s, s.open(s.empty(id, 3)), fmt.Sprintf(`"tenet node add %d=node%[1]d:1 node1:1"`, id))
		}
		s.stop(1)
		for _, id := range []machine.NodeID{2, 3} {
			require.ErrorIs(s, s.open(s.configs[id]), host.ErrTwoClusters)
		}

		s.restart(1)
		c := s.configs[2]
		c.Join = true
		require.NoError(s, s.open(c), "the remedy works")
		subs, err := c.Folder.Subs()
		require.NoError(s, err)
		require.NotContains(s, subs, datadir.RivalsFolder)
	})
}

func TestNodesThatFoundedOnSilenceStayStopped(t *testing.T) {
	onSite(t, func(s *site) {
		s.listThree()
		s.found(3, 2, 3)
		s.restart(1)
		require.ErrorContains(s, s.hosts[2].Err(), "move its data directory away, start it with Join")
		s.stopped(host.ErrTwoClusters, 2, 3)
		s.stop(1)
		for _, id := range []machine.NodeID{2, 3} {
			require.ErrorContains(s, s.open(s.configs[id]), "delete NODE-RIVALS")
			require.NoError(s, datadir.ForgetRivals(s.configs[id].Folder))
		}
		s.restart(2, 3)
		s.stop(2, 3)
	})
}

func TestALostDiskIsRememberedUntilThePeerIsEmptyToo(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(2, 3)
		require.ErrorIs(s, s.open(s.empty(2, 3)), host.ErrRejected)
		s.stop(1)
		require.ErrorIs(s, s.open(s.configs[2]), host.ErrRejected)

		s.found(3, 1)
		s.restart(2)
		require.True(s, s.hosts[2].Peers()[1].Connected)
	})
}

func TestAnOlderClusterWithAQuorumOutranksARestore(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(1)
		c := s.empty(1, 1)
		require.NoError(s, host.Create(c, "backup", func(*host.Host) error { return nil }))
		require.NoError(s, s.open(c))
		settle()
		s.stopped(host.ErrTwoClusters, 1)
		s.stop(2, 3)
	})
}

func TestASecondRecoveryOutranksTheFirst(t *testing.T) {
	onSite(t, func(s *site) {
		adopt := func(id machine.NodeID, folder disk.Folder) {
			require.NoError(s, host.Adopt(host.Config{ID: id, Cluster: "test", Folder: folder, SegmentBytes: 1 << 16}))
		}
		s.found(3, 1, 2, 3)
		s.stop(1, 2, 3)
		adopt(1, s.configs[1].Folder)
		settle()
		adopt(2, s.configs[2].Folder)
		adopt(2, s.configs[2].Folder)
		s.restart(1, 2)
		s.stopped(host.ErrTwoClusters, 1)
		s.stop(2)
	})
}

// Node 1 starts before the other cluster is founded, and node 2 after it.
func TestAllFoundersRankTheirClusterAlike(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1)
		s.stop(1)
		c := s.empty(3, 3)
		c.Peers = map[machine.NodeID]string{3: "node3:1"}
		require.NoError(s, s.open(c))
		s.stop(3)
		settle()
		s.found(3, 2)
		s.restart(1)

		c.Peers = s.configs[1].Peers
		require.ErrorIs(s, s.open(c), host.ErrTwoClusters)
		settle()
		s.stop(1, 2)
	})
}
