package host_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// onMachines is onSite for nodes that need an init.
func onMachines(t *testing.T, f func(*site)) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.network = transporttest.New(1)
		f(s)
	})
}

func (s *site) soon() context.Context {
	ctx, cancel := context.WithTimeout(s.Context(), 10*time.Second)
	s.Cleanup(cancel)
	return ctx
}

// create runs an init at a node, and returns the ID of the new cluster.
func (s *site) create(at machine.NodeID) string {
	s.Helper()
	created, err := s.hosts[at].Init(s.soon())
	require.NoError(s, err)
	require.False(s, created.Existed)
	return created.ClusterID
}

// waits demands that nodes have no cluster, for a reason.
func (s *site) waits(reason string, ids ...machine.NodeID) {
	s.Helper()
	for _, id := range ids {
		err := s.hosts[id].AwaitCluster(s.soon())
		require.ErrorIs(s, err, host.ErrNoCluster, "node %d", id)
		require.ErrorContains(s, err, reason, "node %d", id)
	}
}

func (s *site) belong(clusterID string, ids ...machine.NodeID) {
	s.Helper()
	for _, id := range ids {
		require.NoError(s, s.hosts[id].AwaitCluster(s.soon()), "node %d", id)
		require.Equal(s, clusterID, s.hosts[id].Identity().ClusterID, "node %d", id)
	}
}

func TestEmptyNodesWaitForAnInit(t *testing.T) {
	for _, static := range []bool{false, true} {
		onMachines(t, func(s *site) {
			s.static = static
			s.found(3, 1, 2, 3)
			require.NoError(s, s.tryGroup(2))
			require.NoError(s, s.tryGroup(3))
			g, app := startGroup(s.T, s.hosts[1], 1)
			require.True(s, g.Request(1, register.Put{Value: 1}))
			s.waits("all initial members run, and are empty", 1, 2, 3)
			health := g.Health(s.soon(), nil)
			require.False(s, health.Ready)
			require.Regexp(s, `volume mounted\?.*disk is lost.*"tenet node init --cluster \w+ node1:1"`, health.Problems[0])
			require.Empty(s, s.hosts[1].Recorded())

			clusterID := s.create(2)
			s.belong(clusterID, 1, 2, 3)
			<-app.replies

			s.stop(1, 2, 3)
			s.restart(3)
			again, err := s.hosts[3].Init(s.soon())
			require.NoError(s, err)
			require.Equal(s, host.Creation{ClusterID: clusterID, Existed: true}, again)
		})
	}
}

func TestAnInitNeedsEveryMemberToAnswerThatItIsEmpty(t *testing.T) {
	for want, third := range map[string]func(*site){
		"node 3 does not respond": func(*site) {},
		"nodes [3] have data": func(s *site) {
			require.NoError(s, s.open(s.empty(3, 0)))
			s.create(3)
		},
		"give all of them the same Peers": func(s *site) { s.found(4, 3) },
		`node 3 has "odd"`: func(s *site) {
			c := s.empty(3, 3)
			c.Settings = "odd"
			require.NoError(s, s.open(c))
		},
	} {
		onMachines(t, func(s *site) {
			third(s)
			s.found(3, 1, 2)
			_, err := s.hosts[1].Init(s.soon())
			require.ErrorContains(s, err, "nothing was changed")
			require.ErrorContains(s, err, want)
			s.waits(want, 1, 2)
		})
	}
}

func TestInitsAtOnceCreateOneCluster(t *testing.T) {
	onMachines(t, func(s *site) {
		s.found(3, 1, 2, 3)
		var ids [3]string
		var inits sync.WaitGroup
		for i := range ids {
			ctx := s.soon()
			inits.Go(func() {
				created, err := s.hosts[machine.NodeID(i+1)].Init(ctx)
				assert.NoError(s, err)
				ids[i] = created.ClusterID
			})
		}
		inits.Wait()
		require.Equal(s, [3]string{ids[0], ids[0], ids[0]}, ids)
		s.belong(ids[0], 1, 2, 3)
	})
}

// interruptInit lets only node 1 store the cluster, and returns its ID.
func (s *site) interruptInit() string {
	s.found(3, 1, 2, 3)
	// Each survey then takes longer than its limit, except those of node 1.
	for _, id := range []machine.NodeID{2, 3} {
		s.stop(id)
		s.configs[id].Peers[1] = "nowhere:1"
	}
	s.restart(2, 3)
	_, err := s.hosts[1].Init(s.soon())
	require.ErrorContains(s, err, "may have been created")
	require.ErrorContains(s, err, "has not stored the cluster yet")
	for _, id := range []machine.NodeID{2, 3} {
		s.stop(id)
		s.configs[id].Peers[1] = "node1:1"
	}
	return s.hosts[1].Identity().ClusterID
}

func TestAnInterruptedInitIsCompletedAfterARestart(t *testing.T) {
	onMachines(t, func(s *site) {
		clusterID := s.interruptInit()
		s.restart(2)
		s.belong(clusterID, 1, 2)

		s.found(3, 3) // it has lost its disk meanwhile
		s.waits("has already used this node ID", 3)
	})
}

