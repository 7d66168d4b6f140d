//go:build extended

package twopctest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
)

func TestConfigurationErrors(t *testing.T) {
	for want, c := range map[string]twopcmodel.Config{
		"twopctest: x: twopc: configuration: there are no participants": {Name: "x"},
		"twopctest: twopc: Scopes: there are no clients":                {Participants: 1},
		"the scope of client 2 is [], expected one or more":             {Participants: 1, Scopes: [][]machine.NodeID{{1}, {}}},
		"the scope of client 1 is [1 1]":                                {Participants: 1, Scopes: [][]machine.NodeID{{1, 1}}},
		"Scopes: unknown node 2":                                        {Participants: 1, Scopes: [][]machine.NodeID{{2}}},
		"Crashing: unknown node 7":                                      {Participants: 1, Scopes: [][]machine.NodeID{{1}}, Crashing: []machine.NodeID{0, 1, 7}},
	} {
		_, err := twopcmodel.System(c)
		require.ErrorContains(t, err, want)
	}
}

// TestOnlySpecifiedSystemsHaveAnAbstraction: the refinement map would be wrong
// for other systems.
func TestOnlySpecifiedSystemsHaveAnAbstraction(t *testing.T) {
	scopes := [][]machine.NodeID{{1}}
	require.NotNil(t, system(t, twopcmodel.Config{Participants: 1, Scopes: scopes}).Abstraction)
	require.Nil(t, system(t, twopcmodel.Config{Participants: 1, Scopes: scopes, Coordinators: 2}).Abstraction)
	require.Nil(t, system(t, twopcmodel.Config{Participants: 1, Scopes: scopes, Network: explore.Once}).Abstraction)
}

func TestWorkloadOverlaps(t *testing.T) {
	c := twopcmodel.Workload(5, 3, 2)
	require.Equal(t, [][]machine.NodeID{{1, 2, 3}, {2, 3}, {3, 1}, {1, 2}, {2, 3}}, c.Scopes)
	s := system(t, c)
	require.Equal(t, []machine.NodeID{0, 1, 2, 3, 4}, s.Nodes)
}

func TestConfigSaysWhatItIs(t *testing.T) {
	require.Equal(t, "1 participant, 1 transaction of [1], no crashes, unreliable network",
		twopcmodel.Config{Participants: 1, Scopes: [][]machine.NodeID{{1}}}.String())
	require.Equal(t, "3 participants, 2 transactions of [1 2], [3], read-only branches, forgetting, clients that abort, 2 crashes of [0], once network",
		twopcmodel.Config{
			Participants: 3, Scopes: [][]machine.NodeID{{2, 1}, {3}}, ReadOnly: true, Forget: true, Abort: true, Crashes: 2,
			Crashing: []machine.NodeID{0}, Network: explore.Once,
		}.String())
	require.Contains(t, twopcmodel.Config{Crashes: 1}.String(), "1 crash of any node")
}
