package host_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/oldpeer"
	"github.com/tenet-go/tenet/machine"
)

const upgradeRemedy = "one node at a time to release 7 (commit 15c13a1f2)"

// restartAsOld starts a stopped node as one of release 6. Its next restart upgrades it.
func (s *site) restartAsOld(id machine.NodeID) {
	upgraded := s.configs[id]
	old := upgraded
	old.Network = oldpeer.Network(old.Network)
	require.NoError(s, s.open(old))
	s.configs[id] = upgraded
	settle()
}

func TestAnOldPeerIsReportedAndStopsNoNode(t *testing.T) {
	for _, kind := range []string{"fixed", "Dynamic", "AnyPeer"} {
		t.Run(kind, func(t *testing.T) {
			onSite(t, func(s *site) {
				s.static = kind != "Dynamic"
				for id := machine.NodeID(1); id <= 3; id++ {
					c := s.empty(id, 3)
					c.AnyPeer = kind == "AnyPeer"
					c.MembersChange = c.AnyPeer
					require.NoError(s, s.open(c))
				}
				settle()
				s.stop(3)
				s.restartAsOld(3)
				s.stop(1)
				s.restart(1)

				g, _ := startGroup(s.T, s.hosts[1], 1)
				g.SetPeers(s.configs[1].Peers)
				settle()
				health := g.Health(s.Context(), nil)
				require.True(s, health.Ready)
				require.True(s, health.Peers[2].Connected)
				require.Contains(s, strings.Join(health.Problems, "; "), upgradeRemedy)
				s.stop(1, 2, 3)
			})
		})
	}
}

func TestANodeAmongOldPeersWaitsForTheirUpgrade(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(1, 2, 3)
		s.restartAsOld(2)
		s.restartAsOld(3)
		s.restart(1)
		require.Contains(s, s.problems(1), upgradeRemedy)
		require.NoError(s, s.tryGroup(1))

		s.stop(2, 3)
		s.restart(2, 3)
		require.Empty(s, s.problems(1))
		require.True(s, s.hosts[1].Peers()[2].Connected)
		s.stop(1, 2, 3)
	})
}

func TestAnEmptyNodeFoundsNoClusterBesideOldPeers(t *testing.T) {
	for _, static := range []bool{false, true} {
		t.Run(fmt.Sprint("static=", static), func(t *testing.T) {
			onSite(t, func(s *site) {
				s.static = static
				s.found(3, 1, 2, 3)
				s.stop(1, 2, 3)
				s.restartAsOld(2)

				s.found(3, 1, 3)
				s.waits(upgradeRemedy, 1, 3)
				s.stop(2)
				s.waits("node 2 does not respond", 1, 3)
				s.restart(2)
				s.waits("has already used this node ID", 1, 3)
			})
		})
	}
}

func TestAWipedLoneFounderWaitsForAnOldMember(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(1, 1)
		require.NoError(s, s.open(likeEtcd(dynamic(s.network, 2, 1))))
		s.stop(1, 2)
		s.restartAsOld(2)
		g, _ := startGroup(s.T, s.hosts[2], 1)
		g.SetPeers(map[machine.NodeID]string{1: "node1:1", 2: "node2:1"})
		settle()

		require.NoError(s, s.open(likeEtcd(s.empty(1, 1))))
		s.waits("has dialed this node", 1)
		s.stop(2)
	})
}