func TestNodesWithoutTheirVolumesCreateNothing(t *testing.T) {
	onMachines(t, func(s *site) {
		s.found(3, 1, 2, 3)
		clusterID := s.create(1)
		s.stop(1, 2, 3)
		one, two := s.configs[1], s.configs[2]
		s.found(3, 1, 2)
		s.waits("node 3 does not respond", 1, 2)
		s.restart(3)
		s.waits("nodes [3] have data", 1, 2)
		_, err := s.hosts[1].Init(s.soon())
		require.ErrorContains(s, err, "nothing was changed")

		s.stop(1, 2)
		require.NoError(s, s.open(one))
		require.NoError(s, s.open(two))
		s.belong(clusterID, 1, 2, 3)
	})
}

func TestAnEmptyNodeKeepsNothingOfItsConfiguration(t *testing.T) {
	onMachines(t, func(s *site) {
		s.found(1, 1)
		clusterID := s.create(1)
		wrong := s.empty(2, 3)
		wrong.Cluster, wrong.Application = "typo", "another"
		require.NoError(s, s.open(wrong))
		s.stop(2)

		joiner := dynamic(s.network, 4, 1)
		joiner.Folder = wrong.Folder
		require.NoError(s, s.open(joiner))
		s.belong(clusterID, 4)

		s.found(3, 3)
		s.stop(3)
		require.NoError(s, host.Create(s.configs[3], "backup", func(*host.Host) error { return nil }))
	})
}

func TestACopyFromBeforeTheInitIsAnOldCopy(t *testing.T) {
	onMachines(t, func(s *site) {
		s.found(3, 1, 2, 3)
		image, err := corrupt.Read(s.configs[3].Folder)
		require.NoError(s, err)
		s.create(1)
		require.NoError(s, s.tryGroup(2))
		require.NoError(s, s.tryGroup(3))
		g, app := startGroup(s.T, s.hosts[1], 1)
		require.True(s, g.Request(1, register.Put{Value: 1}))
		<-app.replies
		settle()
		s.stop(3)

		c := s.configs[3]
		c.Folder = disktest.New(1).Folder()
		require.NoError(s, image.Write(c.Folder))
		require.NoError(s, s.open(c))
		require.ErrorContains(s, s.tryGroup(3), "old copy")
	})
}

func TestOnlyAClusterOnLoopbackCreatesItself(t *testing.T) {
	for name, c := range map[string]struct {
		listen, advertised string
		creates            bool
	}{
		"no address":          {creates: true},
		"loopback":            {listen: "127.0.0.1:1", advertised: "localhost:1", creates: true},
		"IPv6":                {listen: "[::1]:1", advertised: "[::1]:1", creates: true},
		"all interfaces":      {listen: ":1", advertised: "localhost:1"},
		"another address":     {listen: "127.0.0.1:1", advertised: "node1:1"},
		"a name that is like": {listen: "localhost.example:1", advertised: "localhost.example:1"},
	} {
		onMachines(t, func(s *site) {
			config := s.empty(1, 1)
			config.Listen, config.Peers[1] = c.listen, c.advertised
			require.NoError(s, s.open(config))
			require.Equal(s, c.creates, s.hosts[1].Identity().ClusterID != "", name)
		})
	}
}

func TestAClusterThatBeginsWithDataAgreesOnANewID(t *testing.T) {
	restore := func(s *site) string {
		for id := range machine.NodeID(3) {
			s.configs[id+1] = s.empty(id+1, 3)
			require.NoError(s, host.Create(s.configs[id+1], "backup", func(*host.Host) error { return nil }))
		}
		s.restart(1, 2)
		require.True(s, s.hosts[1].Peers()[2].Connected, "a majority serves meanwhile")
		s.belong("", 1, 2)
		s.restart(3)
		time.Sleep(time.Minute)
		clusterID := s.hosts[1].Identity().ClusterID
		require.NotEmpty(s, clusterID)
		s.stop(1, 2, 3)
		s.restart(1, 2, 3)
		s.belong(clusterID, 1, 2, 3)
		s.stop(1, 2, 3)
		return clusterID
	}
	onMachines(t, func(s *site) {
		first, second := restore(s), restore(s)
		require.NotEqual(s, first, second)
	})
}

func TestANodeIsAddedWhereMembersChangeByRestarts(t *testing.T) {
	onMachines(t, func(s *site) {
		s.static = true
		config := func(id, size machine.NodeID) host.Config {
			c := s.empty(id, size)
			c.MembersChange = true
			return c
		}
		require.NoError(s, s.open(config(1, 1)))
		clusterID := s.create(1)
		require.NoError(s, s.open(config(2, 2)))
		s.waits("were not created together with this node", 2)

		s.stop(1)
		s.configs[1].Peers[2] = "node2:1"
		s.restart(1)
		s.belong(clusterID, 2)
		require.True(s, s.hosts[1].Peers()[2].Connected)

		s.stop(2)
		require.NoError(s, s.open(config(2, 2)))
		s.waits("has already used this node ID", 2)
	})
}
