package locktest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/protocols/lockmodel"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/lock/locktest"
	"github.com/tenet-go/tenet/machine"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, locktest.Evidence(),
		lockmodel.ActionGet, lockmodel.ActionUse, lockmodel.ActionUnlock, lockmodel.ActionHandleTold, lockmodel.ActionHandleAsk, lockmodel.ActionHandleWrite, lockmodel.ActionRecover, "Tick")
}

func TestCodeFollowsRules(t *testing.T) { evidencetest.Rules(t, locktest.Evidence()) }

func TestRungs(t *testing.T) {
	sample.Rapid(t)
	evidencetest.Rungs(t, locktest.Evidence())
}

func TestBadConfigurations(t *testing.T) {
	_, err := lockmodel.System(lockmodel.Config{Length: 2, Apart: 1})
	require.ErrorContains(t, err, "there are no clients")
	require.ErrorContains(t, err, "clocks differ by 1 units, expected less than half a tick, which has 2")
	_, err = lockmodel.System(lockmodel.Config{Gets: []int{1}, Using: []machine.NodeID{1, 2}, TTL: 1, Length: 3, Apart: 1, Until: 1})
	require.ErrorContains(t, err, "Using: unknown node 2")
}

// FuzzSchedules takes any bytes as a schedule of two clients, and checks the
// properties after each step.
func FuzzSchedules(f *testing.F) {
	system, err := locktest.Evidence().Drawn()
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}
