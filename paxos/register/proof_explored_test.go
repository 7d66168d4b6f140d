//go:build proof

package register_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/paxostest"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// The theorems run on one small model, and in simulations of the core. Package
// paxos/group does not run.
func TestTheoremsHoldInRuns(t *testing.T) {
	var all prooftest.Coverage
	system, options := proved(paxostest.Registers["MCRegisterForgets"])
	all.Search(t, system, options)

	// These have the Protocol that package group runs, and its default timers.
	deleted := paxosmodel.RegisterConfig{Nodes: 3, Phase1: 2, Phase2: 2, Changes: 3, Reads: 3, Deleters: 1, Late: []machine.NodeID{3}, Remembers: true}
	timing := must(register.New(quorum.System{}, 0)).Timeout
	for _, c := range []paxosmodel.RegisterConfig{deleted, paxosmodel.Moving()} {
		system, options := proved(c)
		all.Simulate(t, system, options, walk.Options{Runs: 8, Events: 250, Timing: timing, Time: time.Minute})
	}
	all.Check(t)
}

func TestRunsRefuteOtherQuorums(t *testing.T) {
	system, options := proved(paxosmodel.RegisterConfig{Nodes: 2, Phase1: 2, Phase2: 1, Reads: 1, Rounds: 1})
	options.Constants["Phase2"] = "{<<2, 3>>}"
	system.Monitor = must(prooftest.NewMonitor(options))
	result, err := exhaustive.CheckMonitor(t.Context(), system, exhaustive.Options{})
	require.NoError(t, err)
	require.ErrorContains(t, result.Violation, "it is false that the set is a quorum of phase 2")
}

func proved(c paxosmodel.RegisterConfig) (*explore.System, prooftest.Options) {
	system := must(paxosmodel.Register(c))
	systems := []quorum.System{must(quorum.Flexible(c.Phase1, c.Phase2, system.Nodes[:c.Nodes-c.Spares]...))}
	for _, id := range slices.Sorted(maps.Keys(c.Moves)) {
		systems = append(systems, c.Moves[id]...)
	}
	p := must(register.New(systems[0], 0))
	if c.Remembers {
		p = p.Remembering()
	}
	return system, register.ProofOptions(p, c.Nodes, systems, c.Late)
}
