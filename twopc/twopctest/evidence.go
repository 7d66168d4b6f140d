package twopctest

import (
	"flag"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/twopc"
)

// Evidence returns everything that tools need to know about two-phase commit.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:          "twopc",
		Title:         "two-phase commit: presumed abort, cooperative termination, read-only votes",
		Codec:         twopc.Codec{},
		Drawn:         func() (*explore.System, error) { return System(Workload(2, 2, 1)) },
		Specification: evidence.Specification{Files: spec.Files, Folder: "twopc", Library: "abstract", Liveness: []string{"MCLiveness"}},
		Explored:      exploredFlags,
		Schedules:     evidence.Amount{Default: 300, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: simulatedFlags, Timing: Timing, AskEvery: AskEvery,
			Runs: []evidence.Simulation{{
				Runs: evidence.Amount{Default: 40, Deep: 10_000}, Events: evidence.Amount{Default: 1_000, Deep: 1_000},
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
		Missing: map[int]string{5: "no application runs two-phase commit as processes"},
	}
	for _, m := range Models {
		p.Models = append(p.Models, evidence.Model{
			Name: m.Name, Bounds: m.Config.String(), Quick: m.quick, Deep: m.Deep,
			System: func() (*explore.System, error) { return System(m.Config) },
		})
	}
	return p
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	c := &Config{}
	flags.IntVar(&c.Participants, "participants", 2, "how many participants there are: nodes 1, 2, 3...; node 0 is the coordinator")
	evidence.ScopesVar(flags, &c.Scopes, "scopes", [][]machine.NodeID{{1, 2}}, "for each client the participants of its transaction, such as 1,2/2,3 for two clients")
	flags.BoolVar(&c.ReadOnly, "read-only", false, "branches may be read-only")
	flags.BoolVar(&c.Forget, "forget", false, "applications may ask for branches to be forgotten")
	flags.BoolVar(&c.Abort, "abort", false, "clients may give up")
	flags.IntVar(&c.Crashes, "crashes", 1, "how many crashes there may be in all")
	evidence.NodesVar(flags, &c.Crashing, "crashing", nil, "which nodes may crash (default all)")
	evidence.NetworkVar(flags, &c.Network)
	return func() (*explore.System, error) {
		if err := evidence.Between("participants", c.Participants, 1, evidence.MostNodes); err != nil {
			return nil, err
		}
		if c.Crashes < 0 {
			return nil, fmt.Errorf("--crashes %d: expected 0 or more", c.Crashes)
		}
		return System(*c)
	}
}

// mostClients limits the clients of a simulation.
const mostClients = 10_000

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	participants := flags.Int("participants", 6, "how many participants there are")
	coordinators := flags.Int("coordinators", 2, "how many coordinators there are")
	clients := flags.Int("clients", 64, "how many clients there are, each with one transaction")
	impatient := flags.Bool("impatient", false, "clients may give up, and repeat their requests to commit")
	return func() (*explore.System, error) {
		for _, flag := range []struct {
			name    string
			n, most int
		}{
			{"participants", *participants, evidence.MostNodes}, {"coordinators", *coordinators, evidence.MostNodes}, {"clients", *clients, mostClients},
		} {
			if err := evidence.Between(flag.name, flag.n, 1, flag.most); err != nil {
				return nil, err
			}
		}
		c := Workload(*clients, *participants, *coordinators)
		c.Abort, c.Repeat = *impatient, *impatient
		return System(c)
	}
}

// TextbookEvidence returns the evidence for two-phase commit as textbooks
// describe it.
func TextbookEvidence() *evidence.Protocol {
	return &evidence.Protocol{
		Name: "textbook-2pc", Title: "two-phase commit as in the TLA+ example TwoPhase: no crashes, no storage",
		Explored: func(flags *flag.FlagSet) func() (*explore.System, error) {
			n := flags.Int("resource-managers", 3, "how many resource managers there are")
			return func() (*explore.System, error) {
				const most = 16
				if err := evidence.Between("resource-managers", *n, 1, most); err != nil {
					return nil, err
				}
				return Textbook(*n)
			}
		},
	}
}
