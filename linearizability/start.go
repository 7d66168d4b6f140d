package linearizability

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/explain"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/internal/prologue"
)

// This file decides a history whose objects may start in any state.

// checkInUse takes the verdict v on a reading, and returns the verdict if its objects
// were in use. That is v itself unless another initial state explains more.
func checkInUse(ctx context.Context, v *Verdict, r account.Reading, a *account.Account, o Options) (*Verdict, error) {
	if v.Outcome != engine.Invalid {
		return v, nil
	}
	o.Progress = nil // the first check has reported all operations
	s := &starts{reading: r, options: o, unknown: map[history.Value]bool{}}
	s.rules = prologue.Rules{AnyOrder: o.Consistency == Sequential, Distinct: a.IsDistinct()}
	objects := byKey(r.History)
	if o.Consistency == Sequential {
		s.chooseWithoutRealTime(objects)
		return s.check(ctx, v)
	}
	// If the violation stands, the other objects do not matter.
	at := slices.IndexFunc(objects, func(ops []int32) bool { return r.History.Operations[ops[0]].Key == v.Failed.Key })
	if err := s.choose(ctx, objects[at], v); err != nil {
		return nil, err
	}
	if s.isEmpty() && !o.All {
		return v, nil
	}
	for _, ops := range slices.Delete(objects, at, at+1) {
		if err := s.choose(ctx, ops, nil); err != nil {
			return nil, err
		}
	}
	return s.check(ctx, v)
}

// starts has the initial states that explain the most of a reading.
type starts struct {
	reading   account.Reading
	options   Options
	rules     prologue.Rules
	prologues []prologue.Prologue
	// unknown has the keys whose initial value the search itself must find, which is slower.
	unknown map[history.Value]bool
}

func (s *starts) isEmpty() bool { return len(s.prologues) == 0 && len(s.unknown) == 0 }

// object returns the reading of the operations of one key.
func (s *starts) object(ops []int32) account.Reading {
	r := s.reading
	r.History = explain.SubHistory(r.History, ops, history.Never)
	return r
}

// chooseWithoutRealTime chooses without a check, since objects cannot be checked alone.
func (s *starts) chooseWithoutRealTime(objects [][]int32) {
	for _, ops := range objects {
		r := s.object(ops)
		candidates, _ := prologue.Of(r.Model, r.History.Operations, s.rules)
		switch {
		case len(candidates) == 0:
		case account.CanLoosen(r.Model):
			s.unknown[r.History.Operations[0].Key] = true
		default:
			s.prologues = append(s.prologues, candidates[0])
		}
	}
}

// choose finds the initial state of one object. v is its violation from the state
// that the model has, or nil if it has not been checked.
func (s *starts) choose(ctx context.Context, ops []int32, v *Verdict) error {
	r := s.object(ops)
	candidates, isComplete := prologue.Of(r.Model, r.History.Operations, s.rules)
	if len(candidates) == 0 {
		return nil
	}
	if v == nil {
		if outcome, err := s.outcome(ctx, r, r.History); err != nil || outcome != engine.Invalid {
			return err
		}
	}
	if blind := prologue.Blind(r.Model, r.History.Operations); blind != nil {
		h := &history.History{Operations: blind}
		// A later violation is no reason to keep v, which may blame healthy operations
		// for a wrong initial value.
		if v != nil && v.Explanation != nil {
			h = until(h, v.History.Operations[v.Explanation.Earliest].Return)
		}
		if outcome, err := s.outcome(ctx, r, h); err != nil || outcome == engine.Invalid {
			return err
		}
	}
	for _, p := range candidates {
		outcome, err := s.outcome(ctx, r, prologue.Prepend(r.History, p))
		if err != nil {
			return err
		}
		// After a limit, the final check with this state is undecided too.
		if outcome != engine.Invalid {
			s.prologues = append(s.prologues, p)
			return nil
		}
	}
	if !isComplete && account.CanLoosen(r.Model) {
		s.unknown[r.History.Operations[0].Key] = true
		return nil
	}
	return s.chooseForExplanation(ctx, r, candidates, v)
}

