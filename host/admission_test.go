package host_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// site is a network of hosts in virtual time.
type site struct {
	*testing.T
	network *transporttest.Net
	configs map[machine.NodeID]host.Config
	hosts   map[machine.NodeID]*host.Host
	static  bool
	shared  []host.Setting
}

func newSite(t *testing.T) *site {
	return &site{T: t, network: transporttest.NewLocal(1), configs: map[machine.NodeID]host.Config{}, hosts: map[machine.NodeID]*host.Host{}}
}

func onSite(t *testing.T, f func(*site)) { synctest.Test(t, func(t *testing.T) { f(newSite(t)) }) }

// empty describes a node with an empty disk, whose Peers are nodes 1 to size.
func (s *site) empty(id, size machine.NodeID) host.Config {
	c := dynamic(s.network, id)
	for n := range size {
		c.Peers[n+1] = fmt.Sprintf("node%d:1", n+1)
	}
	c.Dynamic = !s.static
	c.Shared = s.shared
	return c
}

func (s *site) open(c host.Config) error {
	h, err := host.Open(c)
	if s.configs[c.ID] = c; err == nil {
		s.hosts[c.ID] = h
		s.Cleanup(func() { _ = h.Close() }) // it may have failed
	}
	return err
}

// found starts empty nodes one after another, and lets them meet.
func (s *site) found(size machine.NodeID, ids ...machine.NodeID) {
	for _, id := range ids {
		require.NoError(s, s.open(s.empty(id, size)))
	}
	settle()
}

func (s *site) restart(ids ...machine.NodeID) {
	for _, id := range ids {
		require.NoError(s, s.open(s.configs[id]))
	}
	settle()
}

func (s *site) stop(ids ...machine.NodeID) {
	s.Helper()
	for _, id := range ids {
		require.NoError(s, s.hosts[id].Close(), "node %d", id)
	}
}

func (s *site) stopped(want error, ids ...machine.NodeID) {
	s.Helper()
	for _, id := range ids {
		require.ErrorIs(s, s.hosts[id].Close(), want, "node %d", id)
	}
}

func (s *site) problems(id machine.NodeID) string { return strings.Join(s.hosts[id].Problems(), "; ") }

// tryGroup starts an unaudited group.
func (s *site) tryGroup(id machine.NodeID) error {
	g, err := s.hosts[id].Recover(host.GroupConfig{ID: 1, Protocol: register.Protocol{Backups: []machine.NodeID{2, 3}}, Codec: register.Codec{}})
	require.NoError(s, err)
	return g.Start(newTold())
}

// settle lets more virtual time pass than any retry of a host takes.
func settle() { time.Sleep(15 * time.Second) }

func TestTwoClustersWithTheSamePeersOnlyReportEachOther(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(1, 2, 3)
		first := s.configs[1]
		s.found(3, 1, 2, 3)
		s.stop(1)
		s.network.Cut("node1", "node3") // so that no majority rejects it
		require.NoError(s, s.open(first))
		settle()
		require.Contains(s, s.problems(1), "nodes [2] belong to another cluster with this name: the cluster ID is")
		require.Contains(s, s.problems(2), "nodes [1] belong to another cluster")
		require.ErrorIs(s, s.hosts[1].Peers()[2].LastError, transport.OtherClusterID)
		s.stop(1, 2, 3)
	})
}

func TestARecoveredNodeOutranksItsOldCluster(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(1)
		require.NoError(s, host.Adopt(host.Config{ID: 1, Cluster: "test", Folder: s.configs[1].Folder, SegmentBytes: 1 << 16}))
		s.restart(1)
		s.stopped(host.ErrTwoClusters, 2, 3)
		require.ErrorContains(s, s.open(s.configs[2]), "was stopped for another one before")
		s.stop(1)
	})
}

func TestALeftoverOfAnOlderClusterIsOnlyReported(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(4, 1, 2, 3, 4)
		s.stop(1, 2, 3, 4)
		s.found(3, 1, 2, 3)
		s.restart(4)
		require.Contains(s, s.problems(1), "nodes [4] belong to another cluster")
		s.stop(1, 2, 3, 4)
	})
}

