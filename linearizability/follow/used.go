package follow

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/explain"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/internal/prologue"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Whether a violation rests on a guessed initial state is for linearizability.Check to
// decide. This file passes it the operations that the Checker still has.

const tooLate = "a result may show an initial state, too late to infer it in a stream: " +
	"check the history without --follow, or state how it starts with --init or --reading initial=default"

// confirm returns the violation that an object has from every initial state, or nil.
// v is its violation from the state that the check began with.
func (c *Checker) confirm(ctx context.Context, o *object, v *Violation) *Violation {
	if !c.account.InfersStart() || !c.account.AllowsUse(c.answers) || c.options.Infer < 0 {
		return v
	}
	h := v.Recent
	switch {
	case c.keeps:
		h = ofKey(c.kept(), o.key)
		if !c.hasPrologue(c.account.Read(h, c.answers).History.Operations) {
			return v
		}
	case v.Complete:
	case o.settled < v.Operation.Call, !c.hasPrologue([]history.Operation{v.Operation}):
		return v
	}
	h = new(*h)
	h.Readings = c.account.Settled(c.answers)
	h.StartsEmpty = c.options.StartsEmpty
	verdict, err := linearizability.Check(ctx, c.given, h, linearizability.Options{Memory: -1, Workers: 1})
	if err != nil || verdict.Outcome != engine.Invalid {
		return nil
	}
	c.account.ShareConvention(verdict.Assumptions)
	if verdict.InitWhy == "" || verdict.Explanation == nil {
		return v
	}
	// Another initial state may explain v, but not a later result.
	if later := violationOf(verdict); later.Operation.Return > v.Operation.Return {
		return later
	}
	return v
}

func (c *Checker) hasPrologue(ops []history.Operation) bool {
	all, _ := prologue.Of(c.model, ops, prologue.Rules{})
	return len(all) > 0
}

// excuse lists a violation that another initial state may remove as a doubt.
func (c *Checker) excuse(v *Violation) {
	v.Sentence = of(v.Key) + tooLate
	c.status.Doubts = append(c.status.Doubts, v)
	c.excused = append(slices.Clip(c.excused), v)
}

// decideExcused replaces those doubts with the verdict on the whole history, if it has
// ended and all its events are kept.
func (c *Checker) decideExcused(ctx context.Context) error {
	if len(c.excused) == 0 || len(c.status.Violations) > 0 || !c.keeps {
		return nil
	}
	h := c.kept()
	h.Readings = c.options.Readings
	if c.alternative {
		h.Readings = c.account.Settled(c.answers)
	}
	verdict, err := linearizability.Check(ctx, c.given, h, linearizability.Options{Memory: -1})
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		return c.keep(err)
	}
	if verdict.Outcome == engine.Undecided {
		c.excused[0].Sentence = verdict.Why
		return nil
	}
	c.status.Doubts = slices.DeleteFunc(c.status.Doubts, func(v *Violation) bool { return slices.Contains(c.excused, v) })
	c.status.Model, c.status.InitWhy = verdict.Model, verdict.InitWhy
	c.excused, c.review, c.assumed = nil, nil, nil
	if verdict.Outcome == engine.Invalid {
		c.account.ShareConvention(verdict.Assumptions)
		c.status.Violations = append(c.status.Violations, violationOf(verdict))
	}
	return nil
}

// askAtOnce takes the question that a check of the whole history asks, if the history
// has ended with a question, and all its events are kept. One answer settles that one.
func (c *Checker) askAtOnce(ctx context.Context) {
	if c.alternative || !c.keeps || !account.IsQuestion(c.Status().Why) {
		return
	}
	h := c.kept()
	h.Readings = c.options.Readings
	verdict, err := linearizability.Check(ctx, c.given, h, linearizability.Options{Memory: -1, NoExplanation: true})
	if err == nil && verdict.Outcome == engine.Undecided && account.IsQuestion(verdict.Why) {
		c.question = verdict.Why
	}
}

// kept returns the history of the kept events.
func (c *Checker) kept() *history.History {
	b := history.Builder{Name: c.options.Name}
	for _, e := range c.begin {
		if b.Add(e) != nil {
			break // c.pairing reports the flaw
		}
	}
	h := b.History()
	h.StartsEmpty = c.options.StartsEmpty
	return h
}

func ofKey(h *history.History, key history.Value) *history.History {
	h.Operations = slices.DeleteFunc(h.Operations, func(op history.Operation) bool { return op.Key != key })
	return h
}

// violationOf returns the violation of a verdict.
func violationOf(verdict *linearizability.Verdict) *Violation {
	part := verdict.Failed
	v := &Violation{Key: part.Key, Sentence: of(part.Key) + "no order of the operations explains their results"}
	v.Recent = explain.SubHistory(verdict.History, part.Index, history.Never)
	if e := verdict.Explanation; e != nil {
		v.Operation = verdict.History.Operations[e.Earliest]
		v.States = e.StatesBefore
		v.Sentence = of(part.Key) + e.Sentence
		v.Recent = explain.SubHistory(verdict.History, e.Part.Ops, e.Part.Cut)
	}
	return v
}

// settles reports whether a successful action shows or replaces all that is left of the
// initial state, so that no later operation depends on it.
func settles(m model.Model, a model.Action) bool {
	switch a.Op {
	case model.Write, model.CAS, model.ReadAll, model.RemoveEmpty:
		return true
	case model.Read: // a peek shows only one element
		return m.Shape() != model.Stack && m.Shape() != model.PriorityQueue && m.Shape() != model.MaxPriorityQueue
	case model.Remove: // old elements would have left before this one
		return m.Shape() == model.Queue
	case model.Other: // a counter's addition with a result
		return m.Name() == "counter" && !a.B.IsNil()
	}
	return false
}
