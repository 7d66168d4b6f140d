package account

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/prologue"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file has the rule that a violation must not rest on a guessed initial state.

// hasOpenStart reports whether the model has an initial state that its options do not give.
func (a *Account) hasOpenStart() bool {
	if _, isValued := a.subject.Model.(valued); isValued {
		return a.builtIn != "" && a.InfersValues()
	}
	return a.subject.Infer && prologue.Exists(a.builtIn)
}

// InfersStart reports whether a check may find another initial state than the model's.
func (a *Account) InfersStart() bool { return a.hasOpenStart() && !a.isChosen(initial, "default") }

// WasInUse reports whether the user has said that the objects may start in any state.
func (a *Account) WasInUse() bool { return a.hasOpenStart() && a.isChosen(initial, "inferred") }

// MayBeInUse reports whether the user has said nothing about the initial state.
func (a *Account) MayBeInUse() bool {
	_, settled := a.chosen.Answer(topics[initial])
	return a.hasOpenStart() && !settled
}

// DoubtViolation returns why a violation is undecided, or "" if it stands. It is for an
// account that [Account.MayBeInUse]. check decides a reading from any initial state,
// and describes the state that it has found.
func (a *Account) DoubtViolation(check func(Answers) (_ engine.Outcome, state string)) string {
	all := a.combinations(engine.Invalid)
	usual := all[0]
	for _, answers := range all {
		if answers[initial] != usual[initial] || !a.AllowsUse(answers) {
			continue
		}
		outcome, state := check(answers)
		if outcome == engine.Invalid {
			continue
		}
		finding := "valid if " + state
		if outcome == engine.Undecided {
			finding = "invalid for a new store, but the check reached a limit for one in which " + state
		}
		if answers != usual {
			finding += ", and " + answers.meaning(usual)
		}
		return a.askAboutUse(finding, answers.beyond(usual))
	}
	return ""
}

// AllowsUse reports whether a reading may be combined with another initial state. The
// results of additions must not be dropped if they show the counter: with any initial
// value, a few reads alone would nearly always fit.
func (a *Account) AllowsUse(answers Answers) bool {
	dropsSums := answers[addResults] == "ignored" && a.Default()[addResults] != "ignored"
	return !dropsSums || !a.counter.resultsAreValues()
}

// askAboutUse returns the question whether the store was in use. The finding also needs
// the other entries of history.Readings.
func (a *Account) askAboutUse(finding string, others []string) string {
	ifNew := "--reading initial=default"
	if _, isValued := a.subject.Model.(valued); isValued {
		ifNew = "--init " + a.emptyValue().String()
	}
	ifUsed := "--reading " + strings.Join(append(others, "initial=inferred"), ",")
	return fmt.Sprintf("the history is %s; pass %s if it starts empty, or %s if it was in use (in Go, model.Options or history.Readings)", finding, ifNew, ifUsed)
}

// DoubtOther returns the question for a history that is valid by default, and with
// other answers only from the initial state that state describes. Its flags answer both
// questions at once.
func (a *Account) DoubtOther(answers Answers, state string) string {
	usual := a.Default()
	flag := answers.flag(usual)
	return fmt.Sprintf("the history is valid with %s; if %s, it is valid only if %s: "+
		"then pass %s,initial=default if it starts empty, or %s,initial=inferred if it was in use (in Go, history.Readings)",
		usual.flag(answers), answers.meaning(usual), state, flag, flag)
}

// FoundOld is for a check of transactions, which has no model. It raises the question
// whether the store was in use, because op has read a value that nothing wrote. If all
// keys may have started with one value, common is that value, and otherwise nil.
func (a *Account) FoundOld(op history.Operation, common history.Value) {
	if a.foundOld == nil {
		a.foundOld, a.commonInit = &op, common
	}
}

// InUse reports whether the answers of a check of transactions allow for a used store.
func (answers Answers) InUse() bool { return answers[initial] == "inferred" }

// IfInUse returns the same answers for a used store.
func (answers Answers) IfInUse() Answers {
	answers[initial] = "inferred"
	return answers
}

// Settled returns the user's readings, with these answers to all questions but "initial".
func (a *Account) Settled(answers Answers) history.Readings {
	entries := slices.DeleteFunc(answers.beyond(Answers{}), func(entry string) bool { return strings.HasPrefix(entry, "initial=") })
	return history.Readings(strings.Join(entries, ",")+",") + a.chosen
}

// loosener is a valued model whose keys are separate objects.
type loosener interface {
	// WithUnknownInits returns the model in which the keys may start with any value.
	WithUnknownInits(keys map[history.Value]bool) model.Model
}

// CanLoosen reports whether Loosen applies to m.
func CanLoosen(m model.Model) bool {
	_, loosens := m.(loosener)
	return loosens
}

// Loosen returns the model in which the keys may start with any value.
func Loosen(m model.Model, keys map[history.Value]bool) model.Model {
	return m.(loosener).WithUnknownInits(keys)
}
