package format

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/table"
	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/format/internal/json"
	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// record is one call as the input has it. A missing or empty cell is nil.
type record struct {
	cells [roleFinal + 1]history.Value
	// more has the cells of the remaining roles, which few inputs have.
	more *[noRole - roleFinal - 1]history.Value
	// The positions count rows. returnLine is 0 for a call without a return.
	line, returnLine         int
	position, returnPosition int
	// These come from the fields that have no role; see ignoredField.
	signals                             signals
	duration, result, object, scope, id history.Value

	// stated is the outcome that the mapping states, or "". literal is true if it
	// states that the result is a value.
	stated  string
	literal bool
	// renamed has the name of the operation, if the mapping has replaced it.
	renamed *history.Terms
	// statedOK is true if the mapping calls a field a success, even a missing one.
	statedOK bool
	// ifRead is true if stated comes from an empty result, which only a read means anything by.
	ifRead bool
	// jepsen is true if the call ended with Jepsen's :info or :fail.
	jepsen bool
	// skips is true if the mapping skips the record, or its operation.
	skips bool
	// fields has all fields of the record. Only a survey keeps them.
	fields []field
}

func (r *record) cell(at role) history.Value {
	switch {
	case at <= roleFinal:
		return r.cells[at]
	case r.more == nil:
		return history.Nil
	}
	return r.more[at-roleFinal-1]
}

func (r *record) setCell(at role, v history.Value) {
	if at <= roleFinal {
		r.cells[at] = v
		return
	}
	if r.more == nil {
		r.more = new([noRole - roleFinal - 1]history.Value)
	}
	r.more[at-roleFinal-1] = v
}

// calls collects the records of the formats for which Format.hasRecords is true.
type calls struct {
	name    string
	opts    *Options
	info    Info
	records []record
	// rows counts the records of the input. skipped and external count those that
	// the mapping skips, and those of Jepsen's nemesis.
	rows, skipped, external int

	columns   []*column          // in the order of the input
	top       map[string]*column // those that are not nested, by name
	column    [noRole]string     // the name under which each role was seen
	unit      [noRole]int64      // of times, if their names have one
	contested [noRole]bool       // two columns have a usual name of the role
	conflict  string             // the error about the first such pair
	ignored   ignoredFields
	// outcomeFields have outcomes in the mapping; outcomesSeen has those that exist.
	outcomeFields []string
	outcomesSeen  map[string]bool

	// untyped is true for a table or log. numbers then parses its times.
	untyped bool
	numbers *table.Numbers
	// hasOperationFields is true if the field that is filled shows the operation.
	hasOperationFields bool
	// hasListsOfRecords is true if a record is itself a long list of records.
	hasListsOfRecords bool
	// lacksHeader is true for a table whose columns have numbers for names.
	lacksHeader bool
	// ignoresTypes is true if 1, 1.0 and "1" are the same key or value.
	ignoresTypes bool

	// hasEvents is true if calls and returns have records of their own. detected is
	// true once that is known. The maps have the positions of calls in records.
	hasEvents, detected    bool
	pairsByID              bool // a return has found its call by an unused field
	open                   map[pairKey]int
	openByID, openByClient map[history.Value]int

	saysOK          bool // the status of some call is a word for success
	namesConditions bool // some operation is conditional by its name
	listed          map[unusedCell]bool
	filled          map[history.Value]uint16 // by operation: a bit for each role that is not always zero
}

func newCalls(format Format, name string, opts *Options) *calls {
	return &calls{
		name: name, opts: opts, info: Info{Format: format}, ignored: ignoredFields{chosen: opts.Fields},
		listed: map[unusedCell]bool{}, outcomeFields: opts.Mapping.outcomeFields(), outcomesSeen: map[string]bool{},
		ignoresTypes: opts.Mapping.setting("types") != "",
		hasEvents:    opts.Mapping.gives(roleEvent) || opts.Fields["event"] != "" && opts.Fields["event"] != noMeaning,
	}
}

