package format

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// record is one call as the input has it. A missing or empty cell is nil.
type record struct {
	cells [roleFinal + 1]history.Value
	line  int
	// These come from the fields that have no role; see ignoredField.
	signals                         signals
	duration, result, object, scope history.Value
}

// calls collects the records of CallsCSV and CallsJSON.
type calls struct {
	name    string
	opts    *Options
	records []record
	column  [noRole]string // the name under which each role was seen
	unit    [noRole]int64  // of start and end, if their names have one
	ignored ignoredFields
	saysOK  bool // the status of some call is a word for success
	info    Info
	listed  map[unusedCell]bool
}

// readCalls reads one record per call. The operations are not yet in order.
func readCalls(r io.Reader, format Format, name string, opts *Options) (*history.History, Info, error) {
	c := &calls{name: name, opts: opts, info: Info{Format: format}, ignored: ignoredFields{chosen: opts.Fields}, listed: map[unusedCell]bool{}}
	read := c.readJSON
	if format == CallsCSV {
		read = c.readCSV
	}
	if err := read(r); err != nil {
		return nil, c.info, err
	}
	h, err := c.history()
	return h, c.info, err
}

// claim records that a column has a role. No other column may have it.
func (c *calls) claim(r role, column string, unit int64, line int) error {
	if c.column[r] != "" && c.column[r] != column {
		return fail(c.name, line, fmt.Sprintf("both %q and %q could be the %s: expected one; choose with --field %[3]s=NAME", c.column[r], column, roles[r].name))
	}
	c.column[r], c.unit[r] = column, unit
	return nil
}

func (c *calls) add(r record) error {
	if c.opts.MaxOperations > 0 && len(c.records) == c.opts.MaxOperations {
		return tooMany(c.name, r.line, c.opts)
	}
	c.records = append(c.records, r)
	return nil
}

// requireColumns returns an error if a required or chosen column is missing.
func (c *calls) requireColumns() error {
	for r := range noRole {
		name, others := roles[r].name, ""
		if note := c.ignored.note(); note != "" {
			others = " (" + note + ")"
		}
		switch chosen := c.opts.Fields[name]; {
		case c.column[r] != "":
		case chosen != "" && chosen != "-":
			return fail(c.name, 0, fmt.Sprintf("--field %s=%s: the input has no such field%s", name, chosen, others))
		case r == roleEnd && c.usesDuration():
		case r == roleOp || r == roleStart || r == roleEnd:
			return fail(c.name, 0, fmt.Sprintf("no field for %q%s: expected op, start and end for each call; choose one with --field %[1]s=NAME", name, others))
		}
	}
	return nil
}

func (c *calls) history() (*history.History, error) {
	if err := c.requireColumns(); err != nil {
		return nil, err
	}
	if c.usesDuration() {
		c.ignored.keys = slices.DeleteFunc(c.ignored.keys, func(key history.Value) bool { return key == c.ignored.duration })
	}
	c.resultIsStatus()
	c.saysOK = slices.ContainsFunc(c.records, func(r record) bool {
		status, _ := statusOf(r.cells[roleStatus])
		return status == history.OK
	})
	clocks := c.clocks()
	h := &history.History{Name: c.name, Operations: make([]history.Operation, len(c.records)), OneValue: c.oneValue()}
	unknown, reads, results := 0, 0, 0
	for i := range c.records {
		op, r := &h.Operations[i], &c.records[i]
		if wrong := cmp.Or(c.setOp(op, r), c.setTimes(op, r, clocks), c.setStatus(op, r), c.setValues(op, r)); wrong != "" {
			return nil, fail(c.name, r.line, wrong)
		}
		c.setExtras(h, op, r)
		c.account(h, op, r)
		if op.Status == history.Info {
			unknown++
		} else if slices.Contains(readers, op.F) {
			if reads++; !op.Output.IsNil() {
				results++
			}
		}
	}
	if reads > 0 && results == 0 && len(c.ignored.keys) > 0 && c.column[roleOutput] == "" && c.opts.Fields["output"] == "" {
		return nil, fail(c.name, 0, noResults(&c.ignored, "output"))
	}
	c.opts.clock = clocks[0].Kind()
	c.info.note(c.ignored.note())
	if c.info.Anonymous = c.column[roleClient] == "" && c.opts.file == ""; c.info.Anonymous {
		c.info.note(anonymousNote)
	}
	if unknown > 0 {
		c.info.note(fmt.Sprintf("unknown outcome (an error, a timeout or no end time): %s", display.Plural(unknown, "call")))
	}
	return h, nil
}

// oneValue reports whether the table lacks a column for arguments or one for
// results. A value column may stand for either, so it counts as neither.
func (c *calls) oneValue() bool {
	has := func(r role) bool { return c.column[r] != "" }
	return !has(roleOutput) || !has(roleInput) && (has(roleValue) || !has(roleNew))
}

// noResults is the message for an input whose reads seem to have their results
// in an unknown field.
func noResults(ignored *ignoredFields, role string) string {
	return fmt.Sprintf("no read has a result (%s): expected one; choose its field with --field %s=NAME, or confirm with --field %[2]s=%s",
		ignored.note(), role, map[string]string{"output": "-", "value": "value"}[role])
}

// resultIsStatus treats a column such as "result" as the status if it holds
// only words such as ok and timeout, and another column has the values.
func (c *calls) resultIsStatus() {
	if c.column[roleOutput] == "" || c.column[roleValue] == "" || c.column[roleStatus] != "" || c.opts.Fields["output"] != "" {
		return
	}
	for i := range c.records {
		word, _ := c.records[i].cells[roleOutput].Text()
		if _, known := statuses[canonical(word)]; !known {
			return
		}
	}
	for i := range c.records {
		cells := &c.records[i].cells
		cells[roleStatus], cells[roleOutput] = cells[roleOutput], history.Nil
	}
	c.info.note(fmt.Sprintf("read %q as the status of each call", c.column[roleOutput]))
}

