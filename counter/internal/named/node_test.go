package named

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// stocked returns a world in which each member has 10 rights.
func stocked(t *testing.T, members int) *world {
	w := newWorld(t, members)
	for _, id := range w.founders {
		require.NoError(t, w.add(id, stock, 10))
	}
	return w
}

func TestConcurrentOrdersDoNotLivelock(t *testing.T) {
	for amount, want := range map[int64]int{11: 2, 16: 1, 30: 1, 31: 0} {
		w, sold := stocked(t, 3), 0
		order := Call{Key: stock, Amount: -amount}
		for _, request := range []int{w.request(1, order), w.request(2, order), w.request(3, order)} {
			if err := w.await(request).Err; err == nil {
				sold++
			} else {
				require.ErrorIs(t, err, ErrSoldOut)
			}
		}
		require.Equal(t, want, sold, "orders of %d", amount)
	}
}

func TestRightsOfADeadNodeReturnAfterItsEviction(t *testing.T) {
	w := stocked(t, 3)
	w.node(1).isolated = true // the heir misses the sale
	require.NoError(t, w.add(3, stock, -4))
	w.node(1).isolated, w.node(3).isolated = false, true
	require.ErrorIs(t, w.add(3, stock, -1), machine.ErrUnknown)
	require.ErrorIs(t, w.add(3, stock, -1), machine.ErrNotApplied)
	require.ErrorIs(t, w.change(3, 1, Evicted), ErrUnreachable)
	require.ErrorIs(t, w.add(1, stock, -21), ErrUnreachable)
	require.ErrorIs(t, w.add(1, stock, -27), ErrSoldOut)
	require.NoError(t, w.change(1, 3, Evicted))
	require.NoError(t, w.add(2, stock, -26))

	w.node(3).isolated = false
	w.run(1)
	require.ErrorIs(t, w.add(3, views, 1), ErrNotMember)
	require.Zero(t, w.node(1).value(stock))
}

func TestTwoEvictedNodesForfeitTheirRights(t *testing.T) {
	w := stocked(t, 4)
	w.node(1).isolated, w.node(2).isolated = true, true
	require.NoError(t, w.add(3, stock, -10)) // only node 4 knows
	for _, p := range w.nodes {
		p.isolated = !p.isolated
	}
	require.NoError(t, w.change(1, 3, Evicted))
	require.NoError(t, w.change(2, 4, Evicted))
	require.ErrorIs(t, w.add(1, stock, -21), ErrUnreachable)
	require.NoError(t, w.add(1, stock, -20))
}

func TestAnOldDiskLosesNothingAndSellsNothingTwice(t *testing.T) {
	w := stocked(t, 3)
	old := w.node(1).disk.Clone()
	w.node(3).isolated = true
	require.NoError(t, w.add(1, stock, -10))
	require.NoError(t, w.add(1, views, 1))
	w.restart(1, old)
	w.node(2).isolated, w.node(3).isolated = true, false
	require.NoError(t, w.add(1, views, 2))
	require.ErrorIs(t, w.add(1, stock, -11), ErrUnreachable)
	w.node(2).isolated = false
	w.run(2)
	require.ErrorIs(t, w.add(1, stock, -21), ErrSoldOut)
	require.EqualValues(t, 3, w.node(3).value(views))
}

func TestADiskFromAClosedEpochIsRefused(t *testing.T) {
	w := stocked(t, 3)
	w.restart(1, Protocol{Founders: w.founders}.Empty(1))
	w.run(1)
	w.restart(1, w.node(1).disk)
	w.node(1).isolated = true
	require.ErrorIs(t, w.add(1, views, 1), ErrNotMember)
}

func TestRestartsLeaveNoCells(t *testing.T) {
	w := stocked(t, 3)
	for range 10 {
		w.restart(1, w.node(1).disk)
		require.NoError(t, w.add(1, views, 1))
	}
	require.EqualValues(t, 10, w.node(2).value(views))
	require.Len(t, w.node(2).load(views).cells, 2)
	require.Len(t, w.node(2).load(stock).cells, 5)
	require.NoError(t, w.add(2, stock, -30))
}

func TestOnlyChangedCountersAreSent(t *testing.T) {
	w := newWorld(t, 3)
	for i := range 100 {
		w.request(1, Call{Key: Key{Name: fmt.Sprint(i)}, Amount: 1})
	}
	w.run(3)
	w.streamed = 0
	require.ErrorIs(t, w.add(3, views, 1), ErrLimit)
	require.NoError(t, w.add(3, Key{Name: "7"}, 1))
	w.run(10)
	require.Equal(t, 6, w.streamed, "once on each link")
	require.False(t, w.node(1).timing)
}

func TestExpiryFollowsAMajorityOfClocks(t *testing.T) {
	w, k := newWorld(t, 3), Key{Name: "window", Expires: 5000}
	require.NoError(t, w.add(1, k, 1))
	w.node(2).skew = 1e9
	require.ErrorIs(t, w.add(2, k, 1), ErrExpired)
	w.node(2).skew = 0
	require.NoError(t, w.add(2, k, 1))
	require.EqualValues(t, 2, w.node(3).value(k))

	w.node(3).isolated = true
	w.run(10)
	w.node(3).skew = -w.now
	require.NoError(t, w.add(3, k, 1))
	w.node(3).isolated = false
	w.run(2)
	require.ErrorIs(t, w.add(3, k, 1), ErrExpired)
	w.node(1).merge((&entry{Key: k, cells: []cell{{amount: 1}}}).pack()) // a late message
	for _, p := range w.nodes {
		require.Zero(t, p.Len()+p.disk.(*storage).counters.live)
	}
}

func TestCloneSharesNothing(t *testing.T) {
	w := stocked(t, 3)
	request := w.request(1, Call{Key: stock, Amount: -25})
	clone, before := w.node(1).Clone(), w.node(1).AppendTo(nil)
	require.NoError(t, w.await(request).Err)
	require.Equal(t, before, clone.AppendTo(nil))
	require.NotEqual(t, before, w.node(1).AppendTo(nil))
}

func FuzzCodec(f *testing.F) {
	w := newWorld(f, 2)
	w.request(1, Call{Key: stock, Amount: 5})
	w.sync(1)
	f.Add(w.network[0].bytes)
	f.Add(dismissal{Member{ID: 2, Status: Left}}.AppendTo(nil))
	for _, r := range w.node(1).disk.(*storage).Records() {
		f.Add(r.AppendTo(nil))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if m, err := (Codec{}).DecodeMessage(b); err == nil {
			require.Equal(t, b, m.AppendTo(nil))
			n := w.node(2).Clone()
			n.Step(machine.Receive{From: 1, Message: m}, new(machine.Output))
			n.Step(machine.Flush{}, new(machine.Output))
		}
		if r, err := (Codec{}).DecodeRecord(b); err == nil {
			require.Equal(t, b, r.AppendTo(nil))
			require.NoError(t, new(storage).Add(r))
		}
	})
}
