package fuzz

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
)

// FuzzTwoPhaseCommitSchedules takes any bytes as a schedule of two-phase
// commit: two clients whose transactions share a participant, crashes of any
// node, and an unreliable network. Each step is checked against the properties
// of twopctest.
func FuzzTwoPhaseCommitSchedules(f *testing.F) {
	system, err := twopcmodel.System(twopcmodel.Config{
		Participants: 3, Scopes: [][]machine.NodeID{{1, 2}, {2, 3}}, ReadOnly: true, Forget: true, Abort: true, Crashes: 3,
	})
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}
