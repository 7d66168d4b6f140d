//go:build extended

package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/decision"
	"github.com/tenet-go/tenet/internal/harness/services/synod"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestRegistersAreLinearizable(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, registers, 3*time.Second).Result, "are linearizable")
}

var selfish = describeSynod("a proposer returns its own value", service.Intercept(decision.Propose, synod.Description,
	func(_ machine.NodeID, p decision.Proposal, _ func(decision.Proposal) (string, error)) (string, error) {
		return p.Value, nil
	}))

// brief is too short for most faults. tenet verify paxos has them.
const brief = 100 * time.Millisecond

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, decisions, 1, faultruntest.Bug{Program: selfish.Program, Time: brief, Violation: ", and also "})
}

func TestSynod(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, decisions, brief).Result, "decisions of the Synod agree")
}

func TestInterruption(t *testing.T) { faultruntest.Interrupt(t, registers) }
