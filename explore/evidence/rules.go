package evidence

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/digits"
)

// Rules configures the check of the code against a module of proved rules. The
// check runs in each model that the Tie covers, except Huge ones, and in
// simulations. Each rule must fire at least once.
type Rules struct {
	rules.Tie
	// Runs are simulations of 5 to 7 nodes with all features of the rules.
	Runs []Simulation
	// Deep names the default models that are checked against the rules only with
	// Options.Deep, because that takes too long.
	Deep []string
	// Outside names the features of the code that the rules do not have.
	Outside []string
}

// RulesReport is the result of checking code against rules.
type RulesReport struct {
	// Models are those that were searched, and Uncovered those that use a
	// feature outside the rules.
	Models, Uncovered []string
	// Searched counts the steps of the models, and Simulated those of the runs.
	Searched, Simulated Firings
	// Runs counts the simulated runs. Nodes are their distinct cluster sizes.
	Runs  int
	Nodes []int
	// Violation is a shrunk run of System that the rules do not allow, or nil.
	Violation *explore.Violation
	System    *explore.System
}

// Firings counts steps of the code, and the applications of each rule in them.
type Firings struct {
	Steps uint64            `json:"steps"`
	Fired map[string]uint64 `json:"fired"`
}

func (f *Firings) add(m *rules.Monitor) {
	f.Steps += m.Steps()
	for rule, n := range m.Fired() {
		f.Fired[rule] += n
	}
}

// Unfired returns the rules that fired neither in a model nor in a simulation.
func (r *RulesReport) Unfired() []string {
	all := maps.Clone(r.Searched.Fired)
	maps.Copy(all, r.Simulated.Fired)
	maps.DeleteFunc(all, func(rule string, _ uint64) bool { return r.Searched.Fired[rule]+r.Simulated.Fired[rule] > 0 })
	return slices.Sorted(maps.Keys(all))
}

// maxQuickWorlds bounds the search of a quick model, which an injected bug may
// make infinite.
const maxQuickWorlds = 200_000

// Check checks the code of p against the rules, in these models and in Runs,
// until it finds a violation. It checks no other property.
func (t *Rules) Check(ctx context.Context, p *Protocol, models []*Model, o Options) (*RulesReport, error) {
	r := &RulesReport{Searched: Firings{Fired: map[string]uint64{}}, Simulated: Firings{Fired: map[string]uint64{}}}
	for _, m := range models {
		o.Say("rules in %s", m.Name)
		if err := t.search(ctx, p, m, r); err != nil {
			return nil, fmt.Errorf("%s: %w", m.Name, err)
		} else if r.Violation != nil {
			return r, nil
		}
	}
	for i := 0; i < len(t.Runs) && r.Violation == nil; i++ {
		if err := t.simulate(ctx, p, &t.Runs[i], &o, r); err != nil {
			return nil, fmt.Errorf("simulation %v: %w", t.Runs[i].Flags, err)
		}
	}
	return r, nil
}

// monitored gives a system the monitor of the rules in place of its properties.
func (t *Rules) monitored(system *explore.System, err error) (*explore.System, *rules.Monitor, error) {
	if err != nil {
		return nil, nil, err
	}
	monitor, err := t.Monitor(system)
	system.Monitor, system.Properties = monitor, nil
	return system, monitor, err
}

func (t *Rules) search(ctx context.Context, p *Protocol, m *Model, r *RulesReport) error {
	system, monitor, err := t.monitored(p.System("--" + modelFlag + "=" + m.Name))
	if errors.Is(err, rules.ErrOutside) {
		r.Uncovered = append(r.Uncovered, m.Name)
		return nil
	} else if err != nil {
		return err
	}
	o := exhaustive.Options{Reduce: m.reductions()}
	if m.Quick {
		o.MaxWorlds = maxQuickWorlds
	}
	result, err := exhaustive.CheckMonitor(ctx, system, o)
	if err != nil {
		return err
	}
	if result.Limit != "" {
		return fmt.Errorf("the search is incomplete: %s", result.Limit)
	}
	r.Models, r.Violation, r.System = append(r.Models, m.Name), result.Violation, system
	r.Searched.add(monitor)
	return nil
}

