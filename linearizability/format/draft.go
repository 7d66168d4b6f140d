package format

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Draft returns the text of a [Mapping] for an input that was refused or left a
// question open. It has what the reader understands, including opts.Mapping, and a
// ? for each meaning that only the user knows. The cause is the error of reading,
// of the check or of [Review], or the reason why the verdict is undecided.
//
// Each call of read must read the input from its start with the given options. Draft
// looks at the first 250,000 records or 100 MiB of each file, and shortens a section
// that would not fit on a screen. It returns "" if no mapping can help, as with a
// syntax error.
func Draft(opts Options, read func(Options) (*history.History, error), cause error) string {
	s := takeSurvey(opts, read, false)
	if s == nil || s.rows == 0 {
		return ""
	}
	given := opts.Mapping
	d := newDraft(s, given, cause, false)
	// What a draft proposes shows more of the input, such as the fields of nested
	// records, or the words of the operation. One round of editing needs those too.
	for range maxPathDepth {
		if d.proposed == s.opts.Mapping {
			break
		}
		opts.Mapping = d.proposed
		next := takeSurvey(opts, read, false)
		if next == nil || next.rows == 0 {
			break
		}
		s, d = next, newDraft(next, given, cause, false)
	}
	// Without a ?, a draft helps only if it changes how the input is read.
	if d.blanks == 0 && d.proposed == given && !d.groupsStatements() && (s.detected.hasRecords() || d.isNative()) {
		var flaw *history.Error
		if !s.detected.hasRecords() || !errors.As(cause, &flaw) || flaw.Line == 0 {
			return ""
		}
		// A record is wrong although all its fields have roles, so a role may be wrong.
		if d = newDraft(s, given, cause, true); d.blanks == 0 {
			return ""
		}
	}
	if d.needsOnlyReadings() && !errors.As(cause, new(*history.Error)) {
		d.text.Reset()
		// Unlike a mapping of fields, this one leaves the input its format.
		d.writeReadings(d.lacksStart() && !d.detected.StartsEmpty())
	}
	return fmt.Sprintf("# Draft mapping for %s. Save it, replace each ?, and pass it with --mapping FILE.\n%s", display.Clean(s.name), &d.text)
}

func newDraft(s *survey, given *Mapping, cause error, doubtsRoles bool) *draft {
	d := &draft{survey: s, given: given, proposed: s.opts.Mapping, cause: cause.Error(), doubts: s.doubts(), doubtsRoles: doubtsRoles}
	errors.As(cause, &d.question)
	d.writeFields()
	d.writeOperations()
	d.writeEvents()
	d.writeOutcomes()
	d.writePatterns()
	d.writeReadings(d.lacksStart())
	// The settings come first, but depend on what the sections leave open.
	sections := d.text.String()
	d.text.Reset()
	d.writeSettings()
	d.text.WriteString(sections)
	return d
}

// draft is the text of a mapping while it is written.
type draft struct {
	*survey
	// given is the user's mapping. proposed also has the lines that the reader does
	// not find itself.
	given, proposed *Mapping
	cause           string
	question        *question // nil unless Review has made the cause
	doubts          []doubt
	// doubtsRoles opens the roles of the key and all values.
	doubtsRoles bool

	text strings.Builder
	// blanks counts the lines with a ?, and the others those of one section.
	blanks, blankOperations, blankReadings int
}

// line is an entry of a draft. An inactive one is only shown, as a comment.
type line struct {
	left, right, comment string
	inactive             bool
}

// isNative reports whether the input has only Jepsen's fields and words for events,
// so that reading it as records would change nothing.
func (d *draft) isNative() bool {
	return slices.ContainsFunc(d.columns, func(col *column) bool { return col.role == roleEvent && col.name == "type" }) &&
		!slices.ContainsFunc(d.events, func(word string) bool {
			_, known := opfield.TypeOf([]byte(word))
			return !known
		})
}

// needsOnlyReadings reports whether the other sections would repeat what the reader
// finds itself. Jepsen's errors need no lines, since its :fail and :info have a meaning.
func (d *draft) needsOnlyReadings() bool {
	if d.given != nil || d.blankReadings == 0 || d.groupsStatements() {
		return false
	}
	return d.blanks == d.blankReadings || isJepsen(d.detected)
}

