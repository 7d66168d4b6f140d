package format

import (
	"fmt"
	"io"
	"time"

	"github.com/tenet-go/tenet/internal/check/maintenance"
	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// audit inspects decoded events for what would silently change a verdict: other
// fields than Jepsen's, and times that contradict the order of the file. It also
// numbers named clients, and collects notes about what was skipped.
type audit struct {
	name    string
	order   Order
	chosen  map[string]string // Options.Fields
	fields  *opfield.Fields   // nil if the format has no named fields
	log     *logDecoder       // nil unless the format is JepsenLog
	clients *clients
	shared  bool // clients belongs to the caller, who adds the legend
	// isScript is true if Jepsen does not write the format. ignoresFields is true if the
	// user has said that other fields do not matter.
	isScript, ignoresFields bool

	seen   opfield.Field // in any event
	extras extras

	skipped   int // lines of a log
	anonymous bool
	invoked   bool // an invocation was seen
	// functions has those of the events so far, except for :info.
	functions map[string]bool

	// first and latest are the earliest and latest times so far, and
	// latestReturn is the latest time of a completion.
	first, latest, latestReturn stamp
	timed                       int // events with a time
	// worst is the largest step back in time that counts against the limits,
	// and tolerated is the largest of all.
	worst, tolerated stepBack
}

// stamp is the time of an event, with its line.
type stamp struct {
	time int64
	line int
}

// stepBack is an event whose time is before that of an earlier line.
type stepBack struct {
	by          int64
	line, after int
	indexed     bool
}

func newAudit(name string, format Format, decoder eventDecoder, opts *Options) *audit {
	a := &audit{name: name, order: opts.Order, chosen: opts.Fields, clients: opts.clients, shared: opts.clients != nil}
	a.isScript = !format.StartsEmpty()
	a.ignoresFields = opts.Readings.Answer("fields") != ""
	a.functions = map[string]bool{}
	if !a.shared {
		a.clients = &clients{}
	}
	a.log, _ = decoder.(*logDecoder)
	if d, ok := decoder.(interface{ Fields() *opfield.Fields }); ok {
		a.fields = d.Fields()
		a.fields.Renamed, a.fields.Clock.Layout = map[string]opfield.Field{}, opts.TimeFormat
		for _, r := range roles {
			if name := opts.Fields[r.name]; name != "" {
				a.fields.Renamed[name] = r.field
				a.fields.Replaced |= r.field
			}
		}
	}
	return a
}

// next takes the result of decoding an event, and returns the result of reading.
func (a *audit) next(e *history.Event, err error) error {
	if a.log != nil {
		a.skipped = a.log.skipped
	}
	if err == io.EOF { //nolint:errorlint // a wrapped io.EOF is a failure
		if wrong := a.atEnd(); wrong != nil {
			return wrong
		}
	}
	if err != nil {
		return err
	}
	if e.External && e.Client == "" { // a nemesis
		return nil
	}
	if err := a.readExtras(e); err != nil {
		return err
	}
	if a.isReport(e) {
		e.External, e.HasProcess = true, false
		return nil
	}
	if a.clients.resolve(e, a.invoked); e.External {
		return nil
	}
	if e.Type != history.EventInfo {
		a.functions[e.F] = true
	}
	a.anonymous = !e.HasProcess
	a.invoked = a.invoked || e.Type == history.EventInvoke
	if wrong := checkFunction(e.F); wrong != "" {
		return fail(a.name, e.Line, wrong)
	}
	if a.log != nil && !a.log.failure.IsNil() && (e.Type == history.EventFail || e.Type == history.EventInfo) {
		hintFromError(e, a.log.failure, false)
	}
	switch {
	case a.order == OrderTime:
		e.HasIndex = false
	case a.order == OrderFile:
		e.Time = history.NoTime
	case a.invoked && e.Time != history.NoTime && e.Type != history.EventInfo:
		return a.checkTime(e)
	}
	return nil
}

// isReport reports whether a numbered process logs maintenance as a nemesis does:
// with :info alone. Nothing has invoked the function, so e completes no operation.
func (a *audit) isReport(e *history.Event) bool {
	return e.HasProcess && e.Type == history.EventInfo && !a.functions[e.F] && maintenance.Is(e.F, !e.Value.IsNil())
}

// Jepsen's threads take the time before they log an event, so times go back a
// little. A step back counts as such jitter if it is at most maxJitter and at
// most 1/jitterShare of the time that the history spans. The second limit does
// not depend on the unit of the times. It is waived if an index confirms the
// order and the times are large enough to be nanoseconds.
const (
	maxJitter   = 100 * time.Millisecond
	jitterShare = 100
	// settled is the number of events from which the span is meaningful before
	// the input has ended.
	settled = 10_000
)

// checkTime returns an error if the time of e is too far before that of an
// earlier event. The order of two invocations does not matter.
func (a *audit) checkTime(e *history.Event) error {
	now := stamp{e.Time, e.Line}
	if a.timed++; a.timed == 1 {
		a.first, a.latest, a.latestReturn = now, now, stamp{history.NoTime, 0}
	}
	before := a.latest
	if e.Type == history.EventInvoke {
		before = a.latestReturn
	} else if now.time > a.latestReturn.time {
		a.latestReturn = now
	}
	a.first.time = min(a.first.time, now.time)
	if now.time > a.latest.time {
		a.latest = now
	}
	if now.time >= before.time {
		return nil
	}
	step := stepBack{before.time - now.time, now.line, before.line, e.HasIndex}
	if step.by > a.tolerated.by {
		a.tolerated = step
	}
	// Some versions of Jepsen stamp an invocation seconds before they run it.
	// The index then confirms the order.
	if step.by > a.worst.by && (!e.HasIndex || e.Type != history.EventInvoke) {
		a.worst = step
	}
	return a.checkJitter(a.timed >= settled)
}

func (a *audit) checkJitter(spanKnown bool) error {
	s, span := a.worst, a.latest.time-a.first.time
	if s.by > int64(maxJitter) || spanKnown && s.by > span/jitterShare && (!s.indexed || span < int64(time.Millisecond)) {
		return a.errStepBack(s)
	}
	return nil
}

func (a *audit) errStepBack(s stepBack) error {
	return fail(a.name, s.line, fmt.Sprintf("the time goes back by %v from line %d: expected events in the order in which they happened; "+
		"use --order time if these are joined logs with one clock, or --order file to ignore the times", time.Duration(s.by), s.after))
}

func (a *audit) atEnd() error {
	for _, r := range roles {
		if name := a.chosen[r.name]; name != "" && name != "-" && a.seen&r.field == 0 {
			return fail(a.name, 0, fmt.Sprintf("--field %s=%s: no event has this field", r.name, name))
		}
	}
	if a.extras.readExtra && !a.extras.readValue && a.chosen["value"] == "" && !a.ignoresFields {
		return fail(a.name, 0, noResults(ignoredNote(a.extras.ignored), "value"))
	}
	return a.checkJitter(true)
}

func (a *audit) notes() Info {
	var info Info
	info.note(ignoredNote(a.extras.ignored))
	for _, note := range a.extras.adopted {
		info.note(note)
	}
	if a.skipped > 0 {
		info.note(fmt.Sprintf("skipped %s without an operation", display.Plural(a.skipped, "log line")))
	}
	if s := a.tolerated; s.by > 0 {
		info.note(fmt.Sprintf("times go back by up to %v (line %d); used the order of the file, and --order time uses the times", time.Duration(s.by), s.line))
	}
	if a.anonymous {
		info.note(anonymousNote)
	}
	return info
}
