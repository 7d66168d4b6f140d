//go:build extended

package multipaxostest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos/multipaxostest"
)

func TestReductionsCoverAllWorlds(t *testing.T) {
	for i, flags := range [][]string{
		{"--commands=0"}, {"--nodes=2", "--campaigning=1,2", "--leader-timeouts"}, {"--model=MCRivals"}, {"--model=MCSnapshot"}, {"--model=MCReplace"}, {"--model=MCLease"},
	} {
		if i == 0 || sample.Full() {
			s, err := multipaxostest.Evidence().System(flags...)
			require.NoError(t, err)
			require.True(t, evidencetest.Reduces(t, s, 50_000), flags)
		}
	}
}

func TestReducedVerdicts(t *testing.T) { evidencetest.ReducedVerdicts(t, multipaxostest.Evidence()) }

// Ballots are ordered by the IDs of their proposers.
func TestProposersAreNotSymmetric(t *testing.T) {
	s, err := multipaxostest.Evidence().System("--campaigning=1,2", "--commands=0")
	require.NoError(t, err)
	require.Empty(t, s.Reducible.Symmetric)
	s.Reducible = &explore.Reducible{Symmetric: [][]machine.NodeID{{1, 2}}}
	_, err = exhaustive.Check(t.Context(), s, exhaustive.Options{Reduce: exhaustive.NodeSymmetry})
	require.ErrorContains(t, err, "not symmetric")
}
