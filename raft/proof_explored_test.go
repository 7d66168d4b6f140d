//go:build proof

package raft_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/raft/rafttest"
	"github.com/tenet-go/tenet/rsm/replog"
)

// maxTerm bounds the terms of the rules in simulations, whose timers ignore
// Config.MaxTerm.
const maxTerm = 12

// changeUntil is the last index after which a change of the members may begin.
const changeUntil = 10

// The theorems run on a model of one node, and in simulations with crashes,
// snapshots and reads. Two thirds of those have the options of package
// replicated, and one third also changes the members.
func TestTheoremsHoldInRuns(t *testing.T) {
	var all prooftest.Coverage
	system, options := proved(t, raftmodel.Config{Name: "one node", Nodes: 1, MaxTerm: 2, Commands: 1, Reads: 1, Crashes: 1}, 2)
	all.Search(t, system, options)

	nodes := raftmodel.First(3)
	plain := raftmodel.Config{
		Name: "without options", Nodes: 3, Heartbeats: true, LeaderTimeouts: true, Commands: 4, Reads: 3,
		Snapshotting: nodes, Transferring: nodes, Crashes: 2, MaxTerm: 3,
	}
	shipped := plain
	shipped.Name, shipped.PreVote, shipped.CheckQuorum = "with the options of replicated", nodes, nodes
	runs := walk.Options{Runs: 10, Events: 250, Crashes: 2, Timing: rafttest.Timing, AskEvery: rafttest.AskEvery}
	for _, c := range []raftmodel.Config{plain, shipped} {
		system, options = proved(t, c, maxTerm)
		all.Simulate(t, system, options, runs)
	}

	// Node 4 joins on an empty disk, as a learner or in place of node 1, which may be the leader.
	changing := shipped
	changing.Name, changing.Nodes, changing.Spare, changing.ChangeUntil = "with changes of the members", 4, 1, changeUntil
	changing.Changes = [][]replog.Member{append(members(1, 2, 3), replog.Member{ID: 4, Kind: replog.Learner}), members(2, 3, 4)}
	system, options = proved(t, changing, maxTerm)
	runs.Events = 500
	all.Simulate(t, system, options, runs)

	// Only the verifier executes New. Each start of a node checks what follows from this.
	all.Check(t, "the cluster has no leases and no witnesses")
}

func proved(t *testing.T, c raftmodel.Config, terms int) (*explore.System, prooftest.Options) {
	t.Helper()
	system, err := raftmodel.System(c)
	require.NoError(t, err)
	lists := append([][]replog.Member{members(raftmodel.First(c.Nodes - c.Spare)...)}, c.Changes...)
	return system, raft.ProofOptions(c.Nodes, lists, map[string]string{
		"Term":  fmt.Sprint("0..", terms),
		"Index": fmt.Sprint("0..", terms+c.Commands+2*int(c.ChangeUntil)),
		"Round": fmt.Sprint("0..", 2*c.Reads),
		"Read":  fmt.Sprint("1..", c.Reads*c.Nodes),
	})
}

func members(voters ...machine.NodeID) (all []replog.Member) {
	for _, id := range voters {
		all = append(all, replog.Member{ID: id})
	}
	return all
}
