package linearizability

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/model"
)

// checkGuesses returns a verdict that rests on no guess, or a question of which each
// answer gives one.
func checkGuesses(ctx context.Context, m model.Model, h *history.History, o Options) (*Verdict, error) {
	v, err := checkModels(ctx, m, h, o)
	if err != nil || v.Outcome != engine.Undecided {
		return v, err
	}
	v.Why = account.AskAtOnce(v.Why, h.Readings, func(readings history.Readings) string {
		answered := *h
		answered.Readings = readings
		other, err := checkModels(ctx, m, &answered, o.quietly())
		if err != nil || other.Outcome != engine.Undecided {
			return ""
		}
		return other.Why
	})
	return v, nil
}

// checkModels withdraws a violation that one of Options.OtherModels does not have.
func checkModels(ctx context.Context, m model.Model, h *history.History, o Options) (*Verdict, error) {
	v, err := checkReadings(ctx, m, h, o)
	if err != nil || v.Outcome != engine.Invalid {
		return v, err
	}
	for _, rival := range o.OtherModels {
		other, err := checkReadings(ctx, rival, h, o.quietly())
		if err != nil || other.Outcome == engine.Invalid { // after an error, the model does not fit
			continue
		}
		v.doubt(account.DoubtModel(m.Name(), rival.Name(), other.Why))
		break
	}
	return v, nil
}

// checkReadings checks the default reading of h, and withdraws a verdict that rests
// on a guess. Package account has the rules.
func checkReadings(ctx context.Context, m model.Model, h *history.History, o Options) (*Verdict, error) {
	if _, opaque := m.(*adapter); opaque { // a Porcupine model gets every value as it is
		return checkReading(ctx, account.Reading{History: h, Model: m}, o)
	}
	a, prepared, err := account.Of(h, account.Subject{Model: m, Infer: true})
	if err != nil {
		return nil, err
	}
	if a.HasOwner() && o.Consistency == Linearizable {
		prepared = account.ByClient(prepared)
	}
	c := &readings{account: a, given: h, prepared: prepared, options: o}
	usual, v, err := c.checkDefault(ctx)
	if err != nil {
		return nil, err
	}
	if h.Anonymous && !standsWithoutClients(ctx, v.Outcome, usual, a, c.options.quietly()) {
		return nil, account.NoClients(h, "a "+o.Consistency.String()+" "+m.Name())
	}
	if v.Why == account.NothingSucceeded("operation") {
		v.Why = a.NothingKnown()
	}
	c.assume(v)
	outcome := v.Outcome
	v.doubt(a.Compare(outcome, func(answers account.Answers) (engine.Outcome, error) {
		return c.outcomeOfOther(ctx, answers)
	}))
	// Another initial value helps neither a search that reached a limit, nor a
	// history that the default explains.
	if outcome == engine.Undecided || v.Vacuous() || v.Outcome == engine.Valid && usual.InitWhy == "" {
		return v, nil
	}
	if v, err = c.checkValues(ctx, v, usual); err != nil || v.Outcome != engine.Invalid {
		return v, err
	}
	return c.confirm(ctx, v, usual)
}

// readings is the state of checkReadings.
type readings struct {
	account *account.Account
	// given is the caller's history, and prepared the one that the account reads.
	given, prepared *history.History
	options         Options
}

// quietly returns the options for a check of which only the outcome matters.
func (o Options) quietly() Options {
	o.NoExplanation, o.All, o.Progress = true, false, nil
	return o
}

func (c *readings) assume(v *Verdict) {
	v.Assumptions = c.account.Assumptions(account.Reading{Answers: c.account.Default(), InitWhy: v.InitWhy})
}

// checkDefault returns the default reading and its verdict.
func (c *readings) checkDefault(ctx context.Context) (account.Reading, *Verdict, error) {
	a := c.account
	usual := a.Read(c.prepared, a.Default())
	v, err := checkReading(ctx, usual, c.options)
	if err != nil || v.Outcome != engine.Invalid {
		return usual, v, err
	}
	adopted := a.Adopt(func(answers account.Answers) (engine.Outcome, error) {
		return outcomeOf(checkReading(ctx, a.Read(c.prepared, answers), c.options.quietly()))
	})
	switch {
	case adopted:
		usual = a.Read(c.prepared, a.Default())
		v, err = checkReading(ctx, usual, c.options.quietly())
	case a.WasInUse():
		v, err = checkInUse(ctx, v, usual, c.account, c.options)
	}
	return usual, v, err
}

