package counter_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/machine"
)

// bounded returns replicas that know all of each other, with these totals.
func bounded(t *testing.T, totals ...int64) []*counter.Counter {
	t.Helper()
	var all []*counter.Counter
	for i, n := range totals {
		c := counter.New(counter.Replica{Node: machine.NodeID(i)}, counter.Bounded())
		require.NoError(t, c.Add(n))
		all = append(all, c)
	}
	meet(t, all)
	return all
}

func meet(t *testing.T, all []*counter.Counter) {
	t.Helper()
	for range all {
		for _, a := range all {
			for _, b := range all {
				require.NoError(t, b.Merge(a.Missing(b.Digest())))
			}
		}
	}
}

// give gives rights, and tells everybody.
func give(t *testing.T, all []*counter.Counter, from, to int, amount int64) {
	t.Helper()
	require.NoError(t, all[from].Give(all[to].Replica(), amount))
	meet(t, all)
}

func TestRightsUpToTheHighest(t *testing.T) {
	c := bounded(t, math.MaxInt64, 0, 0, math.MaxInt64)
	give(t, c, 0, 1, math.MaxInt64)
	require.Equal(t, []int64{0, math.MaxInt64}, []int64{c[0].Rights(), c[1].Rights()})
	require.NoError(t, c[1].Add(1), "an increment needs no rights")
	require.NoError(t, c[1].Add(-1))
	require.ErrorIs(t, c[0].Add(-1), counter.ErrRights)
	require.NoError(t, c[0].Add(0))

	give(t, c, 3, 1, math.MaxInt64)
	require.Equal(t, int64(math.MaxInt64), c[1].Rights(), "it has more than can be said")
	give(t, c, 1, 2, math.MaxInt64-1)
	give(t, c, 1, 2, 1)
	require.ErrorIs(t, c[1].Give(c[2].Replica(), 1), counter.ErrOverflow, "the total given")
	give(t, c, 1, 0, 5)
	require.Equal(t, []int64{5, math.MaxInt64 - 5, math.MaxInt64, 0}, []int64{c[0].Rights(), c[1].Rights(), c[2].Rights(), c[3].Rights()})
}

// TestGiftsThatDoNotFitStay: an heir cannot take over a replica if both have given
// too much to the same one.
func TestGiftsThatDoNotFitStay(t *testing.T) {
	c := bounded(t, math.MaxInt64, 0, 0)
	give(t, c, 0, 2, math.MaxInt64)
	give(t, c, 2, 1, math.MaxInt64)
	give(t, c, 1, 2, math.MaxInt64)
	require.NoError(t, c[2].Add(-3))
	require.NoError(t, c[1].Retire(c[0].Replica()))
	meet(t, c)
	require.Len(t, everything(c[0]).Shares(), 3)
	require.ErrorIs(t, c[2].Give(c[1].Replica(), 1), counter.ErrRetired)
	require.ErrorIs(t, c[2].Retire(c[1].Replica()), counter.ErrRetired)
	require.Equal(t, int64(math.MaxInt64-3), value(t, c[2]))
}

// TestGiftsAreNoHeirs: the heir of a replica that counts is nobody, and not
// replica 0.
func TestGiftsAreNoHeirs(t *testing.T) {
	c := bounded(t, 1, 5)
	give(t, c, 1, 0, 2)
	require.Len(t, everything(c[0]).Shares(), 2)
	require.Equal(t, []int64{3, 3}, []int64{c[0].Rights(), c[1].Rights()})
	require.NoError(t, c[0].Retire(c[1].Replica()))
	require.NoError(t, c[1].Give(c[0].Replica(), 1), "it is not known yet")
	require.NoError(t, c[1].Merge(c[0].Delta()))
	require.Equal(t, int64(6), c[1].Rights())
}

// TestRightsOfUnknownGivers: an heir knows what a retired replica has used and
// given away, and not yet who gave it the rights.
func TestRightsOfUnknownGivers(t *testing.T) {
	const most = math.MaxInt64
	c := bounded(t, most, most, 0)
	give(t, c, 0, 2, most)
	give(t, c, 1, 2, most)
	c[2].Delta()
	require.NoError(t, c[2].Add(-most))
	require.NoError(t, c[2].Give(c[0].Replica(), most))
	heir := counter.New(counter.Replica{Node: 3}, counter.Bounded())
	require.NoError(t, c[2].Retire(heir.Replica()))
	require.NoError(t, heir.Merge(c[2].Delta()))
	require.Zero(t, heir.Rights())
	require.ErrorIs(t, heir.Add(-1), counter.ErrRights)
	require.ErrorIs(t, heir.Give(c[0].Replica(), 1), counter.ErrRights)
}

// TestTwoRetireToEachOther: neither can know it, and nobody takes over. The value
// stays right, and the rights are lost.
func TestTwoRetireToEachOther(t *testing.T) {
	c := bounded(t, 10, 5, 1)
	require.NoError(t, c[0].Retire(c[1].Replica()))
	require.NoError(t, c[1].Retire(c[0].Replica()))
	meet(t, c)
	for _, r := range c {
		require.Equal(t, int64(16), value(t, r))
		require.Len(t, everything(r).Shares(), 3)
	}
	for _, r := range c[:2] {
		_, handed := r.Retired()
		require.False(t, handed)
		require.ErrorIs(t, r.Retire(c[2].Replica()), counter.ErrRetired)
	}
	require.Equal(t, int64(1), c[2].Rights())
}
