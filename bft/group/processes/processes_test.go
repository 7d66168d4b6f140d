//go:build extended

package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/bft"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestCallsAreLinearizableBesideALiar(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, config, 3*time.Second).Result, "are linearizable")
}

var credulous = describe("a client accepts the liar's results", service.Intercept(bft.Invoke, grouptest.System.Description,
	func(id machine.NodeID, c bft.Call, real func(bft.Call) (string, error)) (string, error) {
		if id == 4 {
			return "null", nil
		}
		return real(c)
	})).Program

func TestAnInjectedBugIsFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, config, 1, faultruntest.Bug{Program: credulous, Time: 100 * time.Millisecond, Violation: "linearizability"})
}
