//go:build extended

package mutants

import (
	"os"
	"path"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/mutants/matrix"
	"github.com/tenet-go/tenet/mutants/syntax"
)

// root is the module's root, relative to this package.
const root = "../"

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // checking types makes much garbage
	m.Run()
}

// TestPlantedBugsApply checks that each planted bug applies to the current
// source, and with TENET_FULL that it compiles.
func TestPlantedBugsApply(t *testing.T) {
	packages := map[string]*syntax.Package{}
	for _, s := range Subjects() {
		t.Run(s.Name, func(t *testing.T) {
			mutants, _, err := s.Mutants(t.Context(), root, []string{matrix.Scenario, matrix.Spec})
			require.NoError(t, err)
			require.NotEmpty(t, mutants)
			names, rungs := map[string]bool{}, s.Rungs(t.TempDir())
			for _, m := range mutants {
				require.False(t, names[m.Name], "two bugs are called %s", m.Name)
				names[m.Name] = true
				require.True(t, slices.ContainsFunc(rungs, func(r matrix.Rung) bool { return slices.Contains(r.Groups, m.Group) }), "no check looks for %s", m.Name)
				for file, content := range m.Files {
					dir := path.Dir(file)
					if !strings.HasSuffix(file, ".go") {
						require.True(t, strings.HasPrefix(dir, "spec/"), file)
						continue
					}
					if !sample.Full() {
						continue
					}
					if packages[dir] == nil {
						packages[dir], err = syntax.Load(t.Context(), path.Join(root, dir))
						require.NoError(t, err)
					}
					require.NoError(t, packages[dir].CheckFile(path.Base(file), content), m.Name)
				}
			}
		})
	}
}

// A hint that names no test does no harm to a verdict, but costs minutes.
func TestHintsNameTests(t *testing.T) {
	sources := map[string]string{}
	hinted := 0
	for _, s := range Subjects() {
		code, specification, err := s.Patches(root)
		require.NoError(t, err)
		for _, p := range slices.Concat(code, specification) {
			if p.Hint == (matrix.Hint{}) {
				continue
			}
			hinted++
			if sources[p.Hint.Package] == "" {
				sources[p.Hint.Package] = readTests(t, p.Hint.Package)
			}
			exists := strings.Contains(sources[p.Hint.Package], "\nfunc "+p.Hint.Test+"(")
			assert.True(t, exists, "the bug %q of %s names %v, which does not exist: correct or delete its hint", p.Name, s.Name, p.Hint)
		}
	}
	require.NotZero(t, hinted)
}

// readTests returns the text of a package's test files.
func readTests(t *testing.T, dir string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, dir, "*_test.go"))
	require.NoError(t, err)
	var all strings.Builder
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		all.Write(text)
	}
	return all.String()
}

func TestBugsThatTheSimulatorMissesApply(t *testing.T) {
	patches, err := matrix.ReadPatches(root, simulatorBugs+"/missed")
	require.NoError(t, err)
	_, err = matrix.Patched(root, matrix.Scenario, patches)
	require.NoError(t, err)
}

// TestSurvivorsAreMutants checks that each argument about a surviving mutant
// belongs to an existing mutant. When the code changes, it needs a new
// argument.
func TestSurvivorsAreMutants(t *testing.T) {
	sample.Deep(t)
	for _, s := range Subjects() {
		t.Run(s.Name, func(t *testing.T) {
			survivors, err := s.ReadSurvivors(root)
			require.NoError(t, err)
			if len(survivors) == 0 {
				return
			}
			mutants, _, err := s.Mutants(t.Context(), root, nil)
			require.NoError(t, err)
			var report matrix.Report
			report.Judge(mutants, survivors, false)
			require.Empty(t, report.Problems)
		})
	}
}
