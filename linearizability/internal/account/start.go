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

// loosener is a valued model whose keys are separate objects.
type loosener interface {
	// WithUnknownInits returns the model in which the keys may start with any value.
	WithUnknownInits(keys map[history.Value]bool) model.Model
}

// Start is the rule for initial values, applied to one reading. Checks of a whole
// history and of a stream use it in the same way:
//
//  1. They check the reading, whose model has the values that the history shows.
//  2. If it is valid, but [Start.Doubt] objects, the outcome is undecided so far.
//  3. In that case, or if it is not valid, they try the [Start.Defaults]. One
//     that fits is accepted, unless [Start.DoubtOfDefault] objects.
//  4. A violation must also hold for [Start.Loosened]. Otherwise it is undecided.
type Start struct {
	account *Account
	reading Reading
	model   valued
	clues   *clues.Clues
	// anyOrder is true if operations need not obey real time.
	anyOrder bool
	// answer is the user's answer to the question "initial". settled is also true
	// if the user accepts all defaults.
	answer  string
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
	s.answer, s.settled = a.chosen.Answer(topics[initial])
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
	return fmt.Sprintf("the history is valid if %s; pass --init %s if it starts empty, or --reading initial=inferred if it was in use"+
		" (in Go, model.Options or history.Readings)", objection, a.emptyValue())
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
	if s.settled {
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

// Loosened is for a history with keys that were in use. It returns the reading in which
// the keys that do not show their initial value may start with any, and these keys.
// There are none for other histories, whose keys start empty.
func (s *Start) Loosened() (Reading, map[history.Value]bool) {
	m, loosens := s.model.(loosener)
	if !loosens || s.settled || !s.clues.InUse() {
		return Reading{}, nil
	}
	r, open := s.reading, s.clues.Open(s.anyOrder)
	r.Model = m.WithUnknownInits(open)
	return r, open
}

// NotShown is the reason why a history is undecided if only Loosened explains it.
const NotShown = "the verdict depends on the initial value of a key that changes before it is read, and other keys were in use: " +
	"pass --init VALUE if all keys start alike, or record a read of each key first"

// Presumption returns the initial value on which a violation in a key may rest,
// as an assumption. It returns none if the history shows or hides the value.
func (s *Start) Presumption(key history.Value) []history.Assumption {
	usual, _ := s.model.UsualInit()
	if usual != s.account.emptyValue() { // InitWhy names it
		return nil
	}
	open := s.clues.Open(false)
	isOpen := open[key] || s.model.Shape() == model.Transactions && len(open) > 0
	if !isOpen {
		return nil
	}
	return []history.Assumption{{Text: fmt.Sprintf("the initial value is %s, which no read shows; --init overrides this", usual)}}
}

// MayExcuse is for a stream, of which s has seen only the first events. It reports
// whether the rule might have given a key another initial value than m does. h has
// all operations of the key up to a violation.
func (s *Start) MayExcuse(m model.Model, h *history.History, key history.Value) bool {
	if s.answer == "default" {
		return false
	}
	a, answers := s.account, s.reading.Answers
	if a.counter.confirmed { // no other reading checks whether the counter was in use
		answers[initial] = "inferred"
	}
	r := a.Read(h, answers)
	late := a.Start(r, false)
	differs := func(r Reading) bool {
		return model.OfKey(r.Model, key).Init().String() != model.OfKey(m, key).Init().String()
	}
	switch {
	case r.InitWhy != "" || len(late.clues.Shown()) > 0:
		return differs(r)
	case s.clues.InUse():
		return late.clues.Open(false)[key] && !s.settled
	}
	return len(s.clues.Shown()) == 0 && slices.ContainsFunc(late.Defaults(), differs)
}
