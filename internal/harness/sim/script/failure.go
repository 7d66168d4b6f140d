package script

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/harness/sim"
)

// Failure is a run that has violated a property.
type Failure struct {
	Violation *sim.Violation
	run       *run
}

// failure performs the run, and returns nil if it passes.
func (r *run) failure() *Failure {
	result := r.system().Run(r.plan(), nil)
	for mark := range result.Reached {
		r.report(string(mark))
	}
	if result.Violation == nil {
		return nil
	}
	return &Failure{result.Violation, r}
}

// Input returns an input that repeats the run.
func (f *Failure) Input() []byte { return f.run.script.encode() }

// String has the violation, the settings, and the steps that led to it.
func (f *Failure) String() string {
	lines := []string{fmt.Sprint("violated: ", f.Violation), f.run.system().Describe(f.run.plan())}
	for i, line := range f.run.story {
		lines = append(lines, fmt.Sprintf("%3d. %s", i+1, line))
	}
	return strings.Join(lines, "\n")
}

// Diagram repeats the run and draws it. It returns nil if the run ends differently.
func (f *Failure) Diagram() *diagram.Diagram {
	r := f.run.newRun(f.run.script)
	d, result := r.system().Diagram(r.plan())
	if v := result.Violation; v == nil || v.Property != f.Violation.Property {
		return nil
	}
	return d
}

// Shrink removes steps and features for as long as the same property is
// violated, or until ctx ends.
func (f *Failure) Shrink(ctx context.Context) {
	try := func(change func(*script)) {
		s := f.run.script
		s.steps = slices.Clone(s.steps)
		if change(&s); ctx.Err() != nil || len(s.steps) > maxSteps || slices.Equal(s.encode(), f.Input()) {
			return
		}
		if smaller := f.run.newRun(s).failure(); smaller != nil && smaller.Violation.Property == f.Violation.Property {
			*f = *smaller
		}
	}
	for before := []byte(nil); !slices.Equal(before, f.Input()); {
		before = f.Input()
		try(func(s *script) { s.steps = s.steps[:min(len(s.steps), len(f.run.story))] })
		for i := range slices.Backward(f.run.script.steps) {
			try(func(s *script) { s.steps = slices.Delete(s.steps, i, i+1) })
		}
		for i := range slices.Backward(f.run.script.steps) {
			try(func(s *script) { s.steps = slices.Replace(s.steps, i, i+1, s.steps[i].simplified()...) })
		}
		for i := range headerBytes {
			try(func(s *script) { s.header[i] = 0 })
		}
	}
}

// simplified returns steps that do the same, one thing at a time.
func (s step) simplified() (steps []step) {
	if s.hurried = false; s.action != burst {
		return []step{s}
	}
	for _, c := range s.content.series(burstCommands) {
		steps = append(steps, step{action: command, target: s.target, content: c})
	}
	return steps
}
