//go:build extended

package processes

import (
	"slices"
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

func TestSessionsAreCausallyConsistent(t *testing.T) {
	require.Positive(t, faultruntest.Holds(t, config, 2*time.Second).Figures["operations"])
}

// alter registers a program whose nodes change the values that they have read.
func alter(name string, change func(machine.NodeID, []string) []string) string {
	bug := func(id machine.NodeID, q weak.Request, read func(weak.Request) (weak.Response, error)) (weak.Response, error) {
		r, err := read(q)
		r.Values = change(id, r.Values)
		return r, err
	}
	return describe(name, service.Intercept(weak.Read, weak.CausalDescription, bug)).Program
}

// These bugs show under any faults.
var (
	forgetful = alter("reads find nothing", func(machine.NodeID, []string) []string { return nil })
	divided   = alter("each node has a value of its own", func(id machine.NodeID, values []string) []string {
		return slices.Insert(values, 0, string(rune('a'+id)))
	})
)

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	// A forgetful read keeps its context. So the next write may replace a value that its client
	// never saw, and Values may be the first call to lack it.
	const forgotten = `has the values \[\], and lacks|Values: key \w+ has the values \[.*\], and lacks`
	faultruntest.Finds(t, config, sample.Seed(t),
		faultruntest.Bug{Program: forgetful, Time: time.Hour, Violation: forgotten},
		faultruntest.Bug{Program: divided, Time: time.Hour, Violation: "was not written"})
}