// groupsStatements reports whether any mapping would turn the records into transactions.
func (d *draft) groupsStatements() bool {
	return d.given == nil && slices.ContainsFunc(d.operations, func(name string) bool { return functionName(name) == "commit" })
}

// maxOpenWords limits the questions in a section of words, so that a draft fits on a screen.
const maxOpenWords = 10

// writeWords writes a section of words. It ends with a comment on those that do not fit.
func (d *draft) writeWords(section, help string, lines []line) {
	var shown []line
	var rest []string
	open := 0
	for _, l := range lines {
		switch {
		case l.inactive && len(lines) > maxOpenWords:
		case l.right != unanswered:
			shown = append(shown, l)
		case open < maxOpenWords:
			shown = append(shown, l)
			open++
		default:
			rest = append(rest, quoteIfNeeded(l.left))
		}
	}
	d.writeSection(section, help, shown)
	if len(rest) > 0 {
		d.writeNames("These need lines too", rest)
	}
}

// writeNames lists names in a short comment.
func (d *draft) writeNames(title string, names []string) {
	const twoLines = 180
	d.writeComment(display.Abbreviate(title+": "+strings.Join(names, ", "), twoLines))
}

func (d *draft) writeComment(text string) {
	for _, wrapped := range display.Wrap(display.Clean(text), "# ", "# ", 100) {
		d.text.WriteString(wrapped + "\n")
	}
}

// writeSection writes the lines of the user's mapping that lines lacks, and lines.
func (d *draft) writeSection(section, help string, lines []line) {
	var kept []line
	for _, e := range d.opts.Mapping.entries(section) {
		if !slices.ContainsFunc(lines, func(l line) bool { return l.left == e.left }) {
			kept = append(kept, line{left: e.left, right: e.right})
		}
	}
	if lines = append(kept, lines...); len(lines) == 0 {
		return
	}
	if field, isOutcomes := strings.CutPrefix(section, inOutcomes); isOutcomes {
		section = inOutcomes + quoteIfNeeded(field)
	}
	if section != settings {
		fmt.Fprintf(&d.text, "\n[%s]\n", section)
	}
	if help != "" {
		d.writeComment(help)
	}
	for _, l := range lines {
		text := quoteIfNeeded(l.left) + " = " + l.right
		if section == inPatterns && l.right != unanswered || strings.ContainsAny(l.right, "#\"`") || l.right != strings.TrimSpace(l.right) {
			text = fmt.Sprintf("%s = %#q", quoteIfNeeded(l.left), l.right)
		}
		switch {
		case l.inactive:
			text = "# " + text
		case l.right == unanswered:
			d.blanks++
		}
		if l.comment != "" {
			text = fmt.Sprintf("%-28s # %s", text, display.Clean(l.comment))
		}
		d.text.WriteString(text + "\n")
	}
}

var plainText = regexp.MustCompile(`^[\pL\d_:/*.+-]+$`)

func quoteIfNeeded(text string) string {
	if plainText.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}

// writeSettings opens each setting whose flag the cause names.
func (d *draft) writeSettings() {
	lines := []line{{left: "format", right: string(d.info.Format)}}
	if d.opts.file != "" { // the files may differ in it
		lines = nil
	}
	switch {
	case d.asksEncoding():
		lines = append(lines, line{left: encodingSetting, right: unanswered, comment: strings.Join(encodingNames(), ", ")})
	case d.asksSeparator(): // below
	case strings.Contains(d.cause, "--model") && d.blankOperations == 0:
		lines = append(lines, line{left: "model", right: unanswered, comment: "one that tenet history --help lists"})
	case strings.Contains(d.cause, "--order") && d.hasEvents:
		lines = append(lines, line{left: "order", right: unanswered, comment: "file, or time"})
	case strings.Contains(d.cause, "--time-format") && !d.blamesEnd() || strings.Contains(d.cause, "has no unit"):
		lines = append(lines, line{left: "time-format", right: unanswered, comment: `a unit such as ms, or a Go layout such as 2/1/2006 15:04:05`})
	case strings.Contains(d.cause, "differs only in its type"):
		lines = append(lines, line{left: "types", right: unanswered, comment: `ignored, if 1 and "1" are the same`})
	case d.lacksTime() && !d.hasEvents:
		// A field that is still open may be the time.
		lines = append(lines, line{left: "order", right: unanswered, inactive: d.blanks > 0,
			comment: "without a start and an end: file if each call ended before the next record, or none"})
	}
	if d.lacksSeparator() {
		lines = append(lines, line{left: separatorSetting, right: unanswered, comment: `between the elements that a read returns, such as | or " "; or none`})
	}
	if d.column[roleOp] == "" || d.blankOperations > 0 || d.mayLackModel() {
		lines = append(lines, d.optionalSettings()...)
	}
	d.writeSection(settings, "", lines)
}

