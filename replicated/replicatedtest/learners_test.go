package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// The limit of 64 is only for voters and witnesses.
func TestGrowingBeyond64Members(t *testing.T) {
	farmsOfBothLogs(t, 1, func(t *testing.T, f *farm) {
		members := []replicated.Member{{ID: 1}}
		for id := machine.NodeID(2); id <= 65; id++ {
			members = append(members, replicated.Member{ID: id, Kind: replicated.Learner, Address: addressOf(id)})
		}
		n := f.first[1]
		require.NoError(t, n.Change(f.within(time.Minute), members...))
		f.open(65)
		f.add(f.first[65], 1)
	})
}
