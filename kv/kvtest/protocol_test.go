package kvtest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv/kvtest"
)

func long(t *testing.T) {
	if testing.Short() {
		t.Skip("-short: it takes some seconds")
	}
}

func TestCodeRefinesSpec(t *testing.T) {
	long(t)
	evidencetest.Refines(t, kvtest.Evidence(),
		kvtest.ActionCommit, kvtest.ActionApply, kvtest.ActionSnapshot, kvtest.ActionInstall, kvtest.ActionPersist,
		kvtest.ActionRecover, kvtest.ActionReadIndex, kvtest.ActionRead, kvtest.ActionWatch)
}

// TestRungs draws schedules of a system that is smaller than that of the fuzz
// target: machinetest tries each possible step many times.
func TestRungs(t *testing.T) {
	sample.Deep(t)
	long(t)
	p := kvtest.Evidence()
	p.Drawn = func() (*explore.System, error) { return p.System("--model=MCSnapshots") }
	evidencetest.Rungs(t, p)
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, kvtest.Evidence(), "testdata/planted")
}

func TestBadConfigurations(t *testing.T) {
	_, err := kvtest.System(kvtest.Config{Commands: [][]string{{"jump"}}, Situations: []string{"rain"}})
	require.ErrorContains(t, err, "there are 0 replicas")
	require.ErrorContains(t, err, `unknown command "jump"`)
	require.ErrorContains(t, err, `unknown reachability goal "rain"`)
}
