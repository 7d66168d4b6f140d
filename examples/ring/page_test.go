package ring

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/plain"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/explore/walk"
)

func read(t *testing.T, name string) string {
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

// careless has the bug of the guide: it forwards every ID.
type careless node

func (n *careless) Start(c *plain.Context) { (*node)(n).Start(c) }

func (n *careless) Receive(c *plain.Context, _ plain.ID, message any) {
	if m := message.(candidate); m.id == c.ID {
		n.leader = true
	} else {
		c.Send(c.ID%c.Nodes+1, m)
	}
}

func TestThePageShowsThisCodeAndItsFailures(t *testing.T) {
	page, source := read(t, "../../docs/check/own-protocol.md"), read(t, "ring_test.go")
	require.LessOrEqual(t, strings.Count(source, "\n"), 40)
	broken := plain.System(3, plain.Always(safe.Name, func(n []careless) bool {
		return leaders([]node{node(n[0]), node(n[1]), node(n[2])}) <= 1
	}))
	lossy := plain.System(3, safe, live)
	lossy.Network = explore.Once
	for _, system := range []*explore.System{broken, lossy} {
		result, err := exhaustive.Check(t.Context(), system, exhaustive.Options{})
		require.NoError(t, err)
		require.NotNil(t, result.Violation)
		var report strings.Builder
		require.NoError(t, schedule.Report(&report, result.Violation, ""))
		require.Contains(t, page, report.String())
	}
	require.Contains(t, page, source)
}

func TestSimulationFailsWithoutRetries(t *testing.T) {
	totals, err := walk.Many(t.Context(), func() *explore.System { return plain.System(5, live) }, walk.Options{Runs: 10})
	require.NoError(t, err)
	require.NotNil(t, totals.Violation)
}
