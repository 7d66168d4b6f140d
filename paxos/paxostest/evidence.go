package paxostest

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/group/processes"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of Paxos.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "paxos",
		Title:    "Paxos: one decision with flexible quorums, and a register",
		Packages: []string{"paxos", "paxos/register", "quorum"},
		Codec:    register.Codec{},
		Drawn:    bounds.Bind(paxosmodel.System, Workload(3, 2, 3)),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "paxos", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{
				"MCOnePromise", "MCOvertaking", "MCTwoProposers", "MCLostDisk", "MCRegisterDeletion", "MCRegisterOneVote",
				"MCRegisterTwoMoves", "MCRegisterGrows", "MCRegisterBehind", "MCRegisterLateJoin",
			},
		},
		Explored:  declare.Systems(exploredFlags),
		OnRequest: []string{"MCOnePromise", "MCOvertaking", "MCLostDisk", "MCRegisterOneVote", "MCRegisterTwoMoves"},
		Schedules: evidence.Amount{Default: 300, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: Timing, AskEvery: AskEvery, Operations: paxosmodel.Operations,
			Runs: []evidence.Simulation{
				{Runs: evidence.Amount{Default: 300, Deep: 100_000}, Events: evidence.Amount{Default: 200, Deep: 200}}, moving("--register"), moving("--register", "--deleters=1"),
			},
			Quick: []evidence.Simulation{
				{Runs: evidence.Amount{Default: 300}, Events: evidence.Amount{Default: 200}},
				moving("--register"), moving("--register", "--deleters=1"),
				// If many messages are lost, only the protocol's own timers help.
				{
					Flags: []string{"--acceptors=3"}, Runs: evidence.Amount{Default: 300}, Events: evidence.Amount{Default: 200},
					Faults: []walk.Fault{walk.Loss, walk.PartitionOneWay, walk.PartitionOne, walk.SlowDisk},
				},
			},
		},
		Rules:     provedRules(),
		Processes: processes.Evidence,
		Planted:   planted(),
	}
	for _, m := range Models {
		model := declare.Model(m.Name, paxosmodel.System, m.Config, !m.Deep, m.Deep)
		model.CodeOnly = m.CodeOnly
		p.Models = append(p.Models, model)
	}
	for _, name := range slices.Sorted(maps.Keys(Registers)) {
		deep := slices.Contains(deepRegisters, name)
		p.Models = append(p.Models, declare.Model(name, paxosmodel.Register, Registers[name], !deep, deep))
	}
	return p
}

// moving returns simulations of a register that moves.
func moving(flags ...string) evidence.Simulation {
	return evidence.Simulation{Flags: flags, Runs: evidence.Amount{Default: 30, Deep: 20_000}, Events: evidence.Amount{Default: 600, Deep: 800}}
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(f *declare.Flags) bounds.Build {
	c := &paxosmodel.Config{}
	f.Size(&c.Acceptors, "acceptors", 2, 1, "number of acceptors, with IDs from 1")
	f.Range(&c.Proposers, "proposers", 2, 1, evidence.MostNodes, "number of proposers, each with one client; their IDs follow the acceptors'")
	f.Cluster = func() []machine.NodeID { return bounds.Nodes(1, c.Acceptors+c.Proposers) }
	f.Quorums(&c.Phase1, &c.Phase2, &c.Acceptors)
	f.Uint64Var(&c.Rounds, "rounds", 1, "highest round of a ballot")
	f.Crashes(&c.Crashes, &c.Crashing)
	evidence.NodesVar(f.FlagSet, &c.Losing, "losing", nil, "acceptors that may lose their disk once")
	f.Network(&c.Network)
	f.Check(func(wrong *bounds.Problems) {
		wrong.Require(c.Rounds > 0, "--rounds 0: expected 1 or more")
		wrong.Within(bounds.Nodes(1, c.Acceptors), "--losing", c.Losing...)
	})
	return func() (*explore.System, error) {
		c.Clients = c.Proposers
		return paxosmodel.System(*c)
	}
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	acceptors := f.Int("acceptors", 5, 1, evidence.MostNodes, "number of acceptors")
	proposers := f.Int("proposers", 3, 1, evidence.MostNodes, "number of proposers")
	clients := f.Int("clients", 6, 1, 1_000, "number of clients, each with its own value")
	register := f.Bool("register", false, "simulate a register that moves among five nodes, instead of a single decision")
	deleters := f.Int("deleters", 0, 0, paxosmodel.Moving().Nodes, "with --register, number of clients that delete the register")
	return func() (*explore.System, error) {
		if c := paxosmodel.Moving(); *register {
			f.Warn("has no effect with --register", "acceptors", "proposers", "clients")
			c.Deleters = *deleters
			return paxosmodel.Register(c)
		}
		if *deleters != 0 {
			return nil, fmt.Errorf("--deleters %d: add --register", *deleters)
		}
		return paxosmodel.System(Workload(*acceptors, *proposers, *clients))
	}
}

// Workload returns a configuration for simulations. Some acceptors lose their disk,
// but not so many that the others are no quorum.
func Workload(acceptors, proposers, clients int) paxosmodel.Config {
	return paxosmodel.Config{
		Acceptors: acceptors, Proposers: proposers, Clients: clients,
		Losing: bounds.Nodes(1, (acceptors-1)/2), Crashes: 1, // in simulations, walk.Options limits the crashes
	}
}

// Timing returns the shortest and the longest time for which a timer runs in
// simulations: the defaults of the protocol.
func Timing(timer machine.Timer) (least, most time.Duration) { return timed.Timeout(timer) }

var timed = bounds.Must(paxos.New(paxos.Config{Acceptors: bounds.Must(quorum.Majority(1)), Proposers: []machine.NodeID{2}}))

// AskEvery is the mean time between requests in simulations of a Workload.
const AskEvery = 5 * time.Millisecond
