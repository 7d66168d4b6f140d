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
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// checkReadings checks h as the user has stated it. A level is undecided while a question
// is open, and if only a used store explains its violation.
func checkReadings(ctx context.Context, h *history.History, level isolation.Level, o Options) (*Verdict, error) {
	a, h, err := account.Of(h, account.Subject{})
	if err != nil {
		return nil, err
	}
	assumeInit(a, o.Init, o.InitIfUnwritten)
	reading := a.Read(h)
	if open := a.Questions(); open != nil {
		return askFirst(a, reading, level, o, open)
	}
	v, err := checkReading(ctx, a, reading, level, o)
	if err != nil {
		return nil, err
	}
	isViolated := func(l LevelVerdict) bool { return l.Outcome == engine.Invalid }
	if a.DoubtsStart() && slices.ContainsFunc(v.Levels, isViolated) {
		used, err := checkReading(ctx, a, reading.IfInUse(), level, o)
		if err != nil {
			return nil, err
		}
		v = withoutGuessedStart(v, used, a.AskAboutOld())
	}
	v.Assumptions = a.Assumptions("")
	return v, nil
}

// askFirst returns the verdict on a history with open questions.
func askFirst(a *account.Account, r account.Reading, level isolation.Level, o Options, open []history.Question) (*Verdict, error) {
	decoded, err := txn.Decode(r.History, txn.Options{Model: o.Model.decoded(), Init: o.Init, InitIfUnwritten: o.InitIfUnwritten})
	if err != nil {
		return nil, err
	}
	v := &Verdict{Model: o.Model, Level: level, History: decoded, Questions: open, Assumptions: a.Assumptions("")}
	v.Levels = newTable(o.Model.Levels(!r.History.Untimed)).rows
	for i := range v.Levels {
		v.doubt(i, account.Why(open))
	}
	return v, nil
}

// withoutGuessedStart combines the verdicts for an empty and a used store. A level is
// violated only if it is so in both, and holds only if it does for the empty one.
func withoutGuessedStart(empty, used *Verdict, question []history.Question) *Verdict {
	var doubtful []int
	for i, l := range empty.Levels {
		if l.Outcome != used.Levels[i].Outcome && (l.Outcome == engine.Invalid || used.Outcome == engine.Invalid) {
			doubtful = append(doubtful, i)
		}
	}
	// The empty store blames the first reads, which may be right. The used one has the
	// anomalies that remain from any start.
	v := empty
	if used.Outcome == engine.Invalid {
		v = used
	}
	for _, i := range doubtful {
		v.doubt(i, account.Why(question))
		v.Questions = question
	}
	return v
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
	a, h, err := account.Of(h, account.Subject{Model: register, OwnStart: true})
	if err != nil {
		return nil, err
	}
	assumeInit(a, o.Init, o.InitIfUnwritten)
	reading := a.Read(h)
	v, err := checkOperations(ctx, a, reading, o)
	if err != nil {
		return nil, err
	}

	open := a.Questions()
	if open == nil && v.Outcome == engine.Invalid && a.DoubtsStart() {
		// As in checkReadings, a first read of a used store is not the violation.
		if v, err = checkOperations(ctx, a, reading.IfInUse(), o); err != nil {
			return nil, err
		}
		if v.Outcome != engine.Invalid {
			open = a.AskAboutOld()
		}
	}
	v.assumptions = new(a.Assumptions(""))
	switch unobserved := a.Unobserved(); {
	case open != nil:
		v.Outcome, v.Violation, v.Why = engine.Undecided, nil, account.Why(open)
		v.questions = &open
	case v.Outcome != engine.Valid:
	case h.Anonymous && !isLinearizable(ctx, h, o): // only that implies the model for any sessions
		return nil, account.NoClients(h, o.Model.String())
	case unobserved != "":
		v.Outcome, v.Why = engine.Undecided, unobserved
		v.isUnobserved = true
	}
	return v, nil
}

// isLinearizable reports whether h is a linearizable history of registers.
func isLinearizable(ctx context.Context, h *history.History, o OperationsOptions) bool {
	register, err := model.New("register", model.Options{Init: o.Init, HasInit: !o.Init.IsNil()})
	if err != nil {
		return false
	}
	v, err := linearizability.Check(ctx, register, h, linearizability.Options{NoExplanation: true})
	return err == nil && v.Outcome == engine.Valid
}
