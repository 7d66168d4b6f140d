package format

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// This file makes an operation of the cells of one record.

func (c *calls) setOp(op *history.Operation, r *record) (wrong string) {
	op.CallLine, op.ReturnLine = int32(r.line), int32(r.returnLine)
	final := r.cells[roleFinal]
	op.Key, op.Final = r.cells[roleKey], final == history.Bool(true) || final == history.Int(1)
	if !op.Final && !isUnset(final) {
		return fmt.Sprintf("%q is %s: expected true or false", c.column[roleFinal], opfield.Short(final))
	}
	if op.F, _ = r.cells[roleOp].Text(); op.F == "" {
		return fmt.Sprintf("%q is %s: expected the name of an operation, such as get or put", c.column[roleOp], opfield.Short(r.cells[roleOp]))
	}
	op.F = functionName(op.F)
	client := r.cells[roleClient]
	name, isName := client.Text()
	n, isNumber := client.Int()
	switch {
	case isNumber:
		op.Process = c.opts.clients.numbered(n)
	case isName:
		op.Process = c.opts.clients.named(name)
	case c.column[roleClient] != "":
		return fmt.Sprintf("%q is %s: expected the name or number of a client", c.column[roleClient], opfield.Short(client))
	case c.opts.file != "":
		op.Process = c.opts.clients.named(c.opts.file)
	}
	return checkFunction(op.F)
}

// functionName returns get for GET and Get, and keeps a name in camel case.
func functionName(name string) string {
	if name == strings.ToUpper(name) || name[1:] == strings.ToLower(name[1:]) {
		return strings.ToLower(name)
	}
	return name
}

// checkFunction rejects a function name that is unsafe to print.
func checkFunction(f string) (wrong string) {
	if display.Clean(f) != f {
		return fmt.Sprintf("the function %.60q has an unprintable character: expected a name such as read", f)
	}
	return ""
}

func (c *calls) setTimes(op *history.Operation, r *record, clocks [2]*opfield.Clock) (wrong string) {
	if c.isTimeless() {
		op.CallTime, op.ReturnTime = c.positions(r)
		return ""
	}
	duration, first := cmp.Or(r.cell(roleDuration), r.duration), roleStart
	if c.usesDuration() && c.column[roleStart] == "" {
		first = roleEnd
	}
	if op.CallTime, wrong = clocks[0].Time(r.cells[first]); wrong != "" {
		return fmt.Sprintf("%q: %s", cmp.Or(c.column[roleTime], c.column[first]), wrong)
	}
	if c.usesDuration() && (first == roleEnd || !duration.IsNil()) {
		nanos, wrong := c.durationOf(duration, op.CallTime, clocks[0])
		if first == roleEnd {
			op.CallTime -= nanos
		}
		op.ReturnTime = op.CallTime + nanos
		return wrong
	}
	if op.ReturnTime = history.NoTime; r.cells[roleEnd].IsNil() {
		return ""
	}
	if op.ReturnTime, wrong = clocks[1].Time(r.cells[roleEnd]); wrong != "" {
		return fmt.Sprintf("%q: %s", cmp.Or(c.column[roleTime], c.column[roleEnd]), wrong)
	}
	return ""
}

// statuses maps the words of a status column. Only Jepsen's "fail" claims that
// a call had no effect: after an error, it may have had one.
var statuses = map[string]history.Status{
	"ok": history.OK, "success": history.OK, "succeeded": history.OK, "true": history.OK,
	"fail": history.Fail, "aborted": history.Fail,
	"info": history.Info, "unknown": history.Info, "timeout": history.Info, "timedout": history.Info, "pending": history.Info,
	"error": history.Info, "err": history.Info, "failed": history.Info, "failure": history.Info, "false": history.Info,
}

// statusOf interprets a word or an HTTP status code.
func statusOf(v history.Value) (status history.Status, known bool) {
	if status, known = httpStatus(v); known || v.IsNil() {
		return status, known
	}
	status, known = statuses[canonical(v.String())]
	return status, known
}

// isUnset reports whether a cell is empty, false or 0.
func isUnset(v history.Value) bool {
	return v.IsNil() || v == history.String("") || v == history.Bool(false) || v == history.Int(0)
}

// isRolledBack reports whether an error is one with which PostgreSQL or MySQL says that
// it has rolled the transaction back.
func isRolledBack(failure history.Value) bool {
	phrases := []string{"couldnotserializeaccess", "deadlockdetected", "deadlockfoundwhentryingtogetlock"}
	return !failure.IsNil() && containsAny(canonical(textOf(failure)), phrases)
}

