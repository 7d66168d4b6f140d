//go:build extended

package rafttest_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/raft/rafttest"
)

// TestEvidence: one small model goes through all rungs of the evidence.
func TestEvidence(t *testing.T) {
	sample.Deep(t)
	p := rafttest.Evidence()
	p.Specification.Liveness, p.Rules = nil, nil
	p.Models = slices.DeleteFunc(p.Models, func(m evidence.Model) bool { return m.Name != "MCInstall" })
	p.Schedules, p.Processes, p.Planted = evidence.Amount{Default: 20}, nil, nil
	p.Simulated.Runs = []evidence.Simulation{{Flags: []string{"--nodes=5"}, Runs: evidence.Amount{Default: 4}, Events: evidence.Amount{Default: 500}}}
	all := p.Climb(t.Context(), evidence.Options{Seed: 1}).Rungs
	all = slices.DeleteFunc(all, func(r evidence.Rung) bool { return r.Outcome == evidence.NotRun || r.Name == "proof" })
	for i, want := range []string{
		"529 states", "529 states, 4,256 transitions", "covers 529 of 529 states and 3,619 of 3,619 edges of the spec",
		"20 random schedules of MCInstall, up to 256 events, seed 1; checked properties and refinement", "4 runs of raft --nodes=5 from seed 1",
	} {
		require.Equal(t, evidence.Holds, all[i].Outcome, all[i].Result)
		require.Contains(t, all[i].Result, want)
	}
	require.Regexp(t, ` [0-9,]+ operations \([0-9,]+ with a result\), `, all[4].Result)
	require.Positive(t, all[4].Figures["operations"].(*evidence.Operations).Answered)
}
