package check_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/eval"
)

func warnings(t *testing.T, y *toy) []string {
	t.Helper()
	r := run(t, y, check.Options{Workers: 2})
	require.Equal(t, check.OK, r.Verdict)
	return r.Warnings
}

func TestWhatIsCheckedInVainIsSaid(t *testing.T) {
	require.Empty(t, warnings(t, grid(2, 5)))

	y := grid(2, 5)
	y.actions("Never")
	y.Actions = append(y.Actions, y.Actions[0]) // X with another parameter, which is never enabled
	y.Actions[2].File = "models/Toy.tla"
	require.Equal(t, []string{"The action Never (line 1, col 1 to line 1, col 9 of module Toy) is never enabled."}, warnings(t, y))

	// An action that consists of other actions is taken when they are taken.
	y.Divided = func(action int) bool { return action == 2 }
	require.Empty(t, warnings(t, y))

	y = grid(2, 5)
	y.Constraints = []*eval.Predicate{y.less(9), y.less(1)}
	require.Contains(t, warnings(t, y), "The constraint Less excludes all that the next-state relation leads to.")
	require.Contains(t, warnings(t, y), "The variable x never changes.")

	y = grid(2, 5)
	y.Variables = []string{"x", "y", "constant"}
	y.initial[0] = ints(0, 0, 5)
	require.Equal(t, []string{"The variable constant never changes."}, warnings(t, y))
}

func TestACheckOfNothingDoesNotPass(t *testing.T) {
	for want, change := range map[string]func(*toy){
		"it has no initial state":                    func(y *toy) { y.initial = nil },
		"its constraints exclude all initial states": func(y *toy) { y.Constraints = []*eval.Predicate{y.less(0)} },
		"only safety was checked":                    func(y *toy) { y.Temporal = []eval.Formula{{Property: "Live"}} },
	} {
		y := grid(2, 5)
		change(y)
		for _, r := range []*check.Result{run(t, y, check.Options{}), simulate(t, y, check.SimulateOptions{Traces: 2})} {
			require.Equal(t, check.Undecided, r.Verdict, want)
			require.Empty(t, r.Limit, want)
			require.Len(t, r.Unchecked, 1, want)
			require.Contains(t, report(t, r), want)
			require.NotContains(t, report(t, r), "No error has been found", want)
		}
	}
}

func TestAVariableMayChangeOnlyBetweenInitialStates(t *testing.T) {
	const body = `EXTENDS Naturals
VARIABLES flips, stays
Init == flips \in {0, 1} /\ stays \in {0, 1}
Next == flips' = 1 - flips /\ stays' = stays + 0
View == <<flips, stays>>`

	// With a view, the search makes each successor. Without one, it passes over those that it knows.
	for _, config := range []string{"INIT Init NEXT Next", "INIT Init NEXT Next VIEW View"} {
		r, err := load(t, moduleFiles(body, config)).check(check.Options{}, 0)

		require.NoError(t, err)
		require.Equal(t, []string{"The variable stays never changes."}, r.Warnings, config)
	}
}

func TestVacuousFormulasAreSaid(t *testing.T) {
	y := grid(2, 5)
	implies := y.less(100)
	antecedents := map[*eval.Predicate][]*eval.Predicate{}
	y.Antecedents = func(p *eval.Predicate) []*eval.Predicate { return antecedents[p] }
	antecedents[implies] = []*eval.Predicate{
		y.formula("x = 5", func(s, _ eval.State) bool { return s[0].Int() == 5 }),
		y.formula("x = 6", func(s, _ eval.State) bool { return s[0].Int() == 6 }),
		y.partial("failing", func(_ *evaluator, _, _ eval.State) (bool, error) { return true, errMisused }),
	}
	antecedents[implies][2].File = "models/Toy.tla"
	y.Invariants = []*eval.Predicate{implies}
	step := y.formula("Step", func(_, _ eval.State) bool { return true })
	antecedents[step] = []*eval.Predicate{
		y.formula("back", func(s, t eval.State) bool { return sum(s) > sum(t) }),
		y.formula("forward", func(s, t eval.State) bool { return sum(s) < sum(t) }),
	}
	y.StepProperties = []*eval.Predicate{step}
	got := warnings(t, y)
	require.Equal(t, []string{
		"Less holds vacuously: P of the P => Q at line 102, col 1 to line 102, col 9 is never true.",
		"Less holds vacuously: P of the P => Q at line 103, col 1 to line 103, col 9 of module Toy is never true.",
		"Step holds vacuously: P of the P => Q at line 105, col 1 to line 105, col 9 is never true.",
	}, got)

	// An antecedent may be true in states that were not visited.
	r := run(t, y, check.Options{MaxDepth: 2})
	require.Empty(t, r.Warnings)
}
