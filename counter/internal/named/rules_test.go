package named

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// These tests cover the rules that random faults seldom reach.

// pass delivers the messages on one link, and loses all others.
func (w *world) pass(from, to machine.NodeID) {
	w.sync(from)
	letters := w.network
	w.network = nil
	for _, l := range letters {
		if l.from == from && l.to == to {
			w.deliver(l)
		}
	}
	w.sync(to)
}

func TestAGiftIsNoCopyOfTheSale(t *testing.T) {
	w := stocked(t, 3)
	order := w.request(1, Call{Key: stock, Amount: -11})
	w.pass(1, 2)
	w.pass(2, 1)
	require.EqualValues(t, 19, w.node(1).value(stock))
	require.Nil(t, w.results[order])
	require.NoError(t, w.await(order).Err)
}

func TestALeavingNodeConfirmsNoSale(t *testing.T) {
	w := stocked(t, 3)
	w.request(2, Member{ID: 2, Status: Leaving})
	order := w.request(1, Call{Key: stock, Amount: -1})
	w.pass(1, 2)
	w.pass(2, 1)
	require.Nil(t, w.results[order])
	require.NoError(t, w.await(order).Err)
}

func TestTwoSilentNodesMayHideADelivery(t *testing.T) {
	w := newWorld(t, 4)
	w.node(1).isolated, w.node(2).isolated = true, true
	require.NoError(t, w.add(3, stock, 1))
	for _, p := range w.nodes {
		p.isolated = !p.isolated
	}
	require.ErrorIs(t, w.add(1, stock, -1), ErrUnreachable)
}

func TestAReportCountsOnlyWithTheWholeStream(t *testing.T) {
	const counters = 90
	w := newWorld(t, 2)
	for i := range counters {
		w.request(2, Call{Key: Key{Name: fmt.Sprint(i)}, Amount: 1})
	}
	w.restart(1, w.node(1).disk)
	for !w.node(1).Settled() {
		require.Less(t, w.now, int64(1e6), "the node does not settle")
		w.tick()
		w.round()
	}
	require.Equal(t, counters, w.node(1).Len())
}

func TestAReportCountsOnlyWithTheSameMembers(t *testing.T) {
	w := stocked(t, 3)
	w.request(1, Member{ID: 3, Status: Evicted})
	w.tick()
	w.pass(2, 1)
	require.Zero(t, w.node(1).peer(2).report)
}

func TestNothingIsMergedFromBeforeTheClosedEpoch(t *testing.T) {
	n := newWorld(t, 2).node(1)
	require.True(t, n.follow(report{epoch: n.closed}))
	require.False(t, n.follow(report{epoch: n.closed - 1}))
}

func TestAnEpochIsStoredBeforeItsCells(t *testing.T) {
	w := newWorld(t, 2)
	p := w.node(1)
	p.epoch++
	w.request(1, Call{Key: views, Amount: 1})
	disk := p.disk.(*storage)
	for i := 0; disk.counters.live == 0; i++ {
		w.write(disk, p.writing.Records[i:i+1])
	}
	require.Equal(t, p.epoch, disk.last.epoch)
}

func TestARestartedMinorityCannotEvict(t *testing.T) {
	w := newWorld(t, 3)
	w.node(1).isolated = true
	w.restart(1, w.node(1).disk)
	require.ErrorIs(t, w.change(1, 2, Evicted), ErrUnreachable)
}

func TestOnlyOneOfTwoHalvesCanEvict(t *testing.T) {
	w := newWorld(t, 2)
	w.node(2).isolated = true
	w.run(maxSilence)
	require.ErrorIs(t, w.change(2, 1, Evicted), ErrUnreachable)
	require.NoError(t, w.change(1, 2, Evicted))
}

func TestOnlyJoinersThatRespondHelpToEvict(t *testing.T) {
	w := newWorld(t, 3)
	w.node(2).isolated, w.node(3).isolated, w.node(4).isolated = true, true, true
	w.run(maxSilence)
	require.NoError(t, w.change(1, 4, Joining))
	require.ErrorIs(t, w.change(1, 2, Evicted), ErrUnreachable)
	w.node(4).isolated = false
	w.run(1)
	require.NoError(t, w.change(1, 2, Evicted))
	require.NoError(t, w.change(1, 3, Evicted))
	require.NoError(t, w.node(4).Ready())
}

func TestAJoinerKeepsItsAddress(t *testing.T) {
	w := newWorld(t, 3)
	add := func(address string) error { return w.await(w.request(1, Member{9, Joining, address})).Err }
	w.node(1).isolated = true // node 9 does not exist
	require.NoError(t, add("typo:1"))
	require.NoError(t, add("typo:1"))
	require.ErrorContains(t, add("node9:1"), "typo:1")
}

func TestExpiryRecoversFromAClockJump(t *testing.T) {
	w := newWorld(t, 1)
	require.NoError(t, w.add(1, Key{Name: "window", Expires: 5000}, 1))
	w.node(1).skew = 1e9
	w.run(1)
	require.Zero(t, w.node(1).Len())
	w.node(1).skew = 0
	require.NoError(t, w.add(1, Key{Name: "window", Expires: 10000}, 1))
}

func TestAHorizonAheadOfTheClockIsReported(t *testing.T) {
	const ahead = 8 * 3600_000
	w := newWorld(t, 3)
	for _, p := range w.nodes {
		p.skew = ahead
	}
	require.NoError(t, w.add(1, Key{Name: "window", Expires: ahead + 5000}, 1))
	w.run(20)
	require.NoError(t, w.node(1).ClockProblem())

	for _, p := range w.nodes {
		p.skew = 0
	}
	w.restart(1, w.node(1).disk)
	err := w.add(1, Key{Name: "window", Expires: w.now + 60_000}, 1)
	require.ErrorIs(t, err, ErrExpired)
	require.ErrorContains(t, w.node(1).ClockProblem(), "1970-01-01T08:00:05Z")
	require.NoError(t, w.add(1, Key{Name: "window", Expires: ahead + 60_000}, 1), "a later expiry works")

	w.now += ahead
	w.run(1)
	require.NoError(t, w.node(1).ClockProblem())
}

// A node that evicts its only peer settles at once. If a crash then undoes the
// eviction, the peer is a member again, and must still have its rights.
func TestATornEvictionSellsNothingTwice(t *testing.T) {
	for kept := range 4 {
		w := newWorld(t, 2)
		require.NoError(t, w.add(2, stock, 10))
		w.node(2).isolated = true
		w.request(1, Member{ID: 2, Status: Evicted})
		p := w.node(1)
		w.write(p.disk, p.writing.Records[:min(kept, len(p.writing.Records))])
		w.restart(1, p.disk)

		first := w.request(2, Call{Key: stock, Amount: -10})
		w.node(2).isolated = false
		errs := []error{w.await(first).Err, w.add(1, stock, -10)}
		require.NotEqual(t, []error{nil, nil}, errs, "both nodes sell the stock after %d records", kept)
		require.Zero(t, w.node(1).value(stock), "after %d records", kept)
	}
}

func TestANodeOnAnOldDiskHandsOverNothing(t *testing.T) {
	w := stocked(t, 3)
	p := w.node(1)
	p.stale = true
	before := p.packed(stock)
	w.request(1, Drain)
	require.Equal(t, before, p.packed(stock))
}
