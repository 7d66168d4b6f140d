package ring

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/plain"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/value"
)

func violationOfSpec(t *testing.T, system *explore.System) *explore.Violation {
	model, err := tla.Load(os.DirFS("testdata"), "Election.cfg")
	require.NoError(t, err)
	spec, err := model.Stepper()
	require.NoError(t, err)
	variables := []explore.Variable{{Name: "leader", Of: explore.OfNodes}}
	system.Abstraction = &explore.Abstraction{
		Node: func(n *explore.Node, _ explore.Inbox) value.Value {
			return value.Tuple(value.Bool(plain.State[node](n).leader))
		},
		Ghost:     func(explore.Ghost, int) value.Value { return value.Tuple() },
		Variables: variables,
		Join:      explore.Join(variables),
		Stutters:  []machine.Action{"Receive", "Crash", "Start"},
	}
	result, err := exhaustive.Check(t.Context(), system, exhaustive.Options{Spec: spec})
	require.NoError(t, err)
	return result.Violation
}

func TestSpec(t *testing.T) {
	system := plain.System[node](3)
	require.Nil(t, violationOfSpec(t, system))
	system.Faults.Crashes = 1 // the spec does not let a leader step down
	require.ErrorContains(t, violationOfSpec(t, system), "Crash")
}
