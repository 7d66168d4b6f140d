package linearizability

import (
	"time"

	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/explain"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Verdict is the result of Check.
type Verdict struct {
	Outcome engine.Outcome
	// Consistency is the property that was checked.
	Consistency Consistency
	// Model is the model that was used, with its initial value. If that is not
	// the one of the caller's model, InitWhy describes it. The state of
	// an object that was in use may be only in InitWhy, and not in Model.
	Model   model.Model
	InitWhy string
	// History is the history as Check read it. Positions in the verdict refer to
	// it. They equal those in the argument of Check, unless processes that only do
	// maintenance were skipped.
	History *history.History
	// Assumptions lists what the reader and the model dropped, and the stated answers. The
	// outcome holds under these assumptions.
	Assumptions []history.Assumption
	// Operations counts the operations that were checked: those that the model
	// did not skip.
	Operations int
	// Known counts the checked operations whose outcome is known.
	Known int
	// Parts are the independent objects, in order of their first operations.
	Parts []Part
	// Failed is the part with the violation, if the outcome is Invalid.
	Failed *Part
	// Explanation describes the violation in Failed. It is nil if explanations
	// are turned off or none was found.
	Explanation *explain.Explanation
	// Certified is true if package certificate has verified the whole verdict:
	// the order of every part of a valid history, or the witness of an invalid
	// one.
	Certified bool
	// Why gives the reason if the outcome is Undecided or the verdict is not
	// certified.
	Why string
	// Questions are what the user has to answer, if that is why the outcome is
	// Undecided. One answer to each, in History.Readings, settles them all.
	Questions []history.Question
	// Elapsed is the time that checking took.
	Elapsed time.Duration

	repeats bool // see account.Doubt
	vacuous bool
}

// Vacuous reports whether the outcome is Undecided because no operation has a
// known outcome, or because all reads or all writes have failed. Such a history
// is no evidence about the system.
func (v *Verdict) Vacuous() bool { return v.vacuous }

// reachedLimit reports whether a search has given up.
func (v *Verdict) reachedLimit() bool { return v.Outcome == engine.Undecided && !v.vacuous }

// withdraw makes the verdict undecided.
func (v *Verdict) withdraw(why string) {
	v.Outcome = engine.Undecided
	v.Why = why
	v.Certified = false
	v.Failed = nil
	v.Explanation = nil
}

// ask replaces the outcome with questions.
func (v *Verdict) ask(questions []history.Question) {
	v.withdraw(account.Why(questions))
	v.Questions = questions
}

// Part is the verdict on one independent object.
type Part struct {
	// Key is the object's key; Nil if there is only one object.
	Key history.Value
	// Index lists the part's operations, as positions in History.Operations.
	Index []int32
	// Engine is the name of the engine that decided.
	Engine  string
	Outcome engine.Outcome
	// Order is a linearization, as positions in History.Operations. It is set
	// if the outcome is Valid.
	Order []int32
	// Certified is true if package certificate has verified the order or the
	// witness.
	Certified bool
	// Witness is a subset of the operations that proves the violation. It is
	// set if the outcome is Invalid and a witness was found.
	Witness *certificate.Witness
	// Why gives the reason if the part is undecided or not certified.
	Why string

	problem *engine.Problem
	split   bool            // problem is one of several of its key, with translated actions
	found   *engine.Witness // found by the engine
}
