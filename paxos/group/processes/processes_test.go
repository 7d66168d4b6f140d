package processes

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/lists"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestRegistersAreLinearizable(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, registers, 3*time.Second).Result, "are linearizable")
}

// appends registers a program whose nodes skip appends and return err.
func appends(name string, err error) string {
	return faultruntest.Inject(name, start, func(_ machine.NodeID, request string, ask func(string) (string, error)) (string, error) {
		if strings.HasPrefix(request, lists.Append) {
			return "null", err
		}
		return ask(request)
	})
}

// Programs with a bug.
var (
	loses     = appends("appends are acknowledged and dropped", nil)
	refuses   = appends("appends are rejected", processtest.ErrNoEffect)
	firstRead atomic.Pointer[string]
	cached    = faultruntest.Inject("reads are cached forever", start, func(_ machine.NodeID, request string, ask func(string) (string, error)) (string, error) {
		read := strings.HasPrefix(request, lists.Read)
		if seen := firstRead.Load(); read && seen != nil {
			return *seen, nil
		}
		response, err := ask(request)
		if read && err == nil {
			firstRead.Store(&response)
		}
		return response, err
	})
	selfish = faultruntest.Inject("a proposer returns its own value", startSynod, func(_ machine.NodeID, request string, _ func(string) (string, error)) (string, error) {
		return strings.Fields(request)[1], nil
	})
)

// brief is too short for most faults. tenet verify paxos has them.
const brief = 100 * time.Millisecond

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, registers, 1,
		faultruntest.Bug{Program: loses, Time: brief, Violation: "is not linearizable"},
		faultruntest.Bug{Program: cached, Time: brief, Violation: "is not linearizable"},
		faultruntest.Bug{Program: refuses, Time: brief, Timeout: time.Second, Violation: "1s after all faults healed: node 1 does not serve list 1"})
	faultruntest.Finds(t, synod, 1, faultruntest.Bug{Program: selfish, Time: brief, Violation: ", and also "})
}

func TestSynod(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, synod, brief).Result, "32 decisions of the Synod agree")
}

func TestInterruption(t *testing.T) { faultruntest.Interrupt(t, registers) }
