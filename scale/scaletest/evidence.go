package scaletest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/scale"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla/value"
)

// config has the constants of the specification.
type config struct {
	loads                              []int
	unsure, least, most, tolerance     int
	upWindow, downWindow, step, period int
	idle, startTimeout, crashes        int
}

// The models of spec/scale.
var (
	metrics = config{
		loads: []int{0, 5, 10}, unsure: 1, least: 1, most: 4, tolerance: 25,
		upWindow: 1, downWindow: 2, step: 2, period: 1, idle: 1, startTimeout: 2, crashes: 1,
	}
	rates = config{
		loads: []int{0, 1, 4, 9}, most: 4, tolerance: 10,
		upWindow: 2, downWindow: 2, step: 1, period: 3, idle: 3, startTimeout: 1,
	}
	everything = config{
		loads: []int{0, 5, 12}, unsure: 1, most: 5, tolerance: 25,
		upWindow: 2, downWindow: 2, step: 2, period: 3, idle: 3, startTimeout: 3, crashes: 1,
	}
)

// Evidence describes the models and checks of scaling.
func Evidence() *evidence.Protocol {
	return &evidence.Protocol{
		Name: "scale", Title: "autoscaling: stabilization, rate limits and bounds",
		Specification: evidence.Specification{Files: spec.Files, Folder: "scale", Library: "abstract", Liveness: []string{"MCLiveness"}},
		Models: []evidence.Model{
			{Name: "MCMetrics", Bounds: metrics.String(), System: metrics.system, Quick: true},
			{Name: "MCRates", Bounds: rates.String(), System: rates.system, Quick: true},
			{Name: "MCScaler", Bounds: everything.String(), System: everything.system, Deep: true},
		},
		Drawn:     everything.system,
		Schedules: evidence.Amount{Default: 50, Deep: 10_000},
		Planted: []evidence.Planted{
			{
				Name: "a-spare-is-added-after-the-decision", Property: withinBounds, Sound: rates.system,
				Bug: evidence.OnApply(func(r resize) machine.Command { return r + 1 }),
			},
			{Name: "a-missing-metric-is-read-as-zero", Property: safeFall, Sound: metrics.system, Bug: misread(func(s *sample) { s.missing = 0 })},
			{
				Name: "only-ready-replicas-are-counted", Property: rateLimit, Sound: metrics.system,
				Bug: misread(func(s *sample) { s.replicas, s.starting = s.replicas-s.starting, 0 }),
			},
		},
		Simulator: func(ctx context.Context, o evidence.Options) evidence.Rung { return simulation(ctx, o, simulated()) },
		Missing:   map[int]string{5: "a scaling decision uses no process, disk or network"},
	}
}

func misread(change func(*sample)) evidence.Disguise {
	return evidence.OnRequest(func(s sample) sample {
		change(&s)
		return s
	})
}

func (c *config) String() string {
	return fmt.Sprintf("%d to %d replicas, %d starting or silent, loads %v at a target of %d, windows of %d and %d ticks, at most %s per %s, %s",
		c.least, c.most, c.unsure, c.loads, target, c.upWindow, c.downWindow, bounds.Count(c.step, "replica"), bounds.Count(c.period, "tick"), bounds.Crashes(c.crashes, nil))
}

func (c *config) newPolicy() *scale.Policy {
	ticks := func(n int) time.Duration { return time.Duration(n) * tick }
	rules := func(window int) scale.Rules {
		return scale.Rules{Tolerance: float64(c.tolerance) / 100, Window: ticks(window), Limits: []scale.Limit{{Replicas: c.step, Per: ticks(c.period)}}}
	}
	return &scale.Policy{
		Target: target, Min: c.least, Max: c.most, Up: rules(c.upWindow), Down: rules(c.downWindow),
		Idle: ticks(c.idle), MaxAge: tick, StartTimeout: ticks(c.startTimeout),
	}
}

func (c *config) emptyPast() past {
	return slices.Repeat(past{gap}, max(c.upWindow, c.downWindow, c.period, c.idle, c.startTimeout))
}

func (c *config) system() (*explore.System, error) {
	return &explore.System{
		Name: "scale", Bounds: c, Protocol: c, Nodes: []machine.NodeID{1}, Network: explore.Ordered,
		Ghost: &platform{c, c.most, c.emptyPast()}, Faults: explore.Faults{Crashes: c.crashes},
		Properties: properties(), Abstraction: c.abstraction(),
	}, c.newPolicy().Validate()
}

// abstraction returns the refinement map.
func (c *config) abstraction() *explore.Abstraction {
	return &explore.Abstraction{
		Spec: "Scale",
		Node: func(n *explore.Node, _ explore.Inbox) value.Value {
			p := c.emptyPast()
			if n.Up() {
				p = n.Innermost().(*scaler).past()
			}
			return value.Tuple(specmap.Tuple(p, func(s sample) value.Value {
				return value.RecordOf("replicas", value.Number(s.replicas), "starting", value.Number(s.starting), "missing", value.Number(s.missing), "load", value.Number(s.load))
			}), value.Bool(n.Up()))
		},
		Ghost: func(g explore.Ghost, crashes int) value.Value {
			return value.Tuple(value.Number(crashes), value.Number(g.(*platform).replicas))
		},
		Join: explore.Join([]explore.Variable{
			{Name: "crashes", Of: explore.OfGhost}, {Name: "past", Of: explore.OfNode},
			{Name: "replicas", Of: explore.OfGhost, Element: 1}, {Name: "up", Of: explore.OfNode, Element: 1},
		}),
	}
}
