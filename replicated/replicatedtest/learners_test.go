package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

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