// mayLackModel reports whether a word such as pop fits several containers, and no check
// has run that could have asked for the model.
func (d *draft) mayLackModel() bool {
	fitsSeveral := func(r record) bool {
		word := strings.ToLower(textOf(r.cells[roleOp]))
		return slices.Contains(removals, word) && word != "dequeue" && word != "deq"
	}
	return strings.Contains(d.cause, noFieldFor) && slices.ContainsFunc(d.records, fitsSeveral)
}

// optionalSettings are those that an input may need once its operations are known.
func (d *draft) optionalSettings() []line {
	var lines []line
	if d.info.Format == CallsCSV && !d.lacksHeader && d.column[roleOp] == "" {
		lines = append(lines, line{left: headerSetting, right: noHeader, inactive: true, comment: "if the first line is a call; the fields are then 1, 2 and so on"})
	}
	if d.opts.Mapping.setting("model") == "" {
		// Functions that the user has yet to name may well show the model.
		lines = append(lines, line{left: "model", right: unanswered, inactive: !d.mayLackModel(),
			comment: "such as queue, if the operations fit several of those in tenet history --help"})
	}
	return lines
}

func (d *draft) asksEncoding() bool { return d.question != nil && d.question.field == "" }

// asksSeparator reports whether the cause is a read that should have a collection.
func (d *draft) asksSeparator() bool {
	return d.opts.Mapping.separator() == "" && lacksCollection.MatchString(d.cause)
}

// lacksSeparator also reports whether that would be the next cause, once there is a model.
func (d *draft) lacksSeparator() bool {
	mayBeNext := strings.Contains(d.cause, "cannot infer a model") && d.opts.Mapping.separator() == "" && d.likelySeparator() != ""
	return d.asksSeparator() || mayBeNext
}

var lacksCollection = regexp.MustCompile(`names the separator|returns a collection|or nil for the empty one|expected a set or a list`)

// blamesEnd reports whether the cause is an end that is no time, although the start
// of its call is one. It may stand for no end, as Go's zero time does.
func (d *draft) blamesEnd() bool {
	return !d.hasEvents && d.column[roleStart] != "" && strings.Contains(d.cause, strconv.Quote(d.column[roleEnd])+": expected")
}

// isSplitTime reports whether a time has parts, such as seconds and nanoseconds.
func isSplitTime(col *column) bool {
	return isTime(col.role) && len(col.samples) > 0 && col.samples[0].Kind() == history.KindMap
}

// lacksTime reports whether the input may have a time that no field has as its role.
func (d *draft) lacksTime() bool {
	if d.hasEvents {
		return d.isTimeless()
	}
	hasStart, hasEnd := d.column[roleStart] != "", d.column[roleEnd] != ""
	return !d.isTimeless() && !(hasStart && hasEnd) && !((hasStart || hasEnd) && d.usesDuration())
}

// writePatterns offers to split a text into fields.
func (d *draft) writePatterns() {
	var lines []line
	switch {
	case len(d.opts.Mapping.entries(inPatterns)) > 0:
	case strings.Contains(d.cause, "has no old value") && d.blanks == 0:
		lines = append(lines, line{left: cmp.Or(d.column[roleInput], d.column[roleValue]), right: unanswered, comment: "such as `(?P<old>.*)->(?P<new>.*)`"})
	case d.blankOperations > maxOpenWords:
		lines = append(lines, line{left: d.column[roleOp], right: `(?P<op>\S+) (?P<key>\S+) ?(?P<value>.*)`, inactive: true})
	case d.info.Format == CallsLog && d.column[roleOp] == "":
		lines = append(lines, line{left: logLine, right: `(?P<client>\S+) (?P<op>\S+) ...`, inactive: true, comment: "in place of the fields above"})
	}
	d.writeSection(inPatterns, "A regular expression for a field. Its named groups become fields.", lines)
}

