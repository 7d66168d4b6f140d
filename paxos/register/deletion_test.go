package register_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// deletedWhileNode3IsAway returns a register with the value "k", which nodes 2 and 3 have
// accepted. Then nodes 1 and 2 have accepted that it is deleted, and both know it. Node 3
// does not, and its message to node 1 with the value is still on its way.
func deletedWhileNode3IsAway(t *testing.T) (*explore.System, *explore.World) {
	t.Helper()
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 3, Phase1: 2, Phase2: 2, Changes: 1, Reads: 1, Deleters: 1}))
	w, _ := s.Initial()
	w, results := happen(t, s, w, `
		ask change at 3
		persist 3
		deliver prepare 1.3 at 1
		persist 1
		deliver promise 1.3
		ask write "k" in 1.3 at 3
		persist 3
		deliver accept ...in 1.3 at 2
		persist 2
		deliver accepted in 1.3`)
	require.Equal(t, []machine.Result{register.Held{Ballot: paxos.Ballot{Round: 1, Proposer: 3}}, register.Written{}}, results)
	w, results = happen(t, s, w, `
		ask delete at 1
		persist 1
		deliver prepare 2.1 at 2
		persist 2
		deliver promise 2.1
		persist 1
		deliver accept ...in 2.1 at 2
		persist 2
		deliver accepted in 2.1
		persist 1
		deliver decision ...at 2
		persist 2
		deliver decision ...at 1`)
	require.Equal(t, []machine.Result{register.Deleted{}}, results)
	return s, w
}

func standings(w *explore.World) (all []paxos.Standing) {
	for _, n := range w.Nodes {
		all = append(all, n.Durable.(*paxos.AcceptorStorage).Standing())
	}
	return all
}

// TestScenarioP19_ADeletedRegisterDoesNotComeBackAndIsForgotten: node 3 was away when the
// register was deleted, and still has the value. So the others do not forget the deletion
// until node 3 knows it. Then nothing is left.
func TestScenarioP19_ADeletedRegisterDoesNotComeBackAndIsForgotten(t *testing.T) {
	s, w := deletedWhileNode3IsAway(t)
	require.Equal(t, []paxos.Standing{paxos.Informed, paxos.Informed, paxos.Voting}, standings(w))
	w, results := happen(t, s, w, `
		ask read at 3
		persist 3
		deliver prepare 2.3 at 2
		deliver decision ...at 3 from 2
		persist 3`)
	require.Equal(t, []machine.Result{register.Deleted{}}, results)
	w, _ = happen(t, s, w, `
		deliver decision ...at 1 from 3
		persist 1
		deliver decision ...at 2 from 3
		persist 2
		deliver decision ...at 3 from 1
		persist 3`)
	require.Equal(t, []paxos.Standing{paxos.Silent, paxos.Silent, paxos.Silent}, standings(w))
	for _, n := range w.Nodes {
		require.Empty(t, n.Durable.(machine.Summarized).Records())
		require.Empty(t, n.Timers)
	}
}

// TestScenarioP08_WhoHasForgottenDoesNotVote: all messages that were ever sent arrive again
// at nodes that have forgotten the register, such as that with its value.
func TestScenarioP08_WhoHasForgottenDoesNotVote(t *testing.T) {
	s, w := deletedWhileNode3IsAway(t)
	w, _ = happen(t, s, w, `
		deliver decision ...at 3 from 1
		persist 3
		deliver decision ...at 3 from 2
		persist 3
		deliver decision ...at 1 from 3
		persist 1
		deliver decision ...at 2 from 3
		persist 2`)
	require.Equal(t, []paxos.Standing{paxos.Silent, paxos.Silent, paxos.Silent}, standings(w))
	old := 0
	for _, e := range s.Candidates(w) {
		if e.Kind != explore.Deliver {
			continue
		}
		old++
		if next, ok := s.Try(w, e); ok {
			require.Equal(t, register.ActionConfirmDeletion, next.Action, "%v", e)
			require.Empty(t, next.Records, "%v", e)
		}
	}
	require.Greater(t, old, 10)
}

// TestAClientThatWaitsIsToldWhatHasHappened: the write of node 2 has taken effect before
// the register was deleted. Node 2 learns both at once.
func TestAClientThatWaitsIsToldWhatHasHappened(t *testing.T) {
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 3, Phase1: 2, Phase2: 2, Changes: 1, Deleters: 1}))
	w, _ := s.Initial()
	_, results := happen(t, s, w, `
		ask change at 2
		persist 2
		deliver prepare 1.2 at 3
		persist 3
		deliver promise 1.2
		ask write "f" in 1.2 at 2
		deliver accept ...in 1.2 at 3
		persist 3
		persist 2
		deliver prepare 1.2 at 1
		persist 1
		ask delete at 1
		persist 1
		deliver prepare 2.1 at 3
		persist 3
		deliver promise 2.1
		persist 1
		deliver accept ...in 2.1 at 3
		persist 3
		deliver accepted in 2.1
		persist 1
		deliver decision ...at 2`)
	require.Equal(t, []machine.Result{register.Held{Ballot: paxos.Ballot{Round: 1, Proposer: 2}}, register.Deleted{}, register.Written{}}, results)
}

// Package group waits for Durable before a Delete returns.
func TestANodeIsDurableOnlyWhenItsWritesAreAcknowledged(t *testing.T) {
	durable := func(w *explore.World) bool { return w.Nodes[0].Innermost().(*register.Node).Durable() }
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 3, Phase1: 2, Phase2: 2, Changes: 1}))
	w, _ := s.Initial()
	require.True(t, durable(w))
	w, _ = happen(t, s, w, `ask change at 1`)
	require.False(t, durable(w))
	w, _ = happen(t, s, w, `persist 1`)
	require.True(t, durable(w))
}

// A quorum of phase 2 needs both nodes, and only node 1 knows that they have accepted the
// deletion. Whatever its crash keeps, it must respond to a ballot of node 2.
func TestANodeThatCrashesInADeletionStillResponds(t *testing.T) {
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 2, Phase1: 2, Phase2: 2, Reads: 1, Deleters: 1, Crashes: 1}))
	w, _ := s.Initial()
	w, results := happen(t, s, w, `
		ask delete at 1
		persist 1
		deliver prepare 1.1 at 2
		persist 2
		deliver promise 1.1
		persist 1
		deliver accept ...in 1.1 at 2
		persist 2
		deliver accepted in 1.1`)
	require.Equal(t, []machine.Result{register.Deleted{}}, results)
	var kept []paxos.Standing
	for _, e := range s.Candidates(w) {
		if e.Kind != explore.Crash || e.Node != 1 {
			continue
		}
		crashed, err := s.Do(w, e)
		require.NoError(t, err)
		kept = append(kept, standings(crashed.World)[0])
		happen(t, s, crashed.World, `
			recover 1
			ask read at 2
			persist 2
			deliver prepare 2.2 at 1`)
	}
	require.ElementsMatch(t, []paxos.Standing{paxos.Voting, paxos.Informed}, kept)
}

// Releases wrote two records for a deletion.
func TestADeletionOfTwoRecordsIsRead(t *testing.T) {
	var storage paxos.AcceptorStorage
	for _, r := range []machine.Record{paxos.JoinRecord{New: true}, paxos.JoinRecord{}, paxos.DecisionRecord{Value: "last"}} {
		require.NoError(t, storage.Add(r))
	}
	require.Equal(t, paxos.Informed, storage.Standing())
}
