package format

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file finds the roles that an unused field may have. The evidence is in which
// calls have the field, and in how its values relate to those that are used. A name
// can add a doubt, but only isExempt can remove one.
//
// The roles client and expiry are tried only to explain a violation. So is a key
// or a failure that has no other evidence.

// doubt is another meaning that the input supports for a field, or for some values.
type doubt struct {
	// column is nil for a doubt about the encoding of results.
	column *column
	// meaning is a role, the outcome that values stand for, or an encoding.
	meaning string
	values  []string
	// overturns is the only verdict that the doubt is about, or Undecided for both. A
	// meaning that only explains a violation has no other support.
	overturns engine.Outcome
	mapping   *Mapping
	// without, if not nil, selects the operations that the other meaning leaves unchecked.
	without func(history.Operation) bool
	// alone is true if the mapping rests on no other doubt.
	alone bool
}

// anyVerdict is the value of doubt.overturns for both verdicts.
const anyVerdict = engine.Undecided

// inquiry collects the doubts about a survey.
type inquiry struct {
	*survey
	found []doubt
	// declined has the columns whose doubt Options.Fields has settled.
	declined map[*column]bool
	// likely is the mapping with the arguments and results that were found, since a
	// key explains nothing without them. arguments and results are those of each call.
	likely             *Mapping
	arguments, results []history.Value
}

// maxUnused limits the columns that raise doubts.
const maxUnused = 64

func (s *survey) doubts() []doubt {
	if s.column[roleOp] == "" { // all evidence depends on what a call does
		return nil
	}
	q := &inquiry{survey: s, likely: s.opts.Mapping, declined: map[*column]bool{}}
	q.mayBeEncoded()
	for i := range s.ops {
		op, result := &s.ops[i], history.Nil
		if op.Status == history.OK && q.reads(i) {
			result = cmp.Or(op.Output, s.records[i].cells[roleOutput], s.records[i].cells[roleValue])
		}
		q.arguments = append(q.arguments, writtenBy(op))
		q.results = append(q.results, result)
	}
	unused := slices.DeleteFunc(slices.Clone(s.columns), func(col *column) bool {
		return !s.isUnused(col) || col.parts != nil || col.holdsRecords || s.isExempt(col) || col.isInCollection()
	})
	// The parts of values may be very many, and matter least.
	slices.SortStableFunc(unused, func(a, b *column) int { return cmp.Compare(a.depthInValue(), b.depthInValue()) })
	unused = unused[:min(len(unused), maxUnused)]
	for _, ask := range []func(*column, []history.Value){q.mayBeValue, q.mayBeKey, q.mayBeOwner, q.mayGroup, q.mayBeCondition, q.mayBeOutcome, q.mayExpire} {
		for _, col := range unused {
			ask(col, s.valuesOf(col))
		}
	}
	for _, col := range s.columns {
		switch {
		case col.role == roleOld && col.meaning == "":
			q.oldMayBeCondition(col, s.valuesOf(col))
		case col.role == roleValue || col.role == roleOutput:
			q.mayHaveWords(col)
		}
	}
	return q.found
}

// isInValue reports whether a column is a part of a field that is read as a whole.
func (col *column) isInValue() bool { return col.hidden && col.root().role != noRole }

// isInCollection reports whether a column is an element of results that are lists of
// different lengths. Their positions have no meaning.
func (col *column) isInCollection() bool {
	if col.parent == nil || col.parent.role != roleOutput {
		return false
	}
	lengths := map[int]bool{}
	for _, v := range col.parent.samples {
		if v.Kind() == history.KindList {
			lengths[v.Len()] = true
		}
	}
	return len(lengths) > 1
}

func (col *column) depthInValue() int {
	if !col.isInValue() {
		return 0
	}
	return 1 + col.parent.depthInValue()
}

func (q *inquiry) reads(i int) bool { return isReader(q.records[i].cells[roleOp]) }

// ask adds the doubt that a column has a role, and returns its mapping.
func (q *inquiry) ask(col *column, r role, overturns engine.Outcome) *Mapping {
	if q.opts.Fields[roles[r].name] != "" {
		q.declined[col] = true
		return q.likely
	}
	m := q.likely.with(inFields, col.name, roles[r].name)
	m.putsOnly = r == roleIfRevision
	q.found = append(q.found, doubt{column: col, meaning: roles[r].name, overturns: overturns, mapping: m, alone: q.likely == q.opts.Mapping})
	return m
}