func TestTheDiskOfAnOlderClusterStopsOnlyItsNode(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(1, 2, 3)
		foreign := s.configs[3]
		s.found(3, 1, 2, 3)
		s.stop(1, 2, 3)
		s.configs[3] = foreign
		s.restart(3, 1)
		require.Contains(s, s.problems(3), "nodes [1] belong to another cluster")
		s.restart(2)
		s.stopped(host.ErrRejected, 3)
		require.ErrorIs(s, s.open(foreign), host.ErrRejected)

		s.stop(2)
		for range 2 {
			require.ErrorIs(s, s.open(foreign), host.ErrRejected, "it remembers the majority")
		}
		s.stop(1)
	})
}

// stranger describes an empty node of a second cluster of three, on other machines.
func (s *site) stranger(id machine.NodeID) host.Config {
	c := s.empty(id, 3)
	c.Network = s.network.Host(fmt.Sprint("other", id))
	c.Peers = map[machine.NodeID]string{1: "other1:1", 2: "other2:1", 3: "other3:1"}
	return c
}

// strangers founds a second cluster with the same name and node IDs.
func (s *site) strangers() *site {
	other := newSite(s.T)
	for id := range machine.NodeID(3) {
		require.NoError(s, other.open(s.stranger(id+1)))
	}
	settle()
	return other
}

// redirect restarts nodes 2 and 3 with another address for node 1.
func (s *site) redirect(address string) {
	s.stop(2, 3)
	s.configs[2].Peers[1], s.configs[3].Peers[1] = address, address
	s.restart(2, 3)
}

func TestAWrongAddressStopsNeitherCluster(t *testing.T) {
	for _, size := range []machine.NodeID{1, 3} {
		for _, strangersAreOlder := range []bool{false, true} {
			onSite(t, func(s *site) {
				ids := []machine.NodeID{1, 2, 3}[:size]
				var other *site
				if strangersAreOlder {
					other = s.strangers()
				}
				s.found(size, ids...)
				if !strangersAreOlder {
					other = s.strangers()
				}
				other.redirect("node1:1")
				require.Contains(s, s.problems(1), "nodes [2 3] belong to another cluster")
				require.Contains(s, other.problems(2), "nodes [1] belong to another cluster")

				// Now node 1 looks like their own after the loss of its disk.
				other.stop(1)
				s.stop(1)
				s.restart(1)
				s.stop(ids...)
				other.stop(2, 3)
			})
		}
	}
}

// The other cluster's node 1 has moved, and its peers still dial its former address.
func TestALoneFounderIgnoresCallersWhoseNodeRunsElsewhere(t *testing.T) {
	onSite(t, func(s *site) {
		other := s.strangers()
		other.redirect("node1:1")
		s.found(1, 1)
		s.stop(1)
	})
}

func TestARestoreAtTheAddressesOfFormerMembersStopsNoNode(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		require.NoError(s, s.open(dynamic(s.network, 4, 1, 2, 3)))
		s.stop(1, 2, 3, 4)
		for id := range machine.NodeID(3) {
			c := s.empty(id+1, 3)
			require.NoError(s, host.Create(c, "backup", func(*host.Host) error { return nil }))
			require.NoError(s, s.open(c))
		}
		s.restart(4)
		s.stop(1, 2, 3, 4)
	})
}

// clone describes a node on another machine, with a copy of an idle node's disk.
func (s *site) clone(id machine.NodeID) host.Config {
	c := s.configs[id]
	image, err := corrupt.Read(c.Folder)
	require.NoError(s, err)
	c.Folder, c.Network, c.Listen = disktest.New(1).Folder(), s.network.Host("clone"), ":1"
	require.NoError(s, image.Write(c.Folder))
	return c
}

func TestACloneDoesNotStopTheOriginal(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		require.NoError(s, s.tryGroup(2))
		require.NoError(s, s.tryGroup(3))
		g, app := startGroup(s.T, s.hosts[1], 1)
		require.True(s, g.Request(1, register.Put{Value: 1}))
		<-app.replies
		settle()
		clone, other := s.clone(3), newSite(s.T)
		require.ErrorContains(s, other.open(clone), "already runs at node3:1")

		s.network.Isolate("node3")
		require.ErrorContains(s, other.open(clone), "already runs at node3:1", "it remembers")
		require.NoError(s, other.open(s.clone(3)), "the node may have moved")
		require.NoError(s, other.tryGroup(3))
		settle()
		other.stop(3)
		s.network.Rejoin("node3")
		settle()
		s.stop(1, 2, 3)
	})
}