// readCalls reads records. If unsorted is true, the caller must call sortByTime.
func readCalls(r io.Reader, format Format, name string, opts *Options) (h *history.History, info Info, unsorted bool, err error) {
	c := newCalls(format, name, opts)
	if err = c.read(r, format); err == nil {
		h, err = c.history()
	}
	if err == nil {
		unsorted, err = c.order(h)
	}
	if err != nil {
		return nil, c.info, false, err
	}
	return h, c.info, unsorted, nil
}

func (c *calls) read(r io.Reader, format Format) error {
	switch format {
	case CallsCSV:
		return c.tableError(c.readTable(r))
	case CallsLog:
		return c.readLog(r)
	case CallsEDN:
		return c.readObjects(edn.NewDecoder(r, c.opts.limits()))
	}
	return c.readObjects(json.NewDecoder(r, c.opts.limits()))
}

func (c *calls) add(r record) error {
	if s := c.opts.survey; s != nil && s.hasEnough() {
		return errSampled
	}
	if c.opts.MaxOperations > 0 && len(c.records) == c.opts.MaxOperations {
		return tooMany(c.name, r.line, c.opts)
	}
	if len(c.records) == cap(c.records) { // append would copy large records five times as often
		c.records = slices.Grow(c.records, len(c.records))
	}
	c.records = append(c.records, r)
	return nil
}

const noFieldFor = "no field for "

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
		case (r == roleStart || r == roleEnd) && (c.hasEvents || c.isTimeless()):
		case r == roleEnd && c.usesDuration(), r == roleStart && c.usesDuration() && c.column[roleEnd] != "":
		case r == roleOp || r == roleStart || r == roleEnd:
			return fail(c.name, 0, noFieldFor+fmt.Sprintf("%q%s: expected op, start and end for each call; choose one with --field %[1]s=NAME", name, others))
		}
	}
	return c.checkMapped()
}

// checkMapped returns an error if the mapping or an option does not fit the input.
func (c *calls) checkMapped() error {
	if c.opts.Order == OrderFile && !c.hasEvents && c.column[roleStart] != "" && c.column[roleEnd] != "" {
		return fail(c.name, 0, fmt.Sprintf("--order file does not apply to the format %s", c.info.Format))
	}
	if c.opts.file != "" { // another file may have the field
		return nil
	}
	for _, name := range c.outcomeFields {
		if !c.outcomesSeen[name] {
			return fail(c.name, 0, fmt.Sprintf("the mapping has outcomes of %q: expected a field of the input", name))
		}
	}
	for _, e := range c.opts.Mapping.entries(inFields) {
		exists := slices.ContainsFunc(c.columns, func(col *column) bool { return col.name == e.left })
		if !exists && e.right != noMeaning && len(c.columns) < maxColumns {
			return fail(c.name, 0, fmt.Sprintf("the mapping says that %q is the %s: expected a field of the input", e.left, e.right))
		}
	}
	return nil
}

// prepare decides what depends on all records.
func (c *calls) prepare() {
	before := len(c.records)
	c.records = slices.DeleteFunc(c.records, func(r record) bool { return r.skips })
	c.skipped += before - len(c.records)
	if c.untyped {
		c.typeValues()
	}
	if c.usesDuration() && c.column[roleDuration] == "" {
		c.ignored.remove(c.ignored.duration)
	}
	c.resultIsStatus()
	for i := range c.records {
		r := &c.records[i]
		status, _ := statusOf(r.cells[roleStatus])
		c.saysOK = c.saysOK || status == history.OK
		if c.hasConditions() && namesCondition(strings.ToLower(textOf(r.cells[roleOp]))) {
			c.namesConditions = true
		}
		if r.ifRead && !isReader(r.cells[roleOp]) {
			r.stated = ""
		}
	}
}

// setOperation makes an operation of a record.
func (c *calls) setOperation(h *history.History, op *history.Operation, r *record, clocks [2]*opfield.Clock) (wrong string) {
	if wrong := cmp.Or(c.setOp(op, r), c.setTimes(op, r, clocks), c.setStatus(op, r), c.setValues(op, r)); wrong != "" {
		return wrong
	}
	c.setExtras(h, op, r)
	c.account(h, op, r)
	if r.stated != "" {
		applyStated(op, r.stated)
	}
	c.setVersion(op, r)
	op.Terms = c.termsOf(r, op.F)
	if separator := c.opts.Mapping.separator(); separator != "" {
		splitCollection(op, separator)
	}
	if c.opts.Mapping.setting(prioritySetting) != "" {
		return negateValues(op)
	}
	return ""
}

