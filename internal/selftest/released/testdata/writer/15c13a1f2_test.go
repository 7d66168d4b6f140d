package released

import (
	"testing"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/systems"
)

const thisRelease = "15c13a1f2"

// The simulator is internal, so its import path differs between releases.
type (
	simSystem = sim.System
	simPlan   = sim.Plan
	simFault  = sim.Fault
)

var simulatedSystems = systems.All

func TestWrite(t *testing.T) {
	writeCommon(t)
	writeSinceD16ed477(t)
	writeSince81f45b62(t)
	writeSince234cdcbd(t)
	writeSinceDd5ee4ed(t)
	writeSince15c13a1f2(t)
}
