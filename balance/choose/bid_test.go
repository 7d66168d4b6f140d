package choose

import (
	"math"
	"slices"
	"testing"
	"time"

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
	pool.rebids = math.MaxUint32 - 1
	pool.Pick(0, 0)
	require.Less(t, pool.rebids, uint32(10))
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

// With one request at a time the heaviest of the candidates wins.
func TestHowManyBackendsAreCompared(t *testing.T) {
	const picks = 6000
	_, counts := owners(table(t, weighted(1, 2, 3, 4), Config{Policy: PowerOfTwo}), 0, picks)
	require.Zero(t, counts["0"], "two different ones")
	require.InEpsilonSlice(t, []int{picks / 6, picks / 3, picks / 2}, []int{counts["1"], counts["2"], counts["3"]}, 0.08)

	backends := weighted(make([]uint8, smallPool+1)...)
	backends[0].Weight = 2
	pool := table(t, backends[:smallPool], Config{Policy: PeakEWMA})
	_, counts = owners(pool, 0, picks)
	require.Equal(t, picks, counts["0"], "all")
	pool.Update(0, backends)
	require.Nil(t, pool.bids)
	_, counts = owners(pool, 0, picks)
	require.InEpsilon(t, picks*(1-math.Pow(15.0/17, 4)), counts["0"], 0.05, "four pairs")
}

// Often all candidates have had their share, and several get their turn at once.
func TestManyNewcomersAreNotFlooded(t *testing.T) {
	for _, policy := range []Policy{LeastRequests, PowerOfTwo, PeakEWMA} {
		backends := weighted(make([]uint8, 13)...)
		pool := table(t, backends[:3], Config{Policy: policy, SlowStart: time.Minute})
		pool.Update(0, backends)
		for range 100 {
			owners(pool, 0, 1)
			requireFreshBids(t, pool)
		}
		_, counts := owners(pool, 0, 4000)
		for _, s := range pool.Status(0) {
			require.InEpsilon(t, 1000*s.Share, counts[s.Address], 0.1, "%v: %v", policy, counts)
		}
	}
}

func TestEqualBackendsTakeTurnsInASearch(t *testing.T) {
	pool := table(t, weighted(1, 1, 1, 1), Config{Policy: PowerOfTwo})
	require.ElementsMatch(t, pool.serving, []int{pool.search(), pool.search(), pool.search(), pool.search()})
}
