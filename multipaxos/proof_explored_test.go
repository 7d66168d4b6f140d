//go:build proof

package multipaxos_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/multipaxos/multipaxostest"
)

// maxRound bounds the ballots of the rules in simulations, whose timers ignore
// Config.MaxRound.
const maxRound = 10

// The theorems run on a model of one node, and in simulations with crashes,
// snapshots and transfers, half of them with flexible quorums.
func TestTheoremsHoldInRuns(t *testing.T) {
	var all prooftest.Coverage
	single := multipaxosmodel.Config{Name: "one node", Nodes: 1, Phase1: 1, Phase2: 1, MaxRound: 2, Commands: 1, Crashes: 1}
	system, options := proved(t, single, 2)
	all.Search(t, system, options)

	nodes := []machine.NodeID{1, 2, 3}
	majorities := multipaxosmodel.Config{
		Name: "majorities", Nodes: 3, Phase1: 2, Phase2: 2, MaxRound: 3, Heartbeats: true, LeaderTimeouts: true,
		Commands: 5, Reads: 1, MaxReadRounds: 2, MaxEntries: 1, Snapshotting: nodes, Transferring: nodes, Crashes: 2,
	}
	flexible := majorities
	flexible.Name = "flexible quorums"
	flexible.Phase1 = 3
	flexible.Phase2 = 1
	runs := walk.Options{Runs: 6, Events: 250, Crashes: 2, Timing: multipaxostest.Timing, AskEvery: 50 * time.Millisecond}
	for _, c := range []multipaxosmodel.Config{majorities, flexible} {
		system, options = proved(t, c, maxRound)
		all.Simulate(t, system, options, runs)
	}

	// Only the verifier executes New. Each start of a node checks what follows from these.
	all.Check(t,
		"the cluster has no leases, and no node joins or is repaired",
		"`Config.Nodes` lists at most 64 nodes in order, as the constructors of package `quorum` do")
}

func proved(t *testing.T, c multipaxosmodel.Config, rounds int) (*explore.System, prooftest.Options) {
	t.Helper()
	system, err := multipaxosmodel.System(c)
	require.NoError(t, err)
	// Gaps and no-ops only fill slots that a command has had.
	bounds := multipaxos.Bounds{Nodes: c.Nodes, Phase1: c.Phase1, Phase2: c.Phase2, Rounds: rounds, Slots: c.Commands + 1}
	return system, multipaxos.ProofOptions(bounds)
}
