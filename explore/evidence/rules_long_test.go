//go:build extended

package evidence_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

func TestRulesMustFire(t *testing.T) {
	p := ruled()
	r := only(t, p, "rules")
	require.Equal(t, evidence.Violated, r.Outcome)
	require.Contains(t, r.Result, "15,842 steps in 1 models")
	require.Contains(t, r.Result, "never fired: AnswerPeer") // a single participant has no peer

	p.Rules[0].Runs = twopctest.Evidence().Rules[0].Runs[:1]
	p.Rules[0].Runs[0].Runs.Default, p.Rules[0].Deep = 4, []string{"MCOneParticipant"}
	r = only(t, p, "rules")
	require.Equal(t, evidence.Holds, r.Outcome, r.Result)
	require.Regexp(t, `0 steps in 0 models, [\d,]+ in 4 simulated runs of 7 nodes; all 22 rules fired`, r.Result)
	require.Contains(t, r.Details, "checked only within bounds: locks")
	require.Contains(t, r.Details, "only with --deep: MCOneParticipant")
	require.Positive(t, r.Figures["simulated"].(evidence.Firings).Fired["AnswerPeer"])

	p.Rules[0].Bind = func(*explore.System) *rules.Binding { return nil }
	require.Equal(t, evidence.Undecided, only(t, p, "rules").Outcome, "the rules do not cover their own simulation")

	p.Rules[0].Runs, p.Rules[0].Deep = nil, nil
	r = only(t, p, "rules")
	require.Contains(t, r.Details, "does not cover: MCOneParticipant")
	require.Equal(t, evidence.Undecided, r.Outcome, "no step was checked")
}