// any reports whether the condition holds for some call.
func (q *inquiry) any(holds func(i int) bool) bool {
	for i := range q.ops {
		if holds(i) {
			return true
		}
	}
	return false
}

// setOf returns the values that are not zero, of the calls that in selects.
func setOf(values []history.Value, in func(i int) bool) map[history.Value]bool {
	set := map[history.Value]bool{}
	for i, v := range values {
		if !isZero(v) && (in == nil || in(i)) {
			set[v] = true
		}
	}
	return set
}

func overlap(a, b map[history.Value]bool) bool {
	for v := range a {
		if b[v] {
			return true
		}
	}
	return false
}

// onlyUpdatesHave reports whether no read has a value in the column.
func (q *inquiry) onlyUpdatesHave(values []history.Value) bool {
	return !q.any(func(i int) bool { return q.reads(i) && !isUnset(values[i]) })
}

// mayBeValue asks whether a column holds arguments or results that the calls lack.
// It may if it is set where a call lacks that value, or if it has the values
// that reads or writes lack.
func (q *inquiry) mayBeValue(col *column, values []history.Value) {
	updates := func(i int) bool { return !q.reads(i) }
	written, returned := setOf(q.arguments, nil), setOf(q.results, nil)
	unexplained := setOf(q.results, func(i int) bool { return !written[q.results[i]] })
	lacksArgument := func(i int) bool {
		f := q.ops[i].F
		fits := isAddition(f) && values[i].Kind() == history.KindInt || !isAddition(f) && slices.Contains(writers, f)
		return fits && isZero(q.arguments[i]) && !isZero(values[i])
	}
	isPart := col.isInValue()
	switch {
	case isPart && q.isSettled("replies"):
	case isPart && col.root().role == roleInput && q.isSettled("scopes"): // the user has said whether it has a key
	case (isPart && !overlap(written, returned) || q.any(lacksArgument)) && overlap(setOf(values, updates), unexplained):
		q.likely = q.ask(col, roleInput, anyVerdict)
		replace(q.arguments, values, updates)
	case (isPart || len(returned) == 0) && !overlap(written, returned) && overlap(setOf(values, q.reads), written):
		q.likely = q.ask(col, roleOutput, anyVerdict)
		replace(q.results, values, q.reads)
	case isPart:
	case q.any(lacksArgument):
		// The results of additions confirm their amounts, if the history is valid.
		confirmed := q.any(func(i int) bool { return lacksArgument(i) && q.ops[i].Output.Kind() == history.KindInt })
		if q.onlyUpdatesHave(values) && !confirmed {
			q.ask(col, roleInput, anyVerdict)
		} else {
			q.ask(col, roleInput, engine.Invalid)
		}
	case len(returned) == 0 && len(setOf(values, q.reads)) > 0 && len(setOf(values, updates)) == 0:
		q.ask(col, roleOutput, anyVerdict)
	}
	if !isPart && !q.declined[col] && q.onlyUpdatesHave(values) && q.mayBeReply(col, values) {
		q.ask(col, roleOutput, anyVerdict)
	}
}

func replace(values, with []history.Value, in func(i int) bool) {
	for i := range values {
		if in(i) && !with[i].IsNil() {
			values[i] = with[i]
		}
	}
}

// mayBeReply reports whether a column may hold a result that updates lack, and that a
// model would check: a sum, a token, or whether the update found what it needed.
func (q *inquiry) mayBeReply(col *column, values []history.Value) bool {
	tokens := setOf(values, func(i int) bool { return !isRelease(q.ops[i].F) })
	if q.any(func(i int) bool { return isRelease(q.ops[i].F) && !isUnset(values[i]) && !tokens[values[i]] }) {
		return false // a release can only repeat a token
	}
	// The account asks about the values of such a field that mean failure.
	isKnown := slices.Contains(conditionNames, canonical(col.leaf))
	return q.any(func(i int) bool {
		op, kind := &q.ops[i], values[i].Kind()
		hasResult := !op.Output.IsNil() && op.Output != op.Input
		if op.Status != history.OK || hasResult || kind != history.KindInt && kind != history.KindBool {
			return false
		}
		return isConditional(op.F) && !isKnown || isDelete(op.F) || isAddition(op.F)
	})
}

func isRelease(f string) bool { return strings.Contains(f, "release") || strings.Contains(f, "unlock") }

