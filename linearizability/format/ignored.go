package format

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// ignoredFields is where readers put the fields that have no role.
type ignoredFields struct {
	chosen map[string]string // Options.Fields
	keys   []history.Value   // in the order of the input
	fields map[history.Value]ignoredField
	// duration is the first key that names a duration, and durationUnit its unit.
	duration     history.Value
	durationUnit int64
}

// ignoredField is what the name of a field suggests.
type ignoredField struct {
	role     role // that it probably has
	isResult bool
	// isObject and isScope mark a field that may be the key, or a part of it.
	isObject, isScope bool
	// isID marks a field that may pair a call with its return.
	isID bool
	// isOutcome marks a flag that says whether a call succeeded.
	isOutcome bool
	interpret interpreter // may be nil
}

var (
	resultNames = slices.Concat(roles[roleOutput].names, strings.Fields("reply resp res out retval newtotal newcount"))
	objectNames = strings.Fields("path url uri object resource account pk rowid keyname lock queue topic")
	scopeNames  = strings.Fields("bucket table collection namespace keyspace tenant field")
)

func (f ignoredField) signal(v, key history.Value) signal {
	if f.interpret == nil || v.IsNil() {
		return silent
	}
	return f.interpret(v, key)
}

// add records a key.
func (f *ignoredFields) add(key history.Value) ignoredField {
	const maxCached = 1 << 10
	if field, known := f.fields[key]; known {
		return field
	}
	name, _ := key.Text()
	field := ignoredField{
		role:      misnamed(name),
		isResult:  slices.Contains(resultNames, canonical(name)),
		isObject:  slices.Contains(objectNames, canonical(name)),
		isScope:   slices.Contains(scopeNames, canonical(name)),
		isID:      slices.Contains(idNames, canonical(name)),
		isOutcome: slices.Contains(slices.Concat(presenceNames, conditionNames, successNames), canonical(name)),
		interpret: interpreterOf(name, f.chosen),
	}
	if f.fields == nil {
		f.fields = map[history.Value]ignoredField{}
	}
	if len(f.keys) < maxCached {
		f.keys, f.fields[key] = append(f.keys, key), field
	}
	if unit, isDuration := durationUnit(name); isDuration && f.duration.IsNil() {
		f.duration, f.durationUnit = key, unit
	}
	return field
}

// remove forgets a key that has got a role after all.
func (f *ignoredFields) remove(key history.Value) {
	f.keys = slices.DeleteFunc(f.keys, func(other history.Value) bool { return other == key })
}

func (f *ignoredFields) note() string {
	const maxNames = 16
	if len(f.keys) == 0 {
		return ""
	}
	var names []string
	for _, key := range f.keys[:min(len(f.keys), maxNames)] {
		names = append(names, opfield.Short(key))
	}
	if len(f.keys) > maxNames {
		names = append(names, "and more")
	}
	return "ignored fields: " + strings.Join(names, ", ")
}

// share makes the notes of a reader assumptions of its history, and the reverse,
// so that neither list can lack an entry.
func (info *Info) share(h *history.History) {
	own := h.Assumptions
	h.Assumptions = append(assumptionsOf(info.Notes), own...)
	for _, a := range own {
		info.note(a.String())
	}
}

// assumptionsOf returns notes as assumptions, except for the legend of clients.
func assumptionsOf(notes string) []history.Assumption {
	var all []history.Assumption
	for note := range strings.SplitSeq(notes, "\n") {
		if note != "" && !strings.HasPrefix(note, legendPrefix) {
			all = append(all, history.Assumption{Text: note})
		}
	}
	return all
}
