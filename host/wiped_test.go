package host_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/private"
)

// likeEtcd lets a node create its cluster as tenet-kv does with etcd's flags. No other
// service does that on an empty disk.
func likeEtcd(c host.Config) host.Config {
	c.SetCreation(private.Key{}, creation.Rule{Mode: creation.LikeEtcd})
	return c
}

// foundBehindAPartition starts node 1 alone on an empty disk, where no member reaches it.
func (s *site) foundBehindAPartition() {
	s.network.Isolate("node1")
	require.NoError(s, s.open(likeEtcd(s.empty(1, 1))))
}

func TestAWipedFounderStopsWhenItsClusterReachesIt(t *testing.T) {
	stories := map[string]func(*site){
		"a partition of an hour": func(s *site) {
			s.stop(1)
			settle()
			s.foundBehindAPartition()
			time.Sleep(time.Hour)
		},
		"it returns before the members notice its loss": func(s *site) {
			s.network.Isolate("node1")
			s.stop(1)
			time.Sleep(100 * time.Millisecond)
			s.foundBehindAPartition()
			settle()
		},
		"the members restart meanwhile": func(s *site) {
			s.stop(1)
			settle()
			s.foundBehindAPartition()
			s.stop(2, 3)
			s.restart(2, 3)
		},
		"all nodes are stopped, and it is the first to return": func(s *site) {
			time.Sleep(time.Minute)
			s.stop(2, 3, 1)
			time.Sleep(time.Second)
			s.foundBehindAPartition()
			s.restart(2, 3)
		},
	}
	for name, story := range stories {
		t.Run(name, func(t *testing.T) {
			onSite(t, func(s *site) {
				s.found(3, 1, 2, 3)
				story(s)
				s.network.Rejoin("node1")
				settle()
				require.ErrorContains(s, s.hosts[1].Err(), "was their member before")
				s.stopped(host.ErrTwoClusters, 1)

				s.stop(3)
				require.ErrorIs(s, s.open(s.configs[1]), host.ErrTwoClusters, "its cluster has no quorum")
				s.stop(2)
				require.ErrorIs(s, s.open(s.configs[1]), host.ErrTwoClusters, "its cluster is silent")
			})
		})
	}
}

func TestAWipedFounderContinuesAsItsErrorSays(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(1)
		settle()
		s.foundBehindAPartition()
		s.network.Rejoin("node1")
		settle()
		s.stopped(host.ErrTwoClusters, 1)

		c := s.configs[1]
		c.Listen = "node1:2"
		c.Peers[1] = c.Listen
		require.ErrorContains(s, s.open(c), "was stopped for another one before")
		require.NoError(s, datadir.ForgetRivals(c.Folder))
		s.restart(1)
		s.stop(1)
		s.restart(1)
		require.Empty(s, s.problems(1))

		joiner := dynamic(s.network, 4, 1)
		joiner.Peers[1] = c.Listen
		require.NoError(s, s.open(joiner))
		s.meet(4, 1)
		s.stop(1, 2, 3, 4)
	})
}

func TestALoneFounderLikeEtcdListensForItsFormerMembers(t *testing.T) {
	onMachines(t, func(s *site) {
		require.NoError(s, s.open(likeEtcd(s.empty(1, 1))))
		require.NoError(s, s.open(likeEtcd(dynamic(s.network, 2, 1))))
		s.meet(2, 1)
		for range 10 {
			s.stop(1)
			settle()
			require.NoError(s, s.open(likeEtcd(s.empty(1, 1))))
			s.waits("a member of an existing cluster has dialed this node", 1)
		}
		s.stop(1, 2)
		s.restart(1)
		s.waits("a member of an existing cluster has dialed this node", 1)
		s.create(1) // the operator knows that the cluster is gone
		s.stop(1)
		s.restart(1)
	})
}

func TestOnlyAReachableLoneFounderListens(t *testing.T) {
	for address, want := range map[string]time.Duration{"node1:1": 300 * time.Millisecond, "127.0.0.1:1": 0, "node1:0": 0} {
		onMachines(t, func(s *site) {
			c, began := likeEtcd(s.empty(1, 1)), time.Now()
			c.Peers[1] = address
			require.NoError(s, s.open(c))
			require.Equal(s, want, time.Since(began), address)
			require.NotEmpty(s, s.hosts[1].Identity().ClusterID)
		})
	}
}
