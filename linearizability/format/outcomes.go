package format

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file decides what the statuses and error texts of records mean: by the
// mapping if it has them, and otherwise by what else the input shows.

// outcomeOrder ranks the meanings, in case two fields of a record have one. The
// later ones say more.
var outcomeOrder = []string{"", "fail", "unknown", "refused", "not-found"}

// meaningOf returns what the mapping says about a value of a field, or "".
func (m *Mapping) meaningOf(field string, v history.Value) string {
	return m.lineAbout(field, v).right
}

// lineAbout returns the line that gives a value of a field its outcome, or an empty one.
func (m *Mapping) lineAbout(field string, v history.Value) mappingLine {
	text := textOf(v)
	if meaning, found := m.lookup(inOutcomes+field, text); found {
		return mappingLine{text, meaning}
	}
	for _, e := range m.entries(inOutcomes + field) {
		if text != "" && matches(e.left, text) {
			return e
		}
	}
	return mappingLine{}
}

// stateOutcome takes the fields for which the mapping lists outcomes.
func (c *calls) stateOutcome(r *record, row []field) {
	for _, name := range c.outcomeFields {
		f := field{column: &column{name: name}, role: noRole, untyped: true} // a missing field matches ""
		if at := slices.IndexFunc(row, func(f field) bool { return f.name == name }); at >= 0 {
			f, c.outcomesSeen[name] = row[at], true
		}
		line := c.opts.Mapping.lineAbout(name, f.value)
		meaning := line.right
		c.opts.used.add(inOutcomes+name, line.left, meaning)
		if meaning == skipped {
			r.skips = true
			continue
		}
		isCall := c.hasEvents && c.eventMeaning(r.cell(roleEvent)) == "call"
		if isArgument := f.role == roleValue && !c.hasEvents && !isReader(r.cells[roleOp]); isArgument || isCall {
			meaning = ""
		}
		r.statedOK = r.statedOK || meaning == "ok"
		switch {
		case meaning == "" || meaning == "value":
			r.literal = r.literal || meaning == "value"
			c.set(r, f)
			continue
		case meaning == "true" || meaning == "false":
			f.value, f.untyped = history.Bool(meaning == "true"), false
			c.set(r, f)
			continue
		case f.role == roleStatus && (meaning == "ok" || meaning == "fail" || meaning == "unknown"):
			// An error text may say more, as it may beside the usual words.
			f.value = history.String(strings.Replace(meaning, "unknown", "error", 1))
			c.set(r, f)
			continue
		case slices.Index(outcomeOrder, meaning) > slices.Index(outcomeOrder, r.stated):
			r.stated, r.ifRead = meaning, meaning == "not-found" && (f.role == roleValue || f.role == roleOutput) && isZero(f.typed())
		}
		if f.role != noRole { // the column exists, although the cell stays empty
			f.value = history.Nil
			c.set(r, f)
		}
	}
}

// applyStated gives op the outcome that the mapping states.
func applyStated(op *history.Operation, stated string) {
	switch {
	case stated == "unknown" || op.ReturnTime == history.NoTime:
		op.Status, op.Output = history.Info, history.Nil
	case stated == "fail":
		op.Status = history.Fail
	case stated == "not-found" && slices.Contains(readers, op.F):
		op.Status, op.Output = history.OK, history.Nil
	case stated == "not-found" && isDelete(op.F) && isZero(op.Input) && !op.Key.IsNil():
		op.Status, op.F, op.Input, op.Output = history.OK, "get", history.Nil, history.Nil
	case isConditional(op.F), stated == "not-found" && (isDelete(op.F) || op.F == "contains"):
		op.Status, op.Output = history.OK, history.Bool(false)
	default:
		op.Status = history.Fail
	}
}

func isDelete(f string) bool { return strings.HasPrefix(f, "del") || f == "remove" }

// unexplained returns the error text or status of a failed call, unless that is
// known to say nothing about the object.
func (r *record) unexplained(op *history.Operation) history.Value {
	status, failure := r.cells[roleStatus], r.cells[roleError]
	_, isCode := httpStatus(cmp.Or(failure, status))
	switch {
	case op.Status == history.OK || op.ReturnTime == history.NoTime || r.stated != "" || r.isDefined() || isCode:
		return history.Nil
	case isNoError(failure) && canonical(textOf(status)) == "false":
		return history.Bool(false)
	case isNoError(failure) || failure.Kind() == history.KindBool:
		return history.Nil
	}
	if text := withoutKey(failure, op.Key); !isUnreached(text) {
		return history.String(digitRun.ReplaceAllString(text, "0"))
	}
	return history.Nil
}

// isDefined reports whether the record has a status to which no error text can add.
func (r *record) isDefined() bool {
	word := canonical(textOf(r.cells[roleStatus]))
	return r.jepsen || word == "info" || word == "unknown" || word == "timeout" || word == "timedout" || word == "pending"
}

