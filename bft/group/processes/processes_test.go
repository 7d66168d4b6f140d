package processes

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/lists"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestListsAreLinearizableBesideALiar(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, config, 3*time.Second).Result, "are linearizable")
}

var credulous = faultruntest.Inject("a client accepts the liar's results", start,
	func(id machine.NodeID, request string, ask func(string) (string, error)) (string, error) {
		if id == liar && strings.HasPrefix(request, lists.Read) {
			return "null", nil
		}
		return ask(request)
	})

func TestAnInjectedBugIsFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, config, 1, faultruntest.Bug{Program: credulous, Time: 100 * time.Millisecond, Violation: "is not linearizable"})
}