func (c *calls) setStatus(op *history.Operation, r *record) (wrong string) {
	status, failure := r.cells[roleStatus], r.cells[roleError]
	if r.stated != "" { // see applyStated
		return ""
	}
	if given, _ := statusOf(status); given == history.Info && isRolledBack(failure) && op.ReturnTime != history.NoTime {
		op.Status = history.Fail
		return ""
	}
	if status.IsNil() || status == history.String("") {
		if op.ReturnTime == history.NoTime || !isNoError(failure) {
			return ""
		}
		if op.Status = history.OK; c.saysOK && !r.statedOK {
			return "the call has no status, but other calls are marked as successful: expected ok, fail (no effect) or unknown"
		}
		return ""
	}
	var known bool
	if op.Status, known = statusOf(status); !known {
		return fmt.Sprintf("the status is %s: expected ok, fail (no effect), or unknown, error or timeout (unknown outcome), or an HTTP status code", opfield.Short(status))
	}
	if op.Status == history.OK && !isNoError(failure) {
		return fmt.Sprintf("the status is %s, but the error is %s: expected one outcome; ignore a field with --field error=- or --field status=-", opfield.Short(status), opfield.Short(failure))
	}
	return ""
}

// readers are the operations for which a single value is the result.
var readers = append(strings.Fields("read get r load elements generate peek"), removals...)

// removals are the readers that take their result out of a container.
var removals = strings.Fields("dequeue deq pop poll take receive")

func (c *calls) setValues(op *history.Operation, r *record) (wrong string) {
	if slices.Contains(readers, op.F) {
		c.dropZeros(r, roleValue, roleOutput)
	} else {
		c.dropZeros(r, roleValue, roleInput, roleNew)
	}
	value, to := r.cells[roleValue], r.cells[roleNew]
	op.Input, op.Output = r.cells[roleInput], r.cells[roleOutput]
	if word, isText := op.Output.Text(); isText && !r.literal && op.Status == history.OK && c.opts.Fields["output"] == "" && !slices.Contains(readers, op.F) && op.Output != cmp.Or(op.Input, value) {
		if status, known := statuses[canonical(word)]; known && status != history.OK {
			return fmt.Sprintf("%s has the result %s, which looks like a status: expected it in a status field; if it is a result, confirm that with tenet history check --field output=%s --reading results=ignored", op.F, opfield.Short(op.Output), c.column[roleOutput])
		}
	}
	switch {
	case c.setCondition(op, r):
	case isCAS(op.F):
		if wrong := c.setCAS(op, r); wrong != "" {
			return wrong
		}
	case !op.Input.IsNil() || slices.Contains(readers, op.F):
		if !value.IsNil() && !op.Output.IsNil() && value != op.Output {
			return fmt.Sprintf("%s has the value %s and the result %s: expected one result; use --field input=%s if that field is the argument, or --field status=%s if that one is the status",
				op.F, opfield.Short(value), opfield.Short(op.Output), c.column[roleValue], c.column[roleOutput])
		}
		op.Output = cmp.Or(op.Output, value)
	case (isAddition(op.F) || slices.Contains(writers, op.F)) && c.column[roleOutput] != "":
		// An empty result stays empty: it may say that a write found no value.
		op.Input = cmp.Or(value, to)
	default:
		op.Input, op.Output = cmp.Or(value, to), cmp.Or(op.Output, value)
	}
	return ""
}

// unusedCell is a column that calls of one function do not use.
type unusedCell struct {
	f    string
	role role
}

// account lists each cell of a record that is not in its operation, and sets the
// operation's hint.
func (c *calls) account(h *history.History, op *history.Operation, r *record) {
	for at, v := range r.cells {
		if cell := (unusedCell{op.F, role(at)}); !v.IsNil() && !uses(op, cell.role, v) && !c.listed[cell] {
			c.listed[cell] = true
			h.Assume(r.line, "the value of %q is not checked for %s, such as %s", c.column[at], op.F, opfield.Short(v))
		}
	}
	status, failure := r.cells[roleStatus], r.cells[roleError]
	if r.stated != "" {
		return
	}
	if op.Status != history.OK {
		r.signals.addValue(cmp.Or(signalOf(failure, op.Key), signalOf(status, op.Key)), failure, op.Key)
	}
	hasResult := slices.Contains(readers, op.F) && !isUnset(op.Output) && op.Output != op.Input
	switch op.Hint = r.signals.hint(op.F, op.Status, op.Output); {
	case op.ReturnTime < op.CallTime: // it has no end
		op.Hint = history.NoHint
	case op.Hint != history.NoHint:
		// The word failed, unlike false, is not how programs say "not found".
		onlyFailed := slices.Contains(readers, op.F) && isNoError(failure) && strings.HasPrefix(canonical(textOf(status)), "fail") && !r.signals.has(absent)
		op.Defined = op.Status == history.Info && (r.isDefined() || onlyFailed) || r.jepsen && r.signals.has(vague)
	case r.contradictsFail(op):
		op.Hint = history.HintFailed
	case op.Status == history.Info && hasResult && status.IsNil() && !r.signals.has(failed) && failure.Kind() != history.KindBool:
		op.Hint = history.HintAnswered
		return
	case op.Status == history.OK && r.cells[roleOutput].Kind() == history.KindInt && isAddition(op.F):
		op.Hint = history.HintResult
	}
	if op.Status == history.Info {
		op.Output = history.Nil
	}
}

