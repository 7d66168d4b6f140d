package check

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// A cycle of views need not be a behavior: a view that leaves out a bounded
// counter makes a loop of steps that must end. So a counterexample that was found
// with a view is replayed on whole states before it is reported.

// How many steps of its loop a counterexample is replayed for, if no whole state
// repeats. Each partial graph may have the same such loop, and states that grow
// make a long replay slow, so those graphs get fewer steps.
const (
	replaySteps        = 1000
	partialReplaySteps = 100
)

// unconfirmed returns the error for a counterexample to the property in r that
// is not known to be a behavior.
func unconfirmed(r *Result, why string) error {
	return &eval.Error{Kind: eval.Unsupported, File: r.File, Span: r.Span, Message: why + "; check without the VIEW"}
}

// replay follows a lasso with whole states.
type replay struct {
	g           *stateGraph
	next, judge Evaluator
	fps         *fingerprinter
	level       int  // for a view that uses TLCGet("level")
	node        note // of the last state of the trace
	trace       []Step
	stuck       error // the result if no step matches
}

// confirm replaces the trace in r by a behavior that follows the lasso. If there
// is none, or no whole state repeats, the check fails without a violation.
func (g *stateGraph) confirm(ctx context.Context, initial note, prefix, loop []hop, r *Result) {
	p := &replay{g: g, fps: newFingerprinter(g.spec), node: initial, trace: r.Trace[:1:1]}
	p.stuck = unconfirmed(r, "the VIEW merges states that have different futures: a counterexample that was found with it cannot be replayed")
	host := eval.Host{Get: func(what string) (datum.Datum, bool) {
		if what == "level" {
			return datum.Int(int64(p.level)), true
		}
		return g.get(what, &p.node)
	}}
	p.next, p.judge = g.spec.New(host), g.spec.New(host)
	mostSteps := partialReplaySteps
	if g.final {
		mostSteps = replaySteps
	}
	err := p.follow(prefix)
	var rounds []int // the length of the trace at the start of each round of the loop
	for err == nil {
		last := p.trace[len(p.trace)-1].State
		if i := slices.IndexFunc(rounds, func(n int) bool { return n == len(p.trace) || identical(p.trace[n-1].State, last) }); i >= 0 {
			r.Trace, r.Loop = p.trace, rounds[i]
			return
		}
		if len(rounds) > 1 && (len(p.trace)-rounds[0] >= mostSteps || ctx.Err() != nil) {
			r.Verdict, r.Trace, r.Loop = SpecFailed, p.trace[:rounds[1]], 0
			r.Err = unconfirmed(r, fmt.Sprintf("the property is violated if the steps from state %d to state %d can repeat forever, which is not proved: "+
				"they return to the same VIEW, but no state repeated in %d steps", rounds[0], rounds[1], len(p.trace)-rounds[0]))
			return
		}
		rounds = append(rounds, len(p.trace))
		err = p.follow(loop)
	}
	r.Verdict, r.Err, r.Trace, r.Loop = SpecFailed, err, nil, 0
}

// follow extends the trace by steps with the same views and labels as the given
// ones.
func (p *replay) follow(steps []hop) error {
	label := make([]byte, len(p.g.b.Atoms))
	for _, want := range steps {
		s := p.trace[len(p.trace)-1].State
		if failure := labelStep(p.g.b, p.judge, label, s, s, true); failure != nil {
			return failure.err
		}
		found := want.action == stutter && bytes.Equal(label, want.label)
		if want.action != stutter {
			p.level = len(p.trace)
			err := p.next.Next(s, func(action int, t eval.State) bool {
				if found = p.matches(s, t, want, label); found {
					p.trace = append(p.trace, p.g.spec.step(action, slices.Clone(t)))
				}
				return !found
			})
			if err != nil {
				return err
			}
		}
		if !found {
			return p.stuck
		}
		p.node = want.end
	}
	return nil
}

// matches reports whether the step from s to t has the view and the label of a
// step of the graph.
func (p *replay) matches(s, t eval.State, want hop, label []byte) bool {
	p.level++
	fp, err := p.fps.of(t, p.judge)
	p.level--
	return err == nil && fp == want.fp && labelStep(p.g.b, p.judge, label, s, t, false) == nil && bytes.Equal(label, want.label)
}
