package format

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file reads the fields of an event that do not have one of Jepsen's names. If
// the event lacks Jepsen's field, one with a usual name of that role stands for it.

// outcomeNames name fields that may contradict the type of an event.
var outcomeNames = []string{"applied", "code", "exists", "found", "statuscode", "swapped"}

// extras is what the events so far have had in such fields.
type extras struct {
	byKey   map[history.Value]*extra
	ignored []history.Value // in the order of the input
	adopted []string        // notes on those that stand for one of Jepsen's
	// readValue and readExtra record whether a successful read had a value, and
	// whether one had an ignored field that may be its result.
	readValue, readExtra bool
}

// extra is one such field.
type extra struct {
	name string
	// role is the one that the name suggests.
	role role
	unit int64
	// describesRecord is as for a column of records.
	describesRecord bool
	// tellsOutcome is true for a name such as "status" or "swapped".
	tellsOutcome         bool
	isIgnored, isAdopted bool
}

func (x *extras) of(key history.Value) *extra {
	if known := x.byKey[key]; known != nil {
		return known
	}
	name := canonical(textOf(key))
	field := &extra{name: textOf(key)}
	field.describesRecord = slices.Contains(logNames, name) || slices.Contains(serverNames, name)
	field.role, _ = usualRole(name)
	field.tellsOutcome = field.role == roleStatus || slices.Contains(outcomeNames, name)
	if unit, isTime := timeNameUnit(name); isTime {
		field.role, field.unit = roleTime, unit
	}
	if x.byKey == nil {
		x.byKey = map[history.Value]*extra{}
	}
	if len(x.byKey) < maxColumns {
		x.byKey[key] = field
	} else {
		field.isIgnored = true // too many to list
	}
	return field
}

// readExtras completes an event from its other fields. It returns an error if one that
// it cannot use may change what the event means.
func (a *audit) readExtras(e *history.Event) error {
	if a.fields == nil {
		return nil
	}
	a.seen |= a.fields.Seen
	hasValue := a.fields.Seen&opfield.Value != 0
	hasOther := false
	for i, key := range a.fields.Extra {
		field, v := a.extras.of(key), a.fields.ExtraValues[i]
		if v.IsNil() || field.name == hintField {
			takeHint(e, v)
			continue
		}
		isAdopted, wrong := a.adopt(e, field, v)
		if wrong == "" && !isAdopted {
			wrong = a.ignore(e, key, field, v)
		}
		if wrong != "" {
			return fail(a.name, e.Line, wrong)
		}
		if isAdopted && !field.isAdopted {
			field.isAdopted = true
			a.extras.adopted = append(a.extras.adopted, fmt.Sprintf("read the field %.40q as the %s", field.name, roles[field.role].name))
		}
		hasValue = hasValue || isAdopted && field.role >= roleValue && field.role <= roleOutput
		hasOther = hasOther || !isAdopted && field.role != roleTime && !slices.Contains(serverNames, field.name)
	}
	if e.Type == history.EventOK && !a.extras.readValue && slices.Contains(readers, e.F) {
		a.extras.readValue = hasValue
		a.extras.readExtra = a.extras.readExtra || hasOther
	}
	return nil
}

// adopt sets a part of e from a field with a usual name, and reports whether it did.
func (a *audit) adopt(e *history.Event, field *extra, v history.Value) (isAdopted bool, wrong string) {
	lacks := func(f opfield.Field) bool { return (a.fields.Seen|a.fields.Replaced)&f == 0 }
	invokes := e.Type == history.EventInvoke
	switch r := field.role; {
	case r == roleClient && lacks(opfield.Process):
		e.Process, e.HasProcess = v.Int()
		if !e.HasProcess {
			opfield.Named(e, textOf(v))
		}
	case r == roleOp && lacks(opfield.F) && v.Kind() >= history.KindString && v.Kind() <= history.KindSymbol:
		e.F = textOf(v)
	case r == roleKey && lacks(opfield.Key) && (invokes || field.isAdopted):
		e.Key = v
	case r == roleTime && lacks(opfield.Time) && a.order != OrderFile:
		if a.fields.Clock.Unit == 0 {
			a.fields.Clock.Unit = field.unit
		}
		if e.Time, wrong = a.fields.Clock.Time(v); wrong != "" {
			return false, fmt.Sprintf("%q: %s; to ignore the times, use --order file", field.name, wrong)
		}
	case (r == roleValue || r == roleInput && invokes) && lacks(opfield.Value):
		e.Value = v
	case r == roleOutput && e.Type == history.EventOK && a.isResult(e, v):
		if v == e.Value || isAddition(e.F) {
			e.Hint = history.HintResult
		}
		e.Value = v
	default:
		return false, ""
	}
	return true, ""
}

