package locktest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, Evidence(),
		ActionGet, ActionUse, ActionUnlock, ActionHandleTold, ActionHandleAsk, ActionHandleWrite, ActionRecover, "Tick")
}

func TestCodeFollowsRules(t *testing.T) { evidencetest.Rules(t, Evidence()) }

func TestRungs(t *testing.T) {
	sample.Rapid(t)
	evidencetest.Rungs(t, Evidence())
}

// TestPropertiesFindPlantedBugs: each property is violated by a bug that was
// planted for it, and holds without the bug. The first schedule is the classic
// failure: a client pauses, and writes late.
func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

func TestBadConfigurations(t *testing.T) {
	_, err := System(Config{Length: 2, Apart: 1})
	require.ErrorContains(t, err, "there are no clients")
	require.ErrorContains(t, err, "clocks differ by 1 units, expected less than half a tick, which has 2")
	_, err = System(Config{Gets: []int{1}, Using: both, TTL: 1, Length: 3, Apart: 1, Until: 1})
	require.ErrorContains(t, err, "Using: unknown node 2")
}

// FuzzSchedules takes any bytes as a schedule of two clients, and checks the
// properties after each step.
func FuzzSchedules(f *testing.F) {
	system, err := Evidence().Drawn()
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}
