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
// Draft calls read once, which must read the input from its start with the given
// options. It looks at the first 250,000 records or 100 MiB of each file, and lists
// up to 64 words in a section. It returns "" if no mapping can help, as with a
// syntax error.
func Draft(opts Options, read func(Options) (*history.History, error), cause error) string {
	s := takeSurvey(opts, read, false)
	if s == nil || s.rows == 0 {
		return ""
	}
	doubts := s.doubts()
	d := newDraft(s, doubts, cause, false)
	// Without a ?, a draft helps only if it changes how the input is read.
	if d.blanks == 0 && !d.proposes && (s.detected.hasRecords() || d.isNative()) {
		var flaw *history.Error
		if !s.detected.hasRecords() || !errors.As(cause, &flaw) || flaw.Line == 0 {
			return ""
		}
		// A record is wrong although all its fields have roles, so a role may be wrong.
		if d = newDraft(s, doubts, cause, true); d.blanks == 0 {
			return ""
		}
	}
	return fmt.Sprintf("# Draft mapping for %s. Save it, replace each ?, and pass it with --mapping FILE.\n%s", display.Clean(s.name), &d.text)
}

func newDraft(s *survey, doubts []doubt, cause error, doubtsRoles bool) *draft {
	d := &draft{survey: s, cause: cause.Error(), doubts: doubts, doubtsRoles: doubtsRoles}
	errors.As(cause, &d.question)
	d.writeFields()
	d.writeOperations()
	d.writeEvents()
	d.writeOutcomes()
	d.writePatterns()
	d.writeReadings()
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
	cause    string
	question *question // nil unless Review has made the cause
	doubts   []doubt
	// doubtsRoles opens the roles of the key and all values.
	doubtsRoles bool

	text strings.Builder
	// blanks counts the lines with a ?, and blankOperations those about operations.
	blanks, blankOperations int
	// proposes is true if a line has a meaning that the reader does not find itself.
	proposes bool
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
	for _, text := range display.Wrap(help, "# ", "# ", 100) {
		if help != "" {
			d.text.WriteString(text + "\n")
		}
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
	case d.asksSeparator():
		lines = append(lines, line{left: separatorSetting, right: unanswered, comment: `between the elements that a read returns, such as | or " "; or none`})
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
	d.writeSection(settings, "", lines)
}

func (d *draft) asksEncoding() bool { return d.question != nil && d.question.field == "" }

// asksSeparator reports whether the cause is a read that should have a collection.
func (d *draft) asksSeparator() bool {
	return d.opts.Mapping.separator() == "" && lacksCollection.MatchString(d.cause)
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

// writePatterns offers to split a text that seems to hold several fields.
func (d *draft) writePatterns() {
	var lines []line
	hasSpace := func(name string) bool { return strings.Contains(name, " ") }
	switch {
	case len(d.opts.Mapping.entries(inPatterns)) > 0:
	case strings.Contains(d.cause, "has no old value") && d.blanks == 0:
		lines = append(lines, line{left: cmp.Or(d.column[roleInput], d.column[roleValue]), right: unanswered, comment: "such as `(?P<old>.*)->(?P<new>.*)`"})
	case slices.ContainsFunc(d.operations, hasSpace):
		lines = append(lines, line{left: d.column[roleOp], right: `(?P<op>\S+) (?P<key>\S+) ?(?P<value>.*)`, inactive: true})
	case d.info.Format == CallsLog && d.column[roleOp] == "":
		lines = append(lines, line{left: logLine, right: `(?P<client>\S+) (?P<op>\S+) ...`, inactive: true, comment: "in place of the fields above"})
	}
	d.writeSection(inPatterns, "A regular expression for a field. Its named groups become fields.", lines)
}

func (d *draft) writeFields() {
	var lines []line
	for _, col := range d.columns {
		if l, isShown := d.fieldLine(col); isShown {
			lines = append(lines, l)
		}
	}
	d.writeSection(inFields, "The role of each field: "+strings.Join(fieldMeanings(), ", ")+" (none). "+
		"if-version counts the writes of a key, and if-revision is any other version that a put expects.", lines)
}

func (d *draft) fieldLine(col *column) (l line, isShown bool) {
	l = line{left: col.name, right: unanswered, comment: "such as " + samplesOf(col)}
	var roleDoubts, likely words
	for _, doubt := range d.doubts {
		if doubt.column != col || doubt.values != nil {
			continue
		}
		roleDoubts.add(doubt.meaning)
		// A role that could only overturn one verdict has no support until it has done so.
		if doubt.overturns == anyVerdict || d.question != nil && d.question.field == col.name {
			likely.add(doubt.meaning)
		}
	}
	if len(likely) > 0 {
		l.comment = "perhaps " + strings.Join(likely, " or ") + "; " + l.comment
	}
	if col.parent != nil && isSplitTime(col.parent) {
		l.comment = "perhaps " + roles[col.parent.role].name + " and a unit: s, ms, us or ns; " + l.comment
	}
	stated, isMapped := d.opts.Mapping.lookup(inFields, col.name)
	switch {
	case isMapped && col.meaning != "":
		l.right = stated
		mayPair := stated == noMeaning && d.doubtsRoles && d.lacksPairing()
		// While the whole has a role, an answer about a part would have no effect.
		hidesPart := col.role >= roleValue && col.role <= roleNew && d.hasOpenPart(col)
		if d.isBlamed(col) || mayPair || hidesPart {
			l.right, l.comment = unanswered, "was "+stated+"; "+l.comment
		}
		return l, true
	case len(col.samples) == 0 && (col.role == noRole || col.parts != nil):
		return l, false
	case d.column[roleOp] == "" && col.isInRecords(): // the next draft has them, without positions
		return l, false
	case d.mayBeAccessSet(col):
		l.comment = "reads or writes if it has the keys and values of a transaction, or -; " + l.comment
	case col.holdsRecords:
		l.comment = "records if each element is a call, statements if the list is a transaction, or -"
	case len(roleDoubts) > 0:
	case col.role != noRole && (d.contested[col.role] || d.isBlamed(col)):
		l.comment = "perhaps " + roles[col.role].name + "; " + l.comment
	case d.lacksTime() && d.isStrayOperand(col.role): // from and to may be the times
	case col.role != noRole:
		l.right = roles[col.role].name
		l.inactive = d.hasOpenPart(col)
	case col.parts != nil && col.isInValue(): // its parts have lines
		return l, false
	case col.parts != nil:
		// A list is as likely one value as a tuple. A map mostly just groups fields.
		l.inactive = col.samples[0].Kind() != history.KindList
		l.comment = "a role if it is one value, with - for its parts; or -; " + l.comment
	case col.isInValue() && !d.hasOpenPart(col.root()) && !d.isBlamed(col.root()):
		// A line about a part would take the role from the whole.
		l.inactive = true
		return l, col.parent.samples[0].Kind() == history.KindMap || !isJepsen(d.detected)
	default:
		l.right = d.guessRole(col)
	}
	return l, true
}

// isInRecords reports whether a column is part of a list that may hold records.
func (col *column) isInRecords() bool {
	return col.parent != nil && (col.parent.holdsRecords || col.parent.isInRecords())
}

// mayBeAccessSet reports whether a column may have the keys that a transaction read
// or wrote. It is a map, and no field of the input is named like an operation.
func (d *draft) mayBeAccessSet(col *column) bool {
	namesOperation := slices.ContainsFunc(d.columns, func(other *column) bool {
		r, _ := usualRole(canonical(other.leaf))
		return r == roleOp || other.role == roleOp
	})
	return !namesOperation && col.role == noRole && col.samples[0].Kind() == history.KindMap && !hasUsualPart(col)
}

func hasUsualPart(col *column) bool {
	for _, part := range col.parts {
		if r, _ := usualRole(canonical(part.leaf)); r != noRole {
			return true
		}
	}
	return false
}

// lacksPairing reports whether no field says to which call a return belongs.
func (d *draft) lacksPairing() bool {
	return d.hasEvents && d.column[roleClient] == "" && d.column[roleID] == "" && !d.pairsByID
}

func (col *column) root() *column {
	for col.parent != nil && col.hidden {
		col = col.parent
	}
	return col
}

// hasOpenPart reports whether the draft asks about the parts of a field with a role:
// one is in doubt, or is named like a role that no field has.
func (d *draft) hasOpenPart(col *column) bool {
	if isSplitTime(col) {
		return true
	}
	if d.column[roleOp] == "" && col.parts != nil && len(col.samples) > 0 && col.samples[0].Kind() == history.KindMap {
		return true // without operations, there are no doubts
	}
	for _, part := range col.parts {
		r, _ := usualRole(canonical(part.leaf))
		lacksRole := (r == roleOp || r == roleKey) && d.column[r] == ""
		if lacksRole || slices.ContainsFunc(d.doubts, func(doubt doubt) bool { return doubt.column == part }) || d.hasOpenPart(part) {
			return true
		}
	}
	return false
}

// isBlamed reports whether the cause is about a value of the column, or proposes to
// choose another field for its role.
func (d *draft) isBlamed(col *column) bool {
	if col.role == noRole || d.question != nil {
		return false
	}
	if d.doubtsRoles && strings.Contains(d.cause, endsEarly) {
		return isTime(col.role)
	}
	if d.doubtsRoles {
		return col.role >= roleKey && col.role <= roleNew
	}
	hasWrongValue := strings.Contains(d.cause, strconv.Quote(col.title)+" is ") && col.role != roleOp
	return hasWrongValue || strings.Contains(d.cause, "--field "+roles[col.role].name+"=")
}

// guessRole returns the meaning of an unused field if its name shows it, or a ?.
func (d *draft) guessRole(col *column) string {
	r, _ := usualRole(canonical(col.leaf))
	rivals := slices.ContainsFunc(d.columns, func(other *column) bool {
		usual, _ := usualRole(canonical(other.leaf))
		return other != col && other.parts == nil && usual == r
	})
	switch {
	case d.usesDuration() && d.column[roleDuration] == "" && col.label == d.ignored.duration:
		return roles[roleDuration].name
	case d.hasEvents && col.parent == nil && slices.Contains(idNames, canonical(col.leaf)) && d.pairsByID:
		return roles[roleID].name
	case d.isStrayOperand(r):
		return unanswered
	case r == roleStatus && col.parent != nil && slices.ContainsFunc(col.samples, isNoStatus):
		return unanswered // it may be the result, as in {"Ok": 7}
	case r != noRole && d.column[r] == "" && !rivals:
		d.proposes = true
		return roles[r].name
	case slices.Contains(d.outcomeFields, col.name), col.name == logLine, col.leaf == doubtField, col.name == "index" && d.hasEvents:
		return noMeaning
	case d.lacksPairing(): // even a field such as node may be the client
	case d.isExempt(col) && !d.lacksTime() && !strings.Contains(d.cause, "--field") && !strings.Contains(d.cause, "the role id"):
		return noMeaning
	case d.isExempt(col) && d.question != nil:
		return noMeaning
	}
	return unanswered
}

// isStrayOperand reports whether r is old or new in an input without a
// compare-and-set. Names such as from and to then mean something else.
func (d *draft) isStrayOperand(r role) bool {
	return (r == roleOld || r == roleNew) && !slices.ContainsFunc(d.ops, func(op history.Operation) bool { return isCAS(op.F) })
}

func isNoStatus(v history.Value) bool {
	_, isStatus := statusOf(v)
	return !isStatus
}

func samplesOf(col *column) string {
	var texts []string
	for _, v := range col.samples {
		texts = append(texts, opfield.Short(v))
	}
	return cmp.Or(strings.Join(texts, ", "), "nil")
}

func (d *draft) writeOperations() {
	if d.column[roleOp] == "" {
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
		}
		if isRefused || !isMapped && !isFunction(meaning) {
			l.right = unanswered
			d.blankOperations++
		}
		lines = append(lines, l)
	}
	d.proposes = d.proposes || d.opts.Mapping == nil && slices.ContainsFunc(lines, func(l line) bool { return l.right == "commit" })
	d.writeSection(inOperations, "A function that tenet history --help lists, such as get, put, cas, put-if-absent, delete, add, "+
		"enqueue, dequeue, acquire or release; put-if for a put with an if- field; begin, commit or abort; or skip.", lines)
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
	d.writeSection(inEvents, "call, return, or a return with an outcome: ok, fail (no effect) or unknown; or skip.", lines)
}

// writeOutcomes lists the statuses and errors, and the values that may be such.
func (d *draft) writeOutcomes() {
	help := "ok, fail (no effect), unknown, not-found, refused (a condition did not hold), or value (no outcome). * stands for any text."
	for _, col := range d.columns {
		var lines []line
		for _, text := range d.outcomeTexts(col) {
			lines = append(lines, d.outcomeLine(col, text))
		}
		if len(lines) > 0 || slices.Contains(d.outcomeFields, col.name) {
			d.writeSection(inOutcomes+col.name, help, lines)
			help = ""
		}
	}
}

// outcomeTexts returns the values of a column that may be outcomes, and that the
// mapping lacks. The key in a text becomes a *, and so do numbers if there are many texts.
func (d *draft) outcomeTexts(col *column) words {
	var texts, general words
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
		text := replaceKey(textOf(v), textOf(op.Key), "*")
		texts.add(text)
		general.add(longNumber.ReplaceAllString(text, "*"))
	}
	const many = 12
	if len(texts) > many {
		return general
	}
	return texts
}

