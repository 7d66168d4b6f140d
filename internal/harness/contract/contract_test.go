//go:build extended

package contract_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func run(d *service.Description, scenario string, seed uint64) *sim.Result {
	s := &sim.System{Name: d.Name, Description: d, Settings: service.LogSettings}
	return s.Run(sim.Plan{System: d.Name, Seed: seed, Settings: map[string]string{"scenario": scenario}}, nil)
}

func TestEachPromiseFailsOnAnInjectedBug(t *testing.T) {
	scenarios := map[service.Promise]string{
		service.Consistent: "turmoil", service.OneCluster: "scale-up", service.Available: "lasting-faults",
		service.SelfHealing: "deaths", service.Honest: "lasting-faults", service.OnTime: "lasting-faults",
		service.Graceful: "shutdown", service.Overload: "overload", service.Bounded: "churn", service.Operable: "operators",
	}
	for _, promise := range service.Promises {
		t.Run(string(promise), func(t *testing.T) {
			faulty, right := tally(promise), tally("")
			if promise == service.Bounded { // restarts cost less than new members
				faulty.Membership, right.Membership = service.Fixed, service.Fixed
			}
			for seed := range uint64(20) {
				v := run(faulty, scenarios[promise], seed).Violation
				if v != nil && v.Promise == promise && run(right, scenarios[promise], seed).Violation == nil {
					t.Logf("seed %d: %v", seed, v)
					return
				}
			}
			t.Fatal("no seed fails with the bug and passes without it")
		})
	}
}

// A restart frees the memory, and churn has a node that never restarts.
func TestMemoryThatGrowsWithTheHistoryIsFound(t *testing.T) {
	right, faulty := tally(""), tally(leaksMemory)
	right.Membership, faulty.Membership = service.Fixed, service.Fixed
	require.Nil(t, run(right, "churn", 1).Violation)
	require.ErrorContains(t, run(faulty, "churn", 1).Violation, "tallyNode.calls has")
}

// The scenario turmoil itself changes no members.
func TestTheEndAddsANode(t *testing.T) {
	require.Nil(t, run(tally(""), "turmoil", 1).Violation)
	require.ErrorContains(t, run(tally(joinsEmpty), "turmoil", 1).Violation, "node4 counts 1 after")
}

func TestOnlyALongFaultOutlastsATimer(t *testing.T) {
	require.Nil(t, run(tally(givesUp), "lasting-faults", 1).Violation)
	for seed := range uint64(10) {
		if v := run(tally(givesUp), contract.LongFaults, seed).Violation; v != nil {
			require.ErrorContains(t, v, "it has given up")
			return
		}
	}
	t.Fatal("no seed fails")
}

func TestARefusalWithoutOverloadIsFound(t *testing.T) {
	require.Nil(t, run(tally(""), "overload", 1).Violation)
	require.ErrorContains(t, run(tally(refusesBursts), "overload", 1).Violation, "nothing is refused without overload")
}

func TestAScenarioRefusesWhatItWouldIgnore(t *testing.T) {
	s := &sim.System{Name: "tally", Description: tally("")}
	for want, fixed := range map[string]map[string]string{
		"density applies only to planned faults": {"scenario": "turmoil", "density": "dense"},
		"set nodes=3":                            {"scenario": "turmoil", "nodes": "1"},
		"set nodes=5":                            {"scenario": "deaths", "nodes": "3"},
		"would override":                         {"scenario": "turmoil", "tuning": "default", "election-timeout": "300ms"},
		"choose a scenario":                      {"tuning": "default"},
		"add scenario=churn":                     {"age": "1h"},
	} {
		require.ErrorContains(t, (&sim.Search{Systems: []*sim.System{s}, Settings: fixed}).Check(), want)
	}
	plan := sim.Plan{System: s.Name, Settings: map[string]string{"scenario": "turmoil"}, Faults: []sim.Fault{{Kind: "kill"}}}
	require.ErrorContains(t, s.Check(plan), "draws its own faults")
	plan.Settings = map[string]string{"scenario": "turmoil", "nodes": "1", "election-timeout": "300ms", "sync": "10ms", "density": "dense"}
	require.Equal(t, []string{"nodes=1", "election-timeout=300ms", "density=dense"}, s.Ignored(plan))
}

func TestNoSeedDrawsAScenarioThatDoesNotApply(t *testing.T) {
	s := &sim.System{Name: "tally", Description: tally(""), Settings: service.LogSettings}
	drawn := map[string]bool{}
	for seed := range uint64(200) {
		drawn[s.Draw(seed).Scenario()] = true
	}
	require.Contains(t, drawn, "turmoil")
	require.NotContains(t, drawn, "dead-holder")
}

func TestTheTableShowsOnlyWhatWasChecked(t *testing.T) {
	d := tally("")
	var table contract.Table
	table.Add(d, contract.NewRow(d, map[service.Promise]int{service.Consistent: 1, service.Available: 1}))
	require.Regexp(t, `tally +ok +- +ok +-`, table.String())
}
