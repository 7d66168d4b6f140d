package host_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/selftest/register"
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
			require.ErrorContains(s, s.open(s.configs[id]), "tenet node unblock --dir DIR rivals")
			require.NoError(s, datadir.ForgetRivals(s.configs[id].Folder))
		}
		s.restart(2, 3)
		s.stop(2, 3)
	})
}

func TestALostDiskIsRememberedUntilThePeersHaveFoundedAgain(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(2, 3)
		require.ErrorIs(s, s.open(s.empty(2, 3)), host.ErrRejected)
		s.stop(1)
		require.ErrorIs(s, s.open(s.configs[2]), host.ErrRejected)

		s.found(3, 1)
		require.ErrorIs(s, s.open(s.configs[2]), host.ErrRejected, "node 3 may still have the data")
		s.found(3, 3)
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
		c.Peers = s.configs[2].Peers
		require.ErrorIs(s, s.open(c), host.ErrTwoClusters)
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

// Only node 4 has met the first data directory of node 1. The others accept the
// second, so node 1 has a quorum, and reports their age, which is above that of node 4.
func TestAMemberOnAnotherDiskDoesNotOutrankItsOwnCluster(t *testing.T) {
	for name, metBefore := range map[string]bool{"an ally knows the disk": false, "both know a third member": true} {
		t.Run(name, func(t *testing.T) {
			onSite(t, func(s *site) {
				s.found(3, 2)
				s.stop(2)
				s.found(3, 1)
				joiner := s.empty(4, 4)
				joiner.Join = true
				delete(joiner.Peers, 2)
				require.NoError(s, s.open(joiner))
				s.stop(4, 1)

				s.found(3, 3)
				if metBefore {
					s.restart(4)
					s.meet(4, 3)
					s.stop(4)
				}
				s.restart(2)
				s.found(3, 1)
				if metBefore {
					s.stop(3)
				} else {
					s.stop(2)
				}

				s.restart(4)
				require.Contains(s, s.problems(4), "node 1 has a different data directory than before")
				s.stop(4)
			})
		})
	}
}

// meet lets a node that has joined connect to another, as its group would.
func (s *site) meet(id, other machine.NodeID) {
	g, err := s.hosts[id].Recover(host.GroupConfig{ID: 1, Protocol: register.Protocol{}, Codec: register.Codec{}})
	require.NoError(s, err)
	g.SetPeers(map[machine.NodeID]string{other: s.configs[other].Peers[other]})
	settle()
	require.True(s, s.hosts[id].Peers()[other].Connected)
}

// Node 1 starts after the others, and exits before they can survey it.
func TestANodeThatExitsAtOnceIsNotForgotten(t *testing.T) {
	for _, others := range [][]machine.NodeID{{2}, {2, 3}} {
		onSite(t, func(s *site) {
			s.listThree()
			s.found(3, others...)
			c := s.configs[1]
			c.Listen = "node1:2" // so that no survey reaches it
			require.NoError(s, s.open(c))
			s.stop(1)
			settle()
			s.stopped(host.ErrTwoClusters, others...)
			for _, id := range others {
				require.ErrorIs(s, s.open(s.configs[id]), host.ErrTwoClusters)
			}
		})
	}
}

func TestANodeJoinsBesideALeftover(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(1, 2, 3)
		leftover := s.configs[3]
		s.found(3, 1, 2, 3)
		s.stop(3)
		s.network.Cut("node3", "node2") // so that no majority rejects the leftover
		require.NoError(s, s.open(leftover))
		settle()
		require.NoError(s, s.hosts[3].Err())

		require.NoError(s, s.open(dynamic(s.network, 4, 1, 2, 3)))
		s.meet(4, 1)
	})
}

func TestRefusedNodesStartOnceTheOnlyNodeWithDataIsEmptied(t *testing.T) {
	onSite(t, func(s *site) {
		s.listThree()
		s.restart(1)
		require.ErrorIs(s, s.open(s.empty(2, 3)), host.ErrTwoClusters)
		s.stop(1)
		s.found(3, 1)
		s.restart(2)
		require.True(s, s.hosts[2].Peers()[1].Connected)
	})
}

func TestARecoveredNodeWithoutPeersStopsItsFormerMajority(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(1)
		c := s.configs[1]
		c.Peers = map[machine.NodeID]string{1: c.Peers[1]}
		require.NoError(s, host.Adopt(host.Config{ID: 1, Cluster: "test", Folder: c.Folder, SegmentBytes: 1 << 16}))
		require.NoError(s, s.open(c))
		settle()
		s.stopped(host.ErrTwoClusters, 2, 3)
		s.stop(1)
	})
}

func TestARejectedNodeStartsOnceItsPeersAreCorrected(t *testing.T) {
	onSite(t, func(s *site) {
		s.static = true
		s.strangers()
		s.found(3, 1, 2, 3)
		s.stop(3)
		right := s.configs[3]
		wrong := right
		wrong.Peers = map[machine.NodeID]string{1: "other1:1", 2: "other2:1", 3: "node3:1"}
		require.ErrorIs(s, s.open(wrong), host.ErrRejected)
		require.NoError(s, s.open(right))
	})
}

// The other cluster still dials the address of its node 3.
func TestAStrangersCallIsNotStored(t *testing.T) {
	onSite(t, func(s *site) {
		other := s.strangers()
		other.stop(1, 2, 3)
		for _, id := range []machine.NodeID{1, 2} {
			other.configs[id].Peers[3] = "node3:1"
		}
		other.restart(1, 2)
		s.found(3, 3)
		s.found(3, 1, 2)
		require.True(s, s.hosts[3].Peers()[1].Connected)
		s.stop(1, 2, 3)
		other.stop(1, 2)
	})
}

func TestAFirstStartSucceedsOnceAStrangerHasLeft(t *testing.T) {
	onSite(t, func(s *site) {
		other := s.strangers()
		other.stop(3)
		moved := other.configs[3]
		moved.Network = s.network.Host("node3")
		require.NoError(s, other.open(moved))
		for _, id := range []machine.NodeID{1, 2} {
			require.ErrorIs(s, s.open(s.empty(id, 3)), host.ErrRejected)
		}

		other.stop(3)
		s.found(3, 3)
		s.restart(1, 2)
		require.True(s, s.hosts[3].Peers()[1].Connected)
	})
}
