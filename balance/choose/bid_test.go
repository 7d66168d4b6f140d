package choose

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// requireFreshBids compares the tournaments with the state of the backends.
func requireFreshBids(t require.TestingT, pool *Table) {
	if len(pool.bids) == 0 {
		return
	}
	pool = pool.Clone()
	pool.picks++ // as for the next request
	winner, n := pool.cheapest(), len(pool.serving)
	require.Len(t, pool.bids, 2*n)
	for _, i := range pool.serving {
		m := &pool.members[i]
		seated := pool.bids[n+m.seat]
		require.Equal(t, entry{m.bid(pool.picks, 0), i}, entry{seated.rank & ahead, seated.place})
		require.LessOrEqual(t, pool.members[winner].bid(pool.picks, 0), m.bid(pool.picks, 0))
	}
}

func TestTheLeastRankWins(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ranks := slices.Repeat([]uint64{last.rank}, rapid.IntRange(1, 20).Draw(t, "seats"))
		all := newTournament(len(ranks))
		for range 40 {
			seat := rapid.IntRange(0, len(ranks)-1).Draw(t, "seat")
			ranks[seat] = rapid.Uint64Max(9).Draw(t, "rank")
			all.set(seat, entry{ranks[seat], seat})
			require.Equal(t, slices.Min(ranks), all.winner().rank)
			require.Equal(t, slices.Min(ranks), ranks[all.winner().place])
		}
	})
}

func TestTurnsGoOnWhenTheirNumbersAreUsedUp(t *testing.T) {
	pool := table(t, weighted(1, 1, 1), Config{Policy: LeastRequests})
	pool.rebids = math.MaxUint32 - 12
	_, counts := owners(pool, 0, 300)
	require.Equal(t, map[string]int{"0": 100, "1": 100, "2": 100}, counts)
}

func TestACloneHasItsOwnTournaments(t *testing.T) {
	pool := table(t, weighted(1, 1, 1), Config{Policy: LeastRequests})
	pool.Done(0, pool.Pick(0, 0), Failed)
	owners(pool, 0, 2)
	pool.Pick(0, 0) // it is paced
	first, _ := owners(pool.Clone(), 0, 9)
	second, _ := owners(pool, 0, 9)
	require.Equal(t, first, second)
}
