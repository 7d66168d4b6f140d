//go:build extended

package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/benor"
	"github.com/tenet-go/tenet/internal/harness/services/decision"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestDecisionsAgree(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, check, time.Second).Result, "decisions agree")
}

var selfish = describe("a node returns its own proposal", service.Intercept(decision.Propose, benor.Description,
	func(_ machine.NodeID, p decision.Proposal, _ func(decision.Proposal) (string, error)) (string, error) {
		return p.Value, nil
	}))

var constant = describe("every decision is true", service.Intercept(decision.Propose, benor.Description,
	func(_ machine.NodeID, _ decision.Proposal, _ func(decision.Proposal) (string, error)) (string, error) {
		return "true", nil
	}))

func TestInjectedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, check, 1,
		faultruntest.Bug{Program: selfish.Program, Time: 100 * time.Millisecond, Violation: ", and also "},
		faultruntest.Bug{Program: constant.Program, Time: 100 * time.Millisecond, Violation: "which no node proposed"})
}
