package bfttest

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/bft/group/processes"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

type ids = []machine.NodeID

// The systems that both models and injected bugs use.
var (
	equivocation = Config{Nodes: 4, Traitors: ids{1}, Views: 1}
	timeout      = Config{Nodes: 2, Views: 2, Clients: ids{2}, Timeouts: ids{2}, Direct: true}
)

// Evidence describes the models and checks of package bft.
func Evidence() *evidence.Protocol {
	model := func(name string, deep bool, c Config) evidence.Model {
		m := declare.Model(name, System, c, !deep, deep)
		m.CodeOnly, m.Reduced = true, len(c.Traitors) > 0 // reductions do not preserve liveness
		return m
	}
	runs := func(quick, deep int) (all []evidence.Simulation) {
		for _, flags := range [][]string{nil, {"--twins=false"}, {"--nodes=7"}} {
			all = append(all, evidence.Simulation{
				Flags: flags, Runs: evidence.Amount{Default: quick, Deep: deep}, Events: evidence.Amount{Default: 1_000, Deep: 3_000},
			})
		}
		return all
	}
	return &evidence.Protocol{
		Name:          "bft",
		Title:         "Simplex: a replicated log in which f of 3f+1 nodes may lie",
		Codec:         codec{},
		Specification: evidence.Specification{Files: spec.Files, Folder: "bft", Library: "abstract", Liveness: []string{"MCLiveness"}},
		Models: []evidence.Model{
			model("Timeout", false, timeout),
			model("Equivocation", false, equivocation),
			model("Generals", false, generals(4)),
			model("Race", false, Config{Nodes: 4, Traitors: ids{4}, Views: 1, Clients: ids{1, 2, 3}, Timeouts: ids{1, 2, 3}}),
			model("Restart", true, Config{Nodes: 4, Traitors: ids{1}, Views: 1, Clients: ids{2}, Timeouts: ids{2}, Crashing: ids{2}}),
			model("Fork", true, Config{Nodes: 4, Traitors: ids{2}, Views: 2, Clients: ids{1, 3}, Timeouts: ids{1, 3}}),
		},
		Rules:    []evidence.Rules{{Tie: rules.Tie{Files: spec.Files, Module: "bft/Simplex.tla", Bind: bind}, Runs: runs(2, 500)}},
		Explored: declare.Systems(exploredFlags),
		Drawn:    bounds.Bind(System, Config{Nodes: 4, Traitors: ids{1}, Crashing: ids{2, 3}}),
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), AskEvery: time.Millisecond, Runs: runs(3, 2_000), Quick: runs(6, 0),
			Timing: bounds.Must(bft.New(bft.Config{Nodes: ids{1}, Keys: idealKeys{}, Timeout: 100 * time.Millisecond})).Timeout,
		},
		Simulator: grouptest.Evidence,
		Processes: processes.Evidence,
		Planted:   planted(),
		Missing: map[int]string{
			3: "models with reductions have none; the long checks run random schedules (TestRungs, FuzzBFTSchedules)",
		},
	}
}

// generals has a traitor lead view 1, and order both attack and retreat.
func generals(nodes int) Config {
	return Config{Nodes: nodes, Traitors: ids{1}, Views: 1, Direct: true}
}

func exploredFlags(f *declare.Flags) bounds.Build {
	nodes := f.Int("nodes", 4, 3, 7, "number of nodes; node 1 is a traitor and leads the only view, so 3 nodes disagree")
	return func() (*explore.System, error) { return System(generals(*nodes)) }
}

func simulatedFlags(f *declare.Flags) bounds.Build {
	nodes := f.Int("nodes", 4, 1, 16, "number of nodes, of which the first (nodes-1)/3 are traitors")
	twins := f.Bool("twins", true, "run each traitor as two machines; otherwise it is silent once the faults end")
	return func() (*explore.System, error) {
		return System(Config{Nodes: *nodes, Traitors: bounds.Nodes(1, (*nodes-1)/3), Twins: *twins})
	}
}

func planted() []evidence.Planted {
	sound := bounds.Bind(System, equivocation)
	return []evidence.Planted{
		{Name: "signatures-are-not-verified", Property: agreement, Sound: sound, Bug: evidence.OnRequest(func(i inject) inject {
			c, ok := i.Message.(bft.Certificate)
			if !ok {
				return i
			}
			c.Signatures = slices.Clone(c.Signatures)
			for j, s := range c.Signatures {
				c.Signatures[j] = idealKeys{}.Sign(c.Statement, s.Signer)
			}
			return inject{c}
		})},
		{Name: "votes-leave-before-they-are-durable", Property: oneVote, Sound: sound, Bug: evidence.Hasty[bft.Vote]()},
		{Name: "blocks-are-delivered-twice", Property: inOrder, Sound: sound, Bug: evidence.OnOutput(func(out *machine.Output) {
			out.Applies = append(out.Applies, out.Applies...)
		})},
		{Name: "a-proof-names-another-node", Property: fairAccusal, Sound: sound, Bug: evidence.OnApply(func(e bft.Equivocation) machine.Command {
			e.First.Signer++
			return e
		})},
		{Name: "views-never-time-out", Property: settles, Sound: bounds.Bind(System, timeout), Bug: evidence.WithoutTimers(func(t machine.Timer) bool {
			return t == bft.ViewTimer{}
		})},
	}
}
