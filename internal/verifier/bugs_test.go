package main

import (
	"bytes"
	"flag"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

var bugs = flag.String("bugs", "", "run the proof of this `core` on each injected bug and refactoring")

// expectation is a line of a core's testdata/proof/expected.txt.
type expectation struct {
	patch   string // the file
	verdict string
	fields  []string
}

// expectations returns one for each patch of a core, by name.
func expectations(t *testing.T, core string) (names []string, all map[string]expectation) {
	t.Helper()
	dir := filepath.Join(root(t), core)
	table, err := os.ReadFile(filepath.Join(dir, "testdata", "proof", "expected.txt"))
	require.NoError(t, err)
	patches := patchesOf(t, core)
	all = map[string]expectation{}
	for line := range strings.Lines(string(table)) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		fields := strings.Split(line, " |") // a regular expression has no space before its bars
		for i := range fields {
			fields[i] = strings.TrimSpace(fields[i])
		}
		require.Greater(t, len(fields), 2, line)
		e, matched := expectation{}, len(names)
		for _, patch := range patches {
			name := strings.TrimSuffix(filepath.Base(patch), ".patch")
			if matches, _ := path.Match(fields[0], name); matches && all[name].patch == "" {
				e = expectation{patch, fields[1], fields[2:]}
				names, all[name] = append(names, name), e
			}
		}
		require.Greater(t, len(names), matched, "no patch of the core is left for: %s", line)
		require.Contains(t, map[string][]int{"fails": {3}, "passes": {1, 2}, "outside": {1}, "refused": {1}}[e.verdict], len(e.fields), line)
	}
	for _, patch := range patches {
		require.Contains(t, all, strings.TrimSuffix(filepath.Base(patch), ".patch"), "add a line to expected.txt")
	}
	return names, all
}

// patchesOf returns the patches of the proof, and the injected bugs that change a
// file of the core, or of the packages that its steps call.
func patchesOf(t *testing.T, core string) []string {
	t.Helper()
	dir := filepath.Join(root(t), core)
	own, err := filepath.Glob(filepath.Join(dir, "testdata", "proof", "*.patch"))
	require.NoError(t, err)
	injected, err := filepath.Glob(filepath.Join(root(t), proof.BugsOf(core), "*.patch"))
	require.NoError(t, err)
	inCore := regexp.MustCompile(`(?m)^\+\+\+ b/(` + core + `(/progress|/quorum)?|quorum|internal/pending)/\w+\.go`)
	return append(own, slices.DeleteFunc(injected, func(name string) bool {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		return !inCore.Match(text)
	})...)
}

func TestEachInjectedBugHasAnExpectation(t *testing.T) {
	for _, core := range proof.Proved {
		_, all := expectations(t, core)
		theorems := load(t, symbolic.Source{Package: "./" + core}).Theorems()
		for name, e := range all {
			_, err := patched(t.Context(), root(t), e.patch)
			require.NoError(t, err)
			if e.verdict == "fails" || e.verdict == "passes" {
				require.True(t, slices.ContainsFunc(theorems, regexp.MustCompile(e.fields[0]).MatchString), "%s names no theorem", name)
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
		names, all := expectations(t, *bugs)
		for _, name := range names {
			if all[name].verdict != "outside" {
				t.Run(name, func(t *testing.T) { inject(t, *bugs, all[name], cache) })
			}
		}
	})
}

func inject(t *testing.T, core string, e expectation, cache *symbolic.Cache) {
	t.Helper()
	overlay, err := patched(t.Context(), root(t), e.patch)
	require.NoError(t, err)
	if e.verdict == "refused" {
		_, err := symbolic.Load(t.Context(), symbolic.Source{Dir: root(t), Package: "./" + core, Overlay: overlay})
		require.ErrorContains(t, err, e.fields[0])
		return
	}
	pattern := func(text string) *regexp.Regexp {
		if text == "" {
			return nil
		}
		return regexp.MustCompile(text)
	}
	o := symbolic.Options{Run: pattern(e.fields[0]), Limit: symbolic.DefaultLimit, Cache: cache}
	if len(e.fields) > 1 {
		o.Case = pattern(e.fields[1])
	}
	report, err := load(t, symbolic.Source{Package: "./" + core, Overlay: overlay}).Prove(t.Context(), o)
	require.NoError(t, err)
	if e.verdict == "passes" {
		require.Empty(t, report.Failures)
		return
	}
	require.NotEmpty(t, report.Failures, "the proof passes")
	require.Contains(t, report.Failures[0].String(), e.fields[2])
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
