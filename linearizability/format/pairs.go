package format

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file joins the records of a call and its return into one.

// Any other word for an event needs a mapping.
var (
	callWords   = strings.Fields("call invoke invocation start begin request")
	returnWords = strings.Fields("return ret response reply end finish complete done")
	idNames     = strings.Fields("id opid callid reqid requestid")
)

// eventMeaning returns one of eventMeanings, or "".
func (c *calls) eventMeaning(v history.Value) string {
	if meaning, found := c.opts.Mapping.lookup(inEvents, textOf(v)); found {
		return meaning
	}
	word := canonical(textOf(v))
	switch status := statusWords[word]; {
	case slices.Contains(callWords, word):
		return "call"
	case slices.Contains(returnWords, word):
		return "return"
	case status == unlisted || v.Kind() == history.KindBool:
		return ""
	case status == success:
		return "ok"
	case status == saysFail || status == noEffect:
		return "fail"
	}
	return "unknown"
}

// detectEvents looks at the first row with an operation. The input has events if
// that row has no end, and a field that marks it as a call.
func (c *calls) detectEvents(row []field) {
	has := func(r role) bool { return slices.ContainsFunc(row, func(f field) bool { return f.role == r }) }
	if c.detected || !has(roleOp) {
		return
	}
	c.detected = true
	if !c.hasEvents && (has(roleEnd) || c.isChosen(roleDuration)) {
		return
	}
	for i := range row {
		f := &row[i]
		mayBeEvent := f.meaning == "" && (f.role == noRole || f.role == roleStatus)
		if !c.hasEvents && mayBeEvent && c.eventMeaning(f.value) == "call" {
			c.hasEvents, f.column.role, f.role = true, roleEvent, roleEvent
		}
	}
	for i := range row {
		f := &row[i]
		if !c.hasEvents || f.role != noRole || f.meaning != "" {
			continue
		}
		_, namesTime := timeNameUnit(f.leaf)
		switch {
		case namesTime && !has(roleTime) && !c.isChosen(roleTime):
			f.column.role, f.role = roleTime, roleTime
			c.assignUnit(f.column)
		case slices.Contains(idNames, canonical(f.leaf)) && !has(roleID) && !c.isChosen(roleID):
			f.column.role, f.role = roleID, roleID
		}
	}
}

// pairKey identifies the open call to which a return belongs.
type pairKey struct{ client, id history.Value }

func (r *record) pairKey() pairKey { return pairKey{r.cells[roleClient], r.cells[roleID]} }

func (r *record) isNemesis() bool { return strings.HasPrefix(textOf(r.cells[roleClient]), "nemesis") }

// addEvent adds a call, or completes one.
func (c *calls) addEvent(r *record, skips bool) error {
	event := r.cells[roleEvent]
	meaning := c.eventMeaning(event)
	if len(c.opts.Mapping.entries(inEvents)) > 0 && meaning != "" {
		c.opts.used.add(inEvents, textOf(event), meaning)
	}
	if c.opts.survey != nil {
		c.opts.survey.events.add(textOf(event))
	}
	wrong := ""
	switch {
	case r.isNemesis():
		c.external++
	case meaning == skipped:
		c.skipped++
	case meaning == "call":
		return c.addCall(r, skips)
	case skips && !c.returnsSkipped(r):
		c.skipped++
	case meaning == "":
		wrong = fmt.Sprintf("the event is %s: expected call or return, or a mapping with its meaning", opfield.Short(event))
	default:
		wrong = c.complete(r, meaning)
	}
	switch {
	case wrong == "":
		return nil
	case c.opts.survey != nil: // a draft lists its values too
		return c.add(r)
	}
	return fail(c.name, int(r.line), wrong)
}

func (c *calls) addCall(r *record, skips bool) error {
	cells := &r.cells
	cells[roleStart], cells[roleEnd] = cmp.Or(r.cells[roleTime], cells[roleStart], cells[roleEnd]), history.Nil
	if isZero(cells[roleInput]) && !(isReader(cells[roleOp]) && isZero(cells[roleValue])) {
		cells[roleInput] = cmp.Or(cells[roleValue], cells[roleInput])
	}
	// Only the return knows how the call ended.
	cells[roleValue], cells[roleOutput], cells[roleStatus], cells[roleError] = history.Nil, history.Nil, history.Nil, history.Nil
	r.stated = unstated
	r.returnLine = 0
	r.skips = skips
	if c.open == nil {
		c.open, c.openByID, c.openByClient = map[pairKey]int{}, map[history.Value]int{}, map[history.Value]int{}
	}
	// A call that never returns stays in the maps until the next one replaces it.
	key := r.pairKey()
	c.open[key], c.openByID[key.id], c.openByClient[key.client] = c.records.count, c.records.count, c.records.count
	return c.add(r)
}

// openCall returns the position of the call to which a return belongs.
func (c *calls) openCall(key pairKey) (at int, found bool) {
	switch {
	case key == pairKey{}:
	case key.client.IsNil():
		at, found = c.openByID[key.id]
	case key.id.IsNil():
		at, found = c.openByClient[key.client]
	default:
		at, found = c.open[key]
	}
	return at, found && c.records.info(at).returnLine == 0
}

// returnsSkipped reports whether r returns from a call that the mapping skips. A
// monitor's report has no call.
func (c *calls) returnsSkipped(r *record) bool {
	at, found := c.openCall(r.pairKey())
	return found && c.records.info(at).skips
}

