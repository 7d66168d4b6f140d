package causaltest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/kv/causal/group/processes"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of the causal store.
func Evidence() *evidence.Protocol {
	every := evidence.Amount{Default: 20, Deep: 20}
	p := &evidence.Protocol{
		Name:     "causal",
		Within:   "kv",
		Title:    "a causally consistent store that stays available during a partition",
		Packages: []string{"kv/causal"},
		Codec:    causal.Codec{},
		Drawn:    bounds.Bind(System, drawn()),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "causal", Library: "abstract", Liveness: []string{"MCLiveness", "MCLivenessDead"},
			Large: []string{"MCSilent", "MCDelete"},
		},
		Schedules: evidence.Amount{Default: 100, Deep: 50_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: Timing, AskEvery: AskEvery, Operations: operations,
			Runs: []evidence.Simulation{
				{Runs: evidence.Amount{Default: 12, Deep: 2_000}, Events: evidence.Amount{Default: 1_000, Deep: 1_000}, CheckEvery: every},
			},
			Quick: []evidence.Simulation{
				{Flags: []string{"--nodes=3", "--sessions=6", "--operations=90"}, Runs: evidence.Amount{Default: 15}, Events: evidence.Amount{Default: 400}, CheckEvery: every},
				// If many messages are lost, only digests repeat them.
				{
					Flags: []string{"--nodes=3", "--sessions=6", "--operations=90"}, Runs: evidence.Amount{Default: 15}, Events: evidence.Amount{Default: 400}, CheckEvery: every,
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

// drawn is the configuration of random schedules, which are short.
func drawn() Config {
	return Config{
		Nodes: 2, Ops: []Op{{1, 1, Put, 1}, {2, 1, Put, 2}, {3, 2, Put, 1}, {3, 1, Read, 1}, {3, 1, Delete, 1}},
		LogSize: 1, HoldSize: 1, Gossips: []Link{{2, 1}}, Suspected: []machine.NodeID{1, 2}, Crashes: 1,
	}
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	nodes := f.Size(new(int), "nodes", 4, 1, "number of nodes")
	sessions := f.Int("sessions", 8, 1, 100, "number of sessions; half of them move between nodes")
	operations := f.Int("operations", 240, 1, 10_000, "total number of reads and writes")
	return func() (*explore.System, error) { return System(Workload(*nodes, *sessions, *operations)) }
}
