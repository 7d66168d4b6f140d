package transaction

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
)

// checkReadings checks the default reading of h. A level is undecided if another
// reading that h supports has another outcome.
func checkReadings(ctx context.Context, h *history.History, level isolation.Level, o Options) (*Verdict, error) {
	a, h, err := account.Of(h, account.Subject{})
	if err != nil {
		return nil, err
	}
	assumeInit(a, o.Init, o.InitIfUnwritten)
	usual := a.Read(h, a.Default())
	v, err := checkReading(ctx, a, usual, level, o)
	if err != nil {
		return nil, err
	}
	v.Assumptions = a.Assumptions(usual)
	others := map[account.Answers]*Verdict{}
	doubts := make([]string, len(v.Levels))
	for i := range v.Levels {
		doubts[i] = a.Compare(v.Levels[i].Outcome, func(answers account.Answers) (engine.Outcome, error) {
			if others[answers] == nil {
				if others[answers], err = checkReading(ctx, a, a.Read(h, answers), level, o); err != nil {
					return engine.Undecided, err
				}
			}
			return others[answers].Levels[i].Outcome, nil
		})
	}
	// The default reading blames the first reads of a used store, which may be right.
	// The other one has the anomalies that remain from any start.
	inUse := usual.Answers.IfInUse()
	if used := others[inUse]; used != nil && used.Outcome == engine.Invalid {
		v = used
		v.Assumptions = a.Assumptions(account.Reading{Answers: inUse})
	}
	for i, why := range doubts {
		v.doubt(i, why)
	}
	return v, nil
}

// assumeInit lists the initial value that a format implies.
func assumeInit(a *account.Account, init history.Value, ifUnwritten bool) {
	if ifUnwritten && !init.IsNil() {
		a.Assume(0, "keys start as %s", init)
	}
}

// doubt makes Levels[i] undecided, unless why is empty.
func (v *Verdict) doubt(i int, why string) {
	if why == "" {
		return
	}
	level := v.Levels[i].Level
	v.Levels[i] = LevelVerdict{Level: level, Why: why}
	v.Findings = slices.DeleteFunc(v.Findings, func(f Finding) bool { return level.Implies(f.RulesOut) })
	if level == v.Level {
		v.Outcome, v.Certified, v.Why = engine.Undecided, false, why
	}
}

// checkOperationReadings is checkReadings for single operations.
func checkOperationReadings(ctx context.Context, h *history.History, o OperationsOptions) (*OperationsVerdict, error) {
	register, err := model.New("register", model.Options{Init: o.Init, HasInit: true})
	if err != nil {
		return nil, err
	}
	a, h, err := account.Of(h, account.Subject{Model: register})
	if err != nil {
		return nil, err
	}
	assumeInit(a, o.Init, o.InitIfUnwritten)
	usual := a.Read(h, a.Default())
	v, err := checkOperations(ctx, a, usual, o)
	if err != nil {
		return nil, err
	}
	if h.Anonymous && v.Outcome == engine.Valid { // only linearizability implies the model for any sessions
		if usual.Answers.InUse() && o.Init.IsNil() {
			register, _ = model.New("register", model.Options{}) // it has accepted more options above
		}
		if l, err := linearizability.Check(ctx, register, h, linearizability.Options{NoExplanation: true}); err != nil || l.Outcome != engine.Valid {
			return nil, account.NoClients(h, o.Model.String())
		}
	}
	v.assumptions = new(a.Assumptions(usual))
	var used *OperationsVerdict
	why := a.Compare(v.Outcome, func(answers account.Answers) (engine.Outcome, error) {
		other, err := checkOperations(ctx, a, a.Read(h, answers), o)
		if err != nil {
			return engine.Undecided, err
		}
		if answers == usual.Answers.IfInUse() {
			used = other
			used.assumptions = new(a.Assumptions(account.Reading{Answers: answers}))
		}
		return other.Outcome, nil
	})
	if why != "" {
		v.Outcome, v.Violation, v.Why = engine.Undecided, nil, why
		return v, nil
	}
	// As in checkReadings, a first read of a used store is not the violation.
	if used != nil {
		return used, nil
	}
	return v, nil
}
