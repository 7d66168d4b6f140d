package benortest

import (
	"time"

	"github.com/tenet-go/tenet/benor"
	"github.com/tenet-go/tenet/benor/group/processes"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

type ids = []machine.NodeID

// Evidence describes the models and checks of Ben-Or's consensus.
func Evidence() *evidence.Protocol {
	runs := func(n int, flags ...string) evidence.Simulation {
		return evidence.Simulation{Flags: flags, Runs: evidence.Amount{Default: n, Deep: 10_000}, Events: evidence.Amount{Default: 300, Deep: 500}}
	}
	return &evidence.Protocol{
		Name: "benor", Title: "Ben-Or: randomized consensus without timeouts", Codec: benor.Codec{},
		Specification: evidence.Specification{Files: spec.Files, Folder: "benor", Library: "abstract", Liveness: []string{"MCLiveness"}, Large: []string{"MCRing"}},
		Models: []evidence.Model{
			declare.Model("MCCoins", System, Config{Nodes: 2, No: ids{1}, Yes: ids{2}, Rounds: 2}, true, false),
			declare.Model("MCCrash", System, Config{Nodes: 2, No: ids{1}, Yes: ids{1, 2}, Rounds: 1, Crashes: 1}, true, false),
			declare.Model("MCRing", System, Config{Nodes: 3, No: ids{3}, Yes: ids{2}, Rounds: 1, Serial: true, Ring: true}, true, false),
			declare.Model("MCMajority", System, Config{Nodes: 3, No: ids{1}, Yes: ids{2}, Rounds: 1, Serial: true}, false, true),
		},
		Rules: []evidence.Rules{{
			Tie:  rules.Tie{Files: spec.Files, Module: "benor/BenOrRules.tla", Bind: bind},
			Runs: []evidence.Simulation{runs(20, "--nodes=5"), runs(10, "--nodes=7")},
		}},
		Explored:  declare.Systems(exploredFlags),
		Schedules: evidence.Amount{Default: 40, Deep: 100_000},
		Drawn:     bounds.Bind(System, workload(3)),
		Simulated: evidence.Simulated{
			Systems: declare.Systems(func(f *declare.Flags) bounds.Build {
				nodes := f.Int("nodes", 5, 1, evidence.MostNodes, "number of nodes")
				return func() (*explore.System, error) { return System(workload(*nodes)) }
			}),
			AskEvery: time.Millisecond,
			Runs:     []evidence.Simulation{runs(100)},
			Quick:    []evidence.Simulation{runs(300, "--nodes=3"), runs(100)},
		},
		Processes: processes.Evidence,
		Planted:   planted(),
	}
}

// workload lets each node propose either value, and has no bound on rounds.
func workload(nodes int) Config {
	return Config{Nodes: nodes, No: bounds.Nodes(1, nodes), Yes: bounds.Nodes(1, nodes), Crashes: 2}
}

func exploredFlags(f *declare.Flags) bounds.Build {
	c := &Config{}
	f.Size(&c.Nodes, "nodes", 2, 1, "number of nodes, each of which may propose either value")
	f.Range(&c.Rounds, "rounds", 2, 1, 100, "last round whose votes are delivered")
	f.Crashes(&c.Crashes, nil)
	return func() (*explore.System, error) {
		c.No, c.Yes = bounds.Nodes(1, c.Nodes), bounds.Nodes(1, c.Nodes)
		return System(*c)
	}
}

// planted returns a bug for each property.
func planted() []evidence.Planted {
	split := bounds.Bind(System, Config{Nodes: 2, No: ids{1}, Yes: ids{2}, Rounds: 1})
	single := bounds.Bind(System, Config{Nodes: 2, Yes: ids{1}, Rounds: 1})
	return []evidence.Planted{
		{Name: "one-report-decides", Property: agreement, Sound: split, Bug: evidence.OnReceive(func(v benor.Vote) benor.Vote {
			if v.Phase == benor.Report {
				v.Phase = benor.Decided
			}
			return v
		})},
		{Name: "proposals-are-ignored", Property: validity, Sound: single, Bug: evidence.OnRequest(func(benor.Propose) benor.Propose {
			return benor.Propose{Value: benor.No}
		})},
		{Name: "votes-are-sent-before-they-are-durable", Property: durable, Sound: single, Bug: evidence.OnOutput(func(out *machine.Output) {
			for _, r := range out.Records {
				out.Send(2, r, 0)
			}
		})},
		{Name: "decisions-are-not-applied", Property: progress, Sound: single, Bug: evidence.OnOutput(func(out *machine.Output) { out.Applies = nil })},
	}
}
