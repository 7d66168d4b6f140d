//go:build extended

package spec_test

import (
	"errors"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/tlc"
)

// firstModules are the modules that a reader of each protocol begins with. The
// README beside each has a table of mistakes, which these tests make.
var firstModules = []string{
	"lock/LockRules.tla",
	"multipaxos/FixedRules.tla",
	"paxos/Paxos.tla",
	"raft/RaftRules.tla",
	"twopc/TwoPhaseCommitRules.tla",
}

// TestMistakesApply is fast, so that each change to a module is compared with its table.
func TestMistakesApply(t *testing.T) {
	for _, module := range firstModules {
		mistakes := mistakesOf(t, module)
		require.GreaterOrEqual(t, len(mistakes), 3, module)
		for _, m := range mistakes {
			loadAlone(t, m.write(t)+".cfg")
		}
	}
}

func TestMistakesFail(t *testing.T) {
	if !*deep {
		sample.Deep(t)
	}
	forEachMistake(t, func(t *testing.T, m mistake) {
		model := loadAlone(t, m.write(t)+".cfg")

		// With one worker, the search finds a shortest counterexample.
		result, err := model.Check(t.Context(), check.Options{Workers: 1})
		require.NoError(t, err)
		require.Equal(t, m.property, result.Property, "verdict: %v", result.Verdict)
		require.Equal(t, m.steps, len(result.Trace)-1, "steps")
	})
}

// stateOfTLC matches the first line of each state in a counterexample of TLC.
var stateOfTLC = regexp.MustCompile(`(?m)^State \d+:`)

func TestMistakesFailUnderTLC(t *testing.T) {
	if !*deep {
		t.Skip("it needs Java and a few minutes: go test -tags extended ./spec -run TestMistakesFailUnderTLC -deep")
	}
	checker, err := tlc.Find(t.Context())
	if errors.Is(err, tlc.ErrUnavailable) {
		t.Skip(err)
	}
	require.NoError(t, err)

	forEachMistake(t, func(t *testing.T, m mistake) {
		model := tlc.Model{Module: m.write(t) + ".tla"}

		// A reader gives TLC no flags, and so has one worker.
		result, err := checker.Check(t.Context(), model, tlc.Options{Workers: 1})
		require.NoError(t, err)
		require.NotNil(t, result.Violation, "the model holds")
		require.Equal(t, m.property, result.Violation.Property)

		states := stateOfTLC.FindAllString(result.Violation.Text, -1)
		require.Equal(t, m.steps, len(states)-1, "steps")
	})
}

func forEachMistake(t *testing.T, test func(*testing.T, mistake)) {
	for _, module := range firstModules {
		for _, m := range mistakesOf(t, module) {
			t.Run(filepath.Dir(module)+"/"+m.name, func(t *testing.T) {
				t.Parallel()
				test(t, m)
			})
		}
	}
}
