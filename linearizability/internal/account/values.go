package account

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// function is what the successful calls of one function have shown. Each
// operation is the first of its kind, or nil.
type function struct {
	// conditional is true for a function that can be refused, such as cas.
	conditional bool
	// usedResults and seenArguments have a bit for each history.Kind that needs
	// no further probe.
	usedResults, seenArguments uint32

	// dropped has a result that the model ignores, and that raises no question.
	dropped *history.Operation
	// These have a dropped result that may be the outcome: a word, 0, nil, or the
	// value that a compare-and-set expected.
	telling, zero, empty, expected *history.Operation
	// existed is a delete whose dropped result, true or 1, may say that it found the key.
	existed *history.Operation
	// swaps is a write that returned last, the key and value of the write before it.
	swaps *history.Operation
	last  history.Entry

	acknowledges bool // a result is true, 1, "ok" or the like
	refuses      bool // a result is false, and the model uses it
	repaired     bool // a result is read in another form
	numbers      bool // a result is an integer other than 0 and 1

	// These results raise no question, but matter as outcomes: a success that the
	// model would check, and a 0 or such a 1 that equals the argument.
	affirms, echoesZero, echoesOne bool

	sums   sumEvidence
	tokens tokenEvidence
}

func (a *Account) function(name string) *function {
	f := a.byName[name]
	if f == nil {
		lower := strings.ToLower(name)
		f = &function{conditional: lower == "cas" || strings.HasPrefix(lower, "compare") || strings.HasPrefix(lower, "try") || strings.HasPrefix(lower, "put-if")}
		a.byName[name], a.functions = f, append(a.functions, f)
	}
	return f
}

func deletes(f string) bool {
	return strings.HasPrefix(strings.ToLower(f), "del") || strings.EqualFold(f, "remove")
}

// ignores reports whether the check treats op like a copy with other values.
func (a *Account) ignores(op *history.Operation, input, output history.Value) bool {
	if a.subject.Model == nil {
		return input == op.Input
	}
	a.scratch = *op
	a.scratch.Input, a.scratch.Output = input, output
	other, err := model.Decode(a.subject.Model, &a.scratch)
	if err != nil {
		return false
	}
	action, err := model.Decode(a.subject.Model, op)
	return err == nil && action == other
}

// action returns the action of op, or the zero Action. The check reports errors.
func (a *Account) action(op *history.Operation) model.Action {
	if a.subject.Model == nil {
		return model.Action{Op: model.Other}
	}
	action, _ := model.Decode(a.subject.Model, op)
	return action
}

// observeArgument probes the first argument of each kind.
func (a *Account) observeArgument(f *function, op *history.Operation) {
	kind := uint32(1) << op.Input.Kind()
	if f.seenArguments&kind != 0 || op.Input == op.Output || isBlank(op.Input) {
		return
	}
	f.seenArguments |= kind
	if hasNil(op.Input) || !a.ignores(op, history.Nil, op.Output) {
		return
	}
	if op.Input != history.Int(1) || a.ignores(op, history.Int(2), op.Output) { // 1 is the default amount
		a.Assume(0, "the model ignores the arguments of %s, such as %.60s on line %d; if they are keys, use --field key=NAME or --independent", op.F, op.Input, op.CallLine)
	}
}

