package shard

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// T04: the shards restart from snapshots while a branch is in doubt, and again
// when its home has decided.
func TestScenarioT04_ABranchKeepsItsLocksThroughASnapshot(t *testing.T) {
	w := newWorld(t)
	d := w.begin(false)
	require.Empty(t, w.read(d, key("y")))
	require.Equal(t, Committing, w.round(w.commit(d, "1", "a", "x")))
	w.restart()
	require.Equal(t, Failed, w.put("2", "x"))
	require.Equal(t, Failed, w.put("2", "y"))
	require.Equal(t, Tidying, w.round(d))
	w.restart()
	w.help()
	require.Equal(t, "x=1", w.read(w.begin(true), key("x")))
	w.requireNothingLeft()
}

// T11: each of two transactions has claimed the key that the other one wants next.
// The older one goes on, and the younger one waits and is run again.
func TestScenarioT11_TheOlderWoundsAndTheYoungerWaits(t *testing.T) {
	w := newWorld(t)
	older, younger := w.begin(false), w.begin(false)
	for d, k := range map[*Driver]string{older: "a", younger: "x"} {
		require.Empty(t, w.read(d, key(k)))
		require.Equal(t, Running, w.retry(d))
		require.Empty(t, w.read(d, key(k)))
	}
	require.Equal(t, Waiting, w.drive(w.commit(younger, "young", "a")))
	require.Equal(t, Ended, w.drive(w.commit(older, "old", "x")))
	require.Equal(t, Failed, w.drive(younger))

	require.Equal(t, Running, w.retry(younger))
	require.Equal(t, Failed, w.put("youngest", "x"), "it has kept its age")
	require.Equal(t, "x=old", w.read(younger, key("x")))
	require.Equal(t, Ended, w.drive(w.commit(younger, "young", "a")))
	w.requireNothingLeft()
}

// T12: two transactions read, and then both prepare before either commits. At
// most one of them may commit.
func TestScenarioT12_NoWriteSkewLostUpdateOrPhantom(t *testing.T) {
	for name, c := range map[string]struct {
		reads  [2]kv.Span
		writes [2]string
	}{
		"write skew":               {[2]kv.Span{key("x"), key("a")}, [2]string{"a", "x"}},
		"lost update":              {[2]kv.Span{key("a"), key("a")}, [2]string{"a", "a"}},
		"phantom in one shard":     {[2]kv.Span{kv.Prefix("a"), kv.Prefix("a")}, [2]string{"a1", "a2"}},
		"phantom in another shard": {[2]kv.Span{kv.Prefix("x"), kv.Prefix("a")}, [2]string{"a1", "x1"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			both := [...]*Driver{w.begin(false), w.begin(false)}
			for i, d := range both {
				require.Empty(t, w.read(d, c.reads[i]))
			}
			for i, d := range both {
				w.round(w.commit(d, "1", c.writes[i]))
			}
			require.ElementsMatch(t, []Stage{Ended, Failed}, []Stage{w.drive(both[0]), w.drive(both[1])})
			w.requireNothingLeft()
		})
	}
}

// T12: a function has read one half of a transfer when the next transfer commits.
// It is not shown the other half.
func TestScenarioT12_NoFunctionSeesAMixOfStates(t *testing.T) {
	w := newWorld(t)
	d := w.begin(false)
	require.Empty(t, w.read(d, key("x")))
	require.Equal(t, Ended, w.put("1", "a", "x"))
	require.Equal(t, "failed", w.read(d, key("a")))
}

// T14: a driver is slow, and others abort its branch. Its commit must not bring
// the transaction back.
func TestScenarioT14_AnAbortIsFinal(t *testing.T) {
	w := newWorld(t)
	d := w.commit(w.begin(false), "1", "a", "x")
	require.Equal(t, Committing, w.round(d))
	w.help()
	w.restart()
	require.Equal(t, Failed, w.drive(d))
	require.Empty(t, w.read(w.begin(true), key("a")))

	require.Equal(t, Running, w.retry(d))
	require.Equal(t, Ended, w.drive(w.commit(d, "1", "a", "x")))
	w.requireNothingLeft()
}

// snapshot returns a view that is about to bring the shards to era 1.
func (w *world) snapshot() *Driver {
	d := w.begin(true)
	d.Retry()
	return d
}

// T15: a view has brought one shard to the next era. A write there returns, and
// then another shard is written. The view must not see only the later write.
func TestScenarioT15_ALaterWriteHasNoEarlierEra(t *testing.T) {
	w := newWorld(t)
	view := w.snapshot()
	w.relay(view.Requests[0])
	require.Equal(t, Ended, w.put("first", "a"))
	require.Equal(t, Ended, w.put("second", "x"))
	require.Equal(t, Running, w.drive(view))
	require.Empty(t, w.read(view, key("a")))
	require.Empty(t, w.read(view, key("x")))
}

// T15: the same for a write that follows a branch, whose transaction has not
// returned.
func TestScenarioT15_AWriteHasNoEarlierEraThanTheOneBefore(t *testing.T) {
	w := newWorld(t)
	view := w.snapshot()
	w.relay(view.Requests[0])
	d := w.commit(w.begin(false), "first", "a", "x")
	w.round(d)
	require.Equal(t, Spreading, w.round(d))
	w.help()
	require.Equal(t, Ended, w.put("second", "x"))
	require.Equal(t, Running, w.drive(view))
	require.Empty(t, w.read(view, key("x")))
}

