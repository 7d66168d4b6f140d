package format

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// A field is misnamed if its event lacks one of Jepsen's fields, and its name is
// common for that field, as timestamp is for time. It is ignored with a warning
// unless it could change a verdict.
type misnamedFields struct {
	names  [noRole]string // of the ignored fields
	key    history.Value  // the value of the first misnamed key
	time   history.Value  // the value of the latest misnamed time
	result string         // the field from which true was read as a result
	sums   bool           // the result of an addition was read from another field than value
	clock  opfield.Clock
}

var (
	jepsenNames = map[role]string{roleClient: "process", roleOp: "f", roleKey: "key", roleValue: "value", roleTime: "time", roleIndex: "index"}
	// updates are the functions whose completion needs no value.
	updates = strings.Fields("write w put set store append add enqueue enq push delete del transfer acquire release lock unlock")
)

// checkFields returns an error if an event has a misnamed field that could
// change a verdict.
func (a *audit) checkFields(e *history.Event) error {
	if a.fields == nil {
		return nil
	}
	a.seen |= a.fields.Seen
	awaitsResult := e.Type == history.EventOK && !a.readValue && slices.Contains(readers, e.F)
	if awaitsResult {
		a.readValue = a.fields.Seen&opfield.Value != 0
	}
	var s signals
	var result, doubt history.Value
	for i, key := range a.fields.Extra {
		if textOf(key) == doubtField {
			doubt = a.fields.ExtraValues[i]
			continue
		}
		field, v := a.ignored.add(key), a.fields.ExtraValues[i]
		r := field.role
		s.addValue(field.signal(v, e.Key), v, e.Key)
		if field.isResult && a.chosen["value"] == "" {
			result = v
		}
		name, _ := key.Text()
		if awaitsResult && !v.IsNil() && a.mayBeResult(r, name) {
			a.readExtra = true
		}
		if r == noRole || v.IsNil() || (a.fields.Seen|a.fields.Replaced)&roles[r].field != 0 {
			continue
		}
		if err := a.checkMisnamed(e, r, name, v); err != nil {
			return err
		}
	}
	if e.Type != history.EventInvoke {
		s.setHint(e)
	}
	if !doubt.IsNil() {
		takeDoubt(e, doubt)
	}
	if e.Type == history.EventOK && e.Hint == history.NoHint && result.Kind() == history.KindInt && isAddition(e.F) {
		a.misnamed.sums = true
		e.Value, e.Hint = result, history.HintResult
	}
	return nil
}

// mayBeResult reports whether an unknown field of a completed read, with the
// probable role r, may hold its result.
func (a *audit) mayBeResult(r role, name string) bool {
	switch r {
	case noRole:
		return !isMetadata(name)
	case roleValue:
		return true
	case roleKey, roleTime:
		return a.misnamed.names[r] != name // unless invocations have it too
	default:
		return false
	}
}

// acknowledges reports whether the result of a function only confirms its
// success.
func acknowledges(function string, result history.Value) bool {
	if function == "cas" {
		swapped, _ := result.Bool()
		return swapped
	}
	if !slices.Contains(updates, function) {
		return false
	}
	if done, isBool := result.Bool(); isBool {
		return done
	}
	if n, isInt := result.Int(); isInt { // such as a revision or a length
		mayBeToken := function == "acquire" || function == "lock"
		return n >= 0 && !mayBeToken
	}
	text, _ := result.Text()
	return slices.Contains([]string{"ok", "success", "done", "ack"}, canonical(text))
}

// reportsChange reports whether a result may mean that a set has changed. Only
// the model can tell that from an acknowledgment.
func reportsChange(function string, result history.Value) bool {
	changed, _ := result.Bool()
	return changed && slices.Contains([]string{"add", "put", "delete", "del"}, function)
}

