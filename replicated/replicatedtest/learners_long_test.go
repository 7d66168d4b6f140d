//go:build extended

package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestOnlyTheLeaderTalksToAllLearners(t *testing.T) {
	nodes := machine.NodeID(9)
	if sample.Full() {
		nodes = 100
	}
	farmsOfBothLogs(t, 3, func(t *testing.T, f *farm) {
		members := []replicated.Member{{ID: 1}, {ID: 2}, {ID: 3}}
		for id := machine.NodeID(4); id <= nodes; id++ {
			f.open(id)
			members = append(members, replicated.Member{ID: id, Kind: replicated.Learner, Address: addressOf(id)})
		}
		require.NoError(t, f.first[1].Change(f.within(time.Minute), members...))
		f.add(f.first[nodes], 1)
		old, _ := f.first[1].Leader()
		leader := old%3 + 1
		require.NoError(t, f.first[1].Transfer(f.within(time.Minute), leader))
		for i := range 35 { // virtual seconds, after which unused connections are closed
			f.add(f.first[nodes], i+2)
			time.Sleep(time.Second)
		}
		for a := range f.servers {
			for b := range f.servers {
				want := a == leader || b == leader || a <= 3 && b <= 3
				if a < b && want != f.net.Connected(replicatedtest.Host(a), replicatedtest.Host(b)) {
					require.Failf(t, "wrong connection", "between nodes %d and %d: expected %v, with leader %d", a, b, want, leader)
				}
			}
			s, err := f.first[a].Status()
			require.NoError(t, err)
			require.Empty(t, s.Problems())
		}
	})
}

func TestALearnerAmongManyIsCompared(t *testing.T) {
	onEachFleet(t, func(t *testing.T, c *fleet) {
		for range 5 {
			learner := c.Join()
			learner.Kind = replicated.Learner
			require.NoError(t, c.Node(1).Add(soon(t), learner))
		}
		v, err := c.Node(7).Verify(limited(t, time.Minute))
		require.NoError(t, err)
		require.Len(t, v.Members, 8)
		_, err = c.Node(7).DoVersion(limited(t, time.Minute), 1, "1")
		require.NoError(t, err)
		c.restart(8, 1, 100)
		require.GreaterOrEqual(t, len(c.diverged(t, 8).Peers), 2, "it has asked voters besides the leader")
	})
}