// T16: a compaction passes a snapshot, and then a branch of an earlier era commits.
// The view learns that its versions are gone, and takes another snapshot.
func TestScenarioT16_ASnapshotIsNotReadBelowTheCompaction(t *testing.T) {
	w := newWorld(t)
	require.Equal(t, Ended, w.put("old", "x"))
	late := w.commit(w.begin(false), "late", "a", "y")
	w.round(late)
	require.Equal(t, Tidying, w.round(late))
	view := w.snapshot()
	require.Equal(t, Running, w.drive(view))
	require.Equal(t, Ended, w.put("new", "x"))
	compact := func() { w.do(2, Maintain{kv.Compact{Revision: w.states[2].Keys().Revision()}}) }
	compact()
	require.Equal(t, Ended, w.drive(late))
	compact()
	require.Len(t, w.states[2].stamps, 1)

	require.Equal(t, "failed", w.read(view, key("x")))
	require.Equal(t, Running, w.retry(view))
	require.Equal(t, "x=newy=late", w.read(view, kv.Span{Key: "p", End: kv.Last}))
}

// T17: an attempt fails because of one key. The next one claims all its keys, in
// all shards, and those that it reads for the first time.
func TestScenarioT17_AllKeysFallBackToClaims(t *testing.T) {
	w := newWorld(t)
	d := w.begin(false)
	require.Empty(t, w.read(d, key("a")))
	require.Equal(t, Ended, w.put("1", "a"))
	require.Equal(t, Failed, w.drive(w.commit(d, "2", "b", "i", "j", "x")))
	require.Equal(t, Running, w.retry(d))
	require.Empty(t, w.read(d, key("y")))
	for _, k := range []string{"a", "b", "i", "j", "x", "y"} {
		require.Equal(t, Failed, w.put("3", k), k)
	}
	require.Equal(t, Ended, w.drive(w.commit(d, "2", "b")))
	w.requireNothingLeft()
}

// T18: a view has read from a shard, which then goes on from a snapshot, as a new
// leader may. What is written then must not enter what the view reads.
func TestScenarioT18_ARestoredShardRemembersItsReaders(t *testing.T) {
	w := newWorld(t)
	view := w.snapshot()
	require.Equal(t, Running, w.drive(view))
	require.Empty(t, w.read(view, key("a")))
	w.restart()
	require.Equal(t, Ended, w.put("1", "a", "x"))
	w.restart()
	require.Empty(t, w.read(view, key("x")))
}

// T19: a branch was prepared before its shard closed the era, and writes after it.
// The view waits for it.
func TestScenarioT19_AViewWaitsForBranchesOfEarlierEras(t *testing.T) {
	w := newWorld(t)
	d := w.commit(w.begin(false), "1", "a", "x")
	w.round(d)
	require.Equal(t, Tidying, w.round(d))
	view := w.snapshot()
	require.Equal(t, Running, w.drive(view))
	require.Equal(t, "a=1", w.read(view, key("a")))
	require.Equal(t, "reading", w.read(view, key("x")))
	require.Equal(t, Ended, w.drive(d))
	require.Equal(t, Running, w.drive(view))
	require.Len(t, view.Result.Results[0].Pairs, 1)
}

// T19: a branch is prepared after its shard closed the era, which the home has
// not. The transaction must not land in the closed era.
func TestScenarioT19_NoWriteLandsInAClosedEra(t *testing.T) {
	w := newWorld(t)
	view := w.snapshot()
	w.relay(view.Requests[2])
	d := w.commit(w.begin(false), "1", "a", "x")
	w.round(d)
	w.round(d)
	require.Equal(t, Running, w.drive(view))
	require.Empty(t, w.read(view, key("x")))
	require.Empty(t, w.read(view, key("a")))
}

// T20: a driver with other splits asks a shard for keys that are not its own.
func TestScenarioT20_AShardRefusesForeignKeys(t *testing.T) {
	w := newWorld(t)
	for _, ask := range []func(*Driver){
		func(d *Driver) { d.Read(kv.Get(key("k"))) },
		func(d *Driver) { d.Read(kv.Get(kv.Span{Key: "a", End: "m"})) },
		func(d *Driver) { w.commit(d, "1", "k") },
		func(d *Driver) { w.commit(d, "1", "k", "x") },
	} {
		d := NewDriver(Splits{"m", "p"}, ID{1, 1}, false, 0)
		ask(d)
		require.Equal(t, Ended, w.drive(d))
		require.ErrorIs(t, d.Err, ErrForeign)
	}
	require.Equal(t, Foreign, w.do(0, Open{Splits{"m", "p"}, 0}).Outcome)
	require.Equal(t, Foreign, w.do(0, Open{splits, 1}).Outcome)
	require.Equal(t, Foreign, w.do(0, Recall{key("k"), 0}).Outcome)
	require.Equal(t, Foreign, w.do(0, Claim{ID{1, 1}, Footprint{Writes: SpansOf(key("k"))}}).Outcome)
	w.requireNothingLeft()
}
