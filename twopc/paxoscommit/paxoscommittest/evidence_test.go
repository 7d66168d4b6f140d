//go:build extended

package paxoscommittest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, Evidence())
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

// TestStampsChangeNothingElse runs models of recovery and forgetting, which
// MCMisconfigured lacks, with stamps. Their state graphs stay the same.
func TestStampsChangeNothingElse(t *testing.T) {
	for _, m := range Models {
		if m.Name != "MCOrphan" && m.Name != "MCBranches" {
			continue
		}
		search := func(c Config) *exhaustive.Result {
			s, err := System(c)
			require.NoError(t, err)
			found, err := exhaustive.Check(t.Context(), s, exhaustive.Options{})
			require.NoError(t, err)
			require.Nil(t, found.Violation, m.Name)
			return found
		}
		stamped := m.Config
		stamped.Misconfigured = map[machine.NodeID][]machine.NodeID{}
		want, got := search(m.Config), search(stamped)
		require.Equal(t, want.Distinct, got.Distinct, m.Name)
		require.Equal(t, want.Actions, got.Actions, m.Name)
	}
}

func TestWrongConfigurations(t *testing.T) {
	for want, c := range map[string]Config{
		"there are no nodes":         {Scopes: scopes{{1}}},
		"there are no clients":       {Nodes: 1},
		"Scopes: unknown node 3":     {Nodes: 2, Scopes: scopes{{1}, {2, 3}}},
		"Bounds: unknown node 7":     {Nodes: 1, Scopes: scopes{{1}}, Bounds: &Bounds{Takers: ids{7}}},
		"are not all among the node": {Nodes: 1, Scopes: scopes{{1}}, Acceptors: ids{2}},
	} {
		_, err := System(c)
		require.ErrorContains(t, err, want)
	}
}

func TestCodeFollowsRules(t *testing.T) {
	sample.Deep(t) // tenet verify checks the rules too
	evidencetest.Rules(t, Evidence())
}
