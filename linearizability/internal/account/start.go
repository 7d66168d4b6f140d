package account

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/initial"
	"github.com/tenet-go/tenet/linearizability/internal/prologue"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file has what all checks need for the rule about the initial state. A history
// that holds from an empty store, or from the stated one, is valid. One that holds from
// no state is a violation. If only another state explains it, the check asks.

// initialized is a built-in model that takes an initial value.
type initialized interface {
	// UsualInit returns the initial value of the keys that have none of their own,
	// and whether the user gave it.
	UsualInit() (value history.Value, given bool)
}

// valued is such a model whose objects hold one value.
type valued interface {
	model.Model
	initial.Source
	initialized
	// WithInit returns the model in which every key starts with the value.
	WithInit(value history.Value) model.Model
}

// checkStart returns an error if the user has stated two initial states.
func (a *Account) checkStart() error {
	m, takesInit := a.subject.Model.(initialized)
	if !takesInit || a.subject.OwnStart || !a.answers.InUse() {
		return nil
	}
	if value, given := m.UsualInit(); given {
		return fmt.Errorf("the initial value is given as %s, but the reading initial=%s accepts any: expected one of the two", value, a.answers.initial)
	}
	return nil
}

// hasOpenStart reports whether the check has an initial state that its model leaves open.
func (a *Account) hasOpenStart() bool {
	if a.subject.Model == nil || a.subject.OwnStart {
		return true
	}
	if m, takesInit := a.subject.Model.(initialized); takesInit {
		_, given := m.UsualInit()
		return a.builtIn != "" && !given
	}
	return prologue.Exists(a.builtIn)
}

// InUse reports whether the answers allow for a used store.
func (answers Answers) InUse() bool {
	return answers.initial == "inferred" || answers.initial == "distinct"
}

// WasInUse reports whether the user has said that the objects may start in any state.
func (a *Account) WasInUse() bool { return a.hasOpenStart() && a.answers.InUse() }

// IsStartUnstated reports whether the user has said nothing about the initial state.
func (a *Account) IsStartUnstated() bool { return a.hasOpenStart() && a.answers.initial == "" }

// MayBeInUse reports whether the format says nothing about it either.
func (a *Account) MayBeInUse() bool { return a.IsStartUnstated() && !a.subject.StartsEmpty }

// MayStartBlank reports whether the user has said that the store starts empty, but not
// whether a missing key reads as nil, or as a value such as 0.
func (a *Account) MayStartBlank() bool { return a.answers.initial == "empty" }

// AllowsBlank reports whether the user or the format lets a missing key read as a value.
func (a *Account) AllowsBlank(value history.Value) bool {
	return a.MayStartBlank() || !value.IsNil() && value == a.subject.Missing
}

// AllowsSomeBlank reports whether AllowsBlank is true for any value.
func (a *Account) AllowsSomeBlank() bool { return a.AllowsBlank(a.subject.Missing) }

// IsDistinct reports whether the user has said that the store was in use, and held no
// value that the history writes.
func (a *Account) IsDistinct() bool { return a.answers.initial == "distinct" }

// MayRepeat reports whether a check has to consider old values that the history writes too.
func (a *Account) MayRepeat() bool { return a.answers.initial == "inferred" || a.MayBeInUse() }

// Inferred returns the reading with the initial state that its first results show.
func (r Reading) Inferred() Reading {
	if inferrer, infers := r.Model.(model.Inferrer); infers {
		r.Model, r.InitWhy = inferrer.InferInit(r.History)
	}
	return r
}

// IfInUse returns the reading for a used store. It is for a check without a model.
func (r Reading) IfInUse() Reading {
	r.Answers.initial = "inferred"
	return r
}

// Blank is a reading in which every key starts as a value such as 0 or "".
type Blank struct {
	Reading
	Value history.Value
	// Shown is true if the first results rule out the usual initial value in its favor.
	Shown bool
}

