package linearizability

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/explain"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/internal/prologue"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file has the rule by which a verdict rests on no guess:
//
//  1. A history with an open question has no verdict.
//  2. One that holds from an empty store, or from the stated one, is valid.
//  3. One that holds from no initial state is a violation.
//  4. If only another initial state explains it, the check asks.

// Questions returns what [Check] may ask about h, without any search. Once h.Readings
// answers them all, Check asks nothing. If m is nil, the result is for a check of
// transactions.
func Questions(m model.Model, h *history.History) ([]history.Question, error) {
	a, prepared, err := account.Of(h, account.Subject{Model: m})
	if err != nil {
		return nil, err
	}
	open := a.Questions()
	if open != nil && a.MayBeInUse() { // the last one is about the initial state
		return open, nil
	}
	// Even a format that implies a new store does not say whether a missing key reads as 0.
	isUnstated := func(b account.Blank) bool { return !a.AllowsBlank(b.Value) }
	if a.MayBeInUse() || a.IsStartUnstated() && slices.ContainsFunc(a.Blanks(a.Read(prepared), false), isUnstated) {
		open = append(open, a.StartQuestion())
	}
	return open, nil
}

// checkByRule returns a verdict that rests on no guess, or the questions that lead to one.
func checkByRule(ctx context.Context, m model.Model, h *history.History, o Options) (*Verdict, error) {
	if _, opaque := m.(*adapter); opaque { // a Porcupine model gets every value as it is
		return checkReading(ctx, account.Reading{History: h, Model: m}, o)
	}
	a, prepared, err := account.Of(h, account.Subject{Model: m})
	if err != nil {
		return nil, err
	}
	if a.HasOwner() && o.Consistency == Linearizable {
		prepared = account.ByClient(prepared)
	}
	rule := &ruling{account: a, reading: a.Read(prepared), options: o}
	if open := a.Questions(); open != nil {
		return rule.askFirst(open)
	}

	v, err := rule.decide(ctx)
	if err != nil {
		return nil, err
	}
	if h.Anonymous && !rule.standsWithoutClients(ctx, v) {
		return nil, account.NoClients(h, "a "+o.Consistency.String()+" "+m.Name())
	}
	if v.vacuous {
		v.Why = a.NothingKnown()
	}
	if why := a.Unobserved(); v.Outcome == engine.Valid && why != "" {
		v.withdraw(why)
		v.vacuous = true
	}
	v.Assumptions = a.Assumptions(v.InitWhy)
	return v, nil
}

// ruling is the state of checkByRule.
type ruling struct {
	account *account.Account
	reading account.Reading
	options Options
}

// askFirst returns the verdict on a history with open questions.
func (r *ruling) askFirst(open []history.Question) (*Verdict, error) {
	// If the model does not know an operation, it is the wrong one, and so are the questions.
	for i := range r.reading.History.Operations {
		op := r.reading.History.Operations[i]
		op.Status = history.Fail // what its result means is still open
		if _, err := model.Decode(r.reading.Model, &op); err != nil {
			return nil, &history.Error{Name: r.reading.History.Name, Line: int(op.CallLine), Msg: "model " + r.reading.Model.Name() + ": " + err.Error()}
		}
	}
	v := &Verdict{Model: r.reading.Model, History: r.reading.History, Consistency: r.options.Consistency}
	v.Assumptions = r.account.Assumptions("")
	v.ask(open)
	return v, nil
}

// decide applies steps 2 to 4 of the rule.
func (r *ruling) decide(ctx context.Context) (*Verdict, error) {
	a := r.account
	if a.WasInUse() {
		return r.fromAnyStart(ctx, nil)
	}
	v, others, err := r.fromEmptyStore(ctx)
	if err != nil || v.Outcome != engine.Invalid || !a.IsStartUnstated() {
		return v, err
	}

	// The store may be new, although a missing key reads as a value such as 0.
	for _, blank := range others {
		other, err := checkReading(ctx, blank.Reading, r.options.again())
		if err != nil {
			return nil, err
		}
		if other.Outcome != engine.Invalid {
			v.ask(account.Ask(account.Doubt{State: blank.InitWhy, IsBlank: true, IsUndecided: other.reachedLimit()}))
			return v, nil
		}
		if blank.Shown && !a.MayBeInUse() { // so that the explanation does not blame the first read
			v = other
		}
	}
	if !a.MayBeInUse() {
		if r.hasOtherStarts(v.Failed) {
			a.AssumeNew()
		}
		return v, nil
	}

	used, err := r.fromAnyStart(ctx, v)
	if err != nil || used.Outcome == engine.Invalid {
		return used, err
	}
	v.ask(account.Ask(account.Doubt{State: used.InitWhy, Repeats: used.repeats, IsUndecided: used.reachedLimit()}))
	return v, nil
}

