package linearizability

import (
	"context"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/model"
)

// checkReadings checks the default reading of h, and compares its outcome with
// those of the other readings that h supports.
func checkReadings(ctx context.Context, m model.Model, h *history.History, o Options) (*Verdict, error) {
	given, options := h, o
	if _, opaque := m.(*adapter); opaque { // a Porcupine model gets every value as it is
		return checkReading(ctx, account.Reading{History: h, Model: m}, o)
	}
	a, h, err := account.Of(h, account.Subject{Model: m, Infer: true})
	if err != nil {
		return nil, err
	}
	if a.HasOwner() && o.Consistency == Linearizable {
		h = account.ByClient(h)
	}
	usual := a.Read(h, a.Default())
	v, err := checkReading(ctx, usual, o)
	if err != nil {
		return nil, err
	}
	o.NoExplanation, o.All, o.Progress = true, false, nil
	check := func(answers account.Answers) (engine.Outcome, error) {
		return outcomeOf(checkReading(ctx, a.Read(h, answers), o))
	}
	if v.Outcome == engine.Invalid && a.Adopt(check) {
		usual = a.Read(h, a.Default())
		if v, err = checkReading(ctx, usual, o); err != nil {
			return nil, err
		}
	}
	if h.Anonymous && !standsWithoutClients(ctx, v.Outcome, usual, a.HasOwner(), o) {
		return nil, account.NoClients(h, "a "+o.Consistency.String()+" "+m.Name())
	}
	if v.Why == account.NothingSucceeded("operation") {
		v.Why = a.NothingKnown()
	}
	v.Assumptions = a.Assumptions(usual)
	outcome := v.Outcome
	v.doubt(a.Compare(outcome, check))
	// Another initial value helps neither a search that reached a limit, nor a
	// history that the default explains.
	if outcome == engine.Undecided || v.Vacuous() || v.Outcome == engine.Valid && usual.InitWhy == "" {
		return v, nil
	}
	return checkStarts(ctx, v, a.Start(usual, o.Consistency == Sequential), given, options)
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
func standsWithoutClients(ctx context.Context, outcome engine.Outcome, r account.Reading, hasOwner bool, o Options) bool {
	switch {
	case hasOwner && outcome == engine.Invalid: // every release seems to be by another client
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
	other, err := outcomeOf(checkReading(ctx, r, o))
	return err == nil && other == outcome && !r.History.Untimed
}
