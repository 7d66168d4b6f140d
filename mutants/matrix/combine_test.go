//go:build extended

package matrix

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

const sums = `package calc

const start = 0

func Sum[T ~int](_ string, terms ...T) (sum T) {
	defer func() { sum += start }()
	for _, term := range terms {
		sum += term
	}
	return
}

func Set(to *int) { *to = 1 }

func Rescue() { _ = recover() }
`

const sumsTest = `package calc

import (
	"reflect"
	"runtime"
	"testing"
)

func TestSum(t *testing.T) {
	var one int
	if Set(&one); Sum("", one, 2) != 3 {
		t.Error("no sum")
	}
}

// This test sees whether patches were compiled in, as one of allocations may.
func TestLine(t *testing.T) {
	f := runtime.FuncForPC(reflect.ValueOf(Rescue).Pointer())
	if _, line := f.FileLine(f.Entry()); line != 15 {
		t.Error("moved")
	}
}
`

func sumsModule(t *testing.T) (root string, mutants []Mutant) {
	t.Helper()
	root = module(t)
	require.NoError(t, os.WriteFile(filepath.Join(root, "calc", "sum.go"), []byte(sums), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(root, "calc", "sum_test.go"), []byte(sumsTest), 0o600))
	mutants, err := Patched(root, Scenario, []Patch{
		{Name: "last term", File: "calc/sum.go", Before: "sum += term", After: "sum = term"},
		{Name: "two", File: "calc/sum.go", Before: "*to = 1", After: "*to = 2"},
		{Name: "same", File: "calc/sum.go", Before: "sum += term", After: "sum = term + sum"},
		{Name: "constant", File: "calc/sum.go", Before: "start = 0", After: "start = 1"},
		{Name: "recover", File: "calc/sum.go", Before: "_ = recover()", After: "recover()"},
	})
	require.NoError(t, err)
	return root, mutants
}

func TestOnlyChangesOfBodiesAreCombined(t *testing.T) {
	combined := combine(sumsModule(t))
	require.Equal(t, []*Mutant{nil, nil}, combined[3:])
	require.Equal(t, combined[0].Build, combined[2].Build)
	require.Equal(t, combined[0].Files, combined[2].Files)
	require.NotEqual(t, combined[0].Env, combined[2].Env)
}

func TestASignatureThatHidesATypeIsNotCombined(t *testing.T) {
	for signature, want := range map[string]bool{
		"f(h *host.Host)":       true,
		"f(host *host.Host)":    false,
		"f(entry []entry)":      false,
		"f(log int) (l log)":    false,
		"(time T) f() time.Day": false,
	} {
		head := "package p; func " + signature
		require.Equal(t, want, parse([]byte(head+"{ a() }")).add(parse([]byte(head+"{ b() }")), "patch"), signature)
	}
}

func TestCombinedMutantsHaveTheirOwnOutcomes(t *testing.T) {
	sample.Deep(t)
	root, mutants := sumsModule(t)
	run := func(test string, mutants []Mutant) map[string][]Outcome {
		report, err := Run(t.Context(), root, []Rung{rung(test, test)}, mutants, Options{Parallel: 2, Limit: time.Minute})
		require.NoError(t, err)
		require.Empty(t, report.Broken)
		return outcomes(report)
	}
	require.Equal(t, map[string][]Outcome{
		"last term": {Caught}, "two": {Caught}, "same": {Passed}, "constant": {Caught}, "recover": {Passed},
	}, run("TestSum", mutants))
	require.Equal(t, map[string][]Outcome{"same": {Passed}}, run("TestLine", mutants[2:3]), "the combination is not the mutant")

	b := &builder{root: root, folder: t.TempDir(), shared: map[string]*shared{}}
	_, err := b.tests(t.Context(), "calc", combine(root, mutants)[0], "")
	require.NoError(t, err, "Run would hide this by compiling each mutant alone")
}
