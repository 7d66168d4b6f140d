package rafttest

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/processes"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of Raft.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "raft",
		Title:    "Raft: elections, replication, reads, snapshots, membership changes and leases",
		Packages: []string{"raft", "raft/quorum", "raft/progress", "internal/pending"},
		Codec:    raft.Codec{},
		Drawn:    bounds.Bind(raftmodel.System, broad),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "raft", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{
				"MCWindow", "MCTwoRounds", "MCTransfer", "MCLateTransfer", "MCWitness", "MCLeaseRenewal", "MCQuiet", "MCTwoLeaders",
				"MCInstall", "MCTimers", "MCJoint", "MCLearner",
			},
		},
		Rules:     provedRules(),
		Explored:  declare.Systems(exploredFlags),
		OnRequest: []string{"MCWindow", "MCTransfer", "MCSingle", "MCLease"},
		Schedules: evidence.Amount{Default: 150, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: Timing, AskEvery: AskEvery,
			Operations: func(g explore.Ghost) (asked, answered int) { return g.(*Crowd).Operations() },
			Runs: []evidence.Simulation{
				simulation(),
				simulation("--nodes=5", "--pre-vote=false", "--check-quorum=false"),
				simulation("--nodes=6", "--spare=3"),
				simulation("--losing=3", "--lease=40ms", "--quiet-groups"),
			},
			Quick: []evidence.Simulation{quick(3, "--nodes=1"), quick(12), quick(3, "--nodes=5")},
		},
		Processes: processes.Evidence(processes.Raft),
		Planted:   planted(),
	}
	for _, m := range Models {
		p.Models = append(p.Models, evidenceOf(m, false))
	}
	for _, m := range beyond {
		p.Models = append(p.Models, evidenceOf(m, true))
	}
	for _, m := range reduced {
		model := evidenceOf(m, true)
		model.Reduced, model.Huge = true, m.Config.Crashes > 0
		p.Models = append(p.Models, model)
	}
	return p
}

func evidenceOf(m Model, codeOnly bool) evidence.Model {
	model := declare.Model(m.Name, raftmodel.System, m.Config, slices.Contains(quickModels, m.Name), m.Deep)
	model.CodeOnly = codeOnly
	return model
}

func simulation(flags ...string) evidence.Simulation {
	return evidence.Simulation{
		Flags: flags, Runs: evidence.Amount{Default: 12, Deep: 2_500}, Events: evidence.Amount{Default: 3_000, Deep: 9_000},
		CheckEvery: evidence.Amount{Default: 5, Deep: 10},
	}
}

func quick(runs int, flags ...string) evidence.Simulation {
	return evidence.Simulation{
		Flags: flags, Runs: evidence.Amount{Default: runs}, Events: evidence.Amount{Default: 3_000}, CheckEvery: evidence.Amount{Default: 10},
	}
}

// quickModels are searched in about a second each. Together they take every
// action.
var quickModels = []string{
	"MCOlderTerm", "MCInstall", "MCTimers", "MCTwoLeaders", "MCTwoRounds", "MCTransfer", "MCWindow",
	"MCLateTransfer", "MCReplace", "MCJoint", "MCLearner", "MCWitness", "MCLeaseRenewal", "MCQuiet",
}

// broad is a cluster with all features, for random schedules.
var broad = raftmodel.Config{
	Nodes: 3, MaxTerm: 4, PreVote: raftmodel.First(2), CheckQuorum: raftmodel.First(3), Heartbeats: true, LeaderTimeouts: true,
	Commands: 3, Attempts: 2, Reads: 2, MaxRounds: 4, Snapshotting: raftmodel.First(3), MaxInflight: 2, MaxEntries: 2, Crashes: 2,
}