// observeResult finds out whether the model drops the result of op.
func (a *Account) observeResult(f *function, op *history.Operation) error {
	if repaired := a.repaired(op); repaired != op.Output {
		a.repairs = true
		if !f.repaired {
			a.Assume(int(op.ReturnLine), "the result %.60s of %s counts as %s", op.Output, op.F, repaired)
		}
		f.repaired, op = true, new(*op)
		op.Output, op.Hint = repaired, history.HintResult
	}
	isSum := a.observeCounter(f, op)
	n, isInt := op.Output.Int()
	f.numbers = f.numbers || isInt && n != 0 && n != 1
	if isInt && !f.numbers && op.Output == op.Input && a.ignores(op, op.Input, history.Nil) {
		f.echoesZero = f.echoesZero || n == 0
		f.echoesOne = f.echoesOne || n == 1 && !a.ignores(op, op.Input, history.Bool(true))
	}
	kind := uint32(1) << op.Output.Kind()
	switch {
	case op.Output.IsNil() && op.Hint == history.NoHint:
		keep(&f.empty, op)
	case f.usedResults&kind != 0 || op.Output == op.Input || isBlank(op.Output):
	case a.ignores(op, op.Input, history.Nil):
		if op.Input.IsNil() && a.writesValue(op) && (isInt || outcomeOf(op.Output) != done) {
			return a.errorf(op.CallLine, "%s is invoked without a value, and completes with %.60s: expected the value in the invocation", op.F, op.Output)
		}
		a.drop(f, op, isSum)
	case op.Output == history.Bool(false):
		if !f.refuses && a.action(op).Op == model.Skip {
			a.Assume(int(op.ReturnLine), "%s may return false in any state, as it does", op.F)
		}
		f.refuses = true
	case a.builtIn != "" && op.Output.Kind() != history.KindBool: // it treats all results of a kind alike
		f.usedResults |= kind
	}
	f.last = history.Entry{Key: op.Key, Value: op.Input}
	if a.builtIn == "kv" && !op.Input.IsNil() && !deletes(op.F) {
		a.lastWrite = f.last
	}
	return nil
}

// drop files a result that the model ignores.
func (a *Account) drop(f *function, op *history.Operation, isSum bool) {
	o := f.outcomeOf(op.Output)
	f.acknowledges, a.ones = f.acknowledges || o == done, a.ones || op.Output == history.Int(1)
	f.affirms = f.affirms || o == done && !isAcknowledgment(op.Output) && !a.ignores(op, op.Input, history.Bool(true))
	if action := a.action(op); action.Op == model.CAS && action.A == op.Output {
		keep(&f.expected, op)
	}
	isInt := op.Output.Kind() == history.KindInt
	if a.builtIn == "kv" && deletes(op.F) && o == done && !isAcknowledgment(op.Output) {
		keep(&f.existed, op)
	}
	if a.builtIn == "mutex" && isInt && acquires(op.F) {
		f.tokens.observe(op)
	}
	mayBeRevision := isInt && f.empty == nil
	if f.last == (history.Entry{Key: op.Key, Value: op.Output}) && !mayBeRevision && a.maySwap(op) {
		keep(&f.swaps, op)
		a.swaps = true
	}
	if a.returnsRemoved(op) {
		keep(&f.swaps, op)
	}
	switch {
	case op.Output == history.Int(0):
		keep(&f.zero, op)
	case o == notDone, o == unknown, o == done && a.builtIn == "set" && !isAcknowledgment(op.Output):
		keep(&f.telling, op)
	}
	if !isSum && (o == unrelated || isInt && !f.conditional) {
		keep(&f.dropped, op)
	}
}

// returnsRemoved reports whether op is a delete that seems to return the value that it
// found. An integer may be a count or a revision, unless writes return values too.
func (a *Account) returnsRemoved(op *history.Operation) bool {
	if a.builtIn != "kv" || !deletes(op.F) || isAcknowledgment(op.Output) || op.Output.Kind() != a.lastWrite.Value.Kind() {
		return false
	}
	isLast := a.lastWrite == history.Entry{Key: op.Key, Value: op.Output}
	return a.swaps || isLast && op.Output.Kind() == history.KindString
}

// maySwap reports whether op is a write that the model could check as a
// compare-and-set.
func (a *Account) maySwap(op *history.Operation) bool {
	return (a.builtIn == "kv" || a.builtIn == "cas-register") && a.writesValue(op)
}

