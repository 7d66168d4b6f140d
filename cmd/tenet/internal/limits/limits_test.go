//go:build extended

package limits

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/sample"
)

// shows requires that a page quotes the output. Package internal/selftest/docs runs the
// commands of the pages, and checks their exit codes.
func shows(t *testing.T, page, output string) {
	t.Helper()
	text, err := os.ReadFile("../../../../docs/" + page)
	require.NoError(t, err)
	require.Contains(t, string(text), "```text\n"+output+"```", page)
}

func TestLimitsPageShowsTheOutput(t *testing.T) {
	var partition, paxos, benor strings.Builder
	_, _, err := CAP(&partition)
	require.NoError(t, err)
	_, err = Paxos(&paxos)
	require.NoError(t, err)
	_, err = BenOr(t.Context(), &benor, 1)
	require.NoError(t, err)
	for _, output := range []string{partition.String(), paxos.String(), benor.String()} {
		shows(t, "start/limits.md", output)
	}
}

// The loop is found by comparing descriptions of states. Running it checks that
// they omit nothing that matters.
func TestTheLoopRepeats(t *testing.T) {
	s, err := duel()
	require.NoError(t, err)
	stem, shift, err := lasso(s)
	require.NoError(t, err)
	loop, longest := slices.Clone(s.events[stem:]), s.longest
	state, round := relative(s)
	for range 200 {
		for _, want := range loop {
			i := s.choose()
			require.True(t, want.Kind == s.queue[i].Kind && want.Node == s.queue[i].Node, "%v instead of %v", s.queue[i].Event, want)
			require.NoError(t, s.take(i))
		}
	}
	later, laterRound := relative(s)
	require.Equal(t, state, later)
	require.Equal(t, round+200*shift, laterRound)
	require.Equal(t, longest, s.longest)
	require.False(t, slices.ContainsFunc(s.nodes, hasVoted))
}

func TestOtherSchedulesAreNoLasso(t *testing.T) {
	s, err := duel()
	require.NoError(t, err)
	s.avoid = func(*explore.Step) bool { return false }
	_, _, err = lasso(s)
	require.ErrorContains(t, err, "no loop", "Paxos decides if nothing is delayed")

	s, err = duel()
	require.NoError(t, err)
	votes := s.avoid
	s.avoid = func(step *explore.Step) bool {
		return votes(step) || step.Event.Kind == explore.Ask && step.Event.Node == 4
	}
	_, _, err = lasso(s)
	require.Error(t, err, "a request that is never delivered is unfair")
}

// Y04: the same coins decide if they are secret, and never if they are known.
func TestPredictedCoinsPreventADecision(t *testing.T) {
	for nodes := 3; nodes <= 5; nodes++ {
		for _, predicts := range []bool{false, true} {
			s, err := contest(nodes, coins(nodes), predicts)
			require.NoError(t, err)
			v, err := decide(t.Context(), s, 100)
			require.NoError(t, err)
			require.Equal(t, predicts, v.Round == 0, "%d nodes: %v", nodes, v)
		}
	}
}

func TestBenOrPageShowsTheRounds(t *testing.T) {
	sample.Deep(t)
	for _, series := range []Series{
		{Nodes: []int{3, 4, 5, 7}, Runs: 200},
		{Nodes: []int{3, 4, 5, 7}, Runs: 2, Predict: true},
	} {
		series.Seed, series.Limit, series.Progress = 1, 1000, func(int, int) {}
		table, err := Rounds(t.Context(), series)
		require.NoError(t, err)
		shows(t, "internals/benor.md", table)
	}
}
