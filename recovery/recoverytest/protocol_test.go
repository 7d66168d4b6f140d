package recoverytest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/recovery/recoverytest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, recoverytest.Evidence(),
		"Propose", "Flush", "HandlePrepare", "HandlePrepareOK", "Persist", "Heartbeat", "ChangeView", "Resign", "HandleStartViewChange",
		"HandleDoViewChange", "EndFence", "Retry", "HandleGetState", "HandleNewState", "HandleChunk", "HandleOffer", "TakeSnapshot",
		"Read", "HandleQuery", "HandleConfirm", "Tick", "Recover")
}
