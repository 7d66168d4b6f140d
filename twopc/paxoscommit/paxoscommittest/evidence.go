package paxoscommittest

import (
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group/processes"
)

// Evidence describes the models and checks of Paxos Commit.
func Evidence() *evidence.Protocol {
	amount := func(n, deep int) evidence.Amount { return evidence.Amount{Default: n, Deep: deep} }
	p := &evidence.Protocol{
		Name: "paxoscommit", Within: "twopc",
		Title: "Paxos Commit: atomic commitment that does not block when its coordinator fails",
		Codec: paxoscommit.Codec{},
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "paxoscommit", Library: "abstract", Liveness: []string{"MCLiveness", "MCLivenessForgetting"},
			Large: []string{"MCCrash", "MCLeaderDies", "MCBranches", "MCMajorities"},
		},
		Drawn: func() (*explore.System, error) {
			c := Workload(2, 2, 1)
			c.Abort = true
			return System(c)
		},
		Explored:  declare.Systems(exploredFlags),
		Schedules: amount(80, 100_000),
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: timing(), AskEvery: 4 * time.Millisecond,
			Runs: []evidence.Simulation{{Runs: amount(16, 5_000), Events: amount(1_000, 1_000), CheckEvery: amount(20, 20)}},
			Quick: []evidence.Simulation{
				{Flags: []string{"--nodes=3", "--clients=6"}, Runs: amount(30, 0), Events: amount(400, 0), CheckEvery: amount(5, 0)},
				// If many messages are lost, only the protocol's own timers
				// repeat them.
				{
					Flags: []string{"--nodes=3", "--clients=4"}, Runs: amount(40, 0), Events: amount(300, 0), CheckEvery: amount(5, 0),
					Faults: []walk.Fault{walk.Loss, walk.PartitionOneWay, walk.PartitionOne, walk.SlowDisk},
				},
			},
		},
		Processes: processes.Evidence,
		Rules:     provedRules(),
		Planted:   planted(),
	}
	for _, m := range Models {
		p.Models = append(p.Models, declare.Model(m.Name, System, m.Config, !m.Deep || m.Tested, m.Deep))
	}
	return p
}

// timing returns the durations of timers in simulations. Takeovers come sooner
// than by default, so that many of them race with ballot 0.
func timing() func(machine.Timer) (least, most time.Duration) {
	return bounds.Must(paxoscommit.New(paxoscommit.Config{Nodes: ids{1}, TransactionTimeout: 2 * time.Second, TakeoverTimeout: 100 * time.Millisecond})).Timeout
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(f *declare.Flags) bounds.Build {
	c := &Config{Scopes: scopes{{2}}, Bounds: &Bounds{}, Expected: []string{Commits}}
	f.Size(&c.Nodes, "nodes", 3, 1, "number of nodes, with IDs from 1; node 1 is the coordinator")
	f.Nodes(&c.Acceptors, "acceptors", nil, "nodes that are acceptors (empty: all)")
	f.Check(func(wrong *bounds.Problems) {
		wrong.Require(len(twopc.NewNodeSet(c.Acceptors...)) == len(c.Acceptors), "--acceptors: %v has a node twice", c.Acceptors)
	})
	f.Scopes(&c.Scopes, &c.Nodes)
	f.Nodes(&c.Bounds.Takers, "takers", ids{2}, "nodes that may take over from the coordinator")
	f.Nodes(&c.Resolvers, "resolvers", nil, "nodes to which clients may send a resolve request")
	f.Uint64Var(&c.Bounds.MaxRound, "rounds", 1, "highest round of a ballot")
	f.BoolVar(&c.ReadOnly, "read-only", false, "allow read-only branches")
	f.BoolVar(&c.Forget, "forget", false, "let applications forget finished branches")
	f.BoolVar(&c.Abort, "abort", false, "let clients abort")
	f.BoolVar(&c.Bounds.Abandon, "abandon", false, "let unprepared work time out")
	f.BoolVar(&c.Bounds.Horizon, "horizon", false, "let acceptors forget finished transactions")
	f.BoolVar(&c.Bounds.Overlap, "overlap", false, "let nodes handle inputs while a disk write is in flight")
	f.Crashes(&c.Crashes, &c.Crashing)
	f.Nodes(&c.Bounds.Mortal, "mortal", nil, "nodes that never recover from a crash")
	return func() (*explore.System, error) { return System(*c) }
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	nodes := f.Size(new(int), "nodes", 5, 1, "number of nodes")
	acceptors := f.FlagSet.Int("acceptors", 3, "number of nodes that are acceptors")
	clients := f.Int("clients", 24, 1, 10_000, "number of clients, each with one transaction")
	abort := f.Bool("abort", false, "let clients abort")
	return func() (*explore.System, error) {
		if err := evidence.Between("acceptors", *acceptors, 1, *nodes); err != nil {
			return nil, err
		}
		c := Workload(*clients, *nodes, *acceptors)
		c.Abort = *abort
		return System(c)
	}
}
