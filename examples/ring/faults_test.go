package ring

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/plain"
	"github.com/tenet-go/tenet/explore/rapidtest"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine/machinetest"
)

func TestCrashes(t *testing.T) {
	system := plain.System(3, safe, live)
	system.Faults.Crashes = 2
	plain.Check(t, system)
}

// retrying is a node that resends its ID periodically.
type retrying struct{ node }

func (n *retrying) Start(c *plain.Context) { c.SetTimer("resend") }

func (n *retrying) Timeout(c *plain.Context, timer string) {
	n.node.Start(c)
	c.SetTimer("resend")
}

func retryingRing(size int) *explore.System {
	return plain.System(size,
		plain.Eventually("the highest ID wins", func(n []retrying) bool { return n[size-1].leader }))
}

func TestSimulation(t *testing.T) {
	system := func() *explore.System { return retryingRing(5) }
	totals, err := walk.Many(t.Context(), system, walk.Options{Runs: 10})
	require.NoError(t, err)
	require.Nil(t, totals.Violation)
}

func TestRandomSchedules(t *testing.T) {
	rapidtest.Check(t, plain.System(7, safe), rapidtest.Options{})
}

func TestContract(t *testing.T) { machinetest.Run(t, retryingRing(3), nil) }
