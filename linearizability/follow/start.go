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

// Whether a violation rests on the initial state is for linearizability.Check to decide.
// This file passes it the operations that the Checker still has.

// start is what a Checker knows about the initial state.
type start struct {
	// tried has a description of each initial state that the check has begun with.
	// More events cannot rescue one that has failed.
	tried map[string]bool
	// triedAt is the number of kept events when no further state was found.
	triedAt int
	// excused has the doubts that another initial state may remove.
	excused []*Violation
	// startQuestions is what Check has asked about them.
	startQuestions []history.Question
}

// reread begins from the first event, and from the model's own initial state.
func (c *Checker) reread() {
	c.tried = map[string]bool{"": true}
	c.triedAt = 0
	c.restart(c.account.Model(), "")
}

// tryAnotherStart begins again with another initial state that the user or the format
// allows, if the kept events suggest one. The stream can then go on for any length.
func (c *Checker) tryAnotherStart() bool {
	if !c.keeps || c.triedAt == len(c.begin) { // many keys may fail at once
		return false
	}
	r := c.account.Read(c.kept())
	allowed := []account.Reading{r}
	if c.account.WasInUse() {
		allowed = append(allowed, r.Inferred())
	}
	if c.account.AllowsSomeBlank() {
		for _, blank := range c.account.Blanks(r, false) {
			if c.account.AllowsBlank(blank.Value) {
				allowed = append(allowed, blank.Reading)
			}
		}
	}
	for _, r := range allowed {
		if !c.tried[r.InitWhy] {
			c.tried[r.InitWhy] = true
			c.restart(r.Model, r.InitWhy)
			return true
		}
	}
	c.triedAt = len(c.begin)
	return false
}

// release drops the first events. If ctx ends, it keeps them for another attempt.
func (c *Checker) release(ctx context.Context) {
	// The check can begin again only while it has them.
	if c.mayStartOtherwise() && c.Flush(ctx) != nil {
		return
	}
	c.keeps = false
	c.begin, c.toBeJudged = nil, nil
}

// mayStartOtherwise reports whether another initial state could remove a violation.
func (c *Checker) mayStartOtherwise() bool {
	return c.options.Infer > 0 && (c.account.IsStartUnstated() || c.account.WasInUse() || c.account.AllowsSomeBlank())
}

// confirm returns the violation that an object has by the rule of Check, or nil.
// v is its violation from the state that the check began with.
func (c *Checker) confirm(ctx context.Context, o *object, v *Violation) *Violation {
	if !c.mayStartOtherwise() || c.account.Questions() != nil {
		return v
	}
	h := c.withOptions(new(*v.Recent))
	switch {
	case c.keeps:
		h = ofKey(c.kept(), o.key)
		if !c.hasPrologue(c.account.Read(h).History.Operations) {
			return v
		}
	case v.Complete:
	case o.settled < v.Operation.Call, !c.hasPrologue([]history.Operation{v.Operation}):
		return v
	}
	verdict, err := linearizability.Check(ctx, c.given, h, linearizability.Options{Memory: -1, Workers: 1})
	if err != nil {
		return nil
	}
	if verdict.Outcome != engine.Invalid {
		c.startQuestions = verdict.Questions
		return nil
	}
	c.noteConvention()
	if verdict.InitWhy == "" || verdict.Explanation == nil {
		return v
	}
	// Another initial state may explain v, but not a later result.
	if later := violationOf(verdict); later.Operation.Return > v.Operation.Return {
		return later
	}
	return v
}

// noteConvention lists that a violation rests on the format's convention, if it may.
func (c *Checker) noteConvention() {
	if c.account.IsStartUnstated() && !c.account.MayBeInUse() {
		c.account.AssumeNew()
	}
}

func (c *Checker) hasPrologue(ops []history.Operation) bool {
	all, _ := prologue.Of(c.model, ops, prologue.Rules{})
	return len(all) > 0
}

// excuse lists a violation that another initial state may remove as a doubt.
func (c *Checker) excuse(v *Violation) {
	v.Sentence = of(v.Key) + "a result may show an initial state, too late to infer it in a stream: " +
		"check the history without --follow, or state how it starts with --init or --reading initial=default"
	c.status.Doubts = append(c.status.Doubts, v)
	c.excused = append(c.excused, v)
}

// decideExcused replaces those doubts with the verdict on the whole history, if it has
// ended and all its events are kept.
func (c *Checker) decideExcused(ctx context.Context) error {
	if len(c.excused) == 0 || len(c.status.Violations) > 0 || !c.keeps {
		return nil
	}
	verdict, err := linearizability.Check(ctx, c.given, c.kept(), linearizability.Options{Memory: -1})
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		return c.keep(err)
	}
	c.startQuestions = verdict.Questions
	if verdict.Outcome == engine.Undecided && !verdict.Vacuous() {
		c.excused[0].Sentence = verdict.Why
		return nil
	}
	c.status.Doubts = slices.DeleteFunc(c.status.Doubts, func(v *Violation) bool { return slices.Contains(c.excused, v) })
	c.status.Model, c.status.InitWhy = verdict.Model, verdict.InitWhy
	c.excused = nil
	if verdict.Outcome == engine.Invalid {
		c.noteConvention()
		c.status.Violations = append(c.status.Violations, violationOf(verdict))
	}
	return nil
}

// kept returns the history of the kept events.
func (c *Checker) kept() *history.History {
	b := history.Builder{Name: c.options.Name}
	for _, e := range c.begin {
		if b.Add(e) != nil {
			break // c.pairing reports the flaw
		}
	}
	return c.withOptions(b.History())
}

// withOptions gives h what the user and the format have stated.
func (c *Checker) withOptions(h *history.History) *history.History {
	h.Readings = c.options.Readings
	h.StartsEmpty = c.options.StartsEmpty
	h.Missing = c.options.Missing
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
