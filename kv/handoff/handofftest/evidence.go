package handofftest

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/kv/shard/processes"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// config has the constants of spec/handoff/Handoff.tla. Keys are numbered from 1.
type config struct {
	// founders has the number of keys of each first shard.
	founders []int
	plans    []plan
	ops      []writes
	aborts   int
	eras     uint64
	// anyCopy allows Load and any passes, instead of one before and one after the freeze.
	anyCopy bool
	goals   []string
}

// plan is a handoff from the shards that hold the keys low to high. It cuts
// their keys before cut.
type plan struct{ low, high, cut int }

// writes sets the keys low and high, which may be equal. The value 0 deletes.
type writes struct{ low, high, value int }

var (
	merge = plan{1, 2, 0}
	both  = []writes{{1, 2, 1}}
)

// models are the models of the same names in spec/handoff.
var models = []struct {
	name  string
	quick bool
	config
}{
	{"MCMove", true, config{[]int{1}, []plan{{1, 1, 0}, {1, 1, 0}}, []writes{{1, 1, 1}}, 1, 0, false, []string{handedOff, lateFreeze}}},
	{"MCSplit", true, config{[]int{2}, []plan{{1, 1, 2}}, []writes{{1, 1, 0}}, 0, 1, false, []string{handedOff, catchesUp}}},
	{"MCMerge", true, config{[]int{1, 1}, []plan{merge}, both, 0, 0, false, []string{handedOff, drains, retiredHome}}},
	{"MCHome", true, config{[]int{1, 1}, []plan{{1, 1, 0}}, both, 0, 0, false, []string{retiredHome, goneHome}}},
	{"MCPasses", true, config{[]int{1}, []plan{{1, 1, 0}}, []writes{{1, 1, 0}, {1, 1, 1}}, 0, 0, true, []string{handedOff, catchesUp}}},
	{"MCEras", false, config{[]int{1, 1}, []plan{merge}, both, 1, 1, false, []string{handedOff, drains, lateFreeze}}},
	{"MCBack", false, config{[]int{1, 1}, []plan{merge, {1, 2, 2}}, []writes{{2, 2, 0}}, 0, 0, false, []string{handedOff}}},
}

// busy is the configuration of simulations.
var busy = config{
	founders: []int{2, 1, 1},
	plans:    []plan{{1, 1, 2}, {4, 4, 0}, {2, 3, 0}, {1, 1, 0}, {3, 4, 3}, {1, 4, 0}, {1, 1, 3}},
	ops:      []writes{{1, 4, 1}, {2, 2, 0}, {2, 3, 3}, {3, 4, 0}, {1, 1, 5}, {1, 2, 6}, {4, 4, 7}, {1, 3, 8}},
	aborts:   2, eras: 2, anyCopy: true, goals: []string{handedOff, drains, lateFreeze, retiredHome},
}

func (c config) String() string {
	return fmt.Sprintf("%s in %s, %s, %s, %s, %s", bounds.Count(c.keys(), "key"), bounds.Count(len(c.founders), "shard"),
		bounds.Count(len(c.plans), "handoff"), bounds.Count(c.aborts, "abort"), bounds.Count(len(c.ops), "transaction"), bounds.Count(int(c.eras)+1, "era"))
}

func (c config) keys() (n int) {
	for _, keys := range c.founders {
		n += keys
	}
	return n
}

// numbers returns the numbers that shards can have.
func (c config) numbers() (all []int) {
	for i := range c.founders {
		all = append(all, i)
	}
	for i := range 2 * len(c.plans) {
		all = append(all, shard.MaxShards+i)
	}
	return all
}

func system(c config) (*explore.System, error) {
	return &explore.System{
		Name: "handoff", Bounds: c, Protocol: &protocol{config: c, numbers: c.numbers()}, Nodes: []machine.NodeID{1}, Ghost: offers{},
		Faults: explore.Faults{Crashing: []machine.NodeID{}}, Properties: c.properties(), Abstraction: abstraction(),
	}, nil
}