func (d *draft) writeOperations() {
	if d.column[roleOp] == "" {
		d.writeWordsHelp()
		return
	}
	var lines []line
	for _, name := range d.operations {
		meaning, isMapped := d.opts.Mapping.lookup(inOperations, name)
		if !isMapped {
			meaning = functionName(name)
		}
		l := line{left: name, right: meaning}
		isRefused := strings.Contains(d.cause, "unknown function "+strconv.Quote(meaning))
		if name == "" && !isMapped {
			l.comment = "records without an operation"
			// They are returns if a field that is still open is the event.
			l.inactive = d.blanks > 0 && !d.hasEvents && d.lacksTime()
		}
		if isRefused || !isMapped && !isFunction(meaning) {
			l.right = unanswered
			d.blankOperations++
		}
		lines = append(lines, l)
	}
	d.writeWords(inOperations, "A function that tenet history --help lists, such as get, put, cas, put-if-absent, delete, add, "+
		"enqueue, dequeue, acquire or release; put-if for a put with an if- field; begin, commit or abort; or skip.", lines)
}

// writeWordsHelp shows the sections of words, which depend on roles that are still open.
func (d *draft) writeWordsHelp() {
	d.text.WriteString(`
# Without a field for the op, name it after a field that is filled: "input of put", "output of get".
# Words such as get, put, cas, push, pop, peek, call, return and ok need no line. For others, add:
# [operations]               # W = put, or skip
# [events]                   # sent = call, or return
# [outcomes FIELD]           # -1 = not-found, or ok, fail (no effect), unknown, refused, true, false, skip
`)
	d.writeSection(inOperations, "", nil)
}

// isFunction reports whether some model or workload check has a function.
func isFunction(name string) bool {
	if slices.Contains(boundaries, name) || slices.Contains(readers, name) || slices.Contains([]string{"transfer", "broadcast", "echo", "drain"}, name) {
		return true
	}
	return slices.ContainsFunc(model.Names(), func(modelName string) bool {
		m, err := model.New(modelName, model.Options{})
		if err != nil || m.Shape() == model.Revisions {
			return false
		}
		_, err = m.Decode(&history.Operation{F: name, Status: history.Fail})
		return err == nil || !strings.Contains(err.Error(), "unknown function")
	})
}

func (d *draft) writeEvents() {
	var lines []line
	for _, word := range d.events {
		lines = append(lines, line{left: word, right: cmp.Or(d.eventMeaning(history.String(word)), unanswered)})
		if _, isMapped := d.opts.Mapping.lookup(inEvents, word); !isMapped && (word == "true" || word == "false") {
			lines[len(lines)-1].right = unanswered
		}
	}
	d.writeWords(inEvents, "call, return, or a return with an outcome: ok, fail (no effect) or unknown; or skip.", lines)
}

// writeOutcomes lists the statuses and errors, and the values that may be such.
func (d *draft) writeOutcomes() {
	help := "ok, fail (no effect), unknown, not-found, refused (a condition did not hold), value (no outcome), or skip. * stands for any text."
	for _, col := range d.columns {
		var lines []line
		for _, text := range d.outcomeTexts(col) {
			lines = append(lines, d.outcomeLine(col, text))
		}
		if len(lines) > 0 || slices.Contains(d.outcomeFields, col.name) {
			d.writeWords(inOutcomes+col.name, help, lines)
			help = ""
		}
	}
}

