package counter_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/counter/countertest"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// The scenarios of mutants/scenarios.md that are about counters. Those about clocks
// are in package clock.

func started(node machine.NodeID, incarnation uint64, counts ...int64) *counter.Counter {
	c := counter.New(counter.Replica{Node: node, Incarnation: incarnation})
	for _, n := range counts {
		if err := c.Add(n); err != nil {
			panic(err)
		}
	}
	return c
}

func value(t require.TestingT, c *counter.Counter) int64 {
	v, err := c.Value()
	require.NoError(t, err)
	return v
}

// exchange lets two replicas learn all that the other knows.
func exchange(t require.TestingT, a, b *counter.Counter) {
	require.NoError(t, a.Merge(b.Missing(a.Digest())))
	require.NoError(t, b.Merge(a.Missing(b.Digest())))
}

// C01: merging adds the counts, so that what arrives twice counts twice.
func TestScenarioC01_MergingAgainCountsNothing(t *testing.T) {
	a, b := started(1, 0, 5), started(2, 0, 3)
	d := b.Delta()
	for range 3 {
		require.NoError(t, a.Merge(d))
		require.Equal(t, int64(8), value(t, a))
	}
	require.NoError(t, b.Merge(a.Delta()))
	require.NoError(t, a.Merge(b.Delta()))
	require.Equal(t, int64(8), value(t, a))
}

// C02: the counts are merged by their places, and not by their replicas.
func TestScenarioC02_SharesAreMergedByReplica(t *testing.T) {
	a, b := started(1, 0, 5), started(3, 0, 100)
	require.NoError(t, a.Merge(started(2, 0, 7).Delta()))
	require.NoError(t, b.Merge(started(4, 0, 1).Delta()))
	exchange(t, a, b)
	require.Equal(t, int64(113), value(t, a))
	require.Equal(t, int64(113), value(t, b))
}

// C03: a replica starts without its state under its old identity, and its new
// increments are lost among the old ones. Here it learns that it must not, and
// under a new incarnation nothing is lost.
func TestScenarioC03_ARestartWithoutStateNeedsANewIncarnation(t *testing.T) {
	peer := started(2, 0)
	require.NoError(t, peer.Merge(started(1, 1, 10, 10).Delta()))

	again := started(1, 1, 3)
	err := again.Merge(peer.Missing(again.Digest()))
	require.ErrorIs(t, err, counter.ErrConflict)
	require.ErrorContains(t, err, "a peer has an update of replica 1.1 that the replica itself lacks")
	require.Equal(t, int64(3), value(t, again), "the state has not changed")

	fresh := started(1, 2, 3)
	exchange(t, fresh, peer)
	require.Equal(t, int64(23), value(t, fresh))
	require.Equal(t, int64(23), value(t, peer))
}

// retired returns a replica that took over 10 from one that has retired, and one
// that was away and knows only the old share.
func retired(t *testing.T) (heir, away *counter.Counter, old counter.Delta) {
	t.Helper()
	leaving := started(1, 0, 10)
	old = leaving.Delta()
	heir, away = started(2, 0, 1), started(3, 0, 100)
	require.NoError(t, away.Merge(old))
	require.NoError(t, leaving.Retire(heir.Replica()))
	require.NoError(t, heir.Merge(leaving.Delta()))
	require.Equal(t, int64(11), value(t, heir))
	require.Len(t, everything(heir).Shares(), 1, "the retired share is gone")
	exchange(t, leaving, heir)
	require.Equal(t, int64(11), value(t, leaving))
	isRetired, handed := leaving.Retired()
	require.True(t, isRetired && handed)
	return heir, away, old
}

// C04: a replica that was pruned comes back through a peer that did not prune it.
func TestScenarioC04_ARetiredReplicaDoesNotComeBack(t *testing.T) {
	heir, away, old := retired(t)
	require.NoError(t, heir.Merge(everything(away)))
	require.Equal(t, int64(111), value(t, heir), "the old share does not count beside that of its heir")
	require.NoError(t, away.Merge(heir.Delta()))
	require.Equal(t, int64(111), value(t, away))
	require.NoError(t, away.Merge(old))
	require.Equal(t, int64(111), value(t, away))
	require.Len(t, everything(away).Shares(), 2)
}

