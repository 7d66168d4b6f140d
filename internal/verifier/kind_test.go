package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

// kinds returns the package in testdata/kinds, with one more file of its proof.
func kinds(t *testing.T, more string) symbolic.Source {
	t.Helper()
	dir := filepath.Join(root(t), generated)
	overlay := map[string][]byte{filepath.Join(dir, "more.go"): []byte(more)}
	for _, name := range []string{"code.go", "proof.go"} {
		text, err := os.ReadFile(filepath.Join("testdata", "kinds", name))
		require.NoError(t, err)
		overlay[filepath.Join(dir, name)] = text
	}
	return symbolic.Source{Dir: root(t), Package: generated, Overlay: overlay}
}

const kindStart = "//go:build proof\n\npackage generated\n\n"

func TestEachFlawOfAKindFails(t *testing.T) {
	text, err := os.ReadFile("testdata/kinds/flaws.go")
	require.NoError(t, err)
	program := load(t, kinds(t, string(text)))
	flaws := regexp.MustCompile(`// (\w+) fails: (.*)\n//\n//proof:node\nfunc (\w+)`).FindAllStringSubmatch(string(text), -1)
	require.Len(t, flaws, strings.Count(string(text), "//proof:node"))
	for _, match := range flaws {
		theorem, want := match[3]+match[1], match[2]
		t.Run(theorem, func(t *testing.T) {
			failures := prove(t, program, theorem)
			require.Len(t, failures, 1)
			require.Contains(t, failures[0].String(), "FAIL "+theorem+": "+want)
		})
	}
	t.Run("two networks", func(t *testing.T) {
		failures := prove(t, program, "(sound|unstableMessage)Starts")
		require.Len(t, failures, 1)
		require.Contains(t, failures[0].Name, "kinds of nodes with different values of Network")
	})
}

func TestAKindHasAllTheorems(t *testing.T) {
	require.Equal(t, []string{
		"soundBuilds", "soundStarts", "soundRecovers", "soundSteps", "soundRefuses", "soundSyncs", "soundSends", "soundAnswers", "soundApplies",
		"soundTolerates", "soundCarries", "soundDelivers",
	}, load(t, kinds(t, kindStart)).Theorems())
}

func TestOnlyATheoremMayCallTheCode(t *testing.T) {
	program := load(t, kinds(t, kindStart+`
import "github.com/tenet-go/tenet/internal/proof"

//proof:theorem
func calls(broken bool) { proof.Assert("it is whole", (&Node{broken: broken}).isWhole() != broken) }

//proof:lemma
func alsoCalls(broken bool) { calls(broken) }`))
	require.Empty(t, prove(t, program, "calls"))
	failures := prove(t, program, "alsoCalls")
	require.Len(t, failures, 1)
	require.Contains(t, failures[0].Name, "a proof does not call the code under proof")
}

func TestUnreachableBranchesMustBeListed(t *testing.T) {
	program := load(t, kinds(t, kindStart+`
// Clients ask for no fault.
//
//proof:unreachable (*Node).Check case strangeError:
//proof:unreachable (*Node).Check case writesInCheck:
//proof:unreachable (*Node).request !(case noFault:)
//proof:unreachable (*Node).request case noFault:
func _() {}`))
	report, err := program.Prove(t.Context(), symbolic.Options{Limit: symbolic.DefaultLimit})
	require.NoError(t, err)
	require.Equal(t, 3, report.Unreachable)
	require.Len(t, report.Failures, 2)
	require.Contains(t, report.Failures[0].String(), "a branch of the code is unreachable")
	require.Contains(t, report.Failures[0].String(), "//proof:unreachable (*Storage).Add known.Number != 1")
	require.Contains(t, report.Failures[1].Name, "remove //proof:unreachable (*Node).request case noFault:")
	require.Contains(t, report.Assumptions(), "harmless replies of `sound`: `Known`")
}

// withCode returns the package in testdata/kinds, with one more file of its code.
func withCode(t *testing.T, code, proof string) symbolic.Source {
	t.Helper()
	source := kinds(t, kindStart+proof)
	source.Overlay[filepath.Join(root(t), generated, "added.go")] = []byte("package generated\n\n" + code)
	return source
}

