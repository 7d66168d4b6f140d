package account

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	clues "github.com/tenet-go/tenet/linearizability/internal/initial"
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

// withoutRefinements replaces the answer "empty" with "default", and "distinct" with
// "inferred". [Account.MayStartBlank] and [Account.IsDistinct] tell the difference.
func withoutRefinements(stated history.Readings) history.Readings {
	switch answer, _ := stated.Answer(topics[initial]); answer {
	case "empty":
		return "initial=default," + stated
	case "distinct":
		return "initial=inferred," + stated
	}
	return stated
}

// MayStartBlank reports whether the user has said that the store starts empty, but not
// whether a missing key reads as nil, or as a value such as 0.
func (a *Account) MayStartBlank() bool {
	answer, _ := a.stated.Answer(topics[initial])
	return answer == "empty"
}

// IsDistinct reports whether the user has said that the store was in use, and held no
// value that the history writes.
func (a *Account) IsDistinct() bool {
	answer, _ := a.stated.Answer(topics[initial])
	return answer == "distinct"
}

// MayRepeat reports whether a check has to consider old values that the history writes too.
func (a *Account) MayRepeat() bool {
	answer, settled := a.stated.Answer(topics[initial])
	return answer == "inferred" || !settled && !a.subject.StartsEmpty
}

// newByConvention is listed if only the format rules out a used store.
const newByConvention = "the store starts empty, as is the convention of this format; if it was in use, pass --reading initial=inferred"

// ignoresOld reports whether the format's convention overrules a sign of a used store.
func (a *Account) ignoresOld() bool {
	_, settled := a.stated.Answer(topics[initial])
	return a.subject.StartsEmpty && !settled && a.foundOld != nil && !a.foundOld.IsBlank()
}

// ShareConvention takes the assumptions of another check of the same operations. If that
// has relied on the format for a new store, the account lists this too.
func (a *Account) ShareConvention(other []history.Assumption) {
	if slices.Contains(other, history.Assumption{Text: newByConvention}) {
		a.Assume(0, newByConvention)
	}
}

// Used is the result of a check from any initial state.
type Used struct {
	Outcome engine.Outcome
	// State describes the initial state that the check has found. Repeats is true if
	// that has a value which [Account.IsDistinct] would rule out.
	State   string
	Repeats bool
}

// DoubtViolation returns why a violation is undecided, or "" if it stands. It is for an
// account that [Account.MayBeInUse]. check decides a reading from any initial state.
// If only the format rules that state out, the account lists this assumption.
func (a *Account) DoubtViolation(check func(Answers) Used) string {
	all := a.combinations(engine.Invalid)
	usual := all[0]
	for _, answers := range all {
		if answers[initial] != usual[initial] || !a.AllowsUse(answers) {
			continue
		}
		used := check(answers)
		if used.Outcome == engine.Invalid {
			continue
		}
		if a.subject.StartsEmpty {
			a.Assume(0, newByConvention)
			return ""
		}
		finding := "valid if " + used.State
		if used.Outcome == engine.Undecided {
			finding = "invalid for a new store, but the check reached a limit for one in which " + used.State
		}
		if answers != usual {
			finding += ", and " + answers.meaning(usual)
		}
		question := a.askAboutUse(finding, answers.beyond(usual))
		if used.Repeats {
			question += ifDistinct(answers.beyond(usual))
		}
		return question
	}
	return ""
}

// ifDistinct returns the end of a question about a state with values that the history
// writes too. The answer also needs the other entries of history.Readings.
func ifDistinct(others []string) string {
	flag := "--reading " + strings.Join(append(others, "initial=distinct"), ",")
	return "; if it was in use, but held no value that the history writes, pass " + flag
}

// AllowsUse reports whether a reading may be combined with another initial state.
func (a *Account) AllowsUse(answers Answers) bool {
	// A printed reply such as (nil) is not an old value, although a sentinel such as -1 may be.
	if answers[replies] == "literal" && slices.Contains(a.settle(a.replyQuestion()).others, offer{"decoded", always}) {
		return false
	}
	// The results of additions must not be dropped if they show the counter: with any
	// initial value, a few reads alone would nearly always fit.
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
	return fmt.Sprintf("the history is %s; pass %s, or %s if it was in use (in Go, model.Options or history.Readings)", finding, ifNew+ifEmpty, ifUsed)
}

// ifEmpty follows the answer for a new store.
const ifEmpty = " if it starts empty"

// Old is a sign that the store was in use.
type Old struct {
	// Read has found what a new store could not have returned.
	Read history.Operation
	// Common is the value with which all keys may have started, or nil.
	Common history.Value
	// Repeats is true if the store must have held values that the history writes too.
	Repeats bool
}

// IsBlank reports whether the store may be new, with a value such as 0 for a missing key.
func (old *Old) IsBlank() bool { return !old.Common.IsNil() && clues.IsBlank(old.Common) }

// FoundOld is for a check of transactions or of a workload, which has no model. It
// raises the question whether the store was in use.
func (a *Account) FoundOld(old Old) {
	if a.foundOld == nil {
		a.foundOld = &old
	}
}

// InUse reports whether the answers of a check without a model allow for a used store.
func (answers Answers) InUse() bool { return answers[initial] == "inferred" }

// IfInUse returns the same answers for a used store.
func (answers Answers) IfInUse() Answers {
	answers[initial] = "inferred"
	return answers
}

// Settled returns the user's readings, with these answers to all questions but "initial".
func (a *Account) Settled(answers Answers) history.Readings {
	entries := slices.DeleteFunc(answers.beyond(Answers{}), func(entry string) bool { return strings.HasPrefix(entry, "initial=") })
	return history.Readings(strings.Join(entries, ",")+",") + a.stated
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
