//go:build extended

package rafttest

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
)

// TestCodeFollowsRules makes one short run for each module of rules.
func TestCodeFollowsRules(t *testing.T) {
	if sample.Full() {
		t.Skip("TestRungs/rules makes all runs")
	}
	p := Evidence()
	for i := range p.Rules {
		p.Rules[i].Runs = []evidence.Simulation{quick(1, p.Rules[i].Runs[0].Flags...)}
	}
	evidencetest.Rules(t, p)
}

// TestRulesCoverModels keeps a model from leaving the rules unnoticed.
func TestRulesCoverModels(t *testing.T) {
	var outside []string
	for _, m := range Evidence().Models {
		system, err := m.System()
		require.NoError(t, err)
		if !slices.ContainsFunc(provedRules(), func(r evidence.Rules) bool { return r.Bind(system) != nil }) {
			outside = append(outside, m.Name)
		}
	}
	require.ElementsMatch(t, []string{
		"MCLease", "MCLeaseRead", "MCLeaseRenewal", "MCRepair", "MCRepairElection",
		"MCOlderTerm", "MCJoint", "MCLearner", // no run leads to their initial disks
	}, outside)
}

func TestRulesRejectInjectedBugs(t *testing.T) {
	evidencetest.RulesReject(t, Evidence(), map[string]string{
		"a-refused-vote-counts-as-granted":                 "BecomeLeader(",
		"votes-are-sent-before-they-are-durable":           "t = diskTerm[n] is false",
		"candidates-ask-before-their-vote-is-durable":      "t = diskTerm[n] is false",
		"entries-are-acknowledged-before-they-are-durable": "Acknowledge(",
		"an-entry-is-changed-on-its-way":                   `<<i, t, v>> \in commands is false`,
		"a-candidate-with-a-short-log-gets-votes":          "Vote(",
		"reads-miss-committed-writes":                      "ConfirmRead(",
	})
}