func (t *Rules) simulate(ctx context.Context, p *Protocol, s *Simulation, o *Options, r *RulesReport) error {
	system, monitor, err := t.monitored(p.SimulatedSystem(s.Flags...))
	if err != nil {
		return err
	}
	w := s.Options(o)
	w.Timing, w.AskEvery = p.Simulated.Timing, p.Simulated.AskEvery
	w.Bound = 2 * time.Second // no liveness is checked, and an idle cluster fires no rule
	w.Progress = func(t *walk.Totals) { o.Say("rules in simulations: %d of %d runs", t.Runs, w.Runs) }
	totals, err := walk.Many(ctx, func() *explore.System {
		own, _ := p.SimulatedSystem(s.Flags...) // the same call has succeeded above
		own.Monitor, own.Properties = monitor, nil
		return own
	}, w)
	if err != nil {
		return err
	}
	r.Simulated.add(monitor)
	r.Runs += totals.Runs
	r.Nodes = slices.Compact(slices.Sorted(slices.Values(append(r.Nodes, len(system.Nodes)))))
	if totals.Violation != nil {
		r.Violation, r.System = &walk.Shrink(ctx, system, totals.Violation).Violation, system
	}
	return nil
}

// rules reports one row for each module of rules.
func (c *climb) rules(ctx context.Context) {
	for i := 0; i < len(c.Rules) && c.wants(checkRules) && !c.skipped(ctx, 2, checkRules); i++ {
		t, begin := &c.Rules[i], time.Now()
		var models []*Model
		for i := range c.Models {
			if m := &c.Models[i]; c.Deep && !m.Huge || !m.Deep && c.includes(&c.Options, m) && !slices.Contains(t.Deep, m.Name) {
				models = append(models, m)
			}
		}
		r := Rung{Rung: 2, Name: checkRules, Outcome: Holds}
		switch report, err := t.Check(ctx, c.Protocol, models, c.Options); {
		case err != nil:
			r.Outcome, r.Result = Undecided, err.Error()
		case report.Violation != nil:
			c.violation(&r, report.System, report.Violation)
			r.Result = "a step of the code is not allowed by " + path.Base(t.Module)
		default:
			t.describe(&r, report, c.Deep)
		}
		c.add(begin, r)
	}
}

// describe fills in the row of a check that found no violation.
func (t *Rules) describe(r *Rung, report *RulesReport, deep bool) {
	unfired := report.Unfired()
	r.Result = fmt.Sprintf("%s: %s steps in %d models, %s in %s simulated runs of %s nodes; ", path.Base(t.Module),
		digits.Grouped(report.Searched.Steps), len(report.Models), digits.Grouped(report.Simulated.Steps), digits.Grouped(report.Runs),
		strings.ReplaceAll(strings.Trim(fmt.Sprint(report.Nodes), "[]"), " ", ", "))
	switch {
	case report.Searched.Steps+report.Simulated.Steps == 0:
		r.Outcome, r.Result = Undecided, r.Result+"no step was checked"
	case len(unfired) > 0:
		r.Outcome, r.Result = Violated, r.Result+"never fired: "+strings.Join(unfired, ", ")
	default:
		r.Result += fmt.Sprintf("all %d rules fired", max(len(report.Searched.Fired), len(report.Simulated.Fired)))
	}
	if len(t.Outside) > 0 {
		r.Details += "checked only within bounds: " + strings.Join(t.Outside, ", ") + "\n"
	}
	if len(report.Uncovered) > 0 {
		r.Details += "skipped models that this module does not cover: " + strings.Join(report.Uncovered, ", ") + "\n"
	}
	if len(t.Deep) > 0 && !deep {
		r.Details += "checked against the rules only with --deep: " + strings.Join(t.Deep, ", ") + "\n"
	}
	r.Figures = Figures{
		"module": t.Module, "models": report.Models, "uncoveredModels": report.Uncovered, "outside": t.Outside,
		"searched": report.Searched, "simulated": report.Simulated, "runs": report.Runs, "nodes": report.Nodes,
	}
}

// Monitor attaches the monitor of the first applicable rules to a system that
// [Named] built. It is for replaying a schedule that violates explore.Rules.
func Monitor(protocols []*Protocol, system *explore.System) error {
	name, _, _ := strings.Cut(strings.TrimPrefix(system.Name, simulation+" "), " ")
	p, err := Find(protocols, name)
	if err != nil {
		return err
	}
	for i := range p.Rules {
		if monitor, err := p.Rules[i].Monitor(system); err == nil {
			system.Monitor, system.Properties = monitor, nil
			return nil
		} else if !errors.Is(err, rules.ErrOutside) {
			return err
		}
	}
	return fmt.Errorf("%s: %w", system.Name, rules.ErrOutside)
}
