//go:build extended

package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/weak"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestNothingIsLostOrComesBack(t *testing.T) {
	require.GreaterOrEqual(t, faultruntest.Holds(t, config, 2*time.Second).Figures["writes"], config.Nodes)
}

// rewrite registers a program whose nodes change each write of the key b.
func rewrite(name string, change func(*weak.Request)) string {
	bug := func(_ machine.NodeID, q weak.Request, write func(weak.Request) (weak.Response, error)) (weak.Response, error) {
		if q.Key == "b" {
			change(&q)
		}
		return write(q)
	}
	return describe(name, service.Intercept(weak.Write, weak.EventualDescription, bug)).Program
}

func hoard(_ machine.NodeID, q service.None, status func(service.None) (weak.State, error)) (weak.State, error) {
	s, err := status(q)
	s.Entries = 100
	return s, err
}

// Programs with a bug.
var (
	forgets = rewrite("writes are acknowledged and dropped", func(q *weak.Request) { q.Delete = true })
	keeps   = rewrite("writes replace nothing", func(q *weak.Request) { q.Context = "" })
	hoards  = describe("tombstones stay", service.Intercept(weak.Status, weak.EventualDescription, hoard)).Program
)

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, config, 1,
		faultruntest.Bug{Program: forgets, Time: time.Hour, Violation: ", and lack|the keys under .* lack"},
		faultruntest.Bug{Program: keeps, Time: time.Hour, Violation: "a read reflects its past"},
		faultruntest.Bug{Program: hoards, Time: time.Millisecond, Timeout: time.Second, Violation: "it has 100 entries"})
}
