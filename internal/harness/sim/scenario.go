package sim

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/firewall"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
)

// PlannedFaults is the scenario that injects the faults of a plan. The others are
// those of package contract, which draw their own.
const PlannedFaults = "faults"

// scenarioSettings are those of a system that has a description.
var scenarioSettings = append([]Setting{{Name: "scenario", Values: []string{PlannedFaults}, OnRequest: contract.Scenarios()}, flakySetting}, contract.Settings...)

// Scenario returns the name of the plan's scenario.
func (p Plan) Scenario() string {
	if name := p.Settings["scenario"]; name != "" {
		return name
	}
	return PlannedFaults
}

// drawScenario gives about half of the plans that are not dense a scenario, unless a
// fixed setting is one that only planned faults obey. It draws in any case, so that
// fixing a setting does not shift the later random numbers.
func (s *System) drawScenario(r *rand.Rand, p *Plan, fixed map[string]string) {
	if s.Description == nil {
		return
	}
	drawn := PlannedFaults
	switch {
	case p.Settings["density"] == "dense":
	case len(s.Favored) > 0 && r.IntN(4) == 0:
		drawn = s.Favored[r.IntN(len(s.Favored))]
	case r.IntN(2) == 0:
		drawn = contract.DrawScenario(r)
	}
	if fixed["nodes"] == "" && s.onlyPlanned(fixed) == "" {
		p.Settings["scenario"] = drawn
	}
}

// onlyPlanned returns the name of a setting that no scenario obeys, or "".
func (s *System) onlyPlanned(fixed map[string]string) string {
	obeyed := service.Merge(s.Description.AllSettings(), contract.Settings)
	for _, name := range slices.Sorted(maps.Keys(fixed)) {
		if name != "scenario" && !slices.ContainsFunc(obeyed, func(o Setting) bool { return o.Name == name }) {
			return name
		}
	}
	return ""
}

// checkObeyed returns an error if a fixed scenario would ignore another fixed setting.
func (s *System) checkObeyed(fixed map[string]string) error {
	scenario := Plan{Settings: fixed}.Scenario()
	if age := fixed["age"]; age != "" && age != "0s" && scenario != "churn" && !contract.IsLong(scenario) {
		return errors.New("the setting age applies only to churn and to long faults: add scenario=churn, or scenario=" + contract.LongFaults)
	}
	if scenario == PlannedFaults && fixed["tuning"] == "default" {
		return errors.New("tuning=default does not apply to planned faults: choose a scenario, such as scenario=turmoil")
	}
	if scenario == PlannedFaults {
		return nil
	}
	if name := s.onlyPlanned(fixed); name != "" {
		return fmt.Errorf("the setting %s applies only to planned faults: remove it, or set scenario=%s", name, PlannedFaults)
	}
	for _, o := range s.AllSettings() {
		if o.Tuning && fixed[o.Name] != "" && fixed["tuning"] == "default" {
			return fmt.Errorf("tuning=default would override the setting %s: remove one of the two", o.Name)
		}
	}
	if nodes, err := strconv.Atoi(fixed["nodes"]); err == nil {
		if size := contract.Size(s.Description, scenario, nodes); size != nodes {
			return fmt.Errorf("the scenario %s cannot run with nodes=%d: set nodes=%d, or scenario=%s", scenario, nodes, size, PlannedFaults)
		}
	}
	return nil
}

// Ignored returns the settings of a plan that its scenario does not obey, as
// name=value. It omits those with their plainest value, as Describe does.
func (s *System) Ignored(p Plan) (ignored []string) {
	for _, o := range s.AllSettings() {
		fixed := map[string]string{"scenario": p.Scenario()}
		if p.Scenario() != PlannedFaults {
			fixed["tuning"] = cmp.Or(p.Settings["tuning"], "default")
		}
		value, set := p.Settings[o.Name]
		if fixed[o.Name] = value; set && value != o.Values[0] && s.checkObeyed(fixed) != nil {
			ignored = append(ignored, o.Name+"="+value)
		}
	}
	return ignored
}

// Applies reports whether the service has the operations that the plan's scenario
// needs. Otherwise a run checks nothing.
func (s *System) Applies(p Plan) bool {
	if p.Scenario() == PlannedFaults {
		return true
	}
	w, applies := s.newWorld(p), false
	err := w.sim.Run(func(main *sched.Scheduler) {
		w.Scheduler = main
		applies = contract.Applies(platform{w}, s.Description, p.Scenario(), w.Settings)
	})
	return err != nil || applies // the run reports the error
}

// keepTuning makes a scenario obey the fixed settings that override defaults.
func (s *System) keepTuning(p *Plan, fixed map[string]string) {
	if fixed["tuning"] == "" && slices.ContainsFunc(s.AllSettings(), func(o Setting) bool { return o.Tuning && fixed[o.Name] != "" }) {
		p.Settings["tuning"] = "drawn"
	}
}

// errScenarioOver ends a scenario after a failure, which its outcome has.
var errScenarioOver = errors.New("the scenario is over")

// platform is the contract.Platform.
type platform struct{ *World }

func (w platform) Main() service.Thread         { return service.Thread{Scheduler: w.Scheduler} }
func (w platform) Net() *transporttest.Net      { return w.net }
func (w platform) Firewall() *firewall.Firewall { return &w.firewall }
func (w platform) Stop()                        { w.sim.Fail(errScenarioOver) }

func (w platform) Spawn(host string) *contract.Program {
	if !slices.Contains(w.hosts, host) {
		w.hosts = append(w.hosts, host)
	}
	p := w.newProcess(host, nil)
	p.Machine = &Machine{world: w.World, name: host}
	return &contract.Program{
		Thread: p.Thread(), Network: p.Network, Logger: p.Logger, Mount: p.Mount, Kill: p.Kill,
		Usage: func() (int, int) { return p.Goroutines(), p.Machine.Usage.Sent },
	}
}

// addOutcome adds what a scenario has shown.
func (r *Result) addOutcome(o *contract.Outcome) {
	r.Operations, r.Succeeded, r.Faults, r.Demands = o.Operations, o.Succeeded, o.Faults, o.Demands
	r.AmidFaults, r.Restarts = o.AmidFaults, o.Restarts
	if f := o.Failure; f != nil {
		r.Violation = &Violation{Property: f.Property, Message: f.Message, At: r.Elapsed, Promise: f.Promise}
	}
}

// SyncDuring lets a scenario add to the time of a sync.
func (f folder) SyncDuring(wait func()) error { return f.p.sync(delayed{f.Folder.(syncer), wait}) }
func (f *file) SyncDuring(wait func()) error  { return f.p.sync(delayed{f.File.(syncer), wait}) }

type delayed struct {
	syncer
	delay func()
}

func (d delayed) SyncDuring(wait func()) error {
	return d.syncer.SyncDuring(func() {
		d.delay()
		wait()
	})
}
