// Package account stands between a history and every check, so that each
// recorded value is used or listed.
//
// An [Account] observes each operation. A model does not declare what it ignores:
// the account decodes the operation with and without a value, and the value is
// dropped if the actions are equal. A dropped value, or a reader's
// [history.Hint], may raise a question of [history.Questions]. The check then
// decides the default [Reading], and [Account.Compare] has it decide the others
// that the history supports.
//
// A violation must rest on no guess. So it passes [Account.Compare], which tries other
// keys and meanings, and [Account.DoubtViolation], which tries other initial states.
// [AskAtOnce] then sees to it that each answer to a question gives a verdict.
package account

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Subject describes a check. The zero value is a check of transactions, whose
// decoder uses or rejects every part of a result.
type Subject struct {
	// Model decodes the operations, if the check has a model.
	Model model.Model
	// Infer allows the model to infer its initial state.
	Infer bool
	// Updates lists the functions whose results a workload check never examines.
	// It is nil for other checks.
	Updates []string
	// Counter is true for a workload check that can examine the results of additions.
	Counter bool
	// StartsEmpty is history.History.StartsEmpty. Of sets it.
	StartsEmpty bool
}

// Account is what the operations of one history have shown so far.
type Account struct {
	subject Subject
	// stated has the user's answers. In chosen, an answer that refines another is
	// replaced by that one.
	stated, chosen history.Readings
	// builtIn is the name of the model, if package model defines it.
	builtIn string
	// defaults is that model without the user's options.
	defaults model.Model
	// listed holds the assumptions that raise no question, and describes the input.
	listed history.History

	functions []*function // in the order of their first calls
	byName    map[string]*function
	hints     [history.HintResult + 1]hinted
	counter   counterEvidence
	replies   replyEvidence
	scopes    scopeEvidence
	arguments argumentKeys
	// foundOld is set by FoundOld.
	foundOld *Old
	// ones is true if a dropped result is 1, so that 0 may be its opposite.
	ones bool
	// lastWrite is the key and value of the last write, and swaps is true if a write
	// has returned the value before it.
	lastWrite history.Entry
	swaps     bool
	// repairs is true if the model needs the result of an operation in another form.
	repairs bool

	statuses  [history.Fail + 1]int
	firstLine [history.Fail + 1]int32 // of each status
	sight     sightEvidence
	// anyValue is true if an operation has an argument. For a model that is not
	// built in, a result counts too.
	anyValue       bool
	valueless      *history.Operation // a write before any value
	keyed, keyless bool
	scratch        history.Operation
}

// hinted describes the operations with one hint.
type hinted struct {
	// first is any of them, and open one whose outcome the format does not define.
	first, open *history.Operation
	// weakens is true if the other reading may remove a constraint of an open one.
	weakens bool
}

// New returns an empty account of the named input.
func New(name string, chosen history.Readings, s Subject) (*Account, error) {
	// Jepsen's tests open the accounts of a bank before the history begins.
	if s.Model != nil && s.Model.Shape() == model.Bank {
		s.StartsEmpty = false
	}
	a := &Account{subject: s, stated: chosen, chosen: withoutRefinements(chosen), listed: history.History{Name: name}, byName: map[string]*function{}}
	if s.Model != nil {
		if m, err := model.New(s.Model.Name(), model.Options{}); err == nil && reflect.TypeOf(m) == reflect.TypeOf(s.Model) {
			a.builtIn = m.Name()
			a.defaults = m
		}
	}
	return a, chosen.Validate()
}

// Of returns the account of a whole history, and the history to pass to Read.
// It does not change h.
func Of(h *history.History, s Subject) (*Account, *history.History, error) {
	s.StartsEmpty = h.StartsEmpty
	a, err := New(h.Name, h.Readings, s)
	if err != nil {
		return nil, nil, err
	}
	a.arguments.mayRewrite = true
	a.listed.Assumptions, a.listed.OneValue = slices.Clone(h.Assumptions), h.OneValue
	if h, err = a.prepare(h); err != nil {
		return nil, nil, err
	}
	for i := range h.Operations {
		if err := a.Observe(&h.Operations[i]); err != nil {
			return nil, nil, err
		}
	}
	return a, h, a.Complete()
}

// Assume lists an assumption, like [history.History.Assume].
func (a *Account) Assume(line int, format string, args ...any) {
	a.listed.Assume(line, format, args...)
}

// Observe accounts for an operation. It returns an error if the model would miss
// the value that the operation wrote.
func (a *Account) Observe(op *history.Operation) error {
	if int(op.Status) >= len(a.statuses) || int(op.Hint) >= len(a.hints) {
		return a.errorf(op.CallLine, "%s has the status %d and the hint %d: expected constants of package history", op.F, op.Status, op.Hint)
	}
	a.statuses[op.Status]++
	if h := &a.hints[op.Hint]; op.Hint != history.NoHint {
		keep(&h.first, op)
		if !op.Defined {
			keep(&h.open, op)
			h.weakens = h.weakens || op.Status == history.OK || op.Hint == history.HintFailed
		}
	}
	if a.firstLine[op.Status] == 0 {
		a.firstLine[op.Status] = op.CallLine
	}
	a.observeSight(op)
	if !a.keyed || !a.keyless {
		if a.keyed, a.keyless = a.keyed || !op.Key.IsNil(), a.keyless || op.Key.IsNil(); a.keyed && a.keyless {
			a.Assume(0, "only some operations have a key (see line %d); those without a key are checked together as a separate object", op.CallLine)
		}
	}
	a.observeReply(op)
	a.scopes.observe(op)
	a.observeKeys(op)
	a.anyValue = a.anyValue || !op.Input.IsNil() || !op.Output.IsNil() && a.builtIn == ""
	if !a.anyValue && a.writesValue(op) {
		keep(&a.valueless, op)
	}
	if op.Status != history.OK || a.subject.Model == nil && !slices.Contains(a.subject.Updates, op.F) {
		return nil
	}
	f := a.function(op.F)
	a.observeArgument(f, op)
	return a.observeResult(f, op)
}

