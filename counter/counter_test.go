package counter_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/machine"
)

func TestDeltasOfOtherCountersAreRefused(t *testing.T) {
	one := counter.Replica{Node: 1}
	likes, stock := counter.New(one, counter.Named("likes")), counter.New(counter.Replica{Node: 2}, counter.Named("stock"), counter.Bounded())
	require.NoError(t, stock.Add(5))
	err := likes.Merge(stock.Delta())
	require.ErrorIs(t, err, counter.ErrOther)
	require.EqualError(t, err, `counter: merge: a delta of another counter: expected one of the counter "likes", not of the bounded counter "stock"`)
	require.Equal(t, int64(0), value(t, likes))

	err = likes.Merge(started(1, 0, 5).Delta())
	require.EqualError(t, err, `counter: merge: a delta of another counter: expected one of the counter "likes", not of a counter without a name`)
}

func TestRetiredReplicasDoNotCount(t *testing.T) {
	a, b := started(1, 0, 1), started(2, 0)
	require.ErrorContains(t, a.Retire(a.Replica()), "or is the same replica")
	require.NoError(t, a.Retire(b.Replica()))
	for range 2 { // before and after the heir has taken over
		require.ErrorIs(t, a.Add(1), counter.ErrRetired)
		require.ErrorIs(t, a.Retire(b.Replica()), counter.ErrRetired)
		require.Zero(t, a.Rights())
		exchange(t, a, b)
	}
	require.ErrorIs(t, b.Retire(a.Replica()), counter.ErrRetired, "the heir must count")

	c, d := started(3, 0), started(4, 0)
	require.NoError(t, c.Retire(d.Replica()))
	require.NoError(t, b.Merge(c.Delta()))
	require.ErrorIs(t, b.Retire(c.Replica()), counter.ErrRetired, "the heir must not have retired")

	// A retired replica that counts on is two replicas with one identity.
	late := started(3, 0, 1, 1, 1)
	require.ErrorIs(t, b.Merge(late.Delta()), counter.ErrConflict)
}

func TestRightsAreNeeded(t *testing.T) {
	one, two := counter.Replica{Node: 1}, counter.Replica{Node: 2}
	a, b := counter.New(one, counter.Bounded()), counter.New(two, counter.Bounded())
	require.NoError(t, a.Add(10))
	require.NoError(t, b.Merge(a.Delta()))
	require.EqualError(t, b.Add(-1), "counter: replica 2: not enough rights: it may decrement by 0, so it cannot add -1")
	require.NoError(t, a.Give(two, 4))
	require.Equal(t, int64(6), a.Rights())
	require.NoError(t, b.Merge(a.Delta()))
	require.Equal(t, int64(4), b.Rights())
	require.NoError(t, b.Add(-4))
	require.ErrorIs(t, b.Add(-1), counter.ErrRights)
	require.ErrorIs(t, a.Give(two, 7), counter.ErrRights)
	for _, amount := range []int64{0, -1} {
		require.ErrorContains(t, a.Give(two, amount), "expected at least 1, to another replica")
	}
	require.ErrorContains(t, a.Give(one, 1), "expected at least 1, to another replica")
	require.ErrorContains(t, started(3, 0, 5).Give(two, 1), "an unbounded counter has no rights")

	// Who has decremented may be known before who gave it the right to.
	reader := counter.New(counter.Replica{Node: 3}, counter.Bounded())
	b.Delta()
	require.NoError(t, b.Add(1))
	require.NoError(t, b.Add(-1))
	require.NoError(t, reader.Merge(b.Delta()))
	require.Equal(t, int64(0), value(t, reader))
	require.NoError(t, reader.Merge(everything(a)))
	require.Equal(t, int64(6), value(t, reader))

	// An heir has all rights of a retired replica, and the gifts to it.
	require.NoError(t, a.Give(two, 1))
	require.NoError(t, b.Retire(one))
	require.ErrorIs(t, func() error { exchange(t, a, b); return a.Give(two, 1) }(), counter.ErrRetired)
	require.Equal(t, int64(6), a.Rights())
	require.NoError(t, a.Add(-6))
	require.Equal(t, int64(0), value(t, a))
}

// TestHotPathsDoNotAllocate: counting, reading, and merging what changes only
// known shares.
func TestHotPathsDoNotAllocate(t *testing.T) {
	a, b := started(1, 0, 1), started(2, 0, 1)
	exchange(t, a, b)
	n := 0
	var deltas []counter.Delta
	for range 200 {
		require.NoError(t, b.Add(1))
		deltas = append(deltas, b.Delta())
	}
	for name, f := range map[string]func(){
		"Add":   func() { _ = a.Add(1) },
		"Value": func() { _, _ = a.Value() },
		"Merge": func() { _ = a.Merge(deltas[n]); n++ },
	} {
		require.Zero(t, testing.AllocsPerRun(100, f), name)
	}
	require.Greater(t, value(t, a), int64(200))
}

func TestConfigurationErrors(t *testing.T) {
	_, err := counter.NewProtocol(counter.Config{Interval: -1})
	require.EqualError(t, err, "counter: configuration: there are no nodes\nthe Interval is -1ns, expected 0 or more")
	_, err = counter.NewProtocol(counter.Config{Nodes: []machine.NodeID{1, 2, 1}})
	require.EqualError(t, err, "counter: configuration: a node is named twice in [1 2 1]")

	p, err := counter.NewProtocol(counter.Config{Nodes: []machine.NodeID{1, 2, 3}, Interval: time.Second})
	require.NoError(t, err)
	least, most := p.Timeout(counter.GossipTimer{Peer: 2})
	require.Equal(t, []time.Duration{time.Second, 3 * time.Second}, []time.Duration{least, most}, "each of two peers in its turn")
	require.Panics(t, func() { p.Empty(4) })
	require.Panics(t, func() { p.Recover(4, &counter.Storage{}, &machine.Output{}) })
	require.Panics(t, func() { p.Recover(1, nil, &machine.Output{}) })
}