func (c *calls) history() (*history.History, error) {
	if err := c.requireColumns(); err != nil {
		return nil, err
	}
	c.prepare()
	clocks := c.clocks()
	h := &history.History{Name: c.name, Operations: make([]history.Operation, len(c.records)), OneValue: c.oneValue(), Ignored: c.external}
	reads, results := 0, 0
	for i := range c.records {
		op, r := &h.Operations[i], &c.records[i]
		if wrong := c.setOperation(h, op, r, clocks); wrong != "" {
			return nil, fail(c.name, r.line, wrong)
		}
		if op.Status != history.Info && r.stated == "" && isReader(r.cells[roleOp]) {
			if reads++; !op.Output.IsNil() {
				results++
			}
		}
	}
	c.doubtTexts(h.Operations)
	if reads > 0 && results == 0 && c.column[roleOutput] == "" && c.opts.Fields["output"] == "" && c.mayHaveResults(h.Operations) {
		return nil, fail(c.name, 0, noResults(&c.ignored, "output"))
	}
	c.opts.clock = clocks[0].Kind()
	c.opts.timeScale = clocks[0].Scale()
	if c.usesDuration() {
		c.opts.resolution = max(c.opts.resolution, c.resolution(clocks[0]))
	}
	c.info.note(c.ignored.note())
	if c.info.Anonymous = c.column[roleClient] == "" && c.opts.file == ""; c.info.Anonymous {
		c.info.note(anonymousNote)
	}
	if c.skipped > 0 {
		c.info.note(fmt.Sprintf("skipped %s, as the mapping says", display.Plural(c.skipped, "record")))
	}
	return h, nil
}

// mayHaveResults reports whether an unused field of the reads may hold their results.
// It cannot if updates have it too, and its values are none that were written.
func (c *calls) mayHaveResults(ops []history.Operation) bool {
	written := map[string]bool{}
	for i := range ops {
		if op := &ops[i]; !op.Input.IsNil() {
			written[textOf(op.Input)] = true
		}
	}
	anyFits := combines(ops) || len(written) == 0
	return slices.ContainsFunc(c.columns, func(col *column) bool {
		if len(col.ofReads) == 0 || isMetadata(col.leaf) || c.pairsByID && c.ignored.fields[col.label].isID {
			return false
		}
		isResult := func(text string) bool { return written[text] || strings.ContainsAny(text, "{[") }
		return !col.inUpdates || anyFits || slices.ContainsFunc(col.ofReads, isResult)
	})
}

// oneValue reports whether the table lacks a column for arguments or one for
// results. A value column may stand for either, so it counts as neither.
func (c *calls) oneValue() bool {
	has := func(r role) bool { return c.column[r] != "" }
	return !c.hasEvents && (!has(roleOutput) || !has(roleInput) && (has(roleValue) || !has(roleNew)))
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
	if c.column[roleOutput] == "" || c.column[roleValue] == "" || c.column[roleStatus] != "" || c.opts.Fields["output"] != "" || c.opts.Mapping.gives(roleOutput) {
		return
	}
	for i := range c.records {
		word, _ := c.records[i].cells[roleOutput].Text()
		if _, known := statuses[canonical(word)]; !known && c.records[i].returnLine > 0 {
			return
		}
	}
	for i := range c.records {
		cells := &c.records[i].cells
		cells[roleStatus], cells[roleOutput] = cells[roleOutput], history.Nil
	}
	for _, col := range c.columns { // for a draft
		if col.role == roleOutput {
			col.role = roleStatus
		}
	}
	c.info.note(fmt.Sprintf("read %q as the status of each call", c.column[roleOutput]))
}

// clocks returns the clocks of the start and the end. They are the same unless
// the names of the columns have different units.
func (c *calls) clocks() [2]*opfield.Clock {
	start := cmp.Or(c.unit[roleStart], c.unit[roleEnd], c.unit[roleTime])
	end := cmp.Or(c.unit[roleEnd], start)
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