// isResult reports whether v, from a field such as "result", is the result of e. The
// field "value" of an update only repeats its argument.
func (a *audit) isResult(e *history.Event, v history.Value) bool {
	switch {
	case a.fields.Replaced&opfield.Value != 0:
		return false
	case e.Value.IsNil():
		return a.fields.Seen&opfield.Value == 0 || !isAcknowledgment(v)
	}
	isUpdate := slices.Contains(writers, e.F) || isAddition(e.F) || isConditional(e.F) || isDelete(e.F)
	return isUpdate && e.F != "txn" && !isAcknowledgment(v)
}

// ignore lists a field. It returns a message if the field may change what a call means.
// Jepsen's tests add fields of all kinds, so in its own formats only those count that
// tell an outcome. The error of a call that did not succeed may give it a hint.
func (a *audit) ignore(e *history.Event, key history.Value, field *extra, v history.Value) (wrong string) {
	if !field.isIgnored {
		field.isIgnored = true
		a.extras.ignored = append(a.extras.ignored, key)
	}
	hasFailed := e.Type == history.EventFail || e.Type == history.EventInfo
	if hasFailed && field.role == roleError {
		hintFromError(e, v, a.isScript)
	}
	if a.ignoresFields || hasFailed || field.describesRecord {
		return ""
	}
	if !a.isScript && (!field.tellsOutcome || senseOfStatus(v, history.Nil) == success) {
		return ""
	}
	switch field.role {
	case noRole, roleOld, roleNew:
	case roleError, roleStatus, roleOutput:
		isDeclined := a.chosen[roles[field.role].name] != "" || field.role == roleOutput && a.chosen["value"] != ""
		confirms := field.role == roleError && isNoError(v) || v == e.Value || isAcknowledgment(v) || senseOfStatus(v, history.Nil) == success
		if isDeclined || confirms {
			return ""
		}
	default: // the event has Jepsen's field too, or the user has chosen another
		return ""
	}
	return noRoleFor(key)
}

// hintFromError lets the readings not-found and refusals apply to one of Jepsen's :fail
// and :info. These have a meaning, so the hint raises no question, unless a script says
// that a call has failed because it found nothing. Jepsen's own errors are keywords
// and lists, so a string comes from a script in any format.
func hintFromError(e *history.Event, failure history.Value, isScript bool) {
	if e.Hint != history.NoHint {
		return
	}
	e.Hint = possibleSense(failure, e.Key).hint(e.F)
	isScript = isScript || failure.Kind() == history.KindString
	isAsked := isScript && e.Type == history.EventFail && e.Hint == history.HintAbsent && senseOfError(failure, e.Key) == saysAbsent
	e.Defined = e.Hint != history.NoHint && !isAsked
}

// hintField keeps a question open in a converted history. An error text would not,
// because Jepsen's format defines :info and :fail.
const hintField = "may-be"

var hintWords = map[history.Hint]string{
	history.HintAbsent: "not-found", history.HintRefused: "refused", history.HintFailed: "unknown", history.HintResult: "result",
}

// takeHint sets the hint of e from the value of hintField.
func takeHint(e *history.Event, v history.Value) {
	for hint, word := range hintWords {
		if word == textOf(v) {
			e.Hint, e.Defined = hint, false
		}
	}
}

// fieldOfHint returns a field from which a reader gets the hint of an event again.
func fieldOfHint(e *history.Event) (name string, v history.Value) {
	switch {
	case e.Hint == history.NoHint:
		return "", history.Nil
	case !e.Defined:
		return hintField, history.String(hintWords[e.Hint])
	case e.Hint == history.HintAbsent:
		return "error", history.String("server not found") // a plain "not found" would raise the question
	}
	return "error", history.String("condition not met")
}
