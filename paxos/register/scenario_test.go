package register_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// happen lets events happen, and returns the answers that clients get. Each line has
// the beginning of an event's name, and after "..." another part of it.
func happen(t *testing.T, s *explore.System, w *explore.World, names string) (*explore.World, []machine.Result) {
	t.Helper()
	var results []machine.Result
	for name := range strings.Lines(strings.TrimSpace(names)) {
		begin, part, _ := strings.Cut(strings.TrimSpace(name), "...")
		var matching []explore.Event
		for _, e := range s.Candidates(w) {
			if strings.HasPrefix(e.String(), begin) && strings.Contains(e.String(), part) {
				matching = append(matching, e)
			}
		}
		require.Len(t, matching, 1, "%s at\n%v", name, w.Nodes[1].Machine)
		next, err := s.Do(w, matching[0])
		require.NoError(t, err)
		property, why := s.Broken(next.World)
		require.NoError(t, why, property)
		w = next.World
		for _, r := range next.Replies {
			results = append(results, r.Result)
		}
	}
	return w, results
}

// TestScenarioP07_AReadProposesWhatItHasFound: the write of node 1 reaches only its own
// disk. A read at node 2 finds it there, and brings it to a quorum before it answers.
// So the next read sees it too, without node 1.
func TestScenarioP07_AReadProposesWhatItHasFound(t *testing.T) {
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 3, Phase1: 2, Phase2: 2, Changes: 1, Reads: 1, Crashes: 1}))
	w, _ := s.Initial()
	w, results := happen(t, s, w, `
		ask change at 1
		persist 1
		deliver prepare 1.1 at 2
		persist 2
		deliver promise 1.1
		ask write "a" in 1.1 at 1
		persist 1`)
	require.Equal(t, []machine.Result{register.Held{Ballot: paxos.Ballot{Round: 1, Proposer: 1}}}, results)

	w, results = happen(t, s, w, `
		ask read at 2
		persist 2
		deliver prepare 2.2 at 1
		persist 1
		deliver promise 2.2
		persist 2`)
	require.Empty(t, results, "only nodes 1 and 2 have it")
	w, results = happen(t, s, w, `
		deliver accept ...in 2.2 at 3
		persist 3
		deliver accepted in 2.2 at 2 from 3`)
	require.Equal(t, []machine.Result{register.Value{Value: "a"}}, results)

	_, results = happen(t, s, w, `
		crash 1, keeping 0
		ask read at 3
		persist 3
		deliver prepare 3.3 at 2
		persist 2
		deliver promise 3.3
		persist 3
		deliver accept ...in 3.3 at 2
		persist 2
		deliver accepted in 3.3 at 3`)
	require.Equal(t, []machine.Result{register.Value{Value: "a"}}, results)
}

// TestAWriteIsLostWhenItCannotComeBack: node 3 alone has voted for the write of node 1,
// and node 2 alone for its own write, in a higher ballot. Node 1 finds the latter. But
// while no quorum has it, a ballot of nodes 1 and 3 would bring back the write of node
// 1. So the client is told only when a quorum has voted.
func TestAWriteIsLostWhenItCannotComeBack(t *testing.T) {
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 3, Phase1: 2, Phase2: 2, Changes: 1}))
	w, _ := s.Initial()
	w, _ = happen(t, s, w, `
		ask change at 1
		persist 1
		deliver prepare 1.1 at 3
		persist 3
		deliver promise 1.1
		ask change at 2
		persist 2
		deliver prepare 1.2 at 1
		persist 1
		deliver promise 1.2
		ask write "a" in 1.1 at 1
		deliver accept ...in 1.1 at 3
		persist 3
		ask write "f" in 1.2 at 2
		persist 2`)
	w, results := happen(t, s, w, `
		fire retry timer of round 1 at 1
		persist 1
		deliver prepare 2.1 at 2
		persist 2
		deliver promise 2.1`)
	require.Empty(t, results)
	_, results = happen(t, s, w, `
		persist 1
		deliver accept ...in 2.1 at 2
		persist 2
		deliver accepted in 2.1`)
	require.Equal(t, []machine.Result{register.Lost{}}, results)
}
