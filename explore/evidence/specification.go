package evidence

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/graph"
	"github.com/tenet-go/tenet/tla/step"
)

const (
	// pace is the time between two reports of progress.
	pace = 100 * time.Millisecond
	// memory is how much a search may hold before it writes to files.
	memory = 4 << 30
)

// Load loads a model of the specification.
func (s *Specification) Load(model string) (*tla.Model, error) { return s.load(model) }

func (s *Specification) load(model string, options ...tla.Option) (*tla.Model, error) {
	return tla.Load(s.Files, path.Join(s.Folder, model+".cfg"), append(options, tla.WithLibrary(s.Library))...)
}

// run is a model while it is checked.
type run struct {
	*Model
	system *explore.System
	// judges are those of its steps, nil if the specification does not hold.
	judges *Judges
}

// spec returns who judges the model's steps, or nil.
func (m *run) spec() explore.Spec {
	if m.judges == nil {
		return nil
	}
	return m.judges
}

// rung returns a row about the model.
func (m *run) rung(number int, name string) Rung {
	return Rung{Rung: number, Name: name, Model: m.Name, Bounds: m.Bounds, Outcome: Holds}
}

// models checks each model of the specification, and the code within the same
// bounds. A model's random schedules follow at once, so that only one state
// graph is in memory at a time.
func (c *climb) models(ctx context.Context) {
	if c.Specification.Files == nil {
		c.missing(1)
	}
	for _, model := range c.searched(&c.Options) {
		drawn := model.isDrawn() && c.wants(checkSchedules)
		if !drawn && !c.wants(model.Name) {
			continue
		}
		m := &run{Model: model}
		if c.hasSpec(m) && !c.skipped(ctx, 1, rungNames[1]) {
			c.specification(ctx, m)
		}
		if c.skipped(ctx, 2, rungNames[2]) {
			if c.hasSpec(m) {
				c.skipped(ctx, 2, refinement)
			}
			continue
		}
		c.code(ctx, m)
		if drawn && m.system != nil {
			c.draw(ctx, m)
		}
	}
	for _, name := range c.Specification.Liveness {
		if c.wants(name) && !c.skipped(ctx, 1, rungNames[1]) {
			c.liveness(ctx, name)
		}
	}
}

// hasSpec reports whether the model has a TLA+ counterpart.
func (c *climb) hasSpec(m *run) bool { return c.Specification.Files != nil && !m.CodeOnly }

// specification checks one model. If it holds, the model has judges. Their graph
// is collected while the model is checked.
func (c *climb) specification(ctx context.Context, m *run) {
	begin := time.Now()
	r := m.rung(1, rungNames[1])
	model, err := c.Specification.Load(m.Name)
	if err != nil {
		r.Outcome, r.Result, r.Details = Undecided, "the spec cannot be checked", err.Error()
		c.add(begin, r)
		return
	}
	collector, err := graph.NewCollector(model.Program)
	var watch func() check.Watcher
	if err == nil {
		watch = func() check.Watcher { return collector.Watcher() }
	}
	generated := c.checkSpecification(ctx, model, check.Options{Memory: memory, Watch: watch}, &r)
	if r.Outcome == Holds && err == nil {
		c.Say("building the state graph of %s", m.Name)
		var formulas *step.Stepper
		if formulas, err = step.New(model.Program); err == nil {
			m.judges = &Judges{Formulas: formulas, Graph: collector.Graph(generated)}
		}
	}
	c.add(begin, r)
	if r.Outcome == Holds && err != nil {
		r := m.rung(2, refinement)
		r.Outcome, r.Result = Undecided, "steps cannot be checked against the spec: "+err.Error()
		c.add(time.Now(), r)
	}
}

// checkSpecification checks a model, and writes the result to a rung. It
// returns how many states were generated.
func (c *climb) checkSpecification(ctx context.Context, model *tla.Model, o check.Options, r *Rung) (generated int64) {
	o.Interval, o.Progress = pace, func(p check.Progress) { c.Say("spec %s, %s", r.Model, p) }
	result, err := model.Check(ctx, o)
	if err != nil {
		r.Outcome, r.Result, r.Details = Undecided, "the spec cannot be checked", err.Error()
		return 0
	}
	s := result.Stats
	switch result.Verdict {
	case check.OK:
		checked := model.Checked()
		r.Result = fmt.Sprintf("%s states, %s generated; %d properties", digits.Grouped(s.Distinct), digits.Grouped(s.Generated), len(checked))
		r.Figures = Figures{
			"distinct": s.Distinct, "generated": s.Generated, "depth": s.Depth, "properties": checked, "warnings": result.Warnings, "collision": result.Collision,
		}
		return s.Generated
	case check.Undecided:
		r.Outcome, r.Result = Undecided, fmt.Sprintf("%s, after %s states", cmp.Or(result.Limit, "not all was checked"), digits.Grouped(s.Distinct))
		r.Details = strings.Join(result.Unchecked, "\n")
		return s.Generated
	case check.SpecFailed, check.InvariantFailed:
		r.Outcome, r.Result = Undecided, "the spec cannot be evaluated"
	case check.Deadlock:
		r.Outcome, r.Result = Violated, "there is a deadlock"
	default:
		r.Outcome, r.Result = Violated, result.Property+" does not hold"
	}
	var b strings.Builder
	if err := check.Report(&b, result); err == nil { // writing to a Builder does not fail
		r.Details = b.String()
	}
	return s.Generated
}

// liveness checks a model with properties about whole behaviors.
func (c *climb) liveness(ctx context.Context, name string) {
	begin := time.Now()
	r := Rung{Rung: 1, Name: rungNames[1], Model: name, Bounds: "liveness of the spec, under fairness", Outcome: Holds}
	if model, err := c.Specification.load(name, tla.WithTemporal()); err != nil {
		r.Outcome, r.Result, r.Details = Undecided, "the spec cannot be checked", err.Error()
	} else {
		c.checkSpecification(ctx, model, check.Options{}, &r)
	}
	c.add(begin, r)
}
