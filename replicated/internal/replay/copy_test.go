package replay

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm"
)

// One in 16 ordinary hashes looks like that of a shared entry with undecodable commands.
func TestACopyOfTheLeadersRecordGivesWayToTheOwnResult(t *testing.T) {
	var r record
	var hasher resulthash.Hasher
	for index := uint64(1); index <= 200; index++ {
		leaders := hasher.Hash(index, rsm.Outcome{Kind: rsm.Applied, Seq: index, Result: "of an earlier build"})
		own := hasher.Hash(index, rsm.Outcome{Kind: rsm.Applied, Seq: index, Result: "own"})
		r.add(index, resulthash.OnlySkips(leaders))
		r.add(index, own)
		r.add(index, leaders)
		require.Equal(t, own, r.get(index))
	}
}