func TestANodeWithOtherSettingsRunsNoUnauditedGroup(t *testing.T) {
	for want, mistake := range map[string]func(*host.Config){
		`node 3 has "odd`: func(c *host.Config) { c.Settings = "odd" },
		"wrong at node 3": func(c *host.Config) { c.Shared = []host.Setting{{Name: "a", Value: "wrong", Changeable: true}} },
	} {
		onSite(t, func(s *site) {
			s.shared = []host.Setting{{Name: "a", Value: "right", Changeable: true}}
			s.found(3, 1, 2, 3)
			require.NoError(s, s.tryGroup(1))
			s.stop(3)
			c := s.configs[3]
			mistake(&c)
			require.NoError(s, s.open(c))
			settle()
			require.Contains(s, s.problems(3), want)
			require.ErrorContains(s, s.tryGroup(3), want)
			s.stopped(host.ErrRejected, 3)
			s.stop(1, 2)
		})
	}
}

func TestRefusalsCountWithoutAResponseToTheSurvey(t *testing.T) {
	for byzantine, want := range map[bool]error{false: host.ErrRejected, true: nil} {
		onSite(t, func(s *site) {
			s.static = true
			for id := range machine.NodeID(3) {
				c := s.empty(id+1, 3)
				c.Byzantine = true // so that it surveys no node, and its cluster has no ID
				require.NoError(s, s.open(c))
			}
			settle()
			s.stop(1, 2, 3)
			for _, id := range []machine.NodeID{1, 2} {
				c := s.configs[id]
				require.NoError(s, s.open(c))
				s.hosts[id].Serve("host: survey", nil)
			}
			c := s.empty(3, 3)
			c.Byzantine = byzantine
			c.SetCreation(private.Key{}, creation.Rule{Mode: creation.AtOnce})
			require.NoError(s, s.open(c))
			settle()
			require.Contains(s, s.problems(3), transport.NotAdmitted.Error())
			require.ErrorIs(s, s.tryGroup(3), want)
		})
	}
}

func TestAnOldCopyIsRefused(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(3)
		image, err := corrupt.Read(s.configs[3].Folder)
		require.NoError(s, err)
		openCopy := func() {
			c := s.configs[3]
			c.Folder = disktest.New(1).Folder()
			require.NoError(s, image.Write(c.Folder))
			require.NoError(s, s.open(c))
		}
		current := s.configs[3]
		s.restart(3)
		require.NoError(s, s.tryGroup(2))
		require.NoError(s, s.tryGroup(3))
		g, app := startGroup(s.T, s.hosts[1], 1)
		require.True(s, g.Request(1, register.Put{Value: 1}))
		<-app.replies
		settle()
		s.stop(3)
		openCopy()
		require.ErrorContains(s, s.tryGroup(3), "old copy")
		s.stopped(host.ErrRejected, 3)

		s.stop(1, 2)
		s.restart(3)
		require.ErrorContains(s, s.tryGroup(3), "old copy", "it remembers")
		s.stopped(host.ErrRejected, 3)

		openCopy()
		require.NoError(s, s.tryGroup(3), "no peer runs")
		s.restart(2)
		require.NoError(s, s.tryGroup(2))
		settle()
		s.stopped(host.ErrRejected, 3)

		require.NoError(s, s.open(current))
		require.NoError(s, s.tryGroup(3))
		settle()
		s.stop(2, 3)
	})
}

func TestADepartedPeerIsForgotten(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(1, 1)
		require.NoError(s, s.open(dynamic(s.network, 2, 1)))
		g, _ := startGroup(s.T, s.hosts[2], 1)
		require.NoError(s, s.hosts[1].Require(7, host.Setting{Name: "a", Value: "right"}))
		require.NoError(s, s.hosts[2].Require(7, host.Setting{Name: "a", Value: "wrong"}))
		g.SetPeers(map[machine.NodeID]string{1: ""})
		time.Sleep(2 * time.Minute)
		require.Contains(s, s.problems(1), "wrong at node 2")
		s.stop(2)
		time.Sleep(2 * time.Minute)
		require.Empty(s, s.problems(1))
		require.Equal(s, "node2:1", s.hosts[1].AddressOf(2))
	})
}
