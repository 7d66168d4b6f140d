package paxostest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/rapidtest"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/paxostest"
	"github.com/tenet-go/tenet/quorum"
)

func system(t *testing.T, c paxosmodel.Config) *explore.System {
	t.Helper()
	s, err := paxosmodel.System(c)
	require.NoError(t, err)
	return s
}

// TestOtherSystems visits all worlds of systems that the specification's models do
// not have.
func TestOtherSystems(t *testing.T) {
	for name, c := range map[string]paxosmodel.Config{
		"more clients":            {Acceptors: 1, Proposers: 2, Clients: 4, Rounds: 1, Crashes: 1},
		"a disk and a crash":      {Acceptors: 1, Proposers: 2, Clients: 2, Rounds: 1, Crashes: 1, Losing: []machine.NodeID{1}},
		"a proposer in its third": {Acceptors: 1, Proposers: 1, Clients: 1, Rounds: 3, Crashes: 2},
	} {
		t.Run(name, func(t *testing.T) {
			result, err := exhaustive.Check(t.Context(), system(t, c), exhaustive.Options{})
			require.NoError(t, err)
			require.Nil(t, result.Violation)
			require.True(t, result.Complete)
			require.Empty(t, result.Unreached)
		})
	}
}

// TestOtherNetworks: TestRungs has the unreliable one.
func TestOtherNetworks(t *testing.T) {
	for _, network := range []explore.Network{explore.Once, explore.Ordered} {
		c := paxostest.Workload(3, 2, 3)
		c.Network, c.Crashes = network, 3
		t.Run(network.String(), func(t *testing.T) { rapidtest.Check(t, system(t, c), rapidtest.Options{Steps: 96}) })
	}
}

// TestScenarioP13_BackOffEndsDuels: a ballot takes longer than the retry interval of
// this cluster, so that proposers overtake each other and themselves. If all timers
// ran for that interval, no client would ever be told. They run longer with each
// failure, and then all clients are told.
func TestScenarioP13_BackOffEndsDuels(t *testing.T) {
	const tooShort = 2 * time.Millisecond
	p, err := paxos.New(paxos.Config{Acceptors: bounds.Must(quorum.Majority(1, 2, 3)), Proposers: []machine.NodeID{4, 5}, RetryInterval: tooShort})
	require.NoError(t, err)
	constant := func(machine.Timer) (least, most time.Duration) { return tooShort, tooShort }
	simulate := func(runs int, timing func(machine.Timer) (least, most time.Duration)) *walk.Totals {
		totals, err := walk.Many(t.Context(), func() *explore.System { return system(t, paxosmodel.Config{Acceptors: 3, Proposers: 2, Clients: 2}) }, walk.Options{
			Seed: 1, Runs: runs, Events: 40, Faults: []walk.Fault{}, Timing: timing, Bound: time.Second,
			Latency: walk.Uniform(time.Millisecond, time.Millisecond), Disk: walk.Uniform(time.Millisecond, time.Millisecond),
		})
		require.NoError(t, err)
		return totals
	}
	duel := simulate(1, constant)
	require.NotNil(t, duel.Violation)
	require.Equal(t, paxosmodel.ClientsAreTold, duel.Violation.Property)

	ended := simulate(20, p.Timeout)
	require.Nil(t, ended.Violation, "%v", ended.Violation)
	require.Equal(t, 20, ended.Runs)
}

func TestConfigurationErrors(t *testing.T) {
	for want, c := range map[string]paxosmodel.Config{
		"paxostest: x: quorum: there are no nodes":                   {Name: "x"},
		"paxostest: paxos: paxos: configuration: there are no propo": {Acceptors: 1},
		"there are 0 clients, expected 1 or more":                    {Acceptors: 1, Proposers: 1},
		"Losing: unknown node 2, expected one of [1]":                {Acceptors: 1, Proposers: 1, Clients: 1, Losing: []machine.NodeID{2}},
		"Crashing: unknown node 7":                                   {Acceptors: 1, Proposers: 1, Clients: 1, Crashing: []machine.NodeID{1, 2, 7}},
	} {
		_, err := paxosmodel.System(c)
		require.ErrorContains(t, err, want)
	}
}

func TestConfigSaysWhatItIs(t *testing.T) {
	require.Equal(t, "1 acceptor, 1 proposer, 1 client, 1 round, no crashes, unreliable network", paxosmodel.Config{Acceptors: 1, Proposers: 1, Clients: 1, Rounds: 1}.String())
	require.Equal(t, "3 acceptors, quorums of 3 and 1, 2 proposers, 2 clients, disk loss at [2], 2 crashes of [1 4], once network", paxosmodel.Config{
		Acceptors: 3, Phase1: 3, Phase2: 1, Proposers: 2, Clients: 2, Losing: []machine.NodeID{2}, Crashes: 2, Crashing: []machine.NodeID{1, 4}, Network: explore.Once,
	}.String())
}
