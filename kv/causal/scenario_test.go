package causal_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// K06: the guarantees of a session held only for writes that a majority had. Others
// could be rolled back after a session had seen them.
func TestScenarioK06_ASessionNeedsNoMajority(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{})

	// What a crash takes back, nobody has seen.
	one.ask(causal.Write{Key: "k", Value: "lost"})
	one.step(machine.Flush{})
	one.ask(causal.Read{Key: "k"})
	require.Equal(t, []machine.Result{causal.Found{}}, one.answers)
	require.Empty(t, s.mail)
	one.restart()

	// What a session has seen stays, although only one of three nodes has it.
	session := one.put("k", "kept")
	s.mail = nil
	one.restart()
	read, write := causal.Read{Key: "k", Session: session}, causal.Write{Key: "k", Value: "next", Blind: true, Session: session}
	require.Equal(t, causal.ActionRead, one.ask(read))
	require.Equal(t, `found [1:1 rank 1 "k"="kept" replaces {}] in {1:1}`, one.answers[len(one.answers)-1].String())

	// A node that lacks it does not serve the session, until it has it on its disk.
	two.fire(causal.ActionGossip, 1)
	s.deliver(s.take(two, one)...)
	two.step(machine.Receive{From: 1, Message: s.take(one, two)[0].message})
	for _, op := range []machine.Op{read, write} {
		require.ErrorIs(t, two.Check(op), causal.ErrBehind)
		require.Empty(t, two.ask(op))
	}
	two.sync()
	two.write(write)
	two.shows("k=next")

	// A session that has found nothing has seen the deletion, which no value names.
	two.write(causal.Write{Key: "k", Delete: true, Blind: true})
	two.ask(causal.Read{Key: "k"})
	found := two.answers[len(two.answers)-1].(causal.Found)
	require.Empty(t, found.Values)
	require.ErrorIs(t, one.Check(causal.Read{Key: "k", Session: found.Seen}), causal.ErrBehind)
}

// K16: writes did not say what they came after.
func TestScenarioK16_AWriteCarriesWhatItDependsOn(t *testing.T) {
	s, one, two, three := newStage(t, causal.Config{})
	session := one.put("question", "?")
	answer := causal.Write{Key: "answer", Value: "!", Session: session}
	require.Empty(t, two.ask(answer), "the write must come after the question")
	s.deliver(s.take(one, two)...)
	two.write(answer)

	s.deliver(s.take(two, three)...)
	three.shows()
	s.deliver(s.take(one, three)...)
	three.shows("answer=!", "question=?")
}

// K17: the message that says how far the sender has come overtook data before it.
// Here no message says so but the last part of an image.
func TestScenarioK17_TheLastPartWaitsForTheOthers(t *testing.T) {
	s, one, two, three := newStage(t, causal.Config{LogBytes: 1, MessageBytes: small})
	one.put("c", "first")
	one.put("b", "second")
	one.put("a", "third")
	s.mail = nil

	// These are the parts, as node 2 gets them.
	var parts []letter
	two.fire(causal.ActionGossip, 1)
	for range 3 {
		two.shows()
		s.deliver(s.take(two, one)...)
		part := s.take(one, two)[0]
		s.deliver(part)
		part.to = 3
		parts = append(parts, part)
	}
	two.shows("a=third", "b=second", "c=first")

	for _, i := range []int{2, 0, 2, 1} {
		s.deliver(parts[i])
		three.shows()
		require.Zero(t, three.Shown().Seen().Len())
	}
	s.deliver(parts[2])
	three.shows("a=third", "b=second", "c=first")
}

// K18: updates became visible when all data centers had been heard of.
func TestScenarioK18_ADeadNodeStopsNobody(t *testing.T) {
	s, one, two, three := newStage(t, causal.Config{})
	one.put("a", "of the dead")
	s.deliver(s.take(one, two)...) // and node 1 is never heard of again

	three.put("c", "free")
	s.deliver(s.take(three, two)...)
	two.put("b", "dependent")
	two.shows("a=of the dead", "b=dependent", "c=free")

	s.deliver(s.take(two, three)...)
	three.shows("c=free")
	s.pull(three, two)
	three.shows("a=of the dead", "b=dependent", "c=free")
}

func TestScenarioK18_ANodeThatWritesNothingRelays(t *testing.T) {
	s, one, two, three := newStage(t, causal.Config{})
	one.put("a", "of the dead")
	s.deliver(s.take(one, two)...) // and node 1 is never heard of again
	s.pull(three, two)
	three.shows("a=of the dead")
}

func TestScenarioK18_TheSourceOfAnImageDies(t *testing.T) {
	s, one, two, three := newStage(t, causal.Config{LogBytes: 1, MessageBytes: small})
	one.put("a", "1")
	one.put("b", "1")
	s.deliver(s.take(one, two)...)
	two.put("c", "2")
	s.mail = nil
	three.fire(causal.ActionGossip, 1)
	s.deliver(s.take(three, one)...)
	s.deliver(s.take(one, three)...) // and node 1 is never heard of again

	require.Zero(t, s.pull(three, two))
	require.True(t, three.fire(causal.ActionGiveUp, 0))
	s.pull(three, two)
	three.shows("a=1", "b=1", "c=2")
}
