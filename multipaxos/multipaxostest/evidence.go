package multipaxostest

import (
	"flag"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/replicated/processes"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
	"github.com/tenet-go/tenet/spec"
)

// Evidence returns everything that tools need to know about Multi-Paxos.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "multipaxos",
		Title:    "Multi-Paxos: a replicated log, with flexible quorums",
		Codec:    multipaxos.Codec{},
		Packages: []string{"multipaxos", "internal/pending"},
		Drawn:    func() (*explore.System, error) { return System(broad) },
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "multipaxos", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{
				"MCPipeline", "MCGap", "MCRivals", "MCSnapshot", "MCTransfer", "MCLease", "MCReject", "MCSingle", "MCReplace",
				"MCHighest", "MCStop",
			},
		},
		Explored:  exploredFlags,
		Schedules: evidence.Amount{Default: 200, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: simulatedFlags, Timing: Timing, AskEvery: 2 * time.Millisecond,
			Operations: func(g explore.Ghost) (asked, answered int) { return g.(*logtest.Crowd).Operations() },
			Runs:       []evidence.Simulation{simulation(40, 2_500), simulation(40, 2_500, "--nodes=5", "--phase2=2"), simulation(6, 1_000, "--joining=3")},
			Quick:      []evidence.Simulation{simulation(5, 0, "--nodes=1"), simulation(30, 0), simulation(10, 0, "--nodes=5", "--phase2=2"), simulation(2, 0, "--joining=3")},
		},
		Rules:     provedRules(),
		Processes: processes.Evidence(processes.MultiPaxos),
		Planted:   planted(),
	}
	for _, m := range Models {
		p.Models = append(p.Models, evidence.Model{
			Name: m.Name, Bounds: m.Config.String(), Quick: !m.Deep, Deep: m.Deep,
			System: func() (*explore.System, error) { return System(m.Config) },
		})
	}
	for _, m := range reduced {
		p.Models = append(p.Models, evidence.Model{
			Name: m.Name, Bounds: m.Config.String(), Deep: m.Deep, CodeOnly: true, Reduced: true, Huge: m.Config.Crashes > 0,
			System: func() (*explore.System, error) { return System(m.Config) },
		})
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
var broad = Config{
	Nodes: 3, MaxRound: 3, Heartbeats: true, LeaderTimeouts: true, QuorumTimeouts: true, Commands: 2, Attempts: 2, Reads: 1, MaxReadRounds: 2,
	Snapshotting: ids(1, 2), MaxInflight: 2, MaxEntries: 2, Crashes: 1, Network: explore.Once,
}

// exploredFlags defines the flags of clusters that are searched.
func exploredFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	c := &Config{MaxEntries: 1, MaxInflight: 2, MaxReadRounds: 1}
	flags.IntVar(&c.Nodes, "nodes", 3, "how many nodes there are: 1, 2, 3...")
	flags.IntVar(&c.Phase1, "phase1", 0, "how many nodes are a quorum of phase 1 (default a majority)")
	flags.IntVar(&c.Phase2, "phase2", 0, "how many nodes are a quorum of phase 2 (default a majority)")
	flags.Uint64Var(&c.MaxRound, "max-round", 1, "ballots begin up to this round")
	flags.IntVar(&c.Commands, "commands", 1, "how many commands clients propose")
	flags.IntVar(&c.Attempts, "attempts", 1, "how often each command is proposed at most")
	flags.IntVar(&c.Reads, "reads", 0, "how many reads clients ask for")
	flags.BoolVar(&c.Heartbeats, "heartbeats", false, "heartbeat timers may fire")
	flags.BoolVar(&c.LeaderTimeouts, "leader-timeouts", false, "leader timers may fire")
	flags.IntVar(&c.Crashes, "crashes", 0, "how many crashes there may be in all")
	evidence.NodesVar(flags, &c.Campaigning, "campaigning", ids(1), "whose election timers may fire")
	evidence.NodesVar(flags, &c.Snapshotting, "snapshotting", nil, "whose applications take snapshots")
	evidence.NodesVar(flags, &c.Crashing, "crashing", nil, "which nodes may crash (default all)")
	evidence.NetworkVar(flags, &c.Network)
	return func() (*explore.System, error) {
		if err := evidence.Between("nodes", c.Nodes, 1, evidence.MostNodes); err != nil {
			return nil, err
		}
		return System(*c)
	}
}

// simulatedFlags defines the flags of clusters that are simulated.
func simulatedFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	nodes := flags.Int("nodes", 3, "how many nodes there are: 1, 2, 3...")
	phase2 := flags.Int("phase2", 0, "how many nodes are a quorum of phase 2 (default a majority); phase 1 needs all but one less")
	joining := flags.Int("joining", 0, "how many more nodes there are; with any, the members change at random")
	clients := flags.Int("clients", 10, "how many clients there are: each asks on and on")
	keys := flags.Int("keys", 4, "how many keys they write and read")
	return func() (*explore.System, error) {
		if err := evidence.Between("nodes", *nodes, 1, evidence.MostNodes); err != nil {
			return nil, err
		}
		if err := evidence.Between("joining", *joining, 0, evidence.MostNodes-*nodes); err != nil {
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
		w.Clients, w.Keys, w.Sessions.Sessions = *clients, *keys, uint64(*clients+*clients/5)
		return w.System()
	}
}

// Dense returns a cluster for simulations: its messages and snapshots are so small
// that all parts of the protocol are used. phase2 is the size of the quorums of
// phase 2, 0 for a majority.
func Dense(nodes, phase2 int) (*multipaxos.Protocol, error) {
	if phase2 == 0 {
		phase2 = nodes/2 + 1
	}
	c := Config{Nodes: nodes}
	all, err := quorum.Flexible(nodes+1-phase2, phase2, c.nodes()...)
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
func Timing(timer machine.Timer) (least, most time.Duration) {
	p, err := Dense(1, 1)
	if err != nil {
		panic(err) // this configuration is valid
	}
	return p.Timeout(timer)
}
