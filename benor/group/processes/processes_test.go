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

func TestDecisionsAgree(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, check, time.Second).Result, "32 decisions agree")
}

var (
	selfish = faultruntest.Inject("a node returns its own proposal", start, func(_ machine.NodeID, request string, _ func(string) (string, error)) (string, error) {
		return strings.Fields(request)[1], nil
	})
	constant = faultruntest.Inject("every decision is true", start, func(machine.NodeID, string, func(string) (string, error)) (string, error) {
		return "true", nil
	})
)

func TestInjectedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, check, 1,
		faultruntest.Bug{Program: selfish, Time: 100 * time.Millisecond, Violation: ", and also "},
		faultruntest.Bug{Program: constant, Time: 100 * time.Millisecond, Violation: "which no node proposed"})
}
