package released

import (
	"testing"

	"github.com/tenet-go/tenet/internal/sim"
	"github.com/tenet-go/tenet/internal/sim/systems"
)

const thisRelease = "d16ed477"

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
}