func TestNodesSayWhyTheyRefuse(t *testing.T) {
	p, err := counter.NewProtocol(counter.Config{Nodes: []machine.NodeID{1, 2}, Bounded: true})
	require.NoError(t, err)
	node := p.Recover(1, p.Empty(1), &machine.Output{}).(*counter.Node)
	require.ErrorIs(t, node.Check(counter.Add{Amount: -1}), counter.ErrRights)
	require.ErrorContains(t, node.Check(counter.Give{To: 3, Amount: 1}), "expected one of the nodes [1 2]")
	require.ErrorContains(t, node.Check(counter.Retire{Heir: 3}), "expected one of the nodes [1 2]")
	require.ErrorContains(t, node.Check(counter.Done{}), "counter.Done: expected Add, Give or Retire")
	require.NoError(t, node.Check(counter.Retire{Heir: 2}))

	// What another kind of counter sends is not counted.
	out := machine.Output{}
	node.Step(machine.Receive{From: 2, Message: started(2, 0, 5).Delta()}, &out)
	require.True(t, out.Empty())
}

// TestNodesAgreeOnTheRest: two processes count as replica 3, and the nodes that
// know one or the other still learn of everybody else.
func TestNodesAgreeOnTheRest(t *testing.T) {
	p, err := counter.NewProtocol(counter.Config{Nodes: []machine.NodeID{1, 2, 3, 4}})
	require.NoError(t, err)
	node := p.Recover(1, p.Empty(1), &machine.Output{}).(*counter.Node)
	receive := func(c *counter.Counter) (action machine.Action) {
		out, message := machine.Output{}, everything(c)
		node.Step(machine.Receive{From: 2, Message: message}, &out)
		require.Equal(t, everything(c), message, "a message does not change")
		return out.Action
	}
	require.Equal(t, counter.ActionHandleDelta, receive(started(3, 0, 10)))
	two := started(2, 0, 1)
	require.NoError(t, two.Merge(started(3, 0, 99).Delta()))
	require.NoError(t, two.Merge(started(4, 0, 5).Delta()))
	require.Equal(t, counter.ActionHandleDelta, receive(two))
	require.Empty(t, receive(two), "there is no news")
	got, err := node.Value()
	require.NoError(t, err)
	require.Equal(t, int64(16), got)
}

// TestManyUnknownReplicas merges states of which each has replicas that the other
// does not know, in any places.
func TestManyUnknownReplicas(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b, want := started(0, 0), started(0, 1), int64(0)
		for node := range machine.NodeID(20) {
			one := started(node+1, 0, int64(node)).Delta()
			want += int64(node)
			if inA := rapid.Bool().Draw(t, "a"); inA {
				require.NoError(t, a.Merge(one))
			} else {
				require.NoError(t, b.Merge(one))
			}
		}
		exchange(t, a, b)
		for _, c := range []*counter.Counter{a, b} {
			require.Equal(t, want, value(t, c))
			shares := everything(c).Shares()
			require.Len(t, shares, 20)
			for i, s := range shares {
				require.Equal(t, machine.NodeID(i+1), s.Replica.Node, "in order")
			}
		}
	})
}

// TestStatesDifferInWhatIsInFlight: nodes with equal encodings behave alike, so
// each record in flight is part of the encoding.
func TestStatesDifferInWhatIsInFlight(t *testing.T) {
	p, err := counter.NewProtocol(counter.Config{Nodes: []machine.NodeID{1, 2}})
	require.NoError(t, err)
	encoded := func(amounts ...int64) string {
		node := p.Recover(1, p.Empty(1), &machine.Output{})
		for _, n := range amounts {
			node.Step(machine.Request{ID: 1, Op: counter.Add{Amount: n}}, &machine.Output{})
		}
		return string(node.AppendTo(nil))
	}
	require.NotEqual(t, encoded(1, 2), encoded(1, 3))
	require.NotEqual(t, encoded(1, 2), encoded(1))
}

func TestStorageRefusesWhatCannotFollow(t *testing.T) {
	s := &counter.Storage{}
	require.ErrorContains(t, s.Add(counter.Done{}), "a record of type counter.Done")
	record := func(c *counter.Counter) machine.Record {
		r, err := counter.Codec{}.DecodeRecord(everything(c).AppendTo(nil))
		require.NoError(t, err)
		return r
	}
	require.NoError(t, s.Add(record(started(1, 0, 5))))
	require.ErrorIs(t, s.Add(record(started(1, 0, 6))), counter.ErrConflict)
	require.Equal(t, "known [1: 5, version 1]", s.Records()[0].String())
	bounded := counter.New(counter.Replica{Node: 2}, counter.Bounded())
	require.NoError(t, bounded.Add(1))
	err := s.Add(record(bounded))
	require.ErrorIs(t, err, counter.ErrOther)
	require.ErrorContains(t, err, "found a bounded counter, expected a counter")
	require.Empty(t, (&counter.Storage{}).Records())

	c := s.Clone()
	require.Equal(t, s.AppendTo(nil), c.AppendTo(nil))
	require.NoError(t, c.Add(record(started(1, 0, 5, 1))))
	require.Equal(t, "known [1: 5, version 1]", s.Records()[0].String(), "a copy is independent")
}