// clocks returns the clocks of the start and the end. They are the same unless
// the names of the columns have different units.
func (c *calls) clocks() [2]*opfield.Clock {
	start, end := cmp.Or(c.unit[roleStart], c.unit[roleEnd]), cmp.Or(c.unit[roleEnd], c.unit[roleStart])
	if start != end {
		return [2]*opfield.Clock{{Layout: c.opts.TimeFormat, Unit: start}, {Layout: c.opts.TimeFormat, Unit: end}}
	}
	clock := &opfield.Clock{Layout: c.opts.TimeFormat, Unit: start}
	for i := 0; i < len(c.records) && clock.Unit == 0; i++ {
		clock.Expect(c.records[i].cells[roleStart]) // 10 is in the unit of a later 10.5
		clock.Expect(c.records[i].cells[roleEnd])
	}
	return [2]*opfield.Clock{clock, clock}
}

func (c *calls) setOp(op *history.Operation, r *record) (wrong string) {
	op.CallLine, op.ReturnLine = int32(r.line), int32(r.line)
	final := r.cells[roleFinal]
	op.Key, op.Final = r.cells[roleKey], final == history.Bool(true) || final == history.Int(1)
	if !op.Final && !isUnset(final) {
		return fmt.Sprintf("%q is %s: expected true or false", c.column[roleFinal], opfield.Short(final))
	}
	if op.F, _ = r.cells[roleOp].Text(); op.F == "" {
		return fmt.Sprintf("%q is %s: expected the name of an operation, such as get or put", c.column[roleOp], opfield.Short(r.cells[roleOp]))
	}
	if op.F == strings.ToUpper(op.F) || op.F[1:] == strings.ToLower(op.F[1:]) { // GET, Get
		op.F = strings.ToLower(op.F)
	}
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

// checkFunction rejects a function name that is unsafe to print.
func checkFunction(f string) (wrong string) {
	if display.Clean(f) != f {
		return fmt.Sprintf("the function %.60q has an unprintable character: expected a name such as read", f)
	}
	return ""
}

func (c *calls) setTimes(op *history.Operation, r *record, clocks [2]*opfield.Clock) (wrong string) {
	if op.CallTime, wrong = clocks[0].Time(r.cells[roleStart]); wrong != "" {
		return fmt.Sprintf("%q: %s", c.column[roleStart], wrong)
	}
	if c.usesDuration() && !r.duration.IsNil() {
		return c.setEnd(op, r.duration, clocks[0])
	}
	if op.ReturnTime = history.NoTime; r.cells[roleEnd].IsNil() {
		return ""
	}
	if op.ReturnTime, wrong = clocks[1].Time(r.cells[roleEnd]); wrong != "" {
		return fmt.Sprintf("%q: %s", c.column[roleEnd], wrong)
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

func (c *calls) setStatus(op *history.Operation, r *record) (wrong string) {
	status, failure := r.cells[roleStatus], r.cells[roleError]
	if status.IsNil() || status == history.String("") {
		if op.ReturnTime == history.NoTime || !isNoError(failure) {
			return ""
		}
		if op.Status = history.OK; c.saysOK {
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
var readers = strings.Fields("read get r load elements dequeue deq pop poll take receive generate")

func (c *calls) setValues(op *history.Operation, r *record) (wrong string) {
	value, to := r.cells[roleValue], r.cells[roleNew]
	op.Input, op.Output = r.cells[roleInput], r.cells[roleOutput]
	if word, isText := op.Output.Text(); isText && op.Status == history.OK && c.opts.Fields["output"] == "" && !slices.Contains(readers, op.F) && op.Output != cmp.Or(op.Input, value) {
		if status, known := statuses[canonical(word)]; known && status != history.OK {
			return fmt.Sprintf("%s has the result %s, which looks like a status: expected it in a status field; if it is a result, confirm with --field output=NAME --reading results=ignored", op.F, opfield.Short(op.Output))
		}
	}
	switch {
	case isCAS(op.F):
		if wrong := c.setCAS(op, r); wrong != "" {
			return wrong
		}
	case !op.Input.IsNil() || slices.Contains(readers, op.F):
		if !value.IsNil() && !op.Output.IsNil() && value != op.Output {
			return fmt.Sprintf("%s has the value %s and the result %s: expected one result; choose with --field output=NAME or --field status=NAME",
				op.F, opfield.Short(value), opfield.Short(op.Output))
		}
		op.Output = cmp.Or(op.Output, value)
	case isAddition(op.F) && c.column[roleOutput] != "":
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
	if op.Status != history.OK {
		r.signals.add(cmp.Or(signalOf(failure), signalOf(status)))
	}
	hasResult := slices.Contains(readers, op.F) && !isUnset(op.Output) && op.Output != op.Input
	switch op.Hint = r.signals.hint(op.F, op.Status, op.Output); {
	case op.ReturnTime < op.CallTime: // it has no end
		op.Hint = history.NoHint
	case op.Hint != history.NoHint:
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
	case roleClient, roleOp, roleKey, roleStart, roleEnd, roleStatus, roleFinal:
		return true
	case roleError:
		return isNoError(v)
	}
	return v == op.Input || v == op.Output || v == history.String("") || isCAS(op.F) && slices.Contains(op.Input.Elems(), v)
}

// ignore takes a field of a record that has no role.
func (c *calls) ignore(r *record, key, v history.Value) {
	field := c.ignored.add(key)
	r.signals.add(field.signal(v))
	switch {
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
