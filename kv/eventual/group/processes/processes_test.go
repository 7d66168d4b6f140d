package processes

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestNothingIsLostOrComesBack(t *testing.T) {
	require.GreaterOrEqual(t, faultruntest.Holds(t, config, 2*time.Second).Figures["writes"], nodeCount)
}

// Programs with a bug.
var (
	forgets = faultruntest.Inject("writes are acknowledged and dropped", start, func(_ machine.NodeID, request string, ask func(string) (string, error)) (string, error) {
		if strings.HasPrefix(request, "write") {
			return "", nil
		}
		return ask(request)
	})
	keeps = faultruntest.Inject("writes replace nothing", start, func(_ machine.NodeID, request string, ask func(string) (string, error)) (string, error) {
		if strings.HasPrefix(request, "write") {
			request = request[:strings.LastIndex(request, ",")+1]
		}
		return ask(request)
	})
	hoards = faultruntest.Inject("tombstones stay", start, func(_ machine.NodeID, request string, ask func(string) (string, error)) (string, error) {
		if request == entriesRequest {
			return "100", nil
		}
		return ask(request)
	})
)

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, config, 1,
		faultruntest.Bug{Program: forgets, Time: time.Hour, Violation: "has lost"},
		faultruntest.Bug{Program: keeps, Time: time.Hour, Violation: "again, which an acknowledged write has replaced"},
		faultruntest.Bug{Program: hoards, Time: time.Millisecond, Timeout: time.Second, Violation: "the nodes have 400 entries, expected 3 for each"})
}

func TestTheLedgerKnowsWhatWasNotWritten(t *testing.T) {
	var l ledger
	w := l.begin("a", nil, true)
	require.NoError(t, l.check("a", l.now(), []string{w.value}))
	require.NoError(t, l.check("a", l.now(), nil))
	require.ErrorContains(t, l.check("b", l.now(), []string{w.value}), "was not written")
	require.ErrorContains(t, l.check("a", l.now(), []string{"other"}), "was not written")
	l.end(w, false, true)
	require.ErrorContains(t, l.check("a", l.now(), []string{w.value}), "was not written")
}
