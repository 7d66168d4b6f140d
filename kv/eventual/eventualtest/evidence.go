package eventualtest

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/eventual/group/processes"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of the store.
func Evidence() *evidence.Protocol {
	runs := func(n, deep int, flags ...string) evidence.Simulation {
		return evidence.Simulation{
			Flags: flags, Runs: evidence.Amount{Default: n, Deep: deep}, Events: evidence.Amount{Default: 1_500, Deep: 3_000},
			CheckEvery: evidence.Amount{Default: 25, Deep: 25},
		}
	}
	lossy := runs(10, 0, "--nodes=4", "--ops=30", "--changes=0")
	lossy.Faults = []walk.Fault{walk.Loss, walk.PartitionOneWay, walk.PartitionOne, walk.LateDuplicate}
	p := &evidence.Protocol{
		Name:   "eventual",
		Within: "kv",
		Title:  "a leaderless store: quorums, siblings, hinted handoff and anti-entropy",
		Codec:  eventual.Codec{},
		Drawn:  bounds.Bind(System, Workload(3, 4, 1, false)),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "eventual", Library: "abstract",
			Liveness: []string{"MCLiveness", "MCSiblingsLiveness", "MCHintLiveness", "MCLeaveLiveness"},
		},
		Schedules: evidence.Amount{Default: 40, Deep: 50_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: Timing, AskEvery: AskEvery, Operations: operations,
			Runs:  []evidence.Simulation{runs(8, 2_000), runs(8, 2_000, "--sloppy")},
			Quick: []evidence.Simulation{runs(10, 0), runs(10, 0, "--sloppy"), lossy},
		},
		Processes: processes.Evidence,
		Planted:   planted(),
	}
	for _, m := range Models {
		p.Models = append(p.Models, declare.Model(m.Config.Name, System, m.Config, m.quick, m.deep))
	}
	return p
}

// model returns the builder of the named model.
func model(name string) bounds.Build {
	return bounds.Bind(System, Models[slices.IndexFunc(Models, func(m Model) bool { return m.Config.Name == name })].Config)
}

func operations(of explore.Ghost) (began, answered int) {
	for _, c := range of.(*Ghost).clients {
		if c.status != waiting {
			began++
		}
		if c.status == done {
			answered++
		}
	}
	return began, answered
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	const mostChanges = 10
	nodes := f.Size(new(int), "nodes", 5, 1, "number of nodes")
	ops := f.Int("ops", 60, 1, mostOps-mostChanges-1, "total number of reads and writes")
	changes := f.Int("changes", 2, 0, mostChanges, "number of ring membership changes")
	sloppy := f.Bool("sloppy", false, "use sloppy quorums of 1 instead of majorities")
	return func() (*explore.System, error) { return System(Workload(*nodes, *ops, *changes, *sloppy)) }
}