// C05: overflow, and negative amounts.
func TestScenarioC05_OverflowIsAnError(t *testing.T) {
	a := started(1, 0, math.MaxInt64)
	err := a.Add(1)
	require.ErrorIs(t, err, counter.ErrOverflow)
	require.EqualError(t, err, "counter: replica 1: overflow: its total is 9223372036854775807, to which 1 cannot be added")
	require.Equal(t, int64(math.MaxInt64), value(t, a))
	b := started(2, 0, math.MinInt64, math.MaxInt64)
	require.Equal(t, int64(-1), value(t, b))
	require.NoError(t, b.Add(3))
	exchange(t, a, b)
	for _, c := range []*counter.Counter{a, b} {
		_, err = c.Value()
		require.ErrorIs(t, err, counter.ErrOverflow, "two totals that fit, with a sum that does not")
	}
	require.NoError(t, a.Add(-2))
	require.NoError(t, b.Merge(a.Delta()))
	require.Equal(t, int64(math.MaxInt64), value(t, b), "the sum fits again")

	// A retired share that does not fit into that of its heir stays where it is.
	require.NoError(t, b.Retire(a.Replica()))
	require.NoError(t, a.Merge(b.Delta()))
	require.Equal(t, int64(math.MaxInt64), value(t, a))
	full := started(3, 0, math.MaxInt64)
	require.NoError(t, full.Retire(a.Replica()))
	require.NoError(t, a.Merge(full.Delta()))
	require.Len(t, everything(a).Shares(), 2)
	require.NoError(t, a.Add(math.MinInt64))
	require.Equal(t, int64(math.MaxInt64-1), value(t, a))
}

// C06: deltas are lost, reordered and duplicated.
func TestScenarioC06_DeltasInAnyOrder(t *testing.T) {
	a := started(1, 0)
	var deltas []counter.Delta
	for range 4 {
		require.NoError(t, a.Add(10))
		deltas = append(deltas, a.Delta())
	}
	require.True(t, a.Delta().Empty())
	b := started(2, 0, 1)
	for _, step := range []struct {
		delta int
		want  int64
	}{{2, 31}, {0, 31}, {2, 31}, {3, 41}, {1, 41}} {
		require.NoError(t, b.Merge(deltas[step.delta]))
		require.Equal(t, step.want, value(t, b))
	}
}

// C08: the share of a retired replica is counted again, because its heir hears of
// it twice, or crashes in between.
func TestScenarioC08_ARetiredShareCountsOnce(t *testing.T) {
	leaving, heir, other := started(1, 0, 10), started(2, 0, 1), started(3, 0)
	require.NoError(t, leaving.Retire(heir.Replica()))
	last := leaving.Delta()
	require.NoError(t, other.Merge(last))
	for range 3 {
		require.NoError(t, heir.Merge(last))
		require.NoError(t, heir.Merge(everything(other)))
		require.Equal(t, int64(11), value(t, heir))
	}

	// The heir is lost before anybody knows that it has taken over: the retired
	// share still counts, and the next incarnation of the heir can be told again.
	again := started(2, 1)
	exchange(t, again, other)
	require.Equal(t, int64(10), value(t, again))
	require.Equal(t, int64(10), value(t, other))
	exchange(t, heir, other)
	require.Equal(t, int64(11), value(t, other))
}

// C09: a replica is marked as retired, but its share was not moved.
func TestScenarioC09_TheMarkAndTheShareMoveTogether(t *testing.T) {
	heir, _, _ := retired(t)
	reader := started(4, 0)
	require.NoError(t, reader.Merge(heir.Delta()))
	shares := everything(reader).Shares()
	require.Len(t, shares, 1)
	require.Equal(t, "2: 11, version 2, with those of [1]", shares[0].String())

	// An heir that retires itself hands over what it has taken over.
	require.NoError(t, heir.Retire(reader.Replica()))
	require.NoError(t, reader.Merge(heir.Delta()))
	require.Equal(t, "4: 11, version 1, with those of [1 2]", everything(reader).Shares()[0].String())

	// So does one whose own heir has retired without knowing it.
	a, b, c := started(1, 0, 10), started(2, 0, 1), started(3, 0)
	require.NoError(t, a.Retire(b.Replica()))
	require.NoError(t, b.Retire(c.Replica()))
	require.NoError(t, c.Merge(a.Delta()))
	require.Len(t, everything(c).Shares(), 1)
	require.Equal(t, int64(10), value(t, c))
	require.NoError(t, c.Merge(b.Delta()))
	require.Equal(t, "3: 11, version 2, with those of [1 2]", everything(c).Shares()[0].String())
}

// C10: a merge drops what the replica has counted itself and not sent.
func TestScenarioC10_AMergeKeepsWhatWasNotSent(t *testing.T) {
	a, b := started(1, 0, 5), started(2, 0, 3)
	require.NoError(t, a.Merge(b.Delta()))
	c := started(3, 0)
	require.NoError(t, c.Merge(a.Delta()))
	require.Equal(t, int64(8), value(t, c), "the delta has the own increment, and what was merged since")
}

