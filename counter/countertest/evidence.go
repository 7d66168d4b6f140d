package countertest

import (
	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/counter/group/processes"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of the counter.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "counter",
		Title:    "replicated counters, plain or bounded, that stay writable during a partition",
		Packages: []string{"counter", "clock"},
		Codec:    counter.Codec{},
		Drawn:    bounds.Bind(System, Workload(3, 9, 1, true)),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "counter", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{"MCBounded"},
		},
		Explored:  declare.Systems(exploredFlags),
		Schedules: evidence.Amount{Default: 200, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: Timing, AskEvery: AskEvery,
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
		p.Models = append(p.Models, declare.Model(m.Config.Name, System, m.Config, m.quick, m.deep))
	}
	return p
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(f *declare.Flags) bounds.Build {
	c := &Config{Crashes: 1, Crashing: []machine.NodeID{1}}
	f.Size(&c.Nodes, "nodes", 2, 2, "number of nodes, with IDs from 1")
	retiring := f.Bool("retire", false, "node 1 increments and retires; by default, nodes 1 and 2 each increment")
	f.Crashes(&c.Crashes, &c.Crashing)
	f.Network(&c.Network)
	return func() (*explore.System, error) {
		c.Clients = []Client{add(1, 1), add(2, 4)}
		if *retiring {
			c.Clients[1] = retire(1, 2)
		}
		return System(*c)
	}
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	nodes := f.Size(new(int), "nodes", 5, 1, "number of nodes")
	clients := f.Int("clients", 200, 1, 10_000, "number of clients, each with one request")
	retiring := f.FlagSet.Int("retiring", 2, "number of nodes that retire at the end")
	bounded := f.Bool("bounded", false, "use the bounded counter, which never drops below zero")
	return func() (*explore.System, error) {
		if err := evidence.Between("retiring", *retiring, 0, *nodes-1); err != nil {
			return nil, err
		}
		return System(Workload(*nodes, *clients, *retiring, *bounded))
	}
}