// mayBeKey asks whether a column names the object. Its values must then repeat. A read
// that returns what was written only under another value is either the violation, or
// shows that the column is something else, such as a server. Only the name tells which.
func (q *inquiry) mayBeKey(col *column, values []history.Value) {
	if col.isInValue() && q.likely == q.opts.Mapping { // the rest of the value would be lost
		return
	}
	hasKey := q.column[roleKey] != ""
	if known := q.ignored.add(col.label); col.parent == nil && q.detected.hasRecords() && (known.isScope || known.isObject && !hasKey) {
		return // the account asks about it
	}
	calls, functions := map[history.Value]int{}, map[history.Value]string{}
	type write struct{ under, key, value history.Value }
	writes := map[write]bool{}
	mixes, oneFunction := false, true
	for i, v := range values {
		if v.IsNil() || v.Kind() == history.KindBool || hasKey && v.Kind() == history.KindFloat {
			return
		}
		calls[v]++
		functions[v] = cmp.Or(functions[v], q.ops[i].F)
		mixes, oneFunction = mixes || functions[v] != q.ops[i].F, oneFunction && q.ops[i].F == q.ops[0].F
		writes[write{v, q.ops[i].Key, q.arguments[i]}] = true
	}
	mayName := len(calls) > 1 && len(calls) < len(values) && (mixes || oneFunction)
	r, _ := usualRole(canonical(col.leaf))
	if !hasKey && (r == roleKey && len(calls) > 1 || mayName && isIdentifier(col.leaf)) {
		q.ask(col, roleKey, anyVerdict)
		return
	}
	written := setOf(q.arguments, nil)
	counts := q.any(func(i int) bool { return isAddition(q.ops[i].F) }) // a read returns no argument then
	crosses := q.any(func(i int) bool {
		return written[q.results[i]] && !writes[write{values[i], q.ops[i].Key, q.results[i]}]
	})
	if mayName && (counts || !crosses) {
		q.ask(col, roleKey, engine.Invalid)
	}
}

// isIdentifier reports whether a name such as user_id or fileName says that its field
// identifies something. isExempt has removed the identifiers of servers and requests.
func isIdentifier(name string) bool {
	words := wordsOf(name)
	if len(words) == 0 || !slices.Contains([]string{"id", "uuid", "key", "name"}, words[len(words)-1]) {
		return false
	}
	// A field such as session_id identifies the caller.
	identified, _ := usualRole(strings.Join(words[:len(words)-1], ""))
	return identified != roleClient
}

// mayBeOwner asks whether a column names the holder of a lock: each release has the
// value of an acquisition.
func (q *inquiry) mayBeOwner(col *column, values []history.Value) {
	releases := func(i int) bool { return isRelease(q.ops[i].F) }
	holders := setOf(values, func(i int) bool { return !releases(i) })
	strays := q.any(func(i int) bool { return values[i].IsNil() || releases(i) && !holders[values[i]] })
	if !col.isInValue() && q.any(releases) && !strays && len(holders) > 1 {
		q.ask(col, roleClient, engine.Invalid)
	}
}

// mayGroup asks whether a column groups statements into transactions. The calls of
// a client with one value must then follow each other, and not repeat one request.
func (q *inquiry) mayGroup(col *column, values []history.Value) {
	named := slices.ContainsFunc(wordsOf(col.leaf), func(word string) bool {
		return slices.Contains([]string{"tx", "txn", "txid", "txnid", "trx", "xid", "xact", "transaction"}, word)
	})
	type group struct {
		client int64
		value  history.Value
	}
	owner, last, seen := map[history.Value]int64{}, map[int64]int{}, map[group]bool{}
	hasStatements, hasSeveral := false, false
	for i, v := range values {
		op := &q.ops[i]
		if op.Key.IsNil() {
			return
		}
		before, hasBefore := last[op.Process]
		continues := hasBefore && values[before] == v
		if last[op.Process] = i; v.IsNil() {
			continue
		}
		if first, taken := owner[v]; !named && (taken && first != op.Process || seen[group{op.Process, v}] && !continues) {
			return
		}
		hasStatements = hasStatements || seen[group{op.Process, v}] && (op.F != q.ops[before].F || op.Key != q.ops[before].Key)
		hasSeveral = hasSeveral || hasBefore && !continues
		owner[v], seen[group{op.Process, v}] = op.Process, true
	}
	// One value for each client is more likely its server.
	if !col.isInValue() && hasStatements && (named || hasSeveral) {
		q.ask(col, roleTxn, anyVerdict)
	}
}
