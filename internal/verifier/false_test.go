package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

// The files in testdata/false form one package, with a file for each way in which
// a verifier can prove too much. Above a theorem, "fails:" has a part of its first
// failure, and "false for:" statements that refute it in compiled code. Theorems
// without these comments show what must still be proved.

var falseTheorem = regexp.MustCompile(`(?:// fails: (.*)\n(?:// false for: (.*)\n)?//\n)?//proof:(?:theorem|lemma|contract).*\nfunc (\w+)`)

// falseTheorems returns the files as an overlay, and the matches of falseTheorem.
func falseTheorems(t *testing.T) (files map[string][]byte, theorems [][]string) {
	t.Helper()
	names, err := filepath.Glob("testdata/false/*.go")
	require.NoError(t, err)
	files = map[string][]byte{}
	for _, name := range names {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		files[filepath.Join(root(t), generated, filepath.Base(name))] = text
		theorems = append(theorems, falseTheorem.FindAllStringSubmatch(string(text), -1)...)
	}
	require.Greater(t, len(theorems), 40)
	return files, theorems
}

func TestFalseTheoremsFail(t *testing.T) {
	files, theorems := falseTheorems(t)
	program := load(t, symbolic.Source{Package: generated, Overlay: files})
	// One run for all, since only that shows every cycle of contracts.
	report, err := program.Prove(t.Context(), symbolic.Options{Limit: symbolic.DefaultLimit / 20, Failures: 1000})
	require.NoError(t, err)
	require.Equal(t, len(theorems), report.Theorems)
	for _, match := range theorems {
		want, name := match[1], match[3]
		t.Run(name, func(t *testing.T) {
			failures := slices.DeleteFunc(slices.Clone(report.Failures), func(f symbolic.Failure) bool { return f.Theorem != name })
			if want == "" {
				require.Empty(t, failures)
				return
			}
			require.NotEmpty(t, failures)
			require.Contains(t, failures[0].String(), want)
		})
	}
}

func TestFalseTheoremsAreFalseInCompiledCode(t *testing.T) {
	files, theorems := falseTheorems(t)
	for name, text := range files {
		_, rest, _ := strings.Cut(string(text), "package generated")
		files[name] = []byte("package main" + rest)
	}
	var calls, want string
	for _, match := range theorems {
		if statements, name := match[2], match[3]; statements != "" {
			calls += fmt.Sprintf("refute(%q, func() { %s })\n", name, statements)
			want += name + " is false\n"
		}
	}
	files[filepath.Join(root(t), generated, "main.go")] = fmt.Appendf(nil, refutingMain, calls)
	output, err := goRun(t.Context(), root(t), generated, files, nil)
	require.NoError(t, err)
	require.Equal(t, want, string(output))
}

const refutingMain = `package main

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/proof"
)

type witness struct {
	proof.Runtime
	holds bool
}

func (w *witness) Assert(_ string, ok bool) { w.holds = w.holds && ok }

func (w *witness) Given(hypothesis func()) { hypothesis() }

func refute(name string, call func()) {
	w := &witness{holds: true}
	proof.Run(w, call)
	fmt.Println(name, "is", w.holds)
}

func main() {
%s}
`

func TestPrintingAnUnknownTypeIsListedAsAnAssumption(t *testing.T) {
	program := loadText(t, `//go:build proof

package generated

import "fmt"

//proof:theorem
func theorem(operand any) string { return fmt.Sprint(operand) }`)
	report, err := program.Prove(t.Context(), symbolic.Options{Limit: symbolic.DefaultLimit})
	require.NoError(t, err)
	require.Empty(t, report.Failures)
	require.Len(t, report.Assumptions(), 1)
	require.Contains(t, report.Assumptions()[0], "`String` and the like have no effects")
}

func TestCodeThatIsNotLoadedMaySetVariables(t *testing.T) {
	const theorem = generatedStart + `
var limit = 3

//proof:theorem
func theorem() { proof.Assert("the limit never changes", limit == 3) }`
	for name, other := range map[string]string{
		"another platform": "//go:build plan9\n\npackage generated\n\nfunc init() { limit = 4 }",
		"go:linkname":      "package generated\n\nimport _ \"unsafe\"\n\n//go:linkname limit",
	} {
		dir := filepath.Join(root(t), generated)
		program := load(t, symbolic.Source{Package: generated, Overlay: map[string][]byte{
			filepath.Join(dir, "cases.go"): []byte(theorem),
			filepath.Join(dir, "other.go"): []byte(other),
		}})
		failures := prove(t, program, "theorem")
		require.Len(t, failures, 1, name)
		require.Contains(t, failures[0].Name, "the package variable limit, whose value is not known", name)
	}
}
