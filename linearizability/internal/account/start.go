package account

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	clues "github.com/tenet-go/tenet/linearizability/internal/initial"
	"github.com/tenet-go/tenet/linearizability/model"
)

// valued is a built-in model whose objects hold a value.
type valued interface {
	model.Model
	model.Inferrer
	clues.Source
	// UsualInit returns the initial value of the keys that have none of their own,
	// and whether the user gave it.
	UsualInit() (value history.Value, given bool)
	// WithInit returns the model in which every key starts with the value.
	WithInit(value history.Value) model.Model
}

// Start decides when initial values may be inferred without a question. Checks of a
// whole history and of a stream use it in the same way:
//
//  1. They check the reading, whose model has the values that the history shows.
//  2. If it is valid, but [Start.Doubt] objects, the outcome is undecided so far.
//  3. In that case, or if it is not valid, they try the [Start.Defaults]. One
//     that fits is accepted, unless [Start.DoubtOfDefault] objects.
//
// A violation that remains goes to [Account.DoubtViolation].
type Start struct {
	account *Account
	reading Reading
	model   valued
	clues   *clues.Clues
	// anyOrder is true if operations need not obey real time.
	anyOrder bool
	// settled is true if the user has answered the question "initial", or accepts
	// all defaults.
	settled bool
}

// InfersValues reports whether the model has initial values that the user has not given.
func (a *Account) InfersValues() bool {
	m, isValued := a.subject.Model.(valued)
	if !isValued || !a.subject.Infer {
		return false
	}
	_, given := m.UsualInit()
	return !given
}

// Start returns the rule for a result of Read, or nil unless [Account.InfersValues].
func (a *Account) Start(r Reading, anyOrder bool) *Start {
	m, isValued := r.Model.(valued)
	if !isValued || !a.InfersValues() {
		return nil
	}
	s := &Start{account: a, reading: r, model: m, clues: clues.Of(m, r.History), anyOrder: anyOrder}
	_, s.settled = a.chosen.Answer(topics[initial])
	return s
}

// Review returns a review of the inferred values, or nil if they need none.
func (s *Start) Review() *clues.Review {
	if s.settled || s.reading.InitWhy == "" {
		return nil
	}
	usual, _ := s.model.UsualInit()
	return s.clues.Review(usual, s.account.startsAlike(&s.reading.Answers))
}

// startsAlike reports whether all keys are expected to have one initial value.
func (a *Account) startsAlike(answers *Answers) bool {
	countersInUse := a.checksSums(answers) && answers[initial] == "inferred"
	return a.builtIn != "kv" && a.builtIn != "multi-register" && !countersInUse
}

// declines reports whether inferred values that would raise a question must not be
// used, because the user wants no questions. They would hide a violation silently.
func (a *Account) declines(inferred model.Model, r *Reading) bool {
	m, isValued := inferred.(valued)
	if answer, settled := a.chosen.Answer(topics[initial]); !isValued || !settled || answer != "" {
		return false
	}
	usual, _ := m.UsualInit()
	return clues.Of(m, r.History).Weakness(usual, a.startsAlike(&r.Answers)) != ""
}

// showsBlankStart reports whether the inferred values are those of an empty store, and
// the user allows for any blank value.
func (a *Account) showsBlankStart(inferred model.Model, h *history.History) bool {
	m, isValued := inferred.(valued)
	if !isValued || !a.MayStartBlank() {
		return false
	}
	shown := clues.Of(m, h).Shown()
	return len(shown) == 0 || clues.IsBlank(shown[0].Value) && clues.AllAre(shown, shown[0].Value)
}

// Doubt returns why a valid reading is undecided, or "".
func (s *Start) Doubt() string {
	review := s.Review()
	if review == nil {
		return ""
	}
	for i := range s.reading.History.Operations {
		review.Add(&s.reading.History.Operations[i])
	}
	return s.account.DoubtOf(review)
}

// DoubtOf returns why the operations that a review has seen are undecided, or "".
func (a *Account) DoubtOf(review *clues.Review) string {
	objection := review.Objection()
	if objection == "" {
		return ""
	}
	return a.askAboutUse("valid if "+objection, nil)
}

// DoubtOfDefault returns why a history is undecided that is valid with the usual initial
// value of r, or "". A new store with a bug often returns 0, so a read must show that value.
func (s *Start) DoubtOfDefault(r Reading) string {
	value, _ := r.Model.(valued).UsualInit()
	inferred, _ := s.model.UsualInit()
	empty := s.account.emptyValue()
	switch {
	case s.settled, value == empty:
		return ""
	case value == inferred:
		return s.Doubt()
	case s.clues.ReadShowsOnly(value): // kv and multi-register infer a value for each key, and no usual one
		return ""
	}
	return fmt.Sprintf("the history is valid if the initial value is %s, but not if it is %s: pass --init %s or --init %[2]s (in Go, model.Options)",
		value, empty, shellWord(value))
}

// shellWord returns a value as the argument of a flag.
func shellWord(v history.Value) string {
	if strings.ContainsAny(v.String(), `"[{`) {
		return "'" + v.String() + "'"
	}
	return v.String()
}

func (a *Account) emptyValue() history.Value {
	if a.builtIn == "counter" {
		return history.Int(0)
	}
	return history.Nil
}

// Defaults returns the reading with each empty or zero value for all keys, if that
// might explain more than the reading does.
func (s *Start) Defaults() []Reading {
	if s.settled && !s.account.MayStartBlank() {
		return nil
	}
	blanks := clues.Blanks(s.model, s.reading.History)
	if empty := s.account.emptyValue(); s.anyOrder && !slices.Contains(blanks, empty) {
		blanks = append(blanks, empty) // a later write may explain an early read
	}
	var readings []Reading
	for _, blank := range blanks {
		if !s.isWorthTrying(blank) {
			continue
		}
		r := s.reading
		r.Model, r.InitWhy = s.model.WithInit(blank), ""
		if blank != s.account.emptyValue() {
			r.InitWhy = fmt.Sprintf("the initial value is %s: a common default, which fits the history better than nil", blank)
		}
		readings = append(readings, r)
	}
	return readings
}

// Given returns the user's model with the initial value of one of the Defaults, as
// if the user had given it.
func (s *Start) Given(r Reading) model.Model {
	value, _ := r.Model.(valued).UsualInit()
	return s.account.subject.Model.(valued).WithInit(value)
}

// isWorthTrying saves the checks whose outcome is certain.
func (s *Start) isWorthTrying(blank history.Value) bool {
	// Decoding may depend on the value: a deleted key of kv reads as "" if keys start so.
	readsAsDeleted := s.account.builtIn == "kv" && blank == history.String("")
	if !s.anyOrder && !readsAsDeleted && !s.clues.MayStartAs(blank) {
		return false
	}
	fits := clues.AllAre(clues.Of(s.model.WithInit(blank).(valued), s.reading.History).Shown(), blank)
	usual, _ := s.model.UsualInit()
	if fits {
		return usual != blank
	}
	return s.anyOrder
}