// C11: what a delta does not mention counts as deleted.
func TestScenarioC11_AGapDeletesNothing(t *testing.T) {
	a, b := started(1, 0, 5), started(2, 0, 3)
	exchange(t, a, b)
	a.Delta()
	require.NoError(t, a.Add(1))
	lost := a.Delta()
	require.Len(t, lost.Shares(), 1)
	require.NoError(t, a.Merge(started(4, 0, 7).Delta()))
	require.NoError(t, b.Merge(a.Delta())) // replica 1 is not in this one
	require.Equal(t, int64(15), value(t, b))
	require.Equal(t, []counter.Share{everything(a).Shares()[0]}, a.Missing(b.Digest()).Shares(), "a digest shows what was lost")
	exchange(t, a, b)
	require.Equal(t, int64(16), value(t, b))
}

// C12: a replica that has lost its data uses old numbers again. Peers that know
// the same version with another content say so.
func TestScenarioC12_OldVersionsAreNotUsedAgain(t *testing.T) {
	peer := started(2, 0)
	require.NoError(t, peer.Merge(started(1, 0, 10).Delta()))
	err := peer.Merge(started(1, 0, 3).Delta())
	require.ErrorIs(t, err, counter.ErrConflict)
	require.EqualError(t, err, "counter: merge: two replicas with one identity: there are two shares (1: 10, version 1) and (1: 3, version 1)")
	require.Equal(t, int64(10), value(t, peer))

	// The same for a node: it stops counting.
	protocol, err := counter.NewProtocol(counter.Config{Nodes: []machine.NodeID{1, 2}})
	require.NoError(t, err)
	var out machine.Output
	node := protocol.Recover(1, protocol.Empty(1), &out).(*counter.Node)
	require.NoError(t, node.Check(counter.Add{Amount: 1}))
	out.Reset()
	node.Step(machine.Receive{From: 2, Message: everything(peer)}, &out)
	require.Equal(t, machine.Output{Action: counter.ActionHandleDelta, Records: out.Records, Sends: out.Sends, Replies: out.Replies, Applies: out.Applies, Timers: out.Timers}, out)
	require.ErrorIs(t, node.Check(counter.Add{Amount: 1}), counter.ErrConflict)
	require.ErrorContains(t, node.Check(counter.Add{Amount: 1}), "restart it with empty storage and a new node ID")
	out.Reset()
	node.Step(machine.Request{ID: 1, Op: counter.Add{Amount: 1}}, &out)
	require.True(t, out.Empty())
}

// quiet returns a world of three nodes that know all of each other, after one of
// them has retired.
func quiet(t *testing.T) *explore.World {
	t.Helper()
	s, err := countertest.System(countertest.Config{Nodes: 3, Network: explore.Once, Clients: []countertest.Client{
		{Node: 1, Op: counter.Add{Amount: 5}}, {Node: 3, Op: counter.Add{Amount: 7}}, {Node: 1, Op: counter.Retire{Heir: 2}},
	}})
	require.NoError(t, err)
	w, _ := s.Initial()
	for range 10 { // each round asks all, and lets all timers fire, messages arrive and records become durable
		for _, kind := range []explore.EventKind{explore.Ask, explore.Persist, explore.Fire, explore.Deliver, explore.Persist, explore.Deliver, explore.Persist} {
			for _, e := range s.Candidates(w) {
				if e.Kind == kind {
					if next, ok := s.Try(w, e); ok {
						w = next.World
					}
				}
			}
		}
	}
	for _, n := range w.Nodes {
		got, err := n.Machine.(*counter.Node).Value()
		require.NoError(t, err)
		require.Equal(t, int64(12), got)
		require.Len(t, n.Machine.(*counter.Node).Shares(), 2)
	}
	return w
}

// C15: one side has pruned and the other has not, and they send each other what
// the other lacks without end. Here they have the same after one exchange, and
// then nodes send digests only.
func TestScenarioC15_WhoHasPrunedAndWhoHasNotComeToAnEnd(t *testing.T) {
	heir, away, _ := retired(t)
	exchange(t, away, heir)
	for range 3 {
		require.True(t, heir.Missing(away.Digest()).Empty())
		require.True(t, away.Missing(heir.Digest()).Empty())
	}

	w := quiet(t)
	for _, n := range w.Nodes {
		for _, timer := range n.Timers {
			step := n.Step(nil, explore.Event{Kind: explore.Fire, Node: n.ID, Timer: timer})
			require.Len(t, step.Sends, 1)
			digest := step.Sends[0]
			require.IsType(t, counter.Digest{}, digest.Message)
			to := w.Nodes[digest.To-1]
			require.Nil(t, to.Step(nil, explore.Event{Kind: explore.Deliver, Node: to.ID, Envelope: digest}), "node %d answers %v", to.ID, digest)
		}
	}
}
