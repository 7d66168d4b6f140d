package evidence

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/graph"
	"github.com/tenet-go/tenet/tla/step"
	"github.com/tenet-go/tenet/tla/value"
)

// Judges check steps against a specification by independent methods, which must
// agree: they evaluate the action's formula, and they look the step up in the
// specification's state graph.
type Judges struct {
	Formulas *step.Stepper
	Graph    *graph.Graph
	// Others are additional checkers, such as a state graph from TLC.
	Others []explore.Spec
}

var _ explore.Spec = (*Judges)(nil)

// NewJudges returns the step checkers of a model. It builds the spec's state
// graph.
func NewJudges(ctx context.Context, model *tla.Model) (*Judges, error) {
	formulas, err := step.New(model.Program)
	if err != nil {
		return nil, err
	}
	g, err := graph.Explore(ctx, model.Program)
	if err != nil {
		return nil, err
	}
	return &Judges{Formulas: formulas, Graph: g}, nil
}

// Initial implements explore.Spec.
func (j *Judges) Initial(s value.State) error {
	return j.ask(func(spec explore.Spec) error { return spec.Initial(s) })
}

// Step implements explore.Spec.
func (j *Judges) Step(action machine.Action, before, after value.State) error {
	return j.ask(func(spec explore.Spec) error { return spec.Step(action, before, after) })
}

func (j *Judges) ask(question func(explore.Spec) error) error {
	verdict := agreed(question(j.Formulas), question(j.Graph))
	for _, other := range j.Others {
		verdict = agreed(verdict, question(other))
	}
	return verdict
}

// agreed is the verdict of both. Formulas say more about why a step is refused.
func agreed(byFormula, byGraph error) error {
	switch {
	case (byFormula == nil) == (byGraph == nil):
		return byFormula
	case byFormula == nil:
		return fmt.Errorf("the engine contradicts itself: the action's formula allows the step, but the spec's state graph does not have it: %w", byGraph)
	}
	return fmt.Errorf("the engine contradicts itself: the spec's state graph has the step, but the action's formula rejects it: %w", byFormula)
}

var (
	_ exhaustive.Always = (*Judges)(nil)
	_ exhaustive.Tabled = (*Judges)(nil)
)

// StepAlways implements exhaustive.Always by evaluating the formulas. The state
// graphs can check only concrete steps; see [Judges.Tables].
func (j *Judges) StepAlways(action machine.Action, before, after value.State) bool {
	return len(j.Tables()) == 1+len(j.Others) && j.Formulas.StepAlways(action, before, after)
}

// Tables returns the state graphs, each of which must contain every step.
func (j *Judges) Tables() []exhaustive.Table {
	all := []exhaustive.Table{j.Graph}
	for _, other := range j.Others {
		if table, ok := other.(exhaustive.Table); ok {
			all = append(all, table)
		}
	}
	return all
}
