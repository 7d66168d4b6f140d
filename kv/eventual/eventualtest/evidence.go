package eventualtest

import (
	"flag"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/eventual/group/processes"
	"github.com/tenet-go/tenet/spec"
)

// Evidence returns everything that tools need to know about the store.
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
		Title:  "a key-value store without a leader: quorums, siblings, hints, anti-entropy, and no tombstones left",
		Codec:  eventual.Codec{},
		Drawn:  func() (*explore.System, error) { return System(Workload(3, 4, 1, false)) },
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "eventual", Library: "abstract",
			Liveness: []string{"MCLiveness", "MCSiblingsLiveness", "MCHintLiveness", "MCLeaveLiveness"},
		},
		Schedules: evidence.Amount{Default: 40, Deep: 50_000},
		Simulated: evidence.Simulated{
			Systems: simulatedFlags, Timing: Timing, AskEvery: AskEvery, Operations: operations,
			Runs:  []evidence.Simulation{runs(8, 2_000), runs(8, 2_000, "--sloppy")},
			Quick: []evidence.Simulation{runs(10, 0), runs(10, 0, "--sloppy"), lossy},
		},
		Processes: processes.Evidence,
		Planted:   planted(),
	}
	for _, m := range Models {
		p.Models = append(p.Models, evidence.Model{
			Name: m.Config.Name, Bounds: m.Config.String(), Quick: m.quick, Deep: m.deep, System: model(m.Config.Name),
		})
	}
	return p
}

// model returns a function that makes the system of a model.
func model(name string) func() (*explore.System, error) {
	return func() (*explore.System, error) {
		for _, m := range Models {
			if m.Config.Name == name {
				return System(m.Config)
			}
		}
		panic("eventualtest: there is no model " + name)
	}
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
func simulatedFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	const mostChanges = 10
	nodes := flags.Int("nodes", 5, "how many nodes there are")
	ops := flags.Int("ops", 60, "how many reads and writes clients ask for")
	changes := flags.Int("changes", 2, "how often nodes leave and join the ring")
	sloppy := flags.Bool("sloppy", false, "sloppy quorums of 1, instead of majorities")
	return func() (*explore.System, error) {
		for _, flag := range []struct {
			name           string
			n, least, most int
		}{
			{"nodes", *nodes, 1, evidence.MostNodes}, {"ops", *ops, 1, mostOps - mostChanges - 1}, {"changes", *changes, 0, mostChanges},
		} {
			if err := evidence.Between(flag.name, flag.n, flag.least, flag.most); err != nil {
				return nil, err
			}
		}
		return System(Workload(*nodes, *ops, *changes, *sloppy))
	}
}