// Blanks returns the blank values that might explain more than the model's initial
// value does, the shown one first. anyOrder is true if operations need not obey real time.
func (a *Account) Blanks(r Reading, anyOrder bool) []Blank {
	m, isValued := r.Model.(valued)
	if !isValued || !a.hasOpenStart() {
		return nil
	}
	usual, _ := m.UsualInit()
	var clues *initial.Clues
	var all []Blank
	for _, value := range initial.Blanks(m, r.History) {
		if value == usual || value.IsNil() {
			continue
		}
		if clues == nil {
			clues = initial.Of(m, r.History)
		}
		// If keys of kv start as "", then deleted keys read as "" too.
		readsAsDeleted := a.builtIn == "kv" && value == history.String("")
		if !anyOrder && !readsAsDeleted && !clues.MayStartAs(value) {
			continue
		}
		shown := clues.Shown()
		b := Blank{Reading: r, Value: value, Shown: !anyOrder && len(shown) > 0 && initial.AllAre(shown, value)}
		b.Model = m.WithInit(value)
		b.InitWhy = fmt.Sprintf("a missing key reads as %s", value)
		if b.Shown {
			all = slices.Insert(all, 0, b)
		} else {
			all = append(all, b)
		}
	}
	return all
}

// Old is a sign that the store was not empty.
type Old struct {
	// Read has found what a new store could not have returned.
	Read history.Operation
	// Common is the value with which all keys may have started, or nil.
	Common history.Value
	// Repeats is true if the store must have held values that the history writes too.
	Repeats bool
}

// IsBlank reports whether the store may be new, with a value such as 0 for a missing key.
func (old *Old) IsBlank() bool { return !old.Common.IsNil() && initial.IsBlank(old.Common) }

// FoundOld is for a check of transactions or of a workload, which has no model. It
// records that a used store would explain more.
func (a *Account) FoundOld(old Old) {
	if a.foundOld == nil {
		a.foundOld = &old
	}
}

// DoubtsStart reports whether such a check has to try [Reading.IfInUse] before it
// reports a violation.
func (a *Account) DoubtsStart() bool {
	// No format says whether a missing key reads as nil or as 0.
	return a.foundOld != nil && (a.MayBeInUse() || a.IsStartUnstated() && a.foundOld.IsBlank())
}

// AskAboutOld returns the question for a violation that the used store does not have.
func (a *Account) AskAboutOld() []history.Question {
	old := a.foundOld
	state := fmt.Sprintf("the store held what %s returns", old.Read.F)
	if !old.Common.IsNil() {
		state = fmt.Sprintf("every key starts as %.60s", old.Common)
	}
	return Ask(Doubt{State: state, Line: int(old.Read.ReturnLine), IsBlank: old.IsBlank(), Repeats: old.Repeats})
}

// Doubt describes an initial state from which a violation disappears.
type Doubt struct {
	// State is a clause such as `key "x" starts as 5`.
	State string
	Line  int
	// IsBlank is true if a new store may have that state. Repeats is true if it has a
	// value that the history writes too.
	IsBlank, Repeats bool
	// IsUndecided is true if the check from that state has reached a limit.
	IsUndecided bool
}

// Ask returns the question how the store began.
func Ask(d Doubt) []history.Question {
	text := "the history is invalid for an empty store, but valid if " + d.State
	if d.IsUndecided {
		text = "the history is invalid for an empty store, and the check reached a limit for one in which " + d.State
	}
	offered := []string{"default", "inferred"}
	if d.IsBlank {
		offered = append(offered, "empty")
	}
	if d.Repeats {
		offered = append(offered, "distinct")
	}
	return []history.Question{question("initial", d.Line, text, offered)}
}

// StartQuestion returns the question how the store began, before any check.
func (a *Account) StartQuestion() history.Question {
	offered := []string{"default", "inferred", "distinct"}
	if _, isValued := a.subject.Model.(valued); isValued || a.subject.Model == nil {
		offered = append(offered, "empty")
	}
	return question("initial", 0, "the verdict may depend on how the store began", offered)
}

// newByConvention is listed if only the format rules out a used store.
const newByConvention = "the store starts empty, as is the convention of this format; if it was in use, pass --init any"

// AssumeNew lists that a violation may rest on the format's convention.
func (a *Account) AssumeNew() { a.Assume(0, newByConvention) }

// ignoresOld reports whether the format's convention overrules a sign of a used store.
func (a *Account) ignoresOld() bool {
	return a.foundOld != nil && a.IsStartUnstated() && !a.DoubtsStart()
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