// outcomeTexts returns the values of a column that may be outcomes, and that the
// mapping lacks. The key in a text becomes a *.
func (d *draft) outcomeTexts(col *column) words {
	var texts words
	if d.question != nil && d.question.field == col.name {
		texts = slices.Clone(d.question.values)
	}
	interpret := d.ignored.fields[col.label].interpret
	for i, v := range d.valuesOf(col) {
		op, r := &d.ops[i], &d.records[i]
		_, isStatus := statuses[canonical(textOf(v))]
		switch {
		case r.jepsen && op.Hint == history.NoHint || op.Defined || r.returnLine == 0 || d.opts.Mapping.meaningOf(col.name, v) != "":
			continue
		case col.role == roleStatus && (textOf(v) != "" || strings.Contains(d.cause, "has no status")):
		case col.role == roleError && !isNoError(v):
		case col.role == roleEnd && strings.Contains(d.cause, endsEarly) && v.Kind() == history.KindInt && op.ReturnTime <= 0: // it stands for no end
		case col.role == roleEnd && d.blamesEnd() && v.Kind() == history.KindString && strings.Contains(d.cause, opfield.Short(v)):
		case col.role == roleOutput && isStatus && strings.Contains(d.cause, "looks like a status") && !isReader(r.cells[roleOp]):
		case d.isUnused(col) && interpret != nil && !v.IsNil() && interpret(v, op.Key) != silent && op.Hint != history.NoHint:
		default:
			continue
		}
		texts.add(replaceKey(textOf(v), textOf(op.Key), "*"))
	}
	return texts
}

// outcomeLine fills in only what the reader knows anyway.
func (d *draft) outcomeLine(col *column, text string) line {
	l, v := line{left: text, right: unanswered}, history.String(text)
	status, isStatus := statusOf(v)
	switch s := signalOf(v, history.Nil); {
	case s == absent || s == refused:
	case col.role == roleStatus && d.isInQuestion(col, text):
		// A meaning that the draft filled in would override the answer under [readings].
	case col.role == roleStatus && isStatus && s != negative:
		l.right = strings.Replace(status.String(), "info", "unknown", 1)
	case col.role == roleError && isRolledBack(v):
		l.right, l.inactive = "fail", true
	case col.role == roleError && isUnreached(canonical(text)) && !d.isAskedAbout(text):
		l.right, l.inactive = "unknown", true // unless a status says more
	}
	return l
}

// isInQuestion reports whether the cause asks what a call with this status meant.
func (d *draft) isInQuestion(col *column, status string) bool {
	asked := map[history.Hint]bool{
		history.HintAbsent:  strings.Contains(d.cause, "not-found="),
		history.HintRefused: strings.Contains(d.cause, "refusals="),
	}
	for i, v := range d.valuesOf(col) {
		// Beside an error text, the question is about that text.
		if asked[d.ops[i].Hint] && textOf(v) == status && isNoError(d.records[i].cells[roleError]) {
			return true
		}
	}
	return false
}

// isAskedAbout reports whether an error text may be why the input was refused.
func (d *draft) isAskedAbout(text string) bool {
	return strings.Contains(d.cause, "error-fields=") || strings.Contains(d.cause, "but the error is") && text != ""
}

var readingFlag = regexp.MustCompile(`--reading ([a-z=,-]+)`)

// writeReadings opens the questions that the cause names, and with asksStart also
// the one about the initial state.
func (d *draft) writeReadings(asksStart bool) {
	var asked words
	finding, _, _ := strings.Cut(d.cause, "\n") // further lines are advice
	if d.asksEncoding() {                       // the setting answers it
		finding = ""
	}
	for _, flag := range readingFlag.FindAllStringSubmatch(finding, -1) {
		for answer := range strings.SplitSeq(flag[1], ",") {
			name, _, _ := strings.Cut(answer, "=")
			asked.add(name)
		}
	}
	var lines []line
	for _, question := range history.Questions() {
		if name, answers, _ := strings.Cut(question, "="); slices.Contains(asked, name) {
			lines = append(lines, readingLine(name, answers))
		}
	}
	d.blankReadings = len(lines)
	if asksStart && !slices.Contains(asked, "initial") {
		lines = append(lines, readingLine("initial", ""))
		d.blanks-- // this line alone is no reason for a draft
	}
	d.writeSection(inReadings, "The answers of tenet history check --reading, for the whole history.", lines)
}

func readingLine(name, answers string) line {
	if name == "initial" {
		answers = "empty|inferred if the store was in use|distinct if it held no value that the history writes"
	}
	return line{left: name, right: unanswered, comment: strings.ReplaceAll(answers, "|", ", ")}
}

// lacksStart reports whether the user has not said how the store began. Whether that matters
// shows only in a check, and to ask then would take a second round.
func (d *draft) lacksStart() bool {
	_, isMapped := d.given.lookup(inReadings, "initial")
	_, isSettled := d.readings.Answer("initial")
	return !isMapped && !isSettled
}
