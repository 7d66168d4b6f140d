//go:build extended

package twopctest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
)

func system(t *testing.T, c twopcmodel.Config) *explore.System {
	t.Helper()
	s, err := twopcmodel.System(c)
	require.NoError(t, err)
	return s
}

// TestEveryState searches small systems completely. A state count changes if a
// rule is missing or works differently. The systems without a count have no
// model in the spec.
func TestEveryState(t *testing.T) {
	for name, c := range map[string]struct {
		config twopcmodel.Config
		states uint64
	}{
		"one participant, crashes": {twopcmodel.Config{Participants: 1, Scopes: [][]machine.NodeID{{1}}, ReadOnly: true, Forget: true, Crashes: 1}, 1125},
		"two participants":         {twopcmodel.Config{Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}}, 952},
		"two participants, forget": {twopcmodel.Config{Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}, Forget: true}, 5895},
		"two participants, crash":  {twopcmodel.Config{Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}, Crashes: 1}, 10096},
		"two clients":              {twopcmodel.Config{Participants: 2, Scopes: [][]machine.NodeID{{1}, {2}}}, 2889},
		"clients abort":            {config: twopcmodel.Config{Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}, Abort: true}},
		"clients abort, crashes":   {config: twopcmodel.Config{Participants: 1, Scopes: [][]machine.NodeID{{1}}, Abort: true, Forget: true, Crashes: 2}},
		"clients abort and retry":  {config: twopcmodel.Config{Participants: 1, Scopes: [][]machine.NodeID{{1}}, Abort: true, Repeat: true, Crashes: 2}},
		"two clients retry":        {config: twopcmodel.Config{Participants: 1, Scopes: [][]machine.NodeID{{1}, {1}}, Repeat: true}},
		"two coordinators, crash":  {config: twopcmodel.Config{Participants: 1, Coordinators: 2, Scopes: [][]machine.NodeID{{1}, {1}}, Crashes: 1}},
		"two coordinators":         {config: twopcmodel.Config{Participants: 1, Coordinators: 2, Scopes: [][]machine.NodeID{{1}, {1}}}},
	} {
		t.Run(name, func(t *testing.T) {
			result, err := exhaustive.Check(t.Context(), system(t, c.config), exhaustive.Options{})
			require.NoError(t, err)
			require.Nil(t, result.Violation)
			require.True(t, result.Complete)
			require.Empty(t, result.Unreached)
			require.Empty(t, result.Unchecked)
			if c.states > 0 {
				require.Equal(t, c.states, result.Distinct)
			}
		})
	}
}
