package rapidtest_test

import (
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/explore/rapidtest"
	"github.com/tenet-go/tenet/internal/selftest/register"
)

func target(bugs register.Bugs) fuzztest.Target {
	return fuzztest.Target{System: func(func(int) int) (*explore.System, error) { return system(bugs), nil }}
}

func TestStepsOfACorrectSystemPass(t *testing.T) { rapidtest.Steps(t, target(register.Bugs{})) }

func TestStepsWarnOfATimerThatNoNodeSets(t *testing.T) {
	setFlag(t, "rapid.checks", "1")
	misspelled := target(register.Bugs{})
	misspelled.LeaderTimer = "resnd"
	r := &recorder{TB: t}
	rapidtest.Steps(r, misspelled)
	require.False(t, r.failed)
	require.Contains(t, strings.Join(r.lines, "\n"), `warning: the target's LeaderTimer is "resnd"`)
}

func TestStepsRefuseABoundForNothing(t *testing.T) {
	safetyOnly := system(register.Bugs{})
	safetyOnly.Properties = nil
	bounded := fuzztest.Target{Timeouts: 10, System: func(func(int) int) (*explore.System, error) { return safetyOnly, nil }}
	r := &recorder{TB: t}
	var running sync.WaitGroup
	running.Go(func() { rapidtest.Steps(r, bounded) })
	running.Wait()
	require.True(t, r.failed)
	require.Contains(t, strings.Join(r.lines, "\n"), "add an Eventually property")
}

func TestStepsFindABug(t *testing.T) {
	t.Chdir(t.TempDir()) // where rapid writes the failure
	t.Setenv("TMPDIR", t.TempDir())
	setFlag(t, "rapid.seed", "1")
	setFlag(t, "rapid.checks", "5000")
	setFlag(t, "rapid.shrinktime", "50ms")
	r := &recorder{TB: t}
	var running sync.WaitGroup
	running.Go(func() { rapidtest.Steps(r, target(register.Bugs{EarlyAck: true})) })
	running.Wait()
	require.True(t, r.failed)
	require.Regexp(t, `(?s)-rapid.seed=.*property: durable\npicture: `, strings.Join(r.lines, "\n"))
}
