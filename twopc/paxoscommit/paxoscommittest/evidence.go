package paxoscommittest

import (
	"errors"
	"flag"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group/processes"
)

// Evidence returns everything that tools need to know about Paxos Commit.
func Evidence() *evidence.Protocol {
	amount := func(n, deep int) evidence.Amount { return evidence.Amount{Default: n, Deep: deep} }
	p := &evidence.Protocol{
		Name: "paxoscommit", Within: "twopc",
		Title: "Paxos Commit: atomic commitment that does not block when its coordinator dies",
		Codec: paxoscommit.Codec{},
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "paxoscommit", Library: "abstract", Liveness: []string{"MCLiveness", "MCLivenessForgetting"},
			Large: []string{"MCCrash"},
		},
		Drawn: func() (*explore.System, error) {
			c := Workload(2, 2, 1)
			c.Abort = true
			return System(c)
		},
		Explored:  exploredFlags,
		Schedules: amount(80, 100_000),
		Simulated: evidence.Simulated{
			Systems: simulatedFlags, Timing: timing(), AskEvery: 4 * time.Millisecond,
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
		p.Models = append(p.Models, evidence.Model{
			Name: m.Name, Bounds: m.Config.String(), Quick: !m.Deep || m.Tested, Deep: m.Deep,
			System: func() (*explore.System, error) { return System(m.Config) },
		})
	}
	return p
}

// timing returns the durations of timers in simulations. Takeovers come sooner
// than by default, so that many of them race with ballot 0.
func timing() func(machine.Timer) (least, most time.Duration) {
	p, err := paxoscommit.New(paxoscommit.Config{Nodes: ids{1}, TransactionTimeout: 2 * time.Second, TakeoverTimeout: 100 * time.Millisecond})
	if err != nil {
		panic(err) // this configuration is valid
	}
	return p.Timeout
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	c := &Config{Bounds: &Bounds{}, Expected: []string{Commits}}
	flags.IntVar(&c.Nodes, "nodes", 3, "how many nodes there are: 1, 2, 3...; node 1 is the coordinator")
	evidence.NodesVar(flags, &c.Acceptors, "acceptors", nil, "which nodes are acceptors (default all)")
	evidence.ScopesVar(flags, &c.Scopes, "scopes", scopes{{2}}, "for each client the participants of its transaction, such as 1,2/2,3 for two clients")
	evidence.NodesVar(flags, &c.Bounds.Takers, "takers", ids{2}, "which nodes may take over")
	evidence.NodesVar(flags, &c.Resolvers, "resolvers", nil, "which nodes clients may ask to resolve")
	flags.Uint64Var(&c.Bounds.MaxRound, "rounds", 1, "the highest round of a ballot")
	flags.BoolVar(&c.ReadOnly, "read-only", false, "branches may be read-only")
	flags.BoolVar(&c.Forget, "forget", false, "applications may ask for branches to be forgotten")
	flags.BoolVar(&c.Abort, "abort", false, "clients may give up")
	flags.BoolVar(&c.Bounds.Abandon, "abandon", false, "work may time out")
	flags.BoolVar(&c.Bounds.Horizon, "horizon", false, "acceptors may forget")
	flags.BoolVar(&c.Bounds.Overlap, "overlap", false, "nodes take inputs while they write")
	flags.IntVar(&c.Crashes, "crashes", 0, "how many crashes there may be in all")
	evidence.NodesVar(flags, &c.Crashing, "crashing", nil, "which nodes may crash (default all)")
	evidence.NodesVar(flags, &c.Bounds.Mortal, "mortal", nil, "which nodes never recover")
	return func() (*explore.System, error) {
		if err := errors.Join(evidence.Between("nodes", c.Nodes, 1, evidence.MostNodes), evidence.Between("crashes", c.Crashes, 0, 100)); err != nil {
			return nil, err
		}
		return System(*c)
	}
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	nodes := flags.Int("nodes", 5, "how many nodes there are")
	acceptors := flags.Int("acceptors", 3, "how many of them are acceptors")
	clients := flags.Int("clients", 24, "how many clients there are, each with one transaction")
	abort := flags.Bool("abort", false, "clients may give up")
	return func() (*explore.System, error) {
		if err := errors.Join(
			evidence.Between("nodes", *nodes, 1, evidence.MostNodes), evidence.Between("acceptors", *acceptors, 1, max(1, *nodes)),
			evidence.Between("clients", *clients, 1, 10_000),
		); err != nil {
			return nil, err
		}
		c := Workload(*clients, *nodes, *acceptors)
		c.Abort = *abort
		return System(c)
	}
}