// hasOtherStarts reports whether another initial state might explain more of a part.
func (r *ruling) hasOtherStarts(part *Part) bool {
	h := explain.SubHistory(r.reading.History, part.Index, history.Never)
	others, _ := prologue.Of(r.reading.Model, h.Operations, prologue.Rules{})
	return len(others) > 0
}

// fromEmptyStore checks the reading from the model's initial state, and from the blank
// values that the user or the format allows. After a violation, it also returns the
// other blank values that might explain more.
func (r *ruling) fromEmptyStore(ctx context.Context) (v *Verdict, others []account.Blank, err error) {
	anyOrder := r.options.Consistency == Sequential
	if !r.account.AllowsSomeBlank() {
		v, err = checkReading(ctx, r.reading, r.options)
		if err != nil || v.Outcome != engine.Invalid || !r.account.IsStartUnstated() {
			return v, nil, err
		}
		return v, r.account.Blanks(r.reading, anyOrder), nil
	}

	allowed := []account.Reading{r.reading}
	for _, blank := range r.account.Blanks(r.reading, anyOrder) {
		switch {
		case !r.account.AllowsBlank(blank.Value):
			others = append(others, blank)
		case blank.Shown: // the model's own value cannot explain the first results
			allowed[0] = blank.Reading
		default:
			allowed = append(allowed, blank.Reading)
		}
	}
	v, err = checkReading(ctx, allowed[0], r.options)
	for _, reading := range allowed[1:] {
		if err != nil || v.Outcome != engine.Invalid {
			break
		}
		other, err := checkReading(ctx, reading, r.options.quietly())
		if err != nil || other.Outcome != engine.Invalid {
			return other, nil, err
		}
	}
	return v, others, err
}

// fromAnyStart returns the verdict if the objects were in use. v is the violation for an
// empty store, or nil if that has not been checked.
func (r *ruling) fromAnyStart(ctx context.Context, v *Verdict) (_ *Verdict, err error) {
	inferred := r.reading.Inferred()
	switch {
	case v == nil:
		v, err = checkReading(ctx, inferred, r.options)
	case inferred.InitWhy != "" || v.InitWhy != "": // v is from another state
		v, err = checkReading(ctx, inferred, r.options.again())
	}
	if err != nil {
		return nil, err
	}
	return checkInUse(ctx, v, inferred, r.account, r.options)
}

// standsWithoutClients reports whether a verdict holds whichever clients made the
// calls. It asks a check that needs no clients.
func (r *ruling) standsWithoutClients(ctx context.Context, v *Verdict) bool {
	other := *r
	switch {
	case r.account.HasOwner() && (v.Outcome == engine.Invalid || v.Questions != nil): // every release seems to be by another client
		semaphore, err := model.New("semaphore", model.Options{})
		if err != nil || r.reading.Model.Name() != "mutex" || r.options.Consistency == Sequential {
			return false
		}
		other.reading.Model = semaphore
	case r.options.Consistency == Sequential && v.Outcome == engine.Valid: // the order of each client was not checked
	default:
		return true
	}
	other.options = r.options.quietly()
	other.options.Consistency = Linearizable
	other.options.Engines = nil
	without, err := other.decide(ctx)
	return err == nil && without.Outcome == v.Outcome && !r.reading.History.Untimed
}

// again returns the options for a second check, after the first has reported its progress.
func (o Options) again() Options {
	o.Progress = nil
	return o
}

// quietly returns the options for a check of which only the outcome matters.
func (o Options) quietly() Options {
	o.NoExplanation = true
	o.All = false
	return o.again()
}

func outcomeOf(v *Verdict, err error) (engine.Outcome, error) {
	if err != nil {
		return engine.Undecided, err
	}
	return v.Outcome, nil
}
