package twopctest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/twopc"
)

// Evidence describes the models and checks of two-phase commit.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:  "twopc",
		Title: "two-phase commit: presumed abort, cooperative termination, read-only votes",
		Codec: twopc.Codec{},
		Drawn: bounds.Bind(twopcmodel.System, twopcmodel.Workload(2, 2, 1)),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "twopc", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{"MCTwoClients", "MCOneCrash"},
		},
		Explored:  declare.Systems(exploredFlags),
		OnRequest: []string{"MCOneTransaction", "MCTwoTransactions"},
		Schedules: evidence.Amount{Default: 300, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: twopcmodel.Timing, AskEvery: twopcmodel.AskEvery,
			Runs: []evidence.Simulation{{
				Runs: evidence.Amount{Default: 16, Deep: 10_000}, Events: evidence.Amount{Default: 1_000, Deep: 1_000},
				CheckEvery: evidence.Amount{Default: 5, Deep: 5},
			}},
			Quick: []evidence.Simulation{
				{Flags: []string{"--participants=3", "--clients=12"}, Runs: evidence.Amount{Default: 80}, Events: evidence.Amount{Default: 400}},
				// If many messages are lost, only the protocol's own timers
				// repeat them.
				{
					Flags: []string{"--participants=3", "--clients=4"}, Runs: evidence.Amount{Default: 150}, Events: evidence.Amount{Default: 300},
					Faults: []walk.Fault{walk.Loss, walk.PartitionOneWay, walk.PartitionOne, walk.SlowDisk},
				},
			},
		},
		Rules:   provedRules(),
		Planted: planted(),
		Missing: map[int]string{5: "needs database servers: go test -C examples/transfer -databases ."},
	}
	for _, m := range Models {
		p.Models = append(p.Models, declare.Model(m.Name, twopcmodel.System, m.Config, m.quick, m.Deep))
	}
	return p
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(f *declare.Flags) bounds.Build {
	c := &twopcmodel.Config{Scopes: [][]machine.NodeID{{1, 2}}, Crashes: 1}
	f.Size(&c.Participants, "participants", 2, 1, "number of participants, with IDs from 1; node 0 is the coordinator")
	f.Cluster = func() []machine.NodeID { return twopcmodel.NodeIDs(c) }
	f.Scopes(&c.Scopes, &c.Participants)
	f.BoolVar(&c.ReadOnly, "read-only", false, "allow read-only branches")
	f.BoolVar(&c.Forget, "forget", false, "let applications forget finished branches")
	f.BoolVar(&c.Abort, "abort", false, "let clients abort")
	f.Crashes(&c.Crashes, &c.Crashing)
	f.Network(&c.Network)
	return func() (*explore.System, error) { return twopcmodel.System(*c) }
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	participants := f.Int("participants", 6, 1, evidence.MostNodes, "number of participants")
	coordinators := f.Int("coordinators", 2, 1, evidence.MostNodes, "number of coordinators")
	clients := f.Int("clients", 64, 1, 10_000, "number of clients, each with one transaction")
	impatient := f.Bool("impatient", false, "let clients abort, and retry their commit requests")
	return func() (*explore.System, error) {
		c := twopcmodel.Workload(*clients, *participants, *coordinators)
		c.Abort, c.Repeat = *impatient, *impatient
		return twopcmodel.System(c)
	}
}

// TextbookEvidence returns the evidence for two-phase commit as textbooks
// describe it.
func TextbookEvidence() *evidence.Protocol {
	return &evidence.Protocol{
		Name: "textbook-2pc", Title: "two-phase commit as in the TLA+ example TwoPhase: no crashes, no storage",
		Explored: declare.Systems(func(f *declare.Flags) bounds.Build {
			n := f.Int("resource-managers", 3, 1, 16, "number of resource managers")
			return func() (*explore.System, error) { return Textbook(*n) }
		}),
	}
}
