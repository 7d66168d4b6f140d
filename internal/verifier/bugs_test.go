package main

import (
	"bytes"
	"flag"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/proofpatches"
	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

var bugs = flag.String("bugs", "", "run the proof of this `core` on each injected bug and refactoring")

// expectations returns one for each patch of a core. Their paths are absolute.
func expectations(t *testing.T, core string) []proofpatches.Expectation {
	t.Helper()
	all, err := proofpatches.Read(root(t), core)
	require.NoError(t, err)
	for i := range all {
		all[i].Patch = filepath.Join(root(t), all[i].Patch)
	}
	return all
}

func TestEachInjectedBugHasAnExpectation(t *testing.T) {
	for _, core := range proof.Proved {
		theorems := load(t, symbolic.Source{Package: "./" + core}).Theorems()
		for _, e := range expectations(t, core) {
			_, err := patched(t.Context(), root(t), e.Patch)
			require.NoError(t, err)
			if e.Verdict == "fails" || e.Verdict == "passes" {
				require.True(t, slices.ContainsFunc(theorems, regexp.MustCompile(e.Fields[0]).MatchString), "%s names no theorem", e.Name)
			}
		}
	}
}

func TestInjectedBugs(t *testing.T) {
	if *bugs == "" {
		t.Skip("this takes minutes: add -bugs paxos")
	}
	t.Run(*bugs, func(t *testing.T) {
		// Refactorings leave most goals as they are.
		cache, err := symbolic.OpenCache(filepath.Join(t.TempDir(), "cache"))
		require.NoError(t, err)
		defer func() { require.NoError(t, cache.Close()) }()
		for _, e := range expectations(t, *bugs) {
			if e.Verdict != "outside" {
				t.Run(e.Name, func(t *testing.T) { inject(t, *bugs, e, cache) })
			}
		}
	})
}

func inject(t *testing.T, core string, e proofpatches.Expectation, cache *symbolic.Cache) {
	t.Helper()
	overlay, err := patched(t.Context(), root(t), e.Patch)
	require.NoError(t, err)
	if e.Verdict == "refused" {
		_, err := symbolic.Load(t.Context(), symbolic.Source{Dir: root(t), Package: "./" + core, Overlay: overlay})
		require.ErrorContains(t, err, e.Fields[0])
		return
	}
	pattern := func(text string) *regexp.Regexp {
		if text == "" {
			return nil
		}
		return regexp.MustCompile(text)
	}
	o := symbolic.Options{Run: pattern(e.Fields[0]), Limit: symbolic.DefaultLimit, Cache: cache}
	if len(e.Fields) > 1 {
		o.Case = pattern(e.Fields[1])
	}
	report, err := load(t, symbolic.Source{Package: "./" + core, Overlay: overlay}).Prove(t.Context(), o)
	require.NoError(t, err)
	if e.Verdict == "passes" {
		require.Empty(t, report.Failures)
		return
	}
	require.NotEmpty(t, report.Failures, "the proof passes")
	require.Contains(t, report.Failures[0].String(), e.Fields[2])
	t.Logf("%s (%s)", report.Failures[0].Name, report.Failures[0].Answer)
}

func TestCounterexampleIsReplayed(t *testing.T) {
	patch := filepath.Join(root(t), "paxos", "testdata", "proof", "a-vote-is-sent-before-it-is-durable.patch")
	var out, complaint bytes.Buffer
	code := run(t.Context(), []string{"-patch", patch, "-run", "acceptorSteps", "-case", "Accept:.*MaxRound", "./paxos"}, &out, &complaint)
	require.Equal(t, notProved, code, &complaint)
	t.Log(&out)
	for _, part := range []string{
		`FAIL acceptorSteps: the vote of an Accepted is durable`,
		`\n    in = &?machine.Receive\{.*Message: paxos.Accept\{`,
		`\n    paxos/acceptor.go:\d+: out.Action = ActionPhase2b\n`,
		`replayed on the compiled \(\*Acceptor\).Step, which ends as the solver predicts`,
		`\n    out = &\{Action: "Phase2b", .*Message: paxos.Accepted\{Ballot: \{[^}]*\}\}\}\]`, // without After
	} {
		require.Regexp(t, part, out.String())
	}
}
