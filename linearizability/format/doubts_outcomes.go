package format

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file finds the values that may say how a call ended, although no list has them.

// askValues adds the doubt that some values of a column stand for an outcome.
func (q *inquiry) askValues(col *column, values []string, meaning string, overturns engine.Outcome) {
	if len(values) == 0 {
		return
	}
	m := q.likely
	for _, text := range values {
		m = m.with(inOutcomes+col.name, text, meaning)
	}
	q.found = append(q.found, doubt{column: col, meaning: meaning, values: values, overturns: overturns, mapping: m})
}

// mayBeOutcome asks whether a column marks calls that failed. A read that returned a
// value has succeeded, so the marks are the values that no such read has.
func (q *inquiry) mayBeOutcome(col *column, values []history.Value) {
	r, _ := usualRole(canonical(col.leaf))
	isPart := col.isInValue()
	if isPart && col.root().role != roleOutput || r != noRole && q.opts.Fields[roles[r].name] == noMeaning {
		return
	}
	if q.declined[col] || q.isSettled("error-fields") || isPart && q.isSettled("replies") {
		return
	}
	normal := map[history.Value]bool{history.Nil: true, history.String(""): true}
	for i, v := range values {
		if status, known := statusOf(v); !isZero(q.results[i]) || known && status == history.OK && v.Kind() != history.KindBool {
			normal[v] = true
		}
	}
	if len(setOf(q.results, nil)) == 0 {
		normal[commonest(values)] = true
	}
	const mostNormal, mostCodes = 6, 3 // more are data, not statuses
	hasNormalUpdate := q.any(func(i int) bool { return !q.reads(i) && normal[values[i]] })
	written := setOf(q.arguments, nil)
	var failures, refusals words
	for i, v := range values {
		op := &q.ops[i]
		s := signalOf(v, op.Key)
		switch {
		case normal[v] || written[v] && s == silent || op.Status != history.OK || v.Kind() == history.KindFloat:
		case op.Hint != history.NoHint: // the account asks about it
		case q.reads(i) && (s == absent || isUnset(v)): // it agrees with the missing result
		case s == refused:
			refusals.add(textOf(v))
		case s == failed || hasNormalUpdate && len(normal) <= mostNormal:
			failures.add(textOf(v))
		}
	}
	if col.samples[0].Kind() != history.KindInt || len(failures) <= mostCodes {
		q.askValues(col, failures, "unknown", engine.Invalid)
	}
	q.askValues(col, refusals, "refused", anyVerdict)
}

// commonest returns the value that most calls have. It returns nil if no value
// repeats, as with IDs.
func commonest(values []history.Value) history.Value {
	count, best := map[history.Value]int{}, history.Nil
	for _, v := range values {
		if count[v]++; count[v] > max(count[best], 1) {
			best = v
		}
	}
	return best
}

// mayHaveWords asks whether a column of results also has words for outcomes.
func (q *inquiry) mayHaveWords(col *column) {
	values := q.valuesOf(col)
	isOpen := func(i int) bool {
		return q.ops[i].Status == history.OK && !values[i].IsNil() && q.opts.Mapping.meaningOf(col.name, values[i]) == ""
	}
	if !q.isSettled("replies") {
		q.askValues(col, q.sentinels(func(i int) bool { return isOpen(i) && values[i] == q.results[i] }), "not-found", engine.Invalid)
	}
	if q.isSettled("results") || q.isSettled("replies") {
		return
	}

	// If an update has two words as results, one may mean that it had no effect.
	byFunction, written := map[string]words{}, setOf(q.arguments, nil)
	var functions words
	for i, v := range values {
		text, isText := v.Text()
		if isText && text != "" && isOpen(i) && !q.reads(i) && q.ops[i].Output == v && !written[v] && !strings.ContainsFunc(text, unicode.IsDigit) {
			replies := byFunction[q.ops[i].F]
			replies.add(text)
			byFunction[q.ops[i].F] = replies
			functions.add(q.ops[i].F)
		}
	}
	const mostReplies = 4 // more are data
	for _, f := range functions {
		replies := byFunction[f]
		others := slices.DeleteFunc(slices.Clone(replies), func(text string) bool { return acknowledges("put", history.String(text)) })
		switch {
		case len(replies) < 2 || len(replies) > mostReplies:
		case len(others) < len(replies):
			q.askValues(col, others, "refused", anyVerdict)
		default:
			for _, text := range others {
				q.askValues(col, []string{text}, "refused", engine.Invalid)
			}
		}
	}
}

// sentinels returns the result that may stand for a missing value, if there is one.
// No call wrote it, no read returned nil, and it does not look like a written value.
func (q *inquiry) sentinels(in func(i int) bool) []string {
	written, shapes := setOf(q.arguments, nil), map[string]bool{}
	for v := range written {
		shapes[shapeOf(v)] = true
	}
	findsNil := q.any(func(i int) bool { return q.reads(i) && q.ops[i].Status == history.OK && q.results[i].IsNil() })
	if findsNil || combines(q.ops) || len(written) == 0 {
		return nil
	}
	var found words
	for i, v := range q.results {
		isScalar := v.Kind() < history.KindList
		if in(i) && isScalar && !written[v] && (!shapes[shapeOf(v)] || saysAbsent(canonical(textOf(v))) || isNoError(v) && !isZero(v)) {
			found.add(textOf(v))
		}
	}
	if len(found) != 1 {
		return nil
	}
	return found
}

var (
	upperRun = regexp.MustCompile(`\p{Lu}+`)
	lowerRun = regexp.MustCompile(`[\p{Ll}\d]+`)
)

// shapeOf returns the same text for values that look alike, such as v-1 and w-20.
// The greatest integers of 32 and 64 bits look like no others.
func shapeOf(v history.Value) string {
	if n, _ := v.Int(); n >= 1<<31-1 && n&(n+1) == 0 {
		return "greatest"
	}
	return v.Kind().String() + " " + upperRun.ReplaceAllString(lowerRun.ReplaceAllString(textOf(v), "a"), "A")
}
