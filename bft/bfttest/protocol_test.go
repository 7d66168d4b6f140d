package bfttest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/bfttest"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestThreeGeneralsDisagreeAndFourAgree(t *testing.T) {
	for nodes, disagree := range map[string]bool{"3": true, "4": false} {
		s, err := bfttest.Evidence().System("--nodes=" + nodes)
		require.NoError(t, err)
		r, err := exhaustive.Check(t.Context(), s, exhaustive.Options{})
		require.NoError(t, err)
		require.Equal(t, disagree, r.Violation != nil && r.Violation.Property == "correct nodes commit the same blocks")
		require.Equal(t, !disagree, r.Complete)
	}
}

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, bfttest.Evidence())
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	sample.Deep(t) // tenet verify finds them too
	evidencetest.Planted(t, bfttest.Evidence(), "testdata/planted")
}

func TestRulesRejectInjectedBugs(t *testing.T) {
	evidencetest.RulesReject(t, bfttest.Evidence(), map[string]string{"signatures-are-not-verified": "is not enabled"})
}