// outcomeOfOther decides another reading than the default one.
func (c *readings) outcomeOfOther(ctx context.Context, answers account.Answers) (engine.Outcome, error) {
	r := c.account.Read(c.prepared, answers)
	v, err := checkReading(ctx, r, c.options.quietly())
	if err == nil && c.account.WasInUse() && c.account.AllowsUse(answers) {
		v, err = checkInUse(ctx, v, r, c.account, c.options.quietly())
	}
	return outcomeOf(v, err)
}

// checkValues accepts a history without a question if it shows its initial values, or
// if a common default explains it. v is the verdict with the values that it shows.
func (c *readings) checkValues(ctx context.Context, v *Verdict, usual account.Reading) (*Verdict, error) {
	start := c.account.Start(usual, c.options.Consistency == Sequential)
	if start == nil {
		return v, nil
	}
	if v.Outcome == engine.Valid {
		v.doubt(start.Doubt())
	}
	if v.Outcome == engine.Valid {
		return v, nil
	}
	for _, r := range start.Defaults() {
		other, err := checkReadings(ctx, start.Given(r), c.given, c.options.quietly())
		if err != nil {
			return nil, err
		}
		if other.InitWhy = r.InitWhy; r.InitWhy != "" {
			other.Assumptions = slices.Insert(other.Assumptions, 0, history.Assumption{Text: r.InitWhy})
		}
		switch {
		case other.Outcome == engine.Valid:
			other.doubt(start.DoubtOfDefault(r))
			return other, nil
		case other.Vacuous():
			return other, nil
		case other.Outcome == engine.Undecided && v.Outcome == engine.Invalid:
			v = other
		}
	}
	return v, nil
}

// confirm returns the violation v, unless an initial state that nobody has stated would
// remove it.
func (c *readings) confirm(ctx context.Context, v *Verdict, usual account.Reading) (*Verdict, error) {
	if !c.account.MayBeInUse() {
		return v, nil
	}
	used, err := checkInUse(ctx, v, usual, c.account, c.options)
	if err != nil {
		return nil, err
	}
	why := c.account.DoubtViolation(func(answers account.Answers) account.Used {
		if answers == usual.Answers {
			return used.asUsed()
		}
		r := c.account.Read(c.prepared, answers)
		other, err := checkReading(ctx, r, c.options.quietly())
		if err == nil {
			other, err = checkInUse(ctx, other, r, c.account, c.options.quietly())
		}
		if err != nil { // the model rejects the reading
			return account.Used{Outcome: engine.Invalid}
		}
		return other.asUsed()
	})
	if why != "" {
		v.doubt(why)
		return v, nil
	}
	if used.Outcome != engine.Invalid { // the account has ruled out that state
		used = v
	}
	c.assume(used)
	return used, nil
}

func (v *Verdict) asUsed() account.Used {
	return account.Used{Outcome: v.Outcome, State: v.InitWhy, Repeats: v.repeats}
}

func outcomeOf(v *Verdict, err error) (engine.Outcome, error) {
	if err != nil {
		return engine.Undecided, err
	}
	return v.Outcome, nil
}

// doubt makes the verdict undecided, unless why is empty.
func (v *Verdict) doubt(why string) {
	if why != "" {
		v.Outcome, v.Why, v.Certified, v.Failed, v.Explanation = engine.Undecided, why, false, nil, nil
	}
}

// standsWithoutClients reports whether an outcome holds whichever clients made the
// calls. It asks a check that needs no clients.
func standsWithoutClients(ctx context.Context, outcome engine.Outcome, r account.Reading, a *account.Account, o Options) bool {
	switch {
	case a.HasOwner() && outcome == engine.Invalid: // every release seems to be by another client
		semaphore, err := model.New("semaphore", model.Options{})
		if err != nil || r.Model.Name() != "mutex" || o.Consistency == Sequential {
			return false
		}
		r.Model = semaphore
	case o.Consistency == Sequential && outcome == engine.Valid: // the order of each client was not checked
	default:
		return true
	}
	o.Consistency, o.Engines = Linearizable, nil
	other, err := checkReading(ctx, r, o)
	if err == nil && (a.WasInUse() || a.MayBeInUse() && outcome == engine.Invalid) {
		other, err = checkInUse(ctx, other, r, a, o)
	}
	return err == nil && other.Outcome == outcome && !r.History.Untimed
}
