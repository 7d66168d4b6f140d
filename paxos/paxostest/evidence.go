package paxostest

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/group/processes"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/spec"
)

// Evidence returns everything that tools need to know about Paxos.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "paxos",
		Title:    "Paxos: one decision with flexible quorums, and a register",
		Packages: []string{"paxos", "paxos/register", "quorum"},
		Codec:    register.Codec{},
		Drawn:    func() (*explore.System, error) { return System(Workload(3, 2, 3)) },
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "paxos", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{
				"MCOnePromise", "MCOvertaking", "MCTwoProposers", "MCLostDisk", "MCRegisterDeletion", "MCRegisterOneVote",
				"MCRegisterTwoMoves", "MCRegisterGrows", "MCRegisterBehind", "MCRegisterLateJoin",
			},
		},
		Explored:  exploredFlags,
		Schedules: evidence.Amount{Default: 300, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: simulatedFlags, Timing: Timing, AskEvery: AskEvery, Operations: operations,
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
		p.Models = append(p.Models, evidence.Model{
			Name: m.Name, Bounds: m.Config.String(), Quick: !m.Deep, Deep: m.Deep, CodeOnly: m.CodeOnly,
			System: func() (*explore.System, error) { return System(m.Config) },
		})
	}
	for _, name := range slices.Sorted(maps.Keys(Registers)) {
		deep := slices.Contains(deepRegisters, name)
		p.Models = append(p.Models, evidence.Model{
			Name: name, Bounds: Registers[name].String(), Quick: !deep, Deep: deep, System: func() (*explore.System, error) { return Register(Registers[name]) },
		})
	}
	return p
}

// moving returns simulations of a register that moves.
func moving(flags ...string) evidence.Simulation {
	return evidence.Simulation{Flags: flags, Runs: evidence.Amount{Default: 30, Deep: 20_000}, Events: evidence.Amount{Default: 600, Deep: 800}}
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	c := &Config{}
	flags.IntVar(&c.Acceptors, "acceptors", 2, "how many acceptors there are: nodes 1, 2, 3...")
	flags.IntVar(&c.Phase1, "phase1", 0, "how many acceptors are a quorum of phase 1 (default a majority)")
	flags.IntVar(&c.Phase2, "phase2", 0, "how many acceptors are a quorum of phase 2 (default a majority)")
	flags.IntVar(&c.Proposers, "proposers", 2, "how many proposers there are, each with one client: the nodes after the acceptors")
	flags.Uint64Var(&c.Rounds, "rounds", 1, "the last round of ballots")
	flags.IntVar(&c.Crashes, "crashes", 0, "how many crashes there may be in all")
	evidence.NodesVar(flags, &c.Crashing, "crashing", nil, "which nodes may crash (default all)")
	evidence.NodesVar(flags, &c.Losing, "losing", nil, "which acceptors may lose their disk, each once")
	evidence.NetworkVar(flags, &c.Network)
	return func() (*explore.System, error) {
		if c.Rounds < 1 {
			return nil, fmt.Errorf("--rounds %d: expected 1 or more", c.Rounds)
		}
		if err := sizes(c.Acceptors, c.Proposers); err != nil {
			return nil, err
		}
		c.Clients = c.Proposers
		return System(*c)
	}
}

func sizes(acceptors, proposers int) error {
	if err := evidence.Between("acceptors", acceptors, 1, evidence.MostNodes); err != nil {
		return err
	}
	return evidence.Between("proposers", proposers, 1, evidence.MostNodes)
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	acceptors := flags.Int("acceptors", 5, "how many acceptors there are")
	proposers := flags.Int("proposers", 3, "how many proposers there are")
	clients := flags.Int("clients", 6, "how many clients there are, each with a value of its own")
	moves := flags.Bool("register", false, "simulate a register that moves among five nodes, and not one decision")
	deleters := flags.Int("deleters", 0, "how many clients of that register delete it")
	return func() (*explore.System, error) {
		if c := Moving(); *moves {
			c.Deleters = *deleters
			if err := evidence.Between("deleters", c.Deleters, 0, c.Nodes); err != nil {
				return nil, err
			}
			return Register(c)
		}
		if *deleters != 0 {
			return nil, fmt.Errorf("--deleters %d: expected --register with it", *deleters)
		}
		if err := sizes(*acceptors, *proposers); err != nil {
			return nil, err
		}
		const mostClients = 1_000
		if err := evidence.Between("clients", *clients, 1, mostClients); err != nil {
			return nil, err
		}
		return System(Workload(*acceptors, *proposers, *clients))
	}
}

// Workload returns a configuration for simulations. Some acceptors lose their disk,
// but not so many that the others are no quorum.
func Workload(acceptors, proposers, clients int) Config {
	return Config{
		Acceptors: acceptors, Proposers: proposers, Clients: clients,
		Losing: numbered(1, (acceptors-1)/2), Crashes: 1, // in simulations, walk.Options limits the crashes
	}
}

// Timing returns the shortest and the longest time for which a timer runs in
// simulations: the defaults of the protocol.
func Timing(timer machine.Timer) (least, most time.Duration) {
	one, err := quorum.Majority(1)
	if err != nil {
		panic(err) // one node is a majority
	}
	p, err := paxos.New(paxos.Config{Acceptors: one, Proposers: []machine.NodeID{2}})
	if err != nil {
		panic(err) // this configuration is valid
	}
	return p.Timeout(timer)
}

// AskEvery is the mean time between requests in simulations of a Workload.
const AskEvery = 5 * time.Millisecond

// operations counts the clients that have asked, and those that were answered.
func operations(g explore.Ghost) (asked, answered int) {
	if w, is := g.(*writers); is {
		return w.asks, w.answers
	}
	for _, c := range g.(*Ghost).Clients {
		if c.Asked {
			asked++
		}
		if c.Told != "" {
			answered++
		}
	}
	return asked, answered
}