// checkMisnamed inspects one misnamed field, whose probable role is r. A result
// that the model must see becomes the value of the event.
func (a *audit) checkMisnamed(e *history.Event, r role, name string, v history.Value) error {
	invokes, matters := e.Type == history.EventInvoke, true
	switch {
	case r == roleTime:
		return a.checkMisnamedTime(e, name, v)
	case r == roleValue && e.Type == history.EventOK && reportsChange(e.F, v):
		e.Value, a.misnamed.result = v, name
		return nil
	case r == roleValue && e.Type == history.EventOK:
		if matters = !acknowledges(e.F, v); !matters && v.Kind() == history.KindInt {
			e.Value = v // the check decides whether the number matters
		}
	case !invokes:
		return nil
	case r == roleValue:
		isEmptyList := v.Kind() == history.KindList && v.Len() == 0
		matters = !slices.Contains(readers, e.F) || !isEmptyList // the argument of a read may be its key
	case r == roleOp:
		matters = e.F == "" // a transaction needs no name
	case r == roleKey:
		if a.misnamed.key.IsNil() {
			a.misnamed.key = v
		}
		matters = v != a.misnamed.key || a.seen&opfield.Key != 0
	}
	if matters {
		return a.errMisnamed(e.Line, r, name)
	}
	a.misnamed.names[r] = name
	return nil
}

// checkMisnamedTime returns an error if a misnamed time contradicts the order of
// the file. It follows the first such field that an invocation has.
func (a *audit) checkMisnamedTime(e *history.Event, name string, v history.Value) error {
	m := &a.misnamed
	if m.names[roleTime] == "" && e.Type == history.EventInvoke {
		m.names[roleTime], m.clock.Layout = name, a.fields.Clock.Layout
	}
	switch {
	case name != m.names[roleTime] || e.Type == history.EventInfo || a.order == OrderFile:
		return nil
	case a.order == OrderTime:
		return a.errMisnamed(e.Line, roleTime, name)
	}
	previous := m.time
	m.time = v
	if nanos, wrong := m.clock.Time(v); wrong == "" {
		timed := *e
		timed.Time = nanos
		return a.checkTime(&timed)
	}
	if !previous.IsNil() && mayBeEarlier(v, previous) {
		return a.errMisnamed(e.Line, roleTime, name)
	}
	return nil
}

// mayBeEarlier compares two times of unknown unit or layout. Texts that differ in
// both length and form have no known order.
func mayBeEarlier(v, than history.Value) bool {
	if text, isText := v.Text(); isText {
		other, _ := than.Text()
		if digitRun.ReplaceAllString(text, "0") == digitRun.ReplaceAllString(other, "0") {
			return padded(text) < padded(other)
		}
		return len(text) != len(other) || text < other
	}
	number := func(v history.Value) float64 {
		if n, isInt := v.Int(); isInt {
			return float64(n)
		}
		x, _ := v.Float()
		return x
	}
	return number(v) < number(than)
}

var digitRun = regexp.MustCompile(`\d+`)

// fraction divides a time around the digits after its seconds, or after its only dot.
var fraction = regexp.MustCompile(`^(.*:\d+[.,]|[^.]*\.)(\d+)([^.]*|\s.*)$`)

// padded gives all numbers in a time the same width, so that times of one form
// sort as texts.
func padded(text string) string {
	zeros := func(number string) string { return strings.Repeat("0", max(20-len(number), 0)) }
	if m := fraction.FindStringSubmatch(text); m != nil {
		text = m[1] + m[2] + zeros(m[2]) + m[3]
	}
	return digitRun.ReplaceAllStringFunc(text, func(number string) string { return zeros(number) + number })
}

// errMisnamed names two remedies, which Decide tries.
func (a *audit) errMisnamed(line int, r role, name string) error {
	if a.chosen[roles[r].name] == "" {
		*a.ambiguity = ambiguity{choice{role: r, field: name}, choice{role: r, field: "-"}}
	}
	return fail(a.name, line, fmt.Sprintf("the event has no field %q, but has %q: expected Jepsen's field names; use %s, or %s to ignore it",
		jepsenNames[r], name, fieldFlag(r, name), fieldFlag(r, "-")))
}

func fieldFlag(r role, name string) string { return "--field " + roles[r].name + "=" + name }

// warn adds a warning for each misnamed field.
func (m *misnamedFields) warn(info *Info) {
	if m.result != "" {
		info.note(fmt.Sprintf("warning: true in the field %q is read as the result of an update", m.result))
	}
	if m.sums {
		info.note("warning: the integer result of an addition is read from a field other than value")
	}
	for r := range noRole {
		if name := m.names[r]; name != "" {
			info.note(fmt.Sprintf("warning: the field %q is not read as %q; %s does that", name, jepsenNames[r], fieldFlag(r, name)))
		}
	}
}