// chooseForExplanation is for an object that has a violation from every state. It
// chooses the state that fails last. The first read of a used store is not the bug.
func (s *starts) chooseForExplanation(ctx context.Context, r account.Reading, candidates []prologue.Prologue, v *Verdict) (err error) {
	if s.options.NoExplanation {
		return nil
	}
	h := r.History
	if v == nil {
		if v, err = checkReading(ctx, r, s.options); err != nil {
			return err
		}
	}
	var best []prologue.Prologue
	for _, p := range candidates {
		if v.Explanation == nil {
			break
		}
		r.History = prologue.Prepend(h, p)
		outcome, err := s.outcome(ctx, r, until(r.History, v.History.Operations[v.Explanation.Earliest].Return))
		if err != nil {
			return err
		}
		if outcome == engine.Invalid {
			continue
		}
		if v, err = checkReading(ctx, r, s.options); err != nil {
			return err
		}
		best = []prologue.Prologue{p}
	}
	s.prologues = append(s.prologues, best...)
	return nil
}

// until returns h as it was at a time.
func until(h *history.History, time int64) *history.History {
	all := make([]int32, len(h.Operations))
	for i := range all {
		all[i] = int32(i)
	}
	return explain.SubHistory(h, all, time)
}

// outcome decides h under the model of r.
func (s *starts) outcome(ctx context.Context, r account.Reading, h *history.History) (engine.Outcome, error) {
	o := s.options
	o.NoExplanation, o.All = true, false
	r.History = h
	return outcomeOf(checkReading(ctx, r, o))
}

// check returns the verdict from the chosen states, or v if there are none.
func (s *starts) check(ctx context.Context, v *Verdict) (*Verdict, error) {
	if s.isEmpty() {
		return v, nil
	}
	r := s.reading
	r.InitWhy = s.describe()
	r.History = prologue.Prepend(r.History, s.prologues...)
	if len(s.unknown) > 0 {
		r.Model = account.Loosen(r.Model, s.unknown)
	}
	other, err := checkReading(ctx, r, s.options)
	if err != nil {
		return nil, err
	}
	// Sequential consistency has no explanation that the states could improve.
	if other.Outcome == engine.Invalid && s.options.Consistency == Sequential {
		return v, nil
	}
	other.Operations, other.Known = v.Operations, v.Known
	other.repeats = slices.ContainsFunc(s.prologues, func(p prologue.Prologue) bool { return p.Repeats })
	other.dropPrologues(s.reading.History)
	return other, nil
}

// dropPrologues makes the positions in v refer to h, which lacks the first operations
// of v.History. Callers use them with the history that they have passed.
func (v *Verdict) dropPrologues(h *history.History) {
	n := int32(len(v.History.Operations) - len(h.Operations))
	shift := func(positions []int32) []int32 {
		var shifted []int32
		for _, i := range positions {
			if i >= n {
				shifted = append(shifted, i-n)
			}
		}
		return shifted
	}
	v.History = h
	for i := range v.Parts {
		part := &v.Parts[i]
		part.Index, part.Order = shift(part.Index), shift(part.Order)
		if part.Witness != nil { // it is also the Part of the explanation
			part.Witness.Ops = shift(part.Witness.Ops)
		}
	}
	if e := v.Explanation; e != nil {
		e.Earliest -= n
		if e.Anomaly != nil { // it has no operation of a prologue
			e.Anomaly.Ops = shift(e.Anomaly.Ops)
		}
	}
}

// describe returns a clause such as `key "x" starts as 5`.
func (s *starts) describe() string {
	text := "an object starts with a value that its results imply"
	if len(s.prologues) > 0 {
		text = s.prologues[0].Text
	}
	if n := len(s.prologues) + len(s.unknown); n > 1 {
		text += fmt.Sprintf(" (one of %d objects that were in use)", n)
	}
	return text
}
