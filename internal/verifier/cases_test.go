package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

// generated is a package that exists only in overlays.
const generated = "./internal/proof/generated"

// root returns the checkout. Without Z3, it skips the test, except in CI.
func root(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("z3"); err != nil && os.Getenv("CI") == "" {
		t.Skip(smt.ErrMissing)
	}
	dir, err := findRoot()
	require.NoError(t, err)
	return dir
}

func load(t *testing.T, s symbolic.Source) *symbolic.Program {
	t.Helper()
	s.Dir, s.Specs = root(t), os.DirFS(filepath.Join(root(t), "spec"))
	program, err := symbolic.Load(t.Context(), s)
	require.NoError(t, err)
	return program
}

func loadText(t *testing.T, text string) *symbolic.Program {
	t.Helper()
	return load(t, symbolic.Source{Package: generated, Overlay: map[string][]byte{filepath.Join(root(t), generated, "cases.go"): []byte(text)}})
}

func prove(t *testing.T, p *symbolic.Program, theorem string) []symbolic.Failure {
	t.Helper()
	report, err := p.Prove(t.Context(), symbolic.Options{Run: regexp.MustCompile("^" + theorem + "$"), Limit: symbolic.DefaultLimit / 20})
	require.NoError(t, err)
	return report.Failures
}

func TestSmallTheorems(t *testing.T) {
	text, err := os.ReadFile("testdata/cases.go")
	require.NoError(t, err)
	program := loadText(t, string(text))
	theorems := regexp.MustCompile(`(?:// fails: (.*)\n//\n)?//proof:(?:theorem|lemma|contract).*\nfunc (\w+)`).FindAllStringSubmatch(string(text), -1)
	require.Greater(t, len(theorems), 25)
	for _, match := range theorems {
		want, name := match[1], match[2]
		t.Run(name, func(t *testing.T) {
			failures := prove(t, program, name)
			if want == "" {
				require.Empty(t, failures)
				return
			}
			require.Len(t, failures, 1)
			require.Contains(t, failures[0].String(), "FAIL "+name+": "+want)
			if !strings.Contains(want, "contradict") {
				require.Regexp(t, `\n  at internal/proof/generated/cases.go:\d+: `, failures[0].String())
			}
		})
	}
}

func TestNoFileIsSkipped(t *testing.T) {
	for text, complaint := range map[string]string{
		"//go:build !proof\n\npackage generated":                                                          "other.go is left out of the proof",
		"// A comment.\n\n" + generatedStart + "\n//proof:theorem\nfunc f() {\nproof.Assert(``, false) }": "must begin with //go:build proof",
	} {
		dir := filepath.Join(root(t), generated)
		_, err := symbolic.Load(t.Context(), symbolic.Source{Dir: root(t), Package: generated, Overlay: map[string][]byte{
			filepath.Join(dir, "cases.go"): []byte("package generated"), filepath.Join(dir, "other.go"): []byte(text),
		}})
		require.ErrorContains(t, err, complaint)
	}
}

func TestReportListsWhatIsNotProved(t *testing.T) {
	program := loadText(t, generatedStart+`
func positive(a int) { proof.Assert("proved elsewhere", a > 0) }

func opaque() int { return 0 }

//proof:trusted opaque it is one
func one() int { n := opaque(); proof.Assert("", n == 1); return n }

//proof:loop opaque 1
func stale() {}

//proof:theorem
func theorem(a int) {
	proof.Assume("assumed", a < 9)
	proof.Given(func() { positive(a); proof.Assert("only given", a != 5) })
	positive(a + opaque())
}`)
	report, err := program.Prove(t.Context(), symbolic.Options{Limit: symbolic.DefaultLimit})
	require.NoError(t, err)
	require.Equal(t, []string{"assumed", "assumed contract of `opaque`: it is one", "only given"}, report.Assumptions())
	require.Len(t, report.Failures, 1)
	require.Contains(t, report.Failures[0].Name, "update or remove the invariant stale of loop 1 of opaque")
}

func TestCacheNeedsTheSameFacts(t *testing.T) {
	const theorem = `
//proof:theorem
func theorem(a, b int) {
	proof.Assume("facts", FACTS)
	proof.Assert("goal", a > 1)
}`
	name := filepath.Join(t.TempDir(), "cache")
	for _, step := range []struct {
		facts            string
		cached, failures int
	}{{"a > 5", 0, 0}, {"a > 5 && b > 0", 1, 0}, {"b > 0", 0, 1}, {"b > 0", 0, 1}} {
		cache, err := symbolic.OpenCache(name)
		require.NoError(t, err)
		program := loadText(t, generatedStart+strings.Replace(theorem, "FACTS", step.facts, 1))
		report, err := program.Prove(t.Context(), symbolic.Options{Limit: symbolic.DefaultLimit, Cache: cache})
		require.NoError(t, err)
		require.NoError(t, cache.Close())
		require.Equal(t, step.cached, report.Cached, step.facts)
		require.Len(t, report.Failures, step.failures, step.facts)
	}
	_, err := symbolic.OpenCache("go.mod")
	require.ErrorContains(t, err, "go.mod is not a cache")
}