// uses reports whether op holds all that a cell says.
func uses(op *history.Operation, r role, v history.Value) bool {
	switch r {
	case roleClient, roleOp, roleKey, roleStart, roleEnd, roleStatus, roleError, roleFinal:
		return true
	}
	return v == op.Input || v == op.Output || v == history.String("") || isConditional(op.F) && slices.Contains(op.Input.Elems(), v)
}

// namesReader reports whether an operation, as the input spells it, is a read.
func (c *calls) namesReader(op history.Value) bool {
	if meaning, isMapped := c.opts.Mapping.lookup(inOperations, textOf(op)); isMapped {
		op = history.String(meaning)
	}
	return isReader(op)
}

// ignore takes a field of a record that has no role.
func (c *calls) ignore(r *record, f field) {
	key, v := f.label, f.typed()
	switch op := r.cells[roleOp]; {
	case v.IsNil():
	case !op.IsNil() && !c.namesReader(op): // a return may lack the name
		f.inUpdates = true
	case len(f.ofReads) < maxWords:
		f.ofReads.add(textOf(v))
	}
	field := c.ignored.add(key)
	r.signals.add(field.signal(v, r.cells[roleKey]))
	switch {
	case field.isID:
		r.id = v
	case key == c.ignored.duration:
		r.duration = v
	case field.isResult:
		r.result = v
	case field.isObject:
		r.object = withoutServer(v)
	case field.isScope && r.scope.IsNil():
		r.scope = v
	case field.isScope:
		r.scope = history.List(r.scope, v)
	}
}

// withoutServer returns the path of a URL, and any other value unchanged.
func withoutServer(v history.Value) history.Value {
	text, _ := v.Text()
	if u, err := url.Parse(text); err == nil && strings.HasPrefix(u.Path, "/") {
		return history.String(u.Path)
	}
	return v
}

// setExtras passes on the fields without a role that may be part of the key, or
// the result of an addition, compare-and-set or lock.
func (c *calls) setExtras(h *history.History, op *history.Operation, r *record) {
	scope := r.scope
	if op.Key.IsNil() && c.opts.Fields["key"] == "" {
		scope = cmp.Or(r.object, scope)
	}
	if !scope.IsNil() {
		op.Scope = new(scope)
	}
	hasResult := c.column[roleOutput] != "" || c.opts.Fields["output"] != "" || !op.Output.IsNil() && op.Output != op.Input
	matters := isConditional(op.F) || isAddition(op.F) && r.result.Kind() != history.KindBool
	if !hasResult && matters && !r.result.IsNil() {
		op.Output, r.cells[roleOutput] = r.result, r.result
		h.Assume(r.line, "the result of %s is read from an otherwise ignored field", op.F)
	}
}

func isCAS(f string) bool { return strings.HasPrefix(f, "cas") || strings.HasPrefix(f, "compare") }

// setCAS sets the argument of a compare-and-set to [old new].
func (c *calls) setCAS(op *history.Operation, r *record) (wrong string) {
	value, from, to := r.cells[roleValue], r.cells[roleOld], r.cells[roleNew]
	argument := cmp.Or(to, op.Input, value)
	if value != argument && (value.Kind() == history.KindBool || to.IsNil()) && op.Output.IsNil() { // whether it swapped
		op.Output, value = value, history.Nil
	}
	switch {
	case !to.IsNil() && (cmp.Or(value, to) != to || cmp.Or(op.Input, to) != to):
		return fmt.Sprintf("%s has the new value %s, and also %s: expected only the fields old and new; choose with --field old=NAME or --field output=NAME",
			op.F, opfield.Short(to), opfield.Short(cmp.Or(op.Input, value)))
	case !to.IsNil() || !from.IsNil() || argument.Len() == 0 && c.column[roleOld] != "":
		op.Input = history.List(from, argument)
	case argument.Len() == 0:
		return fmt.Sprintf("%s of %s has no old value: expected [old new], or the fields old and new; choose with --field old=NAME", op.F, opfield.Short(argument))
	default:
		op.Input = argument
	}
	return ""
}
