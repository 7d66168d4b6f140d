package countertest

import (
	"flag"
	"fmt"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/counter/group/processes"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// Evidence returns everything that tools need to know about the counter.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "counter",
		Title:    "a counter that every node can increment while it is cut off, also one that is never below zero",
		Packages: []string{"counter", "clock"},
		Codec:    counter.Codec{},
		Drawn:    func() (*explore.System, error) { return System(Workload(3, 9, 1, true)) },
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "counter", Library: "abstract", Liveness: []string{"MCLiveness"},
		},
		Explored:  exploredFlags,
		Schedules: evidence.Amount{Default: 200, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: simulatedFlags, Timing: Timing, AskEvery: AskEvery,
			Runs: []evidence.Simulation{
				{Runs: evidence.Amount{Default: 20, Deep: 5_000}, Events: evidence.Amount{Default: 1_000, Deep: 1_000}},
				{Flags: []string{"--bounded"}, Runs: evidence.Amount{Default: 20, Deep: 5_000}, Events: evidence.Amount{Default: 1_000, Deep: 1_000}},
			},
			Quick: []evidence.Simulation{
				{Flags: []string{"--nodes=3", "--clients=30"}, Runs: evidence.Amount{Default: 40}, Events: evidence.Amount{Default: 300}},
				// If many messages are lost, only the protocol's own timers
				// repeat them.
				{
					Flags: []string{"--nodes=3", "--clients=30", "--bounded"}, Runs: evidence.Amount{Default: 40}, Events: evidence.Amount{Default: 300},
					Faults: []walk.Fault{walk.Loss, walk.PartitionOneWay, walk.PartitionOne, walk.SlowDisk},
				},
			},
		},
		Processes: processes.Evidence,
		Planted:   planted(),
	}
	for _, m := range Models {
		p.Models = append(p.Models, evidence.Model{
			Name: m.Config.Name, Bounds: m.Config.String(), Quick: m.quick, Deep: m.deep,
			System: func() (*explore.System, error) { return System(m.Config) },
		})
	}
	return p
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	c := &Config{}
	flags.IntVar(&c.Nodes, "nodes", 2, "how many nodes there are: 1, 2, 3...")
	retiring := flags.Bool("retire", false, "node 1 counts and retires, instead of an increment at each of two nodes")
	flags.IntVar(&c.Crashes, "crashes", 1, "how many crashes there may be in all")
	evidence.NodesVar(flags, &c.Crashing, "crashing", []machine.NodeID{1}, "which nodes may crash")
	evidence.NetworkVar(flags, &c.Network)
	return func() (*explore.System, error) {
		if err := evidence.Between("nodes", c.Nodes, 2, evidence.MostNodes); err != nil {
			return nil, err
		}
		if c.Crashes < 0 {
			return nil, fmt.Errorf("--crashes %d: expected 0 or more", c.Crashes)
		}
		c.Clients = []Client{add(1, 1), add(2, 4)}
		if *retiring {
			c.Clients[1] = retire(1, 2)
		}
		return System(*c)
	}
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	const mostClients = 10_000
	nodes := flags.Int("nodes", 5, "how many nodes there are")
	clients := flags.Int("clients", 200, "how many clients there are, each with one request")
	retiring := flags.Int("retiring", 2, "how many nodes retire in the end")
	bounded := flags.Bool("bounded", false, "the counter is never below zero")
	return func() (*explore.System, error) {
		for _, flag := range []struct {
			name           string
			n, least, most int
		}{
			{"nodes", *nodes, 1, evidence.MostNodes}, {"clients", *clients, 1, mostClients}, {"retiring", *retiring, 0, *nodes - 1},
		} {
			if err := evidence.Between(flag.name, flag.n, flag.least, flag.most); err != nil {
				return nil, err
			}
		}
		return System(Workload(*nodes, *clients, *retiring, *bounded))
	}
}
