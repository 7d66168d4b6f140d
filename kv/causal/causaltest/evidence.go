package causaltest

import (
	"errors"
	"flag"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/kv/causal/group/processes"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// Evidence returns everything that tools need to know about the causal store.
func Evidence() *evidence.Protocol {
	every := evidence.Amount{Default: 20, Deep: 20}
	p := &evidence.Protocol{
		Name:     "causal",
		Within:   "kv",
		Title:    "a store that works while nodes are cut off, and never shows a write without those before it",
		Packages: []string{"kv/causal"},
		Codec:    causal.Codec{},
		Drawn:    small(drawn()),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "causal", Library: "abstract", Liveness: []string{"MCLiveness", "MCLivenessDead"},
		},
		Schedules: evidence.Amount{Default: 100, Deep: 50_000},
		Simulated: evidence.Simulated{
			Systems: simulatedFlags, Timing: Timing, AskEvery: AskEvery, Operations: operations,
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
		p.Models = append(p.Models, evidence.Model{Name: m.Config.Name, Bounds: m.Config.String(), Quick: m.quick, Deep: m.deep, System: small(m.Config)})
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
func simulatedFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	nodes := flags.Int("nodes", 4, "how many nodes there are")
	sessions := flags.Int("sessions", 8, "how many sessions there are; half of them move between the nodes")
	operations := flags.Int("operations", 240, "how many reads and writes they ask for together")
	return func() (*explore.System, error) {
		if err := errors.Join(evidence.Between("nodes", *nodes, 1, evidence.MostNodes), evidence.Between("sessions", *sessions, 1, 100),
			evidence.Between("operations", *operations, 1, 10_000)); err != nil {
			return nil, err
		}
		return System(Workload(*nodes, *sessions, *operations))
	}
}
