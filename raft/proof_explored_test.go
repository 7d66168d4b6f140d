//go:build proof

package raft_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/raft/rafttest"
)

// maxTerm bounds the terms of the rules in simulations, whose timers ignore
// Config.MaxTerm.
const maxTerm = 12

func TestTheoremsHoldInRuns(t *testing.T) {
	var all prooftest.Coverage
	system, options := proved(t, rafttest.Config{Name: "one node", Nodes: 1, MaxTerm: 2, Commands: 1, Reads: 1, Crashes: 1}, 2)
	all.Search(t, system, options)

	nodes := rafttest.First(3)
	plain := rafttest.Config{
		Name: "without options", Nodes: 3, Heartbeats: true, LeaderTimeouts: true, Commands: 4, Reads: 3,
		Snapshotting: nodes, Transferring: nodes, Crashes: 2, MaxTerm: 3,
	}
	shipped := plain
	shipped.Name, shipped.PreVote, shipped.CheckQuorum = "with the options of replicated", nodes, nodes
	for _, c := range []rafttest.Config{plain, shipped} {
		system, options = proved(t, c, maxTerm)
		all.Simulate(t, system, options, walk.Options{Runs: 10, Events: 250, Crashes: 2, Timing: rafttest.Timing, AskEvery: rafttest.AskEvery})
	}
	// Only the verifier executes New. Each start of a node checks what follows from this.
	all.Check(t, "the cluster has no leases and no witnesses, and no node joins or is repaired")
}

func proved(t *testing.T, c rafttest.Config, terms int) (*explore.System, prooftest.Options) {
	t.Helper()
	system, err := rafttest.System(c)
	require.NoError(t, err)
	return system, raft.ProofOptions(c.Nodes, map[string]string{
		"Node": fmt.Sprint("0..", c.Nodes), "Quorum": "Majorities_(Node \\ {0})", // sets of Go integers begin at 0
		"Term": fmt.Sprint("0..", terms), "Index": fmt.Sprint("0..", terms+c.Commands), "Round": fmt.Sprint("0..", 2*c.Reads),
		"Command": fmt.Sprint("1..", (c.Commands+1)*terms), "Read": fmt.Sprint("1..", c.Reads*c.Nodes),
	})
}
