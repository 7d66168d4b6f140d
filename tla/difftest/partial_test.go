//go:build extended

package difftest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/check"
)

// fairFile has generated models with fairness and a liveness property.
const fairFile = "testdata/fair.txt"

// shortClock bounds the variable clock of these models. No formula reads the
// clock, so its bound changes the number of states, but not the verdict.
const shortClock = "clock < 1 "

// fairModel generates a model of three actions, each with some fairness.
func fairModel(bytes []byte) Model {
	g := &actions{generator: generator{choices: choices{bytes}, column: 3}, primes: "'"}
	body, fairness := "VARIABLE clock\n", ""
	for _, name := range []string{"ActA", "ActB", "ActC"} {
		body += g.step(name)
		if kind := one(&g.choices, "WF", "SF", "WF", "SF", ""); kind != "" {
			fairness += fmt.Sprintf(" /\\ %s_vars(%s)", kind, name)
		}
	}
	// Constant predicates are left out: TLC 2.18 is wrong about some of them.
	predicate := func() string {
		return fmt.Sprintf("%s %s %d", one(&g.choices, variables...), one(&g.choices, "=", "#"), g.pick(3))
	}
	property := one(&g.choices, "[]<>(@P)", "<>[](@P)", "<>(@P)", "(@P) ~> (@Q)", "[]<>(@P) => []<>(@Q)", "[]<>(@P) \\/ <>[](@Q)",
		"[]<><<ActA>>_vars", "<>[][ActB]_vars", "[]<>(~ENABLED <<ActC>>_vars)", "(ENABLED ActA) ~> (@Q)", "SF_vars(ActA)", "WF_vars(ActA \\/ ActB)")
	body += "Tick == " + shortClock + "/\\ clock' = clock + 1 /\\ UNCHANGED vars\n" +
		"Next == Tick \\/ ((ActA \\/ ActB \\/ ActC) /\\ clock' = clock)\n" +
		"Spec == x = 0 /\\ y = 1 /\\ z = 0 /\\ clock = 0 /\\ [][Next]_<<vars, clock>>" + fairness + "\n" +
		"Prop == " + strings.NewReplacer("@P", predicate(), "@Q", predicate()).Replace(property) + "\n" +
		"Within == x + y + z < 5\nRising == z' >= z \\/ x = 0\n"
	constraint := one(&g.choices, "", "", " CONSTRAINT Within", " ACTION_CONSTRAINT Rising")
	return Model{body, "SPECIFICATION Spec PROPERTY Prop CHECK_DEADLOCK FALSE" + constraint + "\n"}
}

// temporalChecker compiles a model, and returns a function that checks it.
func temporalChecker(t *testing.T, m Model) func(check.Options) *check.Result {
	_, p, err := compiled(m.Module(), m.Config)
	require.NoError(t, err)
	b, err := p.Behaviors()
	require.NoError(t, err)
	return func(o check.Options) *check.Result {
		r, err := check.RunTemporal(t.Context(), check.Of(p), b, o)
		require.NoError(t, err)
		return r
	}
}

// TestPartialGraphs ends the search of each model after each number of states. A
// violation is then allowed only if TLC has found one in the whole graph.
func TestPartialGraphs(t *testing.T) {
	codes, early := map[int]int{}, 0
	for _, m := range readModels(t, fairFile) {
		run := temporalChecker(t, m.Model)
		whole := run(check.Options{Workers: 1})
		require.Equal(t, m.Outcome.Code, codeOfTLC(whole), m.Name)
		require.Equal(t, m.Outcome.Distinct, whole.Stats.Distinct, m.Name)
		codes[m.Outcome.Code]++
		for most := int64(1); most <= whole.Stats.Distinct; most++ {
			if r := run(check.Options{Workers: 1, MaxStates: most}); r.Verdict != check.Undecided {
				require.Equal(t, check.TemporalViolated, r.Verdict, "%s after %d states", m.Name, most)
				require.Equal(t, 13, m.Outcome.Code, "%s after %d states", m.Name, most)
				early++
			}
		}
	}
	require.Greater(t, min(codes[0], codes[13], early), 20, "both verdicts must be common: %v", codes)
}

// TestDoublingGraphs lets the clock run without a bound. The search must end by
// itself if TLC has found a violation, and reach its limit otherwise.
func TestDoublingGraphs(t *testing.T) {
	for i, m := range readModels(t, fairFile) {
		if !sample.Has(i) {
			continue
		}
		endless := Model{strings.Replace(m.Body, shortClock, "TRUE ", 1), m.Config}
		r := temporalChecker(t, endless)(check.Options{Workers: 2, MaxStates: 10_000})
		if m.Outcome.Code == 0 {
			require.Equal(t, check.Undecided, r.Verdict, m.Name)
			continue
		}
		require.Equal(t, check.TemporalViolated, r.Verdict, m.Name)
		require.Empty(t, r.Limit, m.Name)
	}
}

func TestFairModelsByTLC(t *testing.T) {
	if !*asked && *wrote == 0 {
		t.Skip("TLC is not run again: give -tlc, or -tlc-write 120 for a new corpus")
	}
	checker := referee(t)
	var all []Checked
	if *wrote == 0 {
		all = selected(readModels(t, fairFile))
	}
	for random := rand.New(rand.NewPCG(*seed, 3)); len(all) < *wrote; {
		m := fairModel(randomBytes(random, 400))
		ours, err := Check(t.Context(), m)
		require.NoError(t, err, m.Module())
		// Most random properties are violated, so the verdicts take turns.
		if wanted := []int{0, 13}[len(all)%2]; len(m.Body) < 1200 && ours.Distinct >= 12 && ours.Code == wanted {
			all = append(all, Checked{Name: fmt.Sprintf("fair %d.%d", *seed, len(all)+1), Model: m})
		}
	}
	var answered []Checked
	for _, m := range all {
		o, _, err := CheckByTLC(t.Context(), checker, m.Model)
		if refused := (*Refused)(nil); *wrote > 0 && errors.As(err, &refused) {
			t.Logf("%s\n%s", m.Module(), refused.Output)
			continue
		}
		require.NoError(t, err, m.Module())
		if *wrote == 0 {
			require.Equal(t, m.Outcome, o, m.Name)
		}
		answered = append(answered, Checked{m.Name, m.Model, o})
	}
	if *wrote > 0 {
		require.NoError(t, os.WriteFile(fairFile, WriteModels(answered), 0o600))
	}
}