// Evidence describes the models and checks of the handoff. Programs that run its
// real processes must begin with processtest.Main.
func Evidence() *evidence.Protocol {
	runs := func(quick, deep int) []evidence.Simulation {
		return []evidence.Simulation{{Runs: evidence.Amount{Default: quick, Deep: deep}, Events: evidence.Amount{Default: 150, Deep: 150}}}
	}
	p := &evidence.Protocol{
		Name: "handoff", Within: "kv", Title: "shards that split, merge and move while transactions run",
		Packages: []string{"kv/internal/directory"},
		Drawn:    bounds.Bind(system, config{[]int{1, 1}, []plan{merge, {1, 2, 2}}, both, 1, 1, false, nil}),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "handoff", Library: "abstract", Liveness: []string{"MCLiveness"}, Large: []string{"MCMove", "MCMerge", "MCPasses"},
		},
		Rules: []evidence.Rules{{
			Tie:  rules.Tie{Files: spec.Files, Module: "handoff/HandoffRules.tla", Bind: bind},
			Runs: runs(6, 2000), Deep: []string{"MCMerge"}, Outside: []string{"leases", "limits", "watches", "the reads of transactions"},
		}},
		Schedules: evidence.Amount{Default: 50, Deep: 20_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(func(*declare.Flags) bounds.Build { return bounds.Bind(system, busy) }),
			Timing: func(t machine.Timer) (least, most time.Duration) {
				if t.(move).action == "Deliver" { // so that transactions commit, and outlast handoffs
					return time.Millisecond, time.Second
				}
				return time.Millisecond, 100 * time.Millisecond
			},
			Runs: runs(12, 5000), Quick: runs(20, 20), AskEvery: 40 * time.Millisecond,
		},
		Planted:   injectedBugs(),
		Processes: processes.Growth,
	}
	for _, m := range models {
		p.Models = append(p.Models, declare.Model(m.name, system, m.config, m.quick, !m.quick))
	}
	return p
}

// injectedBugs returns a bug for each property.
func injectedBugs() []evidence.Planted {
	bug := func(name, property string, model int, d evidence.Disguise) evidence.Planted {
		return evidence.Planted{Name: name, Property: property, Sound: bounds.Bind(system, models[model].config), Bug: d}
	}
	const mcMove, mcSplit, mcHome = 0, 1, 3
	return []evidence.Planted{
		bug("a-replaced-source-resumes", oneServer, mcSplit, instead("Retire", func(m move) move {
			return toShard(m.to, shard.Resume{Handoff: shard.MaxShards})
		})),
		bug("a-load-changes-values", latestValue, mcSplit, inSyncs(func(c *shard.Sync) {
			if len(c.Pairs) > 0 && c.Pairs[0].Version > 0 {
				c.Pairs[0].Value = "8"
			}
		})),
		bug("a-load-has-no-pairs", nothingIsLost, mcSplit, inSyncs(func(c *shard.Sync) { c.Pairs = nil })),
		bug("a-target-begins-in-era-0", neverBack, mcSplit, inSyncs(func(c *shard.Sync) { c.Era = 0 })),
		bug("a-home-is-forgotten-with-its-decisions", atomic, mcHome, instead("Retire", func(m move) move {
			return toDirectory(directory.Forget{Shard: m.to})
		})),
		bug("a-source-never-resumes", allEnd, mcMove, evidence.WithoutTimers(func(t machine.Timer) bool { return t.(move).action == "Resume" })),
	}
}

// inSyncs changes each Sync.
func inSyncs(change func(*shard.Sync)) evidence.Disguise {
	return instead("Sync", func(m move) move {
		c := m.forShard().(shard.Sync)
		change(&c)
		return m.with(c)
	})
}

// instead replaces the commands of an action.
func instead(action machine.Action, change func(move) move) evidence.Disguise {
	return evidence.Disguise{In: func(_ machine.NodeID, in machine.Input) machine.Input {
		if f, is := in.(machine.Fire); is && f.Timer.(move).action == action {
			return machine.Fire{Timer: change(f.Timer.(move))}
		}
		return in
	}}
}
