package tla

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Check explores all states of the model and checks everything that its
// configuration names. A violation is reported in the result, not as an error.
// The verdict is OK only if everything was checked: see check.Result.Unchecked.
// The error is a *TemporalError if the model has a temporal property and was
// loaded with neither WithTemporal nor LeaveOutTemporal. If the specification
// uses TLCGet("config") or TLCGet("queue"), the number of workers defaults to
// 1, as in TLC.
func (m *Model) Check(ctx context.Context, o check.Options) (*check.Result, error) {
	if o.Workers == 0 && m.observesRun() {
		o.Workers = 1
	}
	if m.behaviors != nil && m.Program.Missing == nil {
		r, err := check.RunTemporal(ctx, m.spec(), m.behaviors, o)
		return m.warned(r), err
	}
	if err := m.checkable(); err != nil {
		return nil, err
	}
	r, err := check.Run(ctx, m.spec(), o)
	return m.warned(r), err
}

// Simulate checks the model on random walks. It returns the same errors as
// Check. After WithTemporal, it checks temporal properties on each walk: see
// [check.SimulateTemporal].
func (m *Model) Simulate(ctx context.Context, o check.SimulateOptions) (*check.Result, error) {
	if m.behaviors != nil && m.Program.Missing == nil {
		r, err := check.SimulateTemporal(ctx, m.spec(), m.behaviors, o)
		return m.warned(r), err
	}
	if err := m.checkable(); err != nil {
		return nil, err
	}
	r, err := check.Simulate(ctx, m.spec(), o)
	return m.warned(r), err
}

// observesRun reports whether the specification uses TLCGet("config") or
// TLCGet("queue"). Its result may then depend on the number of workers.
func (m *Model) observesRun() bool {
	for _, use := range m.Spec.Info.Uses {
		if o := use.Object; o != nil && o.Name == "TLCGet" && len(use.Args) == 1 {
			if key, ok := use.Args[0].(*syntax.String); ok && (key.Value == "config" || key.Value == "queue") {
				return true
			}
		}
	}
	return false
}

// spec returns what is to be checked, with the texts of the modules for warnings.
func (m *Model) spec() *check.Spec {
	s := check.Of(m.Program)
	s.Text = m.text
	return s
}

// text returns the text of a span of a module. Each run of white space becomes
// one space.
func (m *Model) text(file string, span syntax.Span) string {
	const most = 100
	for _, module := range m.Spec.Modules {
		if module.Syntax.File != file || span.End.Line > len(module.Syntax.Lines) {
			continue
		}
		lines := slices.Clone(module.Syntax.Lines[span.Start.Line-1 : span.End.Line])
		last := []rune(lines[len(lines)-1])
		lines[len(lines)-1] = string(last[:min(span.End.Col, len(last))])
		first := []rune(lines[0])
		lines[0] = string(first[min(span.Start.Col-1, len(first)):])
		text := []rune(strings.Join(strings.Fields(strings.Join(lines, " ")), " "))
		if len(text) > most {
			return string(text[:most]) + "..."
		}
		return string(text)
	}
	return ""
}

func (m *Model) checkable() error {
	if m.Program.Missing != nil {
		return &LoadError{assignmentOr(m.Program.Missing), m.Program.Missing}
	}
	if len(m.Program.Temporal) > len(m.LeftOut) {
		return &TemporalError{Formulas: m.Program.Temporal}
	}
	return nil
}

// warned adds the warnings about the model to a result.
func (m *Model) warned(r *check.Result) *check.Result {
	if r == nil {
		return nil
	}
	for _, f := range distinct(m.LeftOut) {
		r.Warnings = append(r.Warnings, "The property "+describeFormula(f)+" was left out: it is about whole behaviors.")
	}
	translations := slices.DeleteFunc(plusCalProblems(sources(m.Spec)), func(problem string) bool { return slices.Contains(r.Unchecked, problem) })
	r.Warnings = slices.Concat(translations, r.Warnings, m.Program.FileWarnings())
	for _, n := range m.Config.Ignored {
		if n.Text == config.Reward { // the others are in Program.Unchecked
			r.Warnings = append(r.Warnings, fmt.Sprintf("The engine ignores %s (%s:%v).", n.Text, m.Config.File, n.Pos))
		}
	}
	return r
}

// Checked returns the names of the invariants, properties and postconditions
// that are checked, in that order. Names of the same kind are in the order of
// the configuration. A property that LeaveOutTemporal skipped entirely is
// omitted.
func (m *Model) Checked() []string {
	names := []string{}
	for _, n := range m.Config.Invariants {
		names = append(names, n.Text)
	}
	p := m.Program
	for _, n := range m.Config.Properties {
		partly := slices.ContainsFunc(slices.Concat(p.StateProperties, p.StepProperties, p.InitialProperties), named(n.Text))
		if partly || !slices.ContainsFunc(m.LeftOut, formulaOf(n.Text)) {
			names = append(names, n.Text)
		}
	}
	for _, n := range m.Config.Postconditions() {
		names = append(names, n.Text)
	}
	return names
}

func named(name string) func(*eval.Predicate) bool {
	return func(p *eval.Predicate) bool { return p.Name == name }
}

func formulaOf(property string) func(eval.Formula) bool {
	return func(f eval.Formula) bool { return f.Property == property }
}
