//go:build proof

package paxos_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/paxostest"
	"github.com/tenet-go/tenet/quorum"
)

// maxRound bounds the ballots of the rules in simulations.
const maxRound = 40

// The theorems run on all transitions of two small models, and in simulations
// with default settings, crashes and lost disks.
func TestTheoremsHoldInRuns(t *testing.T) {
	var all prooftest.Coverage
	for _, m := range paxostest.Models {
		if slices.Contains([]string{"MCOneBallot", "MCRestart"}, m.Name) {
			system, options := proved(t, m.Config)
			all.Search(t, system, options)
		}
	}
	system, options := proved(t, paxostest.Workload(3, 2, 3))
	all.Simulate(t, system, options, walk.Options{Runs: 30, Events: 200, Timing: paxostest.Timing, AskEvery: paxostest.AskEvery})
	// Only the verifier executes the theorem about New.
	all.Check(t, "`Config.Acceptors` lists at most 64 nodes in order, as the constructors of package `quorum` do")
}

func TestRunsRefuteOtherQuorums(t *testing.T) {
	system, options := proved(t, paxosmodel.Config{Acceptors: 3, Proposers: 1, Clients: 1, Rounds: 1})
	options.Constants["Phase1Quorums"] = "{Acceptors}"
	monitor, err := prooftest.NewMonitor(options)
	require.NoError(t, err)
	system.Monitor = monitor
	result, err := exhaustive.CheckMonitor(t.Context(), system, exhaustive.Options{})
	require.NoError(t, err)
	require.ErrorContains(t, result.Violation, "it is false that the set is a quorum of phase 1")
}

func proved(t *testing.T, c paxosmodel.Config) (*explore.System, prooftest.Options) {
	t.Helper()
	system, err := paxosmodel.System(c)
	require.NoError(t, err)
	nodes := system.Nodes
	acceptors, err := quorum.Majority(nodes[:c.Acceptors]...)
	require.NoError(t, err)
	p, err := paxos.New(paxos.Config{Acceptors: acceptors, Proposers: nodes[c.Acceptors:]})
	require.NoError(t, err)
	return system, paxos.ProofOptions(p, map[string]string{
		"Acceptors": fmt.Sprint("1..", c.Acceptors), "Values": fmt.Sprint("1..", c.Clients+1),
		"Phase1Quorums": "Majorities_(Acceptors)", "Phase2Quorums": "Majorities_(Acceptors)",
		"Span": fmt.Sprint(len(nodes) + 1), "Last": fmt.Sprint(int(cmp.Or(c.Rounds, maxRound)+2) * (len(nodes) + 1)),
	})
}
