package format

import (
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file finds the unused fields that may be the condition of a put.

func isVersionName(name string) bool {
	return slices.ContainsFunc(wordsOf(name), func(word string) bool {
		return slices.Contains([]string{"version", "ver", "revision", "rev", "etag", "generation", "match", "cas", "modify"}, word)
	})
}

// mayBeCondition asks whether a column makes a put conditional.
// It may if, in puts, it holds earlier values, a flag or a version.
func (q *inquiry) mayBeCondition(col *column, values []history.Value) {
	isPut := func(i int) bool { return slices.Contains(puts, q.ops[i].F) }
	count, distinct, kind := 0, map[history.Entry]bool{}, history.KindNil
	for i, v := range values {
		if isPut(i) && !v.IsNil() && v != history.String("") {
			count, kind = count+1, v.Kind()
			distinct[history.Entry{Key: q.ops[i].Key, Value: v}] = true
		}
	}
	varies := q.any(func(i int) bool { return values[i] != values[0] })
	onPuts, onlyUpdates := setOf(values, isPut), q.onlyUpdatesHave(values)
	isFlag := onlyUpdates && (kind == history.KindBool || kind == history.KindString && len(onPuts) == 1)
	saysAbsent := containsAny(canonical(col.leaf+textOf(col.samples[0])), []string{"nx", "absent", "notexist", "nonematch", "create"})
	switch {
	case count == 0 || col.isInValue() || col.parent != nil && col.parent.role == roleOutput:
	case isFlag && saysAbsent:
		q.ask(col, roleIfAbsent, anyVerdict)
	case isVersionName(col.leaf) && kind != history.KindBool && (varies || q.hasOtherVersions(col)):
		q.ask(col, roleIfRevision, anyVerdict)
	case !varies:
	case onlyUpdates && q.holdsEarlierValues(values, isPut):
		q.ask(col, roleIfValue, anyVerdict)
	case onlyUpdates && kind == history.KindString && q.areReported(col, onPuts):
		q.ask(col, roleIfRevision, anyVerdict)
	case isFlag:
		if somePuts := q.any(func(i int) bool { return isPut(i) && isUnset(values[i]) }); somePuts && !q.ignored.add(col.label).isOutcome {
			q.ask(col, roleIfAbsent, anyVerdict)
		}
	case kind == history.KindInt && 2*len(distinct) > count && q.counts(values, isPut):
		q.ask(col, roleIfRevision, engine.Valid)
	}
}

// hasOtherVersions reports whether another column shows that the store has versions.
// A column that is always 0 is then more than an unused field of a struct.
func (q *inquiry) hasOtherVersions(col *column) bool {
	return slices.ContainsFunc(q.columns, func(other *column) bool {
		return other != col && isVersionName(other.leaf) && len(other.samples) > 1
	})
}

// areReported reports whether another unused column has all the given values, as
// responses have the tags that later puts expect.
func (q *inquiry) areReported(col *column, values map[history.Value]bool) bool {
	return slices.ContainsFunc(q.columns, func(other *column) bool {
		if other == col || !q.isUnused(other) || isMetadata(other.leaf) {
			return false
		}
		reported := setOf(q.valuesOf(other), nil)
		for v := range values {
			if !reported[v] {
				return false
			}
		}
		return true
	})
}

// holdsEarlierValues reports whether the column has, in the selected calls, only
// values that other calls write to the same key.
func (q *inquiry) holdsEarlierValues(values []history.Value, in func(i int) bool) bool {
	written := map[history.Entry]bool{}
	for i, v := range q.arguments {
		written[history.Entry{Key: q.ops[i].Key, Value: v}] = true
	}
	differs := q.any(func(i int) bool { return in(i) && !isZero(values[i]) && values[i] != q.arguments[i] })
	return differs && !q.any(func(i int) bool {
		return in(i) && !isZero(values[i]) && !written[history.Entry{Key: q.ops[i].Key, Value: values[i]}]
	})
}

// counts reports whether a column counts the puts of each key: it leaves no number
// out, and a read has none, or one more than the put whose value it returned.
func (q *inquiry) counts(values []history.Value, isPut func(i int) bool) bool {
	has, after := map[history.Entry]bool{}, map[history.Entry]history.Value{}
	for i, v := range values {
		if n, isInt := v.Int(); isInt && isPut(i) {
			has[history.Entry{Key: q.ops[i].Key, Value: v}] = true
			after[history.Entry{Key: q.ops[i].Key, Value: q.arguments[i]}] = history.Int(n + 1)
		}
	}
	return !q.any(func(i int) bool {
		n, _ := values[i].Int()
		if isPut(i) {
			return n > 1 && !has[history.Entry{Key: q.ops[i].Key, Value: history.Int(n - 1)}]
		}
		return n != 0 && q.reads(i) && values[i] != after[history.Entry{Key: q.ops[i].Key, Value: q.results[i]}]
	})
}

// oldMayBeCondition asks about a field such as expected. A put does not use it, and
// in a compare-and-set it may be a version.
func (q *inquiry) oldMayBeCondition(col *column, values []history.Value) {
	expects := func(i int) bool {
		return (slices.Contains(puts, q.ops[i].F) || isCAS(q.ops[i].F)) && !isZero(values[i])
	}
	onPuts := q.any(func(i int) bool { return expects(i) && !isCAS(q.ops[i].F) })
	areValues := overlap(setOf(values, expects), setOf(slices.Concat(q.arguments, q.results), nil))
	// One value that nothing wrote may be the initial one, if it is of the same kind.
	mayBeInitial := len(setOf(values, expects)) == 1 && q.any(func(i int) bool { return expects(i) && values[i].Kind() == q.arguments[i].Kind() })
	switch {
	case onPuts && areValues:
		q.ask(col, roleIfValue, anyVerdict)
	case q.any(expects) && !areValues && (onPuts || !mayBeInitial):
		q.ask(col, roleIfRevision, anyVerdict)
	}
}
