package host_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// meet lets a node that has joined connect to another, as its group would.
func (s *site) meet(id, other machine.NodeID) {
	g, err := s.hosts[id].Recover(host.GroupConfig{ID: 1, Protocol: register.Protocol{}, Codec: register.Codec{}})
	require.NoError(s, err)
	g.SetPeers(map[machine.NodeID]string{other: s.configs[other].Peers[other]})
	settle()
	require.True(s, s.hosts[id].Peers()[other].Connected)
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
		s.found(3, 1, 2)
		s.waits("nodes [3] have data", 1, 2)

		other.stop(3)
		s.found(3, 3)
		require.True(s, s.hosts[3].Peers()[1].Connected)
	})
}
