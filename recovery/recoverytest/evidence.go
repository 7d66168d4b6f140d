package recoverytest

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of the strategies of recovery.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "recovery",
		Title:    "Primary-backup, chain replication, and replay on a standby",
		Packages: []string{"recovery/vr"},
		Codec:    vr.Codec{Strategy: vr.Chain},
		Drawn:    drawn,
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "recovery", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{"MCRivals", "MCLease", "MCReplay", "MCLocal"},
		},
		Explored:  declare.Systems(exploredFlags),
		OnRequest: []string{"MCLease"},
		Schedules: evidence.Amount{Default: 24, Deep: 100_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: timing, AskEvery: time.Millisecond,
			Operations: func(g explore.Ghost) (asked, answered int) { return g.(*logtest.Crowd).Operations() },
		},
		Processes: realProcesses,
		Planted:   planted(),
		Rules:     provedRules(),
	}
	for _, s := range strategies {
		strategy := "--strategy=" + s.String()
		p.Simulated.Runs = append(p.Simulated.Runs, simulation(3, strategy))
		p.Simulated.Quick = append(p.Simulated.Quick, simulation(2, strategy))
	}
	for _, m := range models {
		p.Models = append(p.Models, evidence.Model{Name: m.name, Bounds: m.String(), Quick: !m.deep, Deep: m.deep, System: m.System})
	}
	return p
}

func simulation(runs int, flags ...string) evidence.Simulation {
	return evidence.Simulation{
		Flags: flags, Runs: evidence.Amount{Default: runs, Deep: 1_000}, Events: evidence.Amount{Default: 8_000, Deep: 16_000},
		CheckEvery: evidence.Amount{Default: 10, Deep: 10},
	}
}

// open returns a cluster in which anything may happen at any node.
func open(s vr.Strategy, nodes, views int) Config {
	all := bounds.Nodes(1, nodes)
	c := Config{Strategy: s, Nodes: nodes, Writers: all, Readers: all, Crashing: all}
	for i := range views {
		c.Views = append(c.Views, View{View: uint64(i + 1), Among: all})
		if s == vr.Chain {
			c.Views[i].Chain = slices.Concat(all[i%nodes:], all[:i%nodes])
		}
	}
	return c
}

// drawn returns a system for random schedules.
func drawn() (*explore.System, error) {
	c := open(vr.Chain, 2, 2)
	c.Commands, c.Reads, c.Crashes, c.Snapshotting = 1, 1, 1, ids{1}
	return c.System()
}

func exploredFlags(f *declare.Flags) bounds.Build {
	strategy, nodes := clusterFlags(f)
	views := f.Int("views", 1, 1, 9, "maximum number of views")
	commands := f.Int("commands", 1, 1, 6, "number of commands that clients propose")
	reads := f.Int("reads", 0, 0, 9, "number of reads")
	crashes := f.Int("crashes", 0, 0, 9, "maximum total number of crashes")
	return func() (*explore.System, error) {
		c := open(strategy(), *nodes, *views)
		c.Commands, c.Reads, c.Crashes = *commands, *reads, *crashes
		return c.System()
	}
}
