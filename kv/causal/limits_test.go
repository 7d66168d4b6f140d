package causal_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// exact is the size of an update whose key and value have one byte each.
const exact = causal.Overhead + 2

func TestLimitsAreExact(t *testing.T) {
	require.NoError(t, causal.Write{Key: strings.Repeat("k", causal.MaxKey), Value: strings.Repeat("v", causal.MaxValue)}.Check())
	for spare, fit := range map[int]int{0: 2, -1: 1} {
		limit := 2*exact + spare
		s, one, two, three := newStage(t, causal.Config{MessageBytes: limit, HoldBytes: 2*causal.HoldOverhead + limit})
		for range 3 {
			one.put("k", "v")
		}
		s.deliver(s.take(one, two)[1:]...)
		require.Len(t, two.Held(), fit)
		s.mail = nil
		three.fire(causal.ActionGossip, 1)
		s.deliver(s.take(three, one)...)
		require.Len(t, s.mail[0].message.(causal.Updates).List, fit)

		s, one, two, _ = newStage(t, causal.Config{MessageBytes: limit, LogBytes: limit, HoldBytes: causal.HoldOverhead + exact + spare})
		for _, key := range []string{"a", "b", "c"} {
			one.put(key, "v")
		}
		require.Len(t, one.Shown().Log(), fit)
		require.Equal(t, spare == 0, two.step(machine.Receive{From: 1, Message: s.take(one, two)[1].message}) != "")
		s.mail = nil
		two.fire(causal.ActionGossip, 1)
		s.deliver(s.take(two, one)...)
		require.Len(t, s.mail[0].message.(causal.Part).Values, fit)
	}
}

func TestABatchIsInTheOrderOfRanks(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{})
	one.put("a", "v")
	one.put("b", "v")
	pushes := s.take(one, two)
	two.step(machine.Receive{From: 1, Message: pushes[1].message})
	two.step(machine.Receive{From: 1, Message: pushes[0].message})
	two.ask(causal.Write{Key: "c", Delete: true})
	two.step(machine.Flush{})
	require.Equal(t, `batch [2:1 rank 1 delete "c" replaces {}; 1:2 rank 2 "b"="v" replaces {1:1}]`, two.unsynced[1].Records[0].String())
}

func TestAnImageLeavesTheLogOfNodesOfWhichItHasNoNews(t *testing.T) {
	s, _, _, _ := newStage(t, causal.Config{})
	r := s.protocol.Empty(1).(*causal.Replica)
	kept := &causal.Update{Dot: clock.Dot{Node: 1, Count: 1}}
	require.NoError(t, r.Add(causal.Batch{kept, {Dot: clock.Dot{Node: 2, Count: 1}}}))
	require.NoError(t, r.Add(causal.Part{Of: vector(1, 2), Last: true}))
	require.Equal(t, []*causal.Update{kept}, r.Log())
}

// stagedPart returns a part with the value of one update, which is not the last.
func stagedPart(offset int, key, value string) causal.Part {
	u := &causal.Update{Dot: clock.Dot{Node: 1, Count: uint64(offset + 1)}, Key: key, Value: value}
	return causal.Part{Of: vector(100), Offset: uint64(offset), Values: []*causal.Update{u}}
}

func TestASummaryHasAllThatIsStaged(t *testing.T) {
	s, _, _, _ := newStage(t, causal.Config{})
	r, summary := s.protocol.Empty(1).(*causal.Replica), s.protocol.Empty(1).(*causal.Replica)
	value := strings.Repeat("v", causal.MaxValue)
	for i := range 17 {
		require.NoError(t, r.Add(stagedPart(i, fmt.Sprint(10+i), value)))
	}
	for _, record := range r.Records() {
		require.NoError(t, summary.Add(record))
	}
	_, staged := summary.Staged()
	require.Len(t, staged, 17)
}

func TestClonesStageApart(t *testing.T) {
	s, _, _, _ := newStage(t, causal.Config{})
	r := s.protocol.Empty(1)
	for i := range 3 {
		require.NoError(t, r.Add(stagedPart(i, fmt.Sprint(i), "")))
	}
	clone := r.Clone()
	require.NoError(t, r.Add(stagedPart(3, "of the first", "")))
	before := r.AppendTo(nil)
	require.NoError(t, clone.Add(stagedPart(3, "of the clone", "")))
	require.Equal(t, before, r.AppendTo(nil))
}
