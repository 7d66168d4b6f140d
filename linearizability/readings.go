package linearizability

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/model"
)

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
	if h.Anonymous && !standsWithoutClients(ctx, v.Outcome, usual, a, c.quietly()) {
		return nil, account.NoClients(h, "a "+o.Consistency.String()+" "+m.Name())
	}
	if v.Why == account.NothingSucceeded("operation") {
		v.Why = a.NothingKnown()
	}
	c.assume(v)
	outcome := v.Outcome
	v.doubt(c.compare(ctx, outcome))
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
func (c *readings) quietly() Options {
	o := c.options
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
		return outcomeOf(checkReading(ctx, a.Read(c.prepared, answers), c.quietly()))
	})
	switch {
	case adopted:
		usual = a.Read(c.prepared, a.Default())
		v, err = checkReading(ctx, usual, c.quietly())
	case a.WasInUse():
		v, err = checkInUse(ctx, v, usual, c.options)
	}
	return usual, v, err
}

// compare returns the question that another reading raises about the outcome of the
// default one, or "".
func (c *readings) compare(ctx context.Context, usual engine.Outcome) string {
	a := c.account
	var refuted *account.Answers
	why := a.Compare(usual, func(answers account.Answers) (engine.Outcome, error) {
		other, err := c.outcomeOfOther(ctx, answers, usual)
		if err == nil && usual == engine.Valid && other == engine.Invalid {
			refuted = &answers
		}
		return other, err
	})
	if refuted == nil || !a.MayBeInUse() || !a.AllowsUse(*refuted) {
		return why
	}
	// If a used store explains that reading, its flag alone leads to a second question.
	r := a.Read(c.prepared, *refuted)
	other, err := checkReading(ctx, r, c.quietly())
	if err == nil {
		other, err = checkInUse(ctx, other, r, c.quietly())
	}
	if err != nil || other.Outcome != engine.Valid {
		return why
	}
	return a.DoubtOther(*refuted, other.InitWhy)
}

// outcomeOfOther decides another reading than the default one, whose outcome is usual.
func (c *readings) outcomeOfOther(ctx context.Context, answers account.Answers, usual engine.Outcome) (engine.Outcome, error) {
	r := c.account.Read(c.prepared, answers)
	v, err := checkReading(ctx, r, c.quietly())
	if err == nil && c.account.WasInUse() && c.account.AllowsUse(answers) {
		v, err = checkInUse(ctx, v, r, c.quietly())
	}
	if err != nil || usual != engine.Invalid || v.Outcome != engine.Valid || r.InitWhy == "" {
		return outcomeOf(v, err)
	}
	// The answers alone would lead to a second question. confirm asks both at once.
	if start := c.account.Start(r, c.options.Consistency == Sequential); start != nil && start.Doubt() != "" {
		return engine.Invalid, nil
	}
	return engine.Valid, nil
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
		other, err := checkReadings(ctx, start.Given(r), c.given, c.quietly())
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
	used, err := checkInUse(ctx, v, usual, c.options)
	if err != nil {
		return nil, err
	}
	why := c.account.DoubtViolation(func(answers account.Answers) (engine.Outcome, string) {
		if answers == usual.Answers {
			return used.Outcome, used.InitWhy
		}
		r := c.account.Read(c.prepared, answers)
		other, err := checkReading(ctx, r, c.quietly())
		if err == nil {
			other, err = checkInUse(ctx, other, r, c.quietly())
		}
		if err != nil { // the model rejects the reading
			return engine.Invalid, ""
		}
		return other.Outcome, other.InitWhy
	})
	if why != "" {
		v.doubt(why)
		return v, nil
	}
	c.assume(used)
	return used, nil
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
		other, err = checkInUse(ctx, other, r, o)
	}
	return err == nil && other.Outcome == outcome && !r.History.Untimed
}
