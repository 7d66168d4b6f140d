package format

import (
	"cmp"
	"fmt"
	"io"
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
}

// calls collects the records of CallsCSV and CallsJSON.
type calls struct {
	name    string
	opts    *Options
	records []record
	column  [noRole]string // the name under which each role was seen
	unit    [noRole]int64  // of start and end, if their names have one
	ignored ignoredFields
	info    Info
}

// readCalls reads one record per call. The operations are not yet in order.
func readCalls(r io.Reader, format Format, name string, opts *Options) (*history.History, Info, error) {
	c := &calls{name: name, opts: opts, info: Info{Format: format}}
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
	c.resultIsStatus()
	clocks := c.clocks()
	h := &history.History{Name: c.name, Operations: make([]history.Operation, len(c.records))}
	unknown, reads, results := 0, 0, 0
	for i := range c.records {
		op, r := &h.Operations[i], &c.records[i]
		if wrong := cmp.Or(c.setOp(op, r), c.setTimes(op, r, clocks), setStatus(op, r), setValues(op, r)); wrong != "" {
			return nil, fail(c.name, r.line, wrong)
		}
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
	c.info.note(c.ignored.note())
	if c.info.Anonymous = c.column[roleClient] == "" && c.opts.file == ""; c.info.Anonymous {
		c.info.note(anonymousNote)
	}
	if unknown > 0 {
		c.info.note(fmt.Sprintf("unknown outcome (an error, a timeout or no end time): %s", display.Plural(unknown, "call")))
	}
	return h, nil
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
		return [2]*opfield.Clock{{Unit: start}, {Unit: end}}
	}
	clock := &opfield.Clock{Layout: c.opts.TimeFormat, Unit: start}
	for i := 0; i < len(c.records) && clock.Unit == 0; i++ {
		for _, v := range c.records[i].cells[roleStart : roleEnd+1] {
			if x, isFloat := v.Float(); isFloat { // then 10 is in the unit of 10.5
				clock.Unit = opfield.UnitOf(x)
			}
		}
	}
	return [2]*opfield.Clock{clock, clock}
}

func (c *calls) setOp(op *history.Operation, r *record) (wrong string) {
	op.CallLine, op.ReturnLine = int32(r.line), int32(r.line)
	op.Key, op.Final = r.cells[roleKey], r.cells[roleFinal] == history.Bool(true)
	if op.F, _ = r.cells[roleOp].Text(); op.F == "" {
		return fmt.Sprintf("%q is %s: expected the name of an operation, such as get or put", c.column[roleOp], opfield.Short(r.cells[roleOp]))
	}
	if op.F == strings.ToUpper(op.F) || op.F[1:] == strings.ToLower(op.F[1:]) { // GET, Get
		op.F = strings.ToLower(op.F)
	}
	if c.column[roleKey] != "" && op.Key.IsNil() != c.records[0].cells[roleKey].IsNil() {
		return fmt.Sprintf("%q is empty in only one of lines %d and %d: expected a key in every call or in none", c.column[roleKey], c.records[0].line, r.line)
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

func setStatus(op *history.Operation, r *record) (wrong string) {
	status, failure := r.cells[roleStatus], r.cells[roleError]
	if status.IsNil() || status == history.String("") {
		if op.ReturnTime != history.NoTime && (failure.IsNil() || failure == history.String("") || failure == history.Bool(false)) {
			op.Status = history.OK
		}
		return ""
	}
	var known bool
	if op.Status, known = statuses[canonical(status.String())]; !known {
		return fmt.Sprintf("the status is %s: expected ok, fail (no effect), or unknown, error or timeout (unknown outcome)", opfield.Short(status))
	}
	return ""
}

// readers are the operations for which a single value is the result.
var readers = strings.Fields("read get r load elements dequeue deq pop poll take receive generate")

func setValues(op *history.Operation, r *record) (wrong string) {
	value, from, to := r.cells[roleValue], r.cells[roleOld], r.cells[roleNew]
	op.Input, op.Output = r.cells[roleInput], r.cells[roleOutput]
	switch {
	case strings.HasPrefix(op.F, "cas") || strings.HasPrefix(op.F, "compare"):
		if op.Input = cmp.Or(to, op.Input, value); !from.IsNil() || op.Input.Len() == 0 {
			op.Input = history.List(from, op.Input)
		}
	case !op.Input.IsNil() || slices.Contains(readers, op.F):
		if !value.IsNil() && !op.Output.IsNil() && value != op.Output {
			return fmt.Sprintf("%s has the value %s and the result %s: expected one result; choose with --field output=NAME or --field status=NAME",
				op.F, opfield.Short(value), opfield.Short(op.Output))
		}
		op.Output = cmp.Or(op.Output, value)
	default:
		op.Input, op.Output = cmp.Or(value, to), cmp.Or(op.Output, value)
	}
	if op.Status == history.Info {
		op.Output = history.Nil
	}
	return ""
}