// longNumber matches the numbers in a text, unless they may be a status code.
var longNumber = regexp.MustCompile(`\b\d{4,}\b|\b\d\d?\b|\B\d+`)

func (d *draft) outcomeLine(col *column, text string) line {
	l, v := line{left: text, right: unanswered}, history.String(text)
	status, isStatus := statusOf(v)
	s := signalOf(v, history.Nil)
	switch {
	case s == absent:
		l.comment = "perhaps not-found"
	case s == refused:
		l.comment = "perhaps refused"
	case col.role == roleStatus && d.isInQuestion(col, text):
		// A meaning that the draft filled in would override the answer under [readings].
		l.comment = "perhaps not-found, refused or unknown"
	case col.role == roleStatus && isStatus && s != negative:
		l.right = strings.Replace(status.String(), "info", "unknown", 1)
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

// writeReadings opens the questions that the cause names.
func (d *draft) writeReadings() {
	if d.asksEncoding() { // the setting answers it
		d.writeSection(inReadings, "", nil)
		return
	}
	var asked words
	for _, flag := range readingFlag.FindAllStringSubmatch(d.cause, -1) {
		for answer := range strings.SplitSeq(flag[1], ",") {
			name, _, _ := strings.Cut(answer, "=")
			asked.add(name)
		}
	}
	var lines []line
	for _, question := range history.Questions() {
		if name, answers, _ := strings.Cut(question, "="); slices.Contains(asked, name) {
			lines = append(lines, line{left: name, right: unanswered, comment: strings.ReplaceAll(answers, "|", ", ")})
		}
	}
	d.writeSection(inReadings, "The answers of --reading, for the whole history.", lines)
}