// repaired returns the result of op in the form that the model needs, if it can
// have only one meaning.
func (a *Account) repaired(op *history.Operation) history.Value {
	if n, isSpelled := a.spelledInteger(op); isSpelled {
		return n
	}
	var v history.Value
	switch {
	case a.builtIn == "counter" && op.Output.IsNil(): // it does not exist yet
		v = history.Int(0)
	case a.builtIn == "set" && op.Output.Kind() != history.KindBool && op.Output != op.Input && (outcomeOf(op.Output) == done || outcomeOf(op.Output) == notDone):
		v = history.Bool(outcomeOf(op.Output) == done)
	default:
		return op.Output
	}
	if _, err := model.Decode(a.subject.Model, op); err == nil {
		return op.Output
	}
	a.scratch = *op
	a.scratch.Output = v
	if _, err := model.Decode(a.subject.Model, &a.scratch); err != nil {
		return op.Output
	}
	return v
}

// zeroRefuses reports whether the result 0 may mean that a call had no effect. A
// function that always returns 0 may well report success.
func (a *Account) zeroRefuses(f *function) bool {
	return f.zero != nil && (f.conditional || f.tokens.first != nil || !f.numbers && (a.ones || a.builtIn == "set" || deletes(f.zero.F)))
}

// nilRefuses reports the same for nil, with which Redis refuses a SET NX.
func (f *function) nilRefuses() bool {
	return f.empty != nil && f.conditional && f.acknowledges && !f.refuses && f.zero == nil && f.telling == nil
}

// counts reports whether 0 and 1 may be outcomes even if they equal the argument.
func (f *function) counts() bool { return !f.numbers && (f.zero != nil || f.telling != nil) }

// outcome is what a result would say about its call.
type outcome uint8

const (
	unrelated outcome = iota
	done
	notDone
	unknown
)

var outcomeWords = map[string]outcome{
	"true": done, "t": done, "yes": done, "y": done, "1": done,
	"false": notDone, "f": notDone, "no": notDone, "n": notDone, "0": notDone, "fail": notDone, "failed": notDone, "aborted": notDone,
	"rejected": notDone, "refused": notDone, "denied": notDone, "conflict": notDone, "mismatch": notDone, "busy": notDone, "full": notDone,
	"(nil)": notDone, "not_stored": notDone, "rollback": notDone,
	"error": unknown, "err": unknown, "timeout": unknown, "unknown": unknown,
}

func outcomeOf(v history.Value) outcome {
	switch {
	case v == history.Bool(true) || v == history.Int(1) || isAcknowledgment(v):
		return done
	case v == history.Bool(false) || v == history.Int(0):
		return notDone
	}
	word, _ := v.Text()
	return outcomeWords[strings.ToLower(word)]
}

// outcomeOf interprets a result of f. Any result of a conditional function is
// about its outcome, such as {"swapped": false}.
func (f *function) outcomeOf(v history.Value) outcome {
	if o := outcomeOf(v); o != unrelated || !f.conditional {
		return o
	}
	parts := v.Elems()
	for _, e := range v.Entries() {
		parts = append(parts, e.Value)
	}
	if parts = slices.DeleteFunc(parts, func(v history.Value) bool { return v.Kind() != history.KindBool }); len(parts) == 1 {
		return outcomeOf(parts[0])
	}
	return unknown
}

func isAcknowledgment(v history.Value) bool {
	word, _ := v.Text()
	return slices.Contains([]string{"ok", "success", "done", "ack"}, strings.ToLower(word))
}

// isBlank reports whether v stands for no value.
func isBlank(v history.Value) bool {
	text, isText := v.Text()
	return v.IsNil() || isText && (text == "" || text == "empty") || v.Kind() >= history.KindList && v.Kind() != history.KindTagged && v.Len() == 0
}

// hasNil reports whether v is nil, or a template that the result fills in.
func hasNil(v history.Value) bool { return v.IsNil() || slices.ContainsFunc(v.Elems(), hasNil) }

// Unexamined lists the result of an operation that a workload check did not look at.
func (a *Account) Unexamined(op *history.Operation) {
	if op.Status == history.OK && !op.Output.IsNil() && op.Output != op.Input && !slices.Contains(a.subject.Updates, op.F) {
		keep(&a.function(op.F).dropped, op)
	}
}
