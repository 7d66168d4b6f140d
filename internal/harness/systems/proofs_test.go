//go:build extended

package systems

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/assumed"
	"github.com/tenet-go/tenet/internal/harness/sim/named"
)

// unevaluated returns the checks of a proof that no run has evaluated.
func unevaluated(tally assumed.Tally, proof string) []assumed.Check {
	return slices.DeleteFunc(assumed.ChecksOf(proof), func(c assumed.Check) bool {
		return tally[proof] != nil && tally[proof].Checked[c] > 0
	})
}

func TestRunsAtDefaultSettingsEvaluateEachAssumption(t *testing.T) {
	if testing.Short() {
		t.Skip("the simulator has no parallel goroutines for the race detector: run it without -short")
	}
	workloads := []struct {
		system, scenario string
		// log is the replicated log, if it is not the default one.
		log string
		// mayBreak are the checks that may be false, besides those of twopc.
		mayBreak []assumed.Check
	}{
		{"replicated", "operators", "", nil},
		{"persistent", "turmoil", "", nil},
		{"lock", "restore", "", []assumed.Check{assumed.NoRestore}},
		// This scenario also restarts a node with a wrong setting, which may be Leases.
		{"replicated", "wrong-disk", "", []assumed.Check{assumed.NoLostDisk, assumed.NoRepair, assumed.OneLog, assumed.NoLeases}},
		{"replicated", "turmoil", "multipaxos", []assumed.Check{assumed.NoChange, assumed.NoJoin}},
		{"replicated", "wrong-disk", "multipaxos", []assumed.Check{
			assumed.NoLostDisk, assumed.NoRepair, assumed.NoJoin, assumed.NoChange, assumed.OneLog, assumed.NoLeases,
		}},
		{"register", "turmoil", "", nil},
		{"counters", "turmoil", "", nil},
		{"coordinator", "restore", "", []assumed.Check{assumed.NoRestore, assumed.NoResolve, assumed.NoLostBranch}},
		{"coordinator", "turmoil", "", []assumed.Check{assumed.NoResolve, assumed.NoLostBranch}},
		{"shard", "turmoil", "", nil},
	}
	total := assumed.Tally{}
	isComplete := func() bool {
		proofs := slices.Collect(maps.Keys(assumed.Table))
		return !slices.ContainsFunc(proofs, func(proof string) bool { return len(unevaluated(total, proof)) > 0 })
	}
	// Not each seed reaches the rare checks.
	for seed := uint64(1); seed <= 10 && !isComplete(); seed++ {
		for _, w := range workloads {
			system, err := sim.Find(All(), w.system)
			require.NoError(t, err)
			settings := map[string]string{"scenario": w.scenario, "tuning": "default", "nodes": "3"}
			if w.log != "" {
				settings["log"] = w.log
				settings["tuning"] = "drawn" // "default" would override the log
				settings["leases"] = "off"
			}
			_, plan := (&sim.Search{Systems: []*sim.System{system}, Settings: settings}).Draw(seed)
			r := system.Run(plan, nil)
			require.Nil(t, r.Violation, "%v, seed %d", w, seed)
			total.Add(r.Proofs)
			for proof, count := range r.Proofs {
				if proof != assumed.TwoPC { // each of its services is outside that proof
					assert.Subset(t, w.mayBreak, slices.Collect(maps.Keys(count.Broken)), "%v, seed %d", w, seed)
				}
			}
		}
	}
	for proof := range assumed.Table {
		assert.Empty(t, unevaluated(total, proof), proof)
	}
}

func TestNamedNodesStayInsideTheProofsWhileTheirMembersChange(t *testing.T) {
	for _, service := range []string{"replicated", "lock"} {
		plan := sim.Plan{System: named.System.Name, Seed: 1, Settings: map[string]string{"service": service}}
		kinds := []string{"wipe", "scale-up", "scale-down", "replace"}
		for _, kind := range kinds {
			plan.Duration += 40 * time.Second // a lost node is replaced after 20 s
			plan.Faults = append(plan.Faults, sim.Fault{Kind: kind, At: plan.Duration - 35*time.Second, For: time.Second, Node: 2})
		}
		r := named.System.Run(plan, nil)
		require.Nil(t, r.Violation, service)
		require.Subset(t, slices.Collect(maps.Keys(r.Faults)), kinds, service)
		require.Contains(t, r.Proofs, assumed.Raft, service)
		for proof, count := range r.Proofs {
			assert.Empty(t, count.Broken, "%s: %s", service, proof)
		}
	}
}
