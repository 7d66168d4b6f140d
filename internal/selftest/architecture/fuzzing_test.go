//go:build extended

package architecture

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// go test -fuzz compiles every import of a test binary again, so one heavy import
// in any test of a core makes a newcomer wait minutes for the fuzzer.
func TestFuzzBinariesAreLight(t *testing.T) {
	heavy := []string{"host", "replicated", "internal/harness", "tla/eval", "explore/evidence", "linearizability"}
	for _, core := range []string{"raft", "multipaxos", "paxos", "twopc", "lock"} {
		t.Run(core, func(t *testing.T) {
			imports := importsOf(t, "-test", "./"+core)
			require.Contains(t, imports, module+"/explore/fuzztest")
			assert.Empty(t, packagesUnder(imports, heavy...),
				"import %smodel instead of %[1]stest, or give the test the build tag extended", core)
		})
	}
}

// The demo is the first thing that a newcomer compiles.
func TestTheDemoIsLight(t *testing.T) {
	imports := importsOf(t, "./cmd/tenet/demo")
	require.Contains(t, imports, module+"/replicated")
	assert.Empty(t, packagesUnder(imports, "explore", "tla", "internal/harness"))
	assert.NotContains(t, imports, module, "the root package imports every service")
}

// importsOf returns the packages that the go command compiles without build tags.
func importsOf(t *testing.T, args ...string) []string {
	t.Helper()
	args = append([]string{"list", "-tags=", "-deps"}, args...)
	command := exec.CommandContext(t.Context(), "go", args...)
	command.Dir = root
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	require.NoError(t, err, stderr.String())

	var paths []string
	for line := range strings.Lines(string(output)) {
		// A package that is compiled again for a test is listed as "PATH [TEST]".
		paths = append(paths, strings.Fields(line)[0])
	}
	return paths
}

// packagesUnder returns the imports that lie in or below these directories.
func packagesUnder(imports []string, roots ...string) []string {
	var found []string
	for _, importPath := range imports {
		if dir, isLocal := local(importPath); isLocal && underAny(dir, roots...) {
			found = append(found, dir)
		}
	}
	return found
}
