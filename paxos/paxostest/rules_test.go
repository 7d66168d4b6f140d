package paxostest

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/exhaustive"
)

func TestCodeFollowsRules(t *testing.T) { evidencetest.Rules(t, Evidence()) }

func TestRulesRejectInjectedBugs(t *testing.T) {
	for name, want := range map[string]string{
		"a-proposer-ignores-the-votes-that-it-is-told": "Phase2a(2, 2) is not enabled",
		"a-client-is-told-what-nobody-has-proposed":    "decided",
		"votes-are-told-before-they-are-durable":       "decided",
		"promises-are-told-before-they-are-durable":    "Phase2a(1, 1) is not enabled",
	} {
		t.Run(name, func(t *testing.T) {
			bugs := planted()
			s, err := bugs[slices.IndexFunc(bugs, func(b evidence.Planted) bool { return b.Name == name })].System(true)
			require.NoError(t, err)
			s.Monitor, err = provedRules()[0].Monitor(s)
			require.NoError(t, err)
			r, err := exhaustive.CheckMonitor(t.Context(), s, exhaustive.Options{})
			require.NoError(t, err)
			require.NotNil(t, r.Violation)
			require.ErrorContains(t, r.Violation, want)
		})
	}
}
