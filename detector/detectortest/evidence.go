package detectortest

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/detector/group/processes"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of failure detectors.
func Evidence() *evidence.Protocol {
	runs := func(runs, events int, flags ...string) evidence.Simulation {
		return evidence.Simulation{
			Flags: flags, Runs: evidence.Amount{Default: runs, Deep: 100 * runs}, Events: evidence.Amount{Default: events, Deep: events},
			CheckEvery: evidence.Amount{Default: 8, Deep: 8},
		}
	}
	p := &evidence.Protocol{
		Name:  "detector",
		Title: "failure detection: probes with suspicion (SWIM, Lifeguard), and heartbeats",
		Codec: detector.Codec{},
		Drawn: bounds.Bind(System, Config{Nodes: 3, Leaving: only(3), Crashes: 2, Apart: 3, Until: 8, Network: explore.Once}),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "detector", Library: "abstract", Liveness: []string{"MCLiveness", "MCGossip", "MCGossipRefute"},
			Large: []string{"MCCrash"},
		},
		Explored:  declare.Systems(exploredFlags),
		Schedules: evidence.Amount{Default: 300, Deep: 50_000},
		Simulated: evidence.Simulated{
			Systems: declare.Systems(simulatedFlags), Timing: timing,
			Runs:  []evidence.Simulation{runs(20, 1000), runs(10, 1000, "--method=phi")},
			Quick: []evidence.Simulation{runs(20, 600, "--nodes=3"), runs(3, 2000, "--nodes=12"), runs(10, 1000, "--nodes=3", "--method=phi")},
		},
		Processes: processes.Evidence,
		Planted:   planted(),
	}
	for _, m := range Models {
		p.Models = append(p.Models, declare.Model(m.Name, System, m.Config, m.Quick, m.Deep))
	}
	return p
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(f *declare.Flags) bounds.Build {
	const mostIntervals = 1000
	c := &Config{Crashes: 1}
	f.Range(&c.Nodes, "nodes", 2, 1, mostSearched, "number of members, with IDs from 1")
	f.Cluster = func() []machine.NodeID { return bounds.Nodes(1, c.Nodes) }
	f.Nodes(&c.Probing, "probing", only(1), "members whose timers fire and whose clocks advance (empty: all)")
	f.Nodes(&c.Leaving, "leaving", nil, "members that may leave")
	f.Crashes(&c.Crashes, &c.Crashing)
	f.Range(&c.Apart, "apart", 0, 0, mostIntervals, "maximum difference between two clocks, in probe intervals (0: unlimited)")
	f.Range(&c.Until, "until", 3, 1, mostIntervals, "last clock reading, in probe intervals")
	f.Network(&c.Network)
	return func() (*explore.System, error) { return System(*c) }
}

// mostSearched is how many members a small group has, which the specification
// covers.
const mostSearched = 8

// methods are the ways to detect that can be simulated.
var methods = map[string]estimate.Settings{
	"probes":  nil,
	"timeout": estimate.Fixed{Timeout: 3 * simulatedInterval},
	"chen":    estimate.Chen{Interval: simulatedInterval, Margin: 2 * simulatedInterval},
	"phi":     estimate.Phi{Interval: simulatedInterval, Threshold: 8},
}

// simulatedInterval is the time between two probes or heartbeats.
const simulatedInterval = 200 * time.Millisecond

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	nodes := f.Size(new(int), "nodes", 5, 1, "number of members, with IDs from 1")
	method := f.String("method", "probes", "detection method: probes, timeout, chen or phi")
	var leaving []machine.NodeID
	f.Nodes(&leaving, "leaving", nil, "members that may leave")
	return func() (*explore.System, error) {
		settings, known := methods[*method]
		if !known {
			return nil, fmt.Errorf("--method %q: expected probes, timeout, chen or phi", *method)
		}
		return Simulated(*nodes, detector.Config{Interval: simulatedInterval, Heartbeats: settings}, leaving...)
	}
}

// timing says how long timers run in simulations.
func timing(t machine.Timer) (least, most time.Duration) { return timed.Timeout(t) }

var timed = bounds.Must(detector.New(detector.Config{Interval: simulatedInterval}))
