//go:build proof

package twopc_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// The theorems run on all transitions of two small models, and in simulations
// with 2 coordinators and 3 participants.
func TestTheoremsHoldInRuns(t *testing.T) {
	var all prooftest.Coverage
	for _, c := range []twopcmodel.Config{
		{Name: "a crash", Participants: 1, Scopes: [][]machine.NodeID{{1}}, ReadOnly: true, Forget: true, Repeat: true, Crashes: 1},
		{Name: "peers", Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}},
	} {
		system, options := proved(t, c)
		all.Search(t, system, options)
	}
	workload := twopcmodel.Workload(6, 3, 2)
	workload.Abort, workload.Repeat = true, true
	system, options := proved(t, workload)
	all.Simulate(t, system, options, walk.Options{Runs: 5, Events: 250, Timing: twopcmodel.Timing, AskEvery: twopcmodel.AskEvery})
	all.Check(t)
}

func proved(t *testing.T, c twopcmodel.Config) (*explore.System, prooftest.Options) {
	t.Helper()
	system, err := twopcmodel.System(c)
	require.NoError(t, err)
	p := system.Protocol.(*twopc.Protocol)
	set := func(nodes twopc.NodeSet) string {
		return strings.NewReplacer("[", "{", " ", ", ", "]", "}").Replace(nodes.String())
	}
	return system, twopc.ProofOptions(p, map[string]string{
		"Coordinator": set(p.Coordinators()), "Participant": set(p.Participants()),
		"Tx": fmt.Sprint("1..", 10*len(c.Scopes)), // a client's transaction has another ID in each run
	})
}