func TestAProofMayNotChangeWhatTheCodeMeans(t *testing.T) {
	_, err := symbolic.Load(t.Context(), withCode(t, `
type inner struct{}
type outer struct{ inner }
func (inner) size() int { return 1 }
func sizes(o outer) int { return min(o.size(), 2) }
func isMarked(v any) bool { _, ok := v.(interface{ mark() }); return ok }`, `
func (outer) size() int { return 2 }
func min(a, _ int) int { return a }
func (inner) mark() {}
func (inner) Unwrap() error { return nil }`))
	require.ErrorContains(t, err, "the code uses size of the proof")
	require.ErrorContains(t, err, "the code uses min of the proof")
	require.ErrorContains(t, err, "through an interface; rename mark")
	require.ErrorContains(t, err, "through an interface; rename Unwrap")
}

func TestOtherMethodsMayNotChangeANode(t *testing.T) {
	program := load(t, withCode(t, `
import "slices"
func (n *Node) Copy() []int { list := slices.Clone(n.list); slices.Sort(list); return list }
func (n *Node) Repair() { n.broken = false }
func (n *Node) Generic[T any](T) { n.broken = false }
func (n *Node) Sorted() []int { slices.Sort(n.list); return n.list }
func (s *Storage) Trim() { clear(s.stored[1:]) }
func (n *Node) Later() func() { return func() { n.list[0]++ } }
type watcher struct{ n *Node }
func (w watcher) Look() { w.n.broken = true }
func (n *Node) Watcher() interface{ Look() } { return watcher{n} }
func (n *Node) Excluded() { n.broken = true }
func (n *Node) ExcludedToo[T any](T) { n.broken = true }`, `
//proof:uncalled (*Node).Excluded
func _() {}

//proof:uncalled (*Node).ExcludedToo
func _() {}`))
	failures := prove(t, program, "soundStarts")
	require.Len(t, failures, 1)
	for _, method := range []string{"Repair", "Generic", "Sorted", "Trim", "Later$1", "Look"} {
		require.Contains(t, failures[0].Name, method+" at ")
	}
	require.NotContains(t, failures[0].Name, "Copy")
	require.NotContains(t, failures[0].Name, "Excluded")
}

func TestBadDeclarations(t *testing.T) {
	_, err := symbolic.Load(t.Context(), symbolic.Source{Dir: root(t), Package: generated, Overlay: map[string][]byte{
		filepath.Join(root(t), generated, "cases.go"): []byte(kindStart + `
//proof:node
func number() int { return 0 }

//proof:unreachable number false
func _() {}`),
	}})
	require.ErrorContains(t, err, "expected a function without parameters that returns a proof.Kind")
	require.ErrorContains(t, err, "expected the reason in the same comment")
}

func TestAnAxiomIsListedAndNeedsWhatItIsGiven(t *testing.T) {
	program := loadText(t, generatedStart+`
//proof:axiom positive numbers are large
func large(a int) {
	proof.Given(func() { proof.Assert("positive", a > 0) })
	proof.Assert("large", a > 9)
}

//proof:theorem
func follows() { large(10) }

//proof:theorem
func misuses(a int) { large(a) }`)
	report, err := program.Prove(t.Context(), symbolic.Options{Limit: symbolic.DefaultLimit})
	require.NoError(t, err)
	require.Equal(t, []string{"positive numbers are large"}, report.Assumptions())
	require.Len(t, report.Failures, 1)
	require.Equal(t, "lemma large: positive", report.Failures[0].Name)
}

func TestErrorsHaveIdentities(t *testing.T) {
	program := loadText(t, strings.Replace(generatedStart, "import", "import \"errors\"\nimport", 1)+`
var errFirst, errSecond = errors.New("same"), errors.New("same")

//proof:theorem
func known(first bool) {
	err := errSecond
	if first {
		err = errFirst
	}
	proof.Assert("identity", proof.SameError(err, errFirst) == first && !proof.SameError(err, nil))
	proof.Assert("comparison", (err == errFirst) == first)
}

//proof:theorem
func unknown(err error) { proof.Assert("it differs", !proof.SameError(err, errFirst)) }`)
	require.Empty(t, prove(t, program, "known"))
	require.Len(t, prove(t, program, "unknown"), 1)
}
