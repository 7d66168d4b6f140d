//go:build extended

package fuzz

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

// firstGuesses has the packages in which "go test -fuzz ." must fuzz, with the
// target that it must choose.
var firstGuesses = map[string]string{
	"raft":            "FuzzRaft",
	"paxos":           "FuzzPaxos",
	"multipaxos":      "FuzzMultiPaxos",
	"twopc":           "FuzzTwoPhaseCommit",
	"lock":            "FuzzLock",
	"counter":         "FuzzCounter",
	"kv":              "FuzzKV",
	"detector":        "FuzzDetector",
	"linearizability": "FuzzLinearizability",
	"fuzz":            "FuzzProtocols",
}

// A second target in a package would make the pattern "." ambiguous.
func TestEachMainPackageHasOneTargetOrPrefersOne(t *testing.T) {
	declared := regexp.MustCompile(`(?m)^func (Fuzz\w*)\(`)
	for dir, target := range firstGuesses {
		files, err := filepath.Glob(filepath.Join("..", dir, "*_test.go"))
		require.NoError(t, err)
		var source []byte
		for _, file := range files {
			content, err := os.ReadFile(file)
			require.NoError(t, err)
			source = append(source, content...)
		}
		var names []string
		for _, found := range declared.FindAllSubmatch(source, -1) {
			names = append(names, string(found[1]))
		}
		assert.Contains(t, names, target, dir)
		if len(names) > 1 {
			prefers, err := regexp.Match(`fuzzing\.Prefer\("`+target+`"\)`, source)
			require.NoError(t, err)
			assert.True(t, prefers, "%s has several fuzz targets: its TestMain must prefer %s", dir, target)
		}
	}
}

// This test compiles each package with the fuzzer's instrumentation.
func TestFirstGuessesFuzz(t *testing.T) {
	sample.Deep(t)
	for dir, target := range firstGuesses {
		t.Run(dir, func(t *testing.T) {
			command := exec.CommandContext(t.Context(), "go", "test", "./"+dir, "-fuzz", ".", "-fuzztime", "1x", "-run", "^$", "-v")
			command.Dir = ".."
			output, err := command.CombinedOutput()
			require.NoError(t, err, "%s", output)
			require.Contains(t, string(output), "=== RUN   "+target+"\n")
			require.Contains(t, string(output), "fuzz: elapsed")
		})
	}
}
