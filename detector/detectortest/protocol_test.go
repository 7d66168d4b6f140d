package detectortest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/detectortest"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/fuzztest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, detectortest.Evidence(),
		detector.ActionRecover, detector.ActionPersist, detector.ActionProbe, detector.ActionAskOthers, detector.ActionJudge, detector.ActionLeave,
		detector.ActionHandlePing, detector.ActionHandleAck, detector.ActionHandleAsk, detector.ActionHandleTell, "Tick")
}

// FuzzSchedules takes any bytes as a schedule of three members that watch each
// other, with crashes, and checks the properties after each step.
func FuzzSchedules(f *testing.F) {
	system, err := detectortest.Evidence().Drawn()
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}
