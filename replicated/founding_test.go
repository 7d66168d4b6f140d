package replicated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// The cluster grows as with kubeadm, so its first member lists no peer.
func TestTheFirstMemberDoesNotFoundAgainOnAnEmptyDisk(t *testing.T) {
	for name, mode := range map[string]creation.Mode{"with etcd's flags": creation.LikeEtcd, "by default": creation.ByCommand} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s sums) {
				first := s.start(s.config(1, 1))
				s.add(first, "1", "1")
				var last *replicated.Node
				for _, id := range []machine.NodeID{2, 3} {
					c := s.config(id, 1, id)
					c.Join = true
					c.SetCreation(private.Key{}, creation.Rule{Mode: mode})
					last = s.start(c)
					defer s.close(last) //nolint:gocritic // it runs until the test ends
					require.NoError(t, first.Add(t.Context(), replicated.Member{ID: id, Address: c.Peers[id]}))
				}
				s.close(first)
				time.Sleep(time.Minute) // virtual: the others dial it as rarely as they ever do

				wiped := s.config(1, 1)
				wiped.SetCreation(private.Key{}, creation.Rule{Mode: mode})
				for range 2 {
					n := s.start(wiped)
					s.requireWaiting(n, "Is its volume mounted?")
					s.close(n)
				}
				s.add(last, "1", "2")
			})
		})
	}
}

// The list of peers grows from one to three, and the new nodes start first.
func TestALongerListOfPeersLeavesOneCluster(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		alone := s.config(1, 1)
		first := s.start(alone)
		s.add(first, "1", "1")
		s.close(first)

		added := []*replicated.Node{s.start(s.config(2, 1, 2, 3)), s.start(s.config(3, 1, 2, 3))}
		defer s.close(added...)
		s.requireWaiting(added[0], "node 1 does not respond")
		alone.Peers = s.config(1, 1, 2, 3).Peers
		first = s.start(alone)
		defer s.close(first)
		for _, n := range added {
			s.requireWaiting(n, "nodes [1] have data, and were not created together with this node")
		}
		s.add(first, "1", "2")
	})
}
