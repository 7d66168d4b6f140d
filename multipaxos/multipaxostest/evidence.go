package multipaxostest

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/replicated/processes"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of Multi-Paxos.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "multipaxos",
		Title:    "Multi-Paxos: a replicated log, with flexible quorums",
		Codec:    multipaxos.Codec{},
		Packages: []string{"multipaxos", "internal/pending"},
		Drawn:    bounds.Bind(multipaxosmodel.System, broad),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "multipaxos", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{
				"MCPipeline", "MCGap", "MCRivals", "MCSnapshot", "MCTransfer", "MCLease", "MCReject", "MCSingle", "MCReplace",
				"MCHighest", "MCStop", "MCMissedChange", "MCRemove", "MCRead", "MCStepDown", "MCCrash",
			},
		},
		Explored:  declare.Systems(exploredFlags),
		Schedules: evidence.Amount{Default: 200, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: Timing, AskEvery: 2 * time.Millisecond,
			Operations: func(g explore.Ghost) (asked, answered int) { return g.(*logtest.Crowd).Operations() },
			Runs:       []evidence.Simulation{simulation(20, 2_500), simulation(12, 2_500, "--nodes=5", "--phase2=2"), simulation(6, 1_000, "--joining=3")},
			Quick:      []evidence.Simulation{simulation(5, 0, "--nodes=1"), simulation(30, 0), simulation(10, 0, "--nodes=5", "--phase2=2"), simulation(2, 0, "--joining=3")},
		},
		Rules:     provedRules(),
		Processes: processes.Evidence(processes.MultiPaxos),
		Planted:   planted(),
	}
	for _, m := range Models {
		p.Models = append(p.Models, declare.Model(m.Name, multipaxosmodel.System, m.Config, !m.Deep, m.Deep))
	}
	for _, m := range reduced {
		model := declare.Model(m.Name, multipaxosmodel.System, m.Config, false, m.Deep)
		model.CodeOnly, model.Reduced, model.Huge = true, true, m.Config.Crashes > 0
		p.Models = append(p.Models, model)
	}
	return p
}

func simulation(runs, deep int, flags ...string) evidence.Simulation {
	return evidence.Simulation{
		Flags: flags, Runs: evidence.Amount{Default: runs, Deep: deep}, Events: evidence.Amount{Default: 3_000, Deep: 9_000},
		CheckEvery: evidence.Amount{Default: 10, Deep: 10},
	}
}

// broad is a cluster with all features, for random schedules.
var broad = multipaxosmodel.Config{
	Nodes: 3, MaxRound: 3, Heartbeats: true, LeaderTimeouts: true, QuorumTimeouts: true, Commands: 2, Attempts: 2, Reads: 1, MaxReadRounds: 2,
	Snapshotting: ids(1, 2), MaxInflight: 2, MaxEntries: 2, Crashes: 1, Network: explore.Once,
}

// exploredFlags defines the flags of clusters that are searched.
func exploredFlags(f *declare.Flags) bounds.Build {
	c := &multipaxosmodel.Config{MaxEntries: 1, MaxInflight: 2, MaxReadRounds: 1}
	f.Size(&c.Nodes, "nodes", 3, 1, "number of nodes, with IDs from 1")
	f.Quorums(&c.Phase1, &c.Phase2, &c.Nodes)
	f.Uint64Var(&c.MaxRound, "max-round", 1, "highest round in which a ballot starts")
	f.Range(&c.Commands, "commands", 1, 0, 9, "number of commands that clients propose")
	f.Range(&c.Attempts, "attempts", 1, 0, 1000, "maximum number of times that each command is proposed")
	f.Range(&c.Reads, "reads", 0, 0, 1000, "number of reads")
	f.BoolVar(&c.Heartbeats, "heartbeats", false, "let heartbeat timers fire")
	f.BoolVar(&c.LeaderTimeouts, "leader-timeouts", false, "let followers time out on their leader")
	f.Nodes(&c.Campaigning, "campaigning", ids(1), "nodes whose election timers may fire (empty: all)")
	f.Nodes(&c.Snapshotting, "snapshotting", nil, "nodes that take snapshots")
	f.Crashes(&c.Crashes, &c.Crashing)
	f.Network(&c.Network)
	return func() (*explore.System, error) { return multipaxosmodel.System(*c) }
}

// simulatedFlags defines the flags of clusters that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	nodes := f.Size(new(int), "nodes", 3, 1, "number of initial members, with IDs from 1")
	phase2 := f.FlagSet.Int("phase2", 0, "quorum size of phase 2 (default a majority); that of phase 1 is nodes - phase2 + 1")
	joining := f.FlagSet.Int("joining", 0, "number of additional nodes; with any, the membership changes at random")
	clients, keys := 10, 4
	f.Clients(&clients, &keys)
	return func() (*explore.System, error) {
		if err := errors.Join(evidence.Between("phase2", *phase2, 0, *nodes), evidence.Between("joining", *joining, 0, evidence.MostNodes-*nodes)); err != nil {
			return nil, err
		}
		log, err := Dense(*nodes, *phase2)
		if err != nil {
			return nil, err
		}
		w := logtest.Usual(log, *nodes+*joining)
		if *joining > 0 {
			w.Founders, w.SnapshotEvery = *nodes, 3
			if w.Joining, err = dense(quorum.System{}, 1); err != nil {
				return nil, err
			}
		}
		w.Clients, w.Keys, w.Sessions.Sessions = clients, keys, uint64(clients+clients/5)
		return w.System()
	}
}

// Dense returns a cluster for simulations: its messages and snapshots are so small
// that all parts of the protocol are used. phase2 is the size of the quorums of
// phase 2, 0 for a majority.
func Dense(nodes, phase2 int) (*multipaxos.Protocol, error) {
	phase2 = cmp.Or(phase2, nodes/2+1)
	all, err := quorum.Flexible(nodes+1-phase2, phase2, bounds.Nodes(1, nodes)...)
	if err != nil {
		return nil, fmt.Errorf("multipaxostest: %w", err)
	}
	return dense(all, 0)
}

func dense(nodes quorum.System, join uint64) (*multipaxos.Protocol, error) {
	return multipaxos.New(multipaxos.Config{
		Nodes: nodes, Join: join, MaxMessageBytes: 192, MaxInflightEntries: 16, MaxInflightBytes: 256, MaxWaitingBytes: 256,
		ChunkBytes: 96, TrailingEntries: 4, ElectionTimeout: electionTimeout,
	})
}

const electionTimeout = 200 * time.Millisecond

// Timing returns the shortest and the longest time for which a timer runs in
// simulations.
func Timing(timer machine.Timer) (least, most time.Duration) { return timed.Timeout(timer) }

var timed = bounds.Must(Dense(1, 1))
