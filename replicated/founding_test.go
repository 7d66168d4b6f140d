package replicated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// The cluster grows as with kubeadm, so its first member lists no peer.
func TestTheFirstMemberDoesNotFoundAgainOnAnEmptyDisk(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		first := s.start(s.config(1, 1))
		s.add(first, "1", "1")
		var last *replicated.Node
		for _, id := range []machine.NodeID{2, 3} {
			c := s.config(id, 1, id)
			c.Join = true
			n := s.start(c)
			defer func() { require.NoError(t, n.Close(t.Context())) }() //nolint:gocritic // it runs until the test ends
			require.NoError(t, first.Add(t.Context(), replicated.Member{ID: id, Address: c.Peers[id]}))
			last = n
		}
		require.NoError(t, first.Close(t.Context()))
		time.Sleep(time.Minute) // virtual: the others dial it as rarely as they ever do

		wiped := s.config(1, 1)
		for range 2 {
			_, err := replicated.Start(t.Context(), &sum{}, wiped)
			require.ErrorIs(t, err, host.ErrTwoClusters)
		}
		s.add(last, "1", "2")
	})
}

// The list of peers grows from one to three, and the new nodes start first.
func TestALongerListOfPeersLeavesOneCluster(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		alone := s.config(1, 1)
		first := s.start(alone)
		s.add(first, "1", "1")
		require.NoError(t, first.Close(t.Context()))
		time.Sleep(time.Second) // virtual

		configs := []replicated.Config{s.config(2, 1, 2, 3), s.config(3, 1, 2, 3)}
		added := []*replicated.Node{s.start(configs[0]), s.start(configs[1])}
		s.add(added[0], "5", "5")
		alone.Peers = configs[0].Peers
		first = s.start(alone)
		time.Sleep(5 * time.Second)
		for _, n := range added {
			require.ErrorContains(t, n.Close(t.Context()), "tenet node add")
		}
		s.add(first, "1", "2")

		require.NoError(t, first.Close(t.Context()))
		for _, c := range configs {
			_, err := replicated.Start(t.Context(), &sum{}, c)
			require.ErrorIs(t, err, host.ErrTwoClusters, "while the first node is down")
		}
	})
}
