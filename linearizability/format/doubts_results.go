package format

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file finds the violations that may come from how results were recorded, or
// from values that expire.

// combines reports whether a read may return what no single call wrote.
func combines(ops []history.Operation) bool {
	return slices.ContainsFunc(ops, func(op history.Operation) bool { return isAddition(op.F) || isAppend(op.F) })
}

// mayBeEncoded asks whether reads spell the written values in another way. It decodes
// q.ops, since the other doubts compare results with arguments.
//
// It tries the encoding number if a result that nothing wrote equals a written
// number, and the others if no written value is read back as it is. It suspects
// an unknown encoding if, in addition, reads return two or more values that are
// not initial ones, but no more than were written. It looks for none beside add
// or append.
func (q *inquiry) mayBeEncoded() {
	if stated := q.opts.Mapping.setting(encodingSetting); stated != "" {
		decodeResults(q.ops, stated)
		return
	}
	if answer, _ := q.readings.Answer("replies"); answer == "literal" || combines(q.ops) {
		return
	}
	// A value that is read back as it was written shows that there is no encoding.
	written := writtenValues(q.ops)
	readsBack := q.any(func(i int) bool {
		return isSuccessfulRead(&q.ops[i]) && !isZero(q.ops[i].Output) && written[q.ops[i].Output]
	})
	for _, e := range encodings {
		if (e.partial || !readsBack) && decodeResults(q.ops, e.name) {
			q.likely = q.likely.with(settings, encodingSetting, e.name)
			q.found = append(q.found, doubt{meaning: e.name, overturns: engine.Invalid, mapping: q.likely})
			return
		}
	}
	if readsBack || q.isSettled("replies") {
		return
	}
	// One result may be invented. An encoding gives several, but one for each value at most.
	if foreign := laterResults(q.ops); len(foreign) > 1 && len(foreign) <= len(written) {
		isForeign := func(op history.Operation) bool { return isSuccessfulRead(&op) && foreign[op.Output] }
		q.found = append(q.found, doubt{overturns: engine.Invalid, mapping: q.likely, without: isForeign})
	}
}

// laterResults returns the results of reads, except for collections and for initial
// values, which are read before the first write to some key.
func laterResults(ops []history.Operation) map[history.Value]bool {
	firstWrite := map[history.Value]int64{}
	for i := range ops {
		op := &ops[i]
		if writtenBy(op).IsNil() {
			continue
		}
		if first, some := firstWrite[op.Key]; !some || op.CallTime < first {
			firstWrite[op.Key] = op.CallTime
		}
	}
	later, initial := map[history.Value]bool{}, map[history.Value]bool{}
	for i := range ops {
		op := &ops[i]
		first, isWritten := firstWrite[op.Key]
		switch {
		case !isSuccessfulRead(op) || isZero(op.Output) || op.Output.Kind() >= history.KindList:
		case !isWritten || op.ReturnTime < first:
			initial[op.Output] = true
		default:
			later[op.Output] = true
		}
	}
	for v := range initial {
		delete(later, v)
	}
	return later
}

// mayExpire asks whether a column says how long a value lasts: only puts have it, and
// its name or its unit shows a span of time.
func (q *inquiry) mayExpire(col *column, values []history.Value) {
	onOtherCalls := q.any(func(i int) bool { return !slices.Contains(puts, q.ops[i].F) && !isUnset(values[i]) })
	_, notDuration := time.ParseDuration(textOf(col.samples[0]))
	words := wordsOf(col.leaf)
	hasUnit := len(words) > 1 && timeUnits[words[len(words)-1]] > 0
	isSpan := notDuration == nil || hasUnit || containsAny(canonical(col.leaf), []string{"ttl", "expir"})
	if isSpan && !onOtherCalls && len(setOf(values, nil)) > 0 {
		m := q.likely.with(inFields, col.name, asExpiry)
		q.found = append(q.found, doubt{column: col, meaning: asExpiry, overturns: engine.Invalid, mapping: m})
	}
}

// skipEmptyReads removes the reads that found nothing. No model has values that
// expire, and the rest of the history is still worth checking.
func skipEmptyReads(h *history.History) {
	h.Operations = slices.DeleteFunc(h.Operations, func(op history.Operation) bool {
		return isSuccessfulRead(&op) && (op.Output.IsNil() || op.Output == history.String(""))
	})
	h.Assume(0, "values may expire at any time, so reads that found nothing are not checked")
}