// Complete returns an error if the history has ended without the values that
// its writes need.
func (a *Account) Complete() error {
	if a.valueless == nil || a.anyValue {
		return nil
	}
	parts := []string{`no operation has a value to write: expected the field "value", or --field value=NAME`}
	for _, assumed := range a.listed.Assumptions {
		parts = append(parts, assumed.String())
	}
	return a.errorf(a.valueless.CallLine, "%s", strings.Join(parts, "; "))
}

// writesValue reports whether op makes no sense without an argument.
func (a *Account) writesValue(op *history.Operation) bool {
	if a.builtIn == "" {
		return op.Status == history.OK && slices.Contains(a.subject.Updates, op.F)
	}
	action, _ := model.Decode(a.subject.Model, op)
	return (action.Op == model.Write || action.Op == model.Append) && !deletes(op.F)
}

// Assumptions lists what the verdict on a reading assumes. Those that another
// answer could change come first, and what the formats define comes last.
//
// A value is listed if it makes no difference to the model, such as the
// revision of a put, or the length after a push. Empty values, acknowledgments
// such as "ok", and results that repeat the argument are not listed.
func (a *Account) Assumptions(r Reading) []history.Assumption {
	var all history.History
	for _, q := range a.questions() {
		// A verdict that the rule for used stores has passed needs no new store.
		isTried := q.topic == initial && a.MayBeInUse() && !r.Answers.InUse()
		if q.example != nil && !isTried {
			stated, _ := a.stated.Answer(topics[q.topic]) // it may refine the reading's answer
			all.Assumptions = append(all.Assumptions, q.assumption(cmp.Or(stated, r.Answers[q.topic])))
		}
	}
	if a.ignoresOld() {
		all.Assume(0, newByConvention)
	}
	if r.InitWhy != "" {
		all.Assume(0, "%s", r.InitWhy)
	}
	for _, f := range a.functions {
		if op := f.dropped; op != nil && !a.readsResults(f, &r.Answers) {
			all.Assume(int(op.ReturnLine), "the model ignores the results of %s, such as %.60s", op.F, op.Output)
		}
	}
	all.Assumptions = append(all.Assumptions, a.listed.Assumptions...)
	count := func(status history.Status, text string) {
		if n := a.statuses[status]; n > 0 {
			text = display.Plural(n, "operation") + " " + text
			if n > 1 && a.firstLine[status] > 0 {
				text += ", the first"
			}
			all.Assumptions = append(all.Assumptions, history.Assumption{Text: text, Line: int(a.firstLine[status])})
		}
	}
	count(history.Fail, "recorded as failed had no effect")
	count(history.Info, "of unknown outcome may have had any result")
	return all.Assumptions
}

// readsResults reports whether the answer about results gives those of f a meaning.
func (a *Account) readsResults(f *function, answers *Answers) bool {
	switch answers[results] {
	case "outcome":
		return f.telling != nil || f.existed != nil || a.zeroRefuses(f)
	case "previous":
		return f.swaps != nil || f.expected != nil
	case "token":
		return f.tokens.first != nil
	}
	return false
}

// NothingSucceeded is the reason why a history without an observation is undecided.
func NothingSucceeded(what string) string {
	return "no " + what + " succeeded, so there is nothing to check"
}

// allSkipped is the reason why a history is undecided if a model of the user's
// makes no use of the operations that succeeded.
const allSkipped = "the model ignores every operation that succeeded, so there is nothing to check: " +
	"its Decode must set Action.Op, for example to model.Other, and Action.Known"

// NothingKnown is the reason why a history is undecided if none of its actions
// has a known outcome.
func (a *Account) NothingKnown() string {
	// A built-in model skips only calls that did nothing, such as a refused acquire.
	if a.statuses[history.OK] > 0 && !isOfPackageModel(a.subject.Model) {
		return allSkipped
	}
	return NothingSucceeded("operation")
}

// isOfPackageModel reports whether m is a built-in model, with any options. Its name
// cannot tell: a user may call a model "counter" too.
func isOfPackageModel(m model.Model) bool {
	t := reflect.TypeOf(m)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.PkgPath() == reflect.TypeFor[model.Action]().PkgPath()
}

// NoClients is the error of a check whose verdict could be different if the input
// named its clients.
func NoClients(h *history.History, check string) error {
	return &history.Error{Name: h.Name, Msg: "the input names no clients, which " + check + " needs: add a client to each operation, or use --field client=NAME"}
}

func (a *Account) errorf(line int32, format string, args ...any) error {
	return &history.Error{Name: a.listed.Name, Line: int(line), Msg: fmt.Sprintf(format, args...)}
}

// keep stores a copy of op as an example, unless there is one.
func keep(example **history.Operation, op *history.Operation) {
	if *example == nil {
		*example = new(*op)
	}
}
