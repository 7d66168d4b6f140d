//go:build extended

package multipaxostest

import (
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/internal/sample"
)

// The counts of rules do not show membership changes, so this test counts them.
func TestCodeFollowsRules(t *testing.T) {
	sample.Deep(t) // tenet verify checks the rules too
	var changes atomic.Int64
	p := Evidence()
	p.Rules[0].Bind = func(s *explore.System) *rules.Binding {
		b := bind(s)
		if b == nil || len(s.Nodes) < 5 {
			return b
		}
		apply := b.Apply
		b.Apply = func(step *explore.Step) []rules.Application {
			if step.Before.Up() && step.After.Up() && multipaxosmodel.NodeOf(step.Before).Stop() > 0 && multipaxosmodel.NodeOf(step.After).Roster().Index == multipaxosmodel.NodeOf(step.Before).Stop() {
				changes.Add(1)
			}
			return apply(step)
		}
		return b
	}
	evidencetest.Rules(t, p)
	t.Logf("simulated leaders decided %d membership changes", changes.Load())
	require.Positive(t, changes.Load())
}

func TestRulesRejectInjectedBugs(t *testing.T) {
	evidencetest.RulesReject(t, Evidence(), map[string]string{
		"chosen-entries-are-left-out":            "s = known[n] + 1 is false",
		"an-entry-is-changed-on-its-way":         "Vote(2, 101, 1, ",
		"votes-are-told-before-they-are-durable": "Learn(1, 1, ",
		"followers-miss-rosters":                 "Vote(2, 101, 1, ",
	})
}