// doubtTexts hints at the other meaning of each error that is not understood: a
// read may have found nothing, and a condition may not have held. The input can
// rule this out in three ways. An unconditional update has the same error, or each
// call with it took much longer than a successful one. For reads it may also show
// what finding nothing looks like.
//
// None of the three applies to an error that says what it means, such as "key
// not found" or "mismatch", which already has its hint.
func (c *calls) doubtTexts(ops []history.Operation) {
	texts := map[int]history.Value{}
	for i := range ops {
		if text := c.records[i].unexplained(&ops[i]); !text.IsNil() {
			texts[i] = text
		}
	}
	if len(texts) == 0 {
		return
	}
	const muchLonger = 10
	usual, findsNothing := summarizeSuccesses(ops)
	// An error that every write has, or that comes with a result, may mean success.
	answered := map[history.Value]bool{}
	wrote := slices.ContainsFunc(ops, func(op history.Operation) bool { return op.Status == history.OK && !slices.Contains(readers, op.F) })
	quick, general := map[history.Value]bool{}, map[history.Value]bool{}
	for i, text := range texts {
		op := &ops[i]
		answered[text] = answered[text] || op.Hint == history.HintAnswered
		quick[text] = quick[text] || c.isTimeless() || usual == 0 || (op.ReturnTime-op.CallTime)/muchLonger < usual
		general[text] = general[text] || slices.Contains(writers, op.F) && !isConditional(op.F) && !c.mayHaveCondition()
	}
	// The manual defines false as an unknown outcome, so another meaning needs evidence.
	// An input that has a field for errors would have used it for a read that failed.
	falseMayBeAbsent := c.column[roleError] != "" || readsFalseWhenEmpty(ops, texts)
	for i, text := range texts {
		op, reads := &ops[i], slices.Contains(readers, ops[i].F)
		isOpen := quick[text] && !general[text] && !(reads && findsNothing)
		switch {
		case text == history.Bool(false) && reads:
			// A result beside false is how Go reports an empty container: 0, false.
			r := &c.records[i]
			hasResult := !cmp.Or(r.cells[roleOutput], r.cells[roleValue]).IsNil()
			mayBeAbsent := falseMayBeAbsent || hasResult || r.signals.has(absent)
			op.Defined = !isOpen || !mayBeAbsent
		case op.Hint == history.NoHint && !reads && c.records[i].cells[roleStatus].IsNil() && (answered[text] || !wrote && !isConditional(op.F)):
			op.Hint = history.HintAnswered
		case op.Hint != history.NoHint || !isOpen:
		case reads, isDelete(op.F) && op.Status == history.Info:
			op.Hint = history.HintAbsent
		case isConditional(op.F) && op.Status == history.Info:
			op.Hint = history.HintRefused
		}
	}
}

// readsFalseWhenEmpty reports whether a read has the status false where it should find
// nothing: before the first write to its key, or after a removal. texts has the
// unexplained status of each operation.
func readsFalseWhenEmpty(ops []history.Operation, texts map[int]history.Value) bool {
	byStart := make([]int, len(ops))
	for i := range byStart {
		byStart[i] = i
	}
	slices.SortStableFunc(byStart, func(a, b int) int { return cmp.Compare(ops[a].CallTime, ops[b].CallTime) })
	hasValue := map[history.Value]bool{}
	for _, i := range byStart {
		op := &ops[i]
		reads := slices.Contains(readers, op.F)
		switch {
		case reads && texts[i] == history.Bool(false) && !hasValue[op.Key]:
			return true
		case op.Status != history.OK:
		case isDelete(op.F) || slices.Contains(removals, op.F):
			hasValue[op.Key] = false
		default: // a write, or a read that shows an initial value
			hasValue[op.Key] = true
		}
	}
	return false
}

// summarizeSuccesses returns the median duration of the successful calls, and
// whether one is a read without a value.
func summarizeSuccesses(ops []history.Operation) (median int64, findsNothing bool) {
	var durations []int64
	for i := range ops {
		if op := &ops[i]; op.Status == history.OK {
			durations = append(durations, op.ReturnTime-op.CallTime)
			findsNothing = findsNothing || slices.Contains(readers, op.F) && (op.Output.IsNil() || op.Output == history.String(""))
		}
	}
	if len(durations) == 0 {
		return 0, false
	}
	slices.Sort(durations)
	return durations[len(durations)/2], findsNothing
}

// contradictsFail reports whether an update with the status fail has an error that
// does not confirm that it had no effect.
func (r *record) contradictsFail(op *history.Operation) bool {
	failure := r.cells[roleError]
	if op.Status != history.Fail || r.jepsen || r.stated != "" || isNoError(failure) || slices.Contains(readers, op.F) {
		return false
	}
	text, s := withoutKey(failure, op.Key), signalOf(failure, op.Key)
	if containsAny(text, interruptionWords) {
		return true
	}
	isConfirmed := s == refused || s == absent || containsAny(text, rejectionWords)
	return !isConfirmed && failure.Kind() != history.KindBool && canonical(textOf(r.cells[roleStatus])) == "fail"
}
