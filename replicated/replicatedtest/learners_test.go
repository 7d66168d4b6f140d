package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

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

// A member that has announced no version may be unable to decode more than 64.
func TestGrowingBeyond64Members(t *testing.T) {
	farmsOfBothLogs(t, 1, func(t *testing.T, f *farm) {
		members := []replicated.Member{{ID: 1}}
		for id := machine.NodeID(2); id <= 65; id++ {
			members = append(members, replicated.Member{ID: id, Kind: replicated.Learner, Address: addressOf(id)})
		}
		n := f.first[1]
		require.NoError(t, n.Change(soon(t), members[:2]...))
		err := n.Change(f.within(time.Second+time.Microsecond), members...) // a deadline at the instant of a retry gives ErrUnknown
		require.ErrorIs(t, err, replicated.ErrNotApplied)
		require.ErrorContains(t, err, "node 2 has not")
		f.open(2)
		require.NoError(t, n.Change(f.within(time.Minute), members...))
		f.open(65)
		f.add(f.first[65], 1)
	})
}

// A witness also decodes the members, although it compares no results.
func TestGrowingBeyond64MembersWaitsForWitnesses(t *testing.T) {
	runFarm(t, replicated.Raft, 2, func(t *testing.T, f *farm) {
		members := []replicated.Member{{ID: 1}, {ID: 2}, {ID: 3, Kind: replicated.Witness, Address: addressOf(3)}}
		f.open(3)
		require.NoError(t, f.first[1].Change(f.within(time.Minute), members...))
		time.Sleep(5 * time.Second) // virtual: all learn that the change is committed
		for id := range machine.NodeID(3) {
			f.crash(id + 1)
		}
		f.open(1)
		f.open(2)
		for id := machine.NodeID(4); id <= 65; id++ {
			members = append(members, replicated.Member{ID: id, Kind: replicated.Learner, Address: addressOf(id)})
		}
		require.ErrorContains(t, f.first[1].Change(f.within(10*time.Second), members...), "node 3 has not")
		f.open(3)
		require.NoError(t, f.first[1].Change(f.within(time.Minute), members...))
	})
}