func (c *calls) complete(r *record, meaning string) (wrong string) {
	at, found := c.openCall(r.pairKey())
	if !found && !c.isChosen(roleID) { // a field that is only named like an ID may be something else
		at, found = c.openCall(pairKey{client: r.cells[roleClient]})
	}
	_, isClient := c.openByClient[r.cells[roleClient]]
	switch {
	case !found && !isClient && textOf(r.cells[roleEvent]) == "info" && r.cells[roleClient].Kind() != history.KindInt:
		c.external++ // as Jepsen logs a fault injector
		return ""
	case !found:
		return "the return belongs to no open call: expected a client that makes one call at a time, or a field with the role id"
	}
	var call record
	c.records.load(at, &call)
	for _, same := range []role{roleOp, roleKey} {
		if v := r.cells[same]; !isZero(v) && v != call.cells[same] {
			return fmt.Sprintf("the return has the %s %s, but its call on line %d has %s: expected the same, or a field with the role id",
				roles[same].name, opfield.Short(v), call.line, opfield.Short(call.cells[same]))
		}
	}
	delete(c.open, call.pairKey())
	call.takeReturn(r)
	c.takeOutcome(&call, r, meaning)
	c.records.store(at, &call)
	return ""
}

// takeReturn completes a call with the cells of its return.
func (r *record) takeReturn(ret *record) {
	cells, from := &r.cells, &ret.cells
	cells[roleEnd] = cmp.Or(ret.cells[roleTime], from[roleEnd], from[roleStart])
	cells[roleOutput], cells[roleStatus], cells[roleError] = from[roleOutput], from[roleStatus], from[roleError]
	cells[roleFinal] = cmp.Or(from[roleFinal], cells[roleFinal])
	switch {
	case isReader(cells[roleOp]):
		cells[roleValue] = from[roleValue]
	case !from[roleOutput].IsNil(): // the value only repeats the argument
	case cells[roleInput].IsNil():
		cells[roleOutput] = from[roleValue]
	case !from[roleValue].IsNil():
		cells[roleValue] = from[roleValue]
	}
	// The version of a call is a condition, and that of its return is a result.
	for _, at := range []role{roleVersion, roleIfVersion, roleIfRevision} {
		if v := ret.cells[at]; !v.IsNil() && (v != r.cells[at] || at == roleVersion || isReader(cells[roleOp])) {
			r.cells[roleVersion] = v
		}
	}
	r.returnLine, r.returnPosition = ret.line, ret.position
	r.stated, r.literal = ret.stated, ret.literal
	r.ifRead, r.statedOK = ret.ifRead, ret.statedOK
}

// takeOutcome gives a call the status that the event of its return stands for.
func (c *calls) takeOutcome(call, ret *record, meaning string) {
	if meaning != "fail" && meaning != "unknown" {
		return
	}
	event := ret.cells[roleEvent]
	word := textOf(event)
	call.jepsen = word == "fail" && textOf(call.cells[roleEvent]) == "invoke" || word == "info"
	call.cells[roleStatus] = event
	if _, isMapped := c.opts.Mapping.lookup(inEvents, word); isMapped || call.jepsen {
		call.cells[roleStatus] = statusFor[meaning]
	}
}

// usesPositions reports whether the order of the file is that of the events. It
// says more than times do, which may be equal. The times decide if they contradict it.
func (c *calls) usesPositions(times []int64) bool {
	if c.isTimeless() || c.opts.Order == OrderFile {
		return true
	}
	known := slices.DeleteFunc(slices.Clone(times), func(t int64) bool { return t == history.NoTime })
	return c.hasEvents && c.opts.Order != OrderTime && slices.IsSorted(known)
}

// isTimeless reports whether the records lack the times that would order them.
func (c *calls) isTimeless() bool {
	if c.hasEvents {
		return c.column[roleTime] == "" && c.column[roleStart] == "" && c.column[roleEnd] == ""
	}
	return c.opts.Order == OrderFile || c.opts.Mapping.setting("order") == unordered
}

// positions returns the places of a record's call and return among all events.
// Without events, each row is a call that returns at once.
func (c *calls) positions(r *recordInfo) (call, ret int64) {
	switch {
	case !c.hasEvents:
		return 2 * int64(r.position), 2*int64(r.position) + 1
	case r.returnLine == 0:
		return 2 * int64(r.position), history.NoTime
	}
	return 2 * int64(r.position), 2*int64(r.returnPosition) + 1
}

// timesByPosition returns the time of each position, or NoTime.
func (c *calls) timesByPosition(ops []history.Operation) []int64 {
	times := slices.Repeat([]int64{history.NoTime}, 2*c.rows)
	for i := range ops {
		call, ret := c.positions(c.records.info(i))
		if c.isTimeless() {
			continue
		}
		if times[call] = ops[i].CallTime; ret != history.NoTime {
			times[ret] = ops[i].ReturnTime
		}
	}
	return times
}

// order groups statements into transactions, and orders the operations if their
// positions do that. If unsorted is true, the caller must call sortByTime.
func (c *calls) order(h *history.History) (unsorted bool, err error) {
	var times []int64
	if c.hasEvents || c.isTimeless() {
		times = c.timesByPosition(h.Operations)
	}
	if times == nil || !c.usesPositions(times) {
		return true, c.groupStatements(h)
	}
	if c.opts.file != "" {
		return false, fail(c.name, 0, "the records have no times: expected a time in each, to merge several files")
	}
	for i := range h.Operations {
		h.Operations[i].CallTime, h.Operations[i].ReturnTime = c.positions(c.records.info(i))
	}
	if err := cmp.Or(c.groupStatements(h), sortByTime(h, &c.info, c.opts)); err != nil {
		return false, err
	}
	for i := range h.Operations {
		op := &h.Operations[i]
		if op.CallTime = times[op.CallTime]; op.ReturnTime != history.NoTime {
			op.ReturnTime = times[op.ReturnTime]
		}
	}
	h.Untimed = c.opts.Mapping.setting("order") == unordered
	return false, nil
}
