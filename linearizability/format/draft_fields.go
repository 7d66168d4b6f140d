package format

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/table"
	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file writes the section [fields] of a draft.

// These limit the lines of a draft, so that it fits on a screen.
const (
	// maxFieldLines is the number of fields from which those without a role share a line.
	maxFieldLines = 20
	// maxPartLines is the number of names from which a map is shown as a whole.
	maxPartLines = 12
)

func (d *draft) writeFields() {
	d.proposeStructure()
	var lines []line
	var others []string
	for _, col := range d.columns {
		l, isShown := d.fieldLine(col)
		if isShown && !l.inactive && l.right == unanswered {
			d.openFields = append(d.openFields, col)
			d.blocked = d.blocked || d.needsAnswer(col)
		}
		switch {
		case !isShown:
		case d.isEssential(col, l):
			lines = append(lines, l)
		case col.hidden && len(col.parent.parts) > maxPartLines:
		case len(lines) < maxFieldLines:
			lines = append(lines, l)
		case !l.inactive:
			others = append(others, quoteIfNeeded(col.name))
		}
	}
	_, hasOthers := d.opts.Mapping.lookup(inFields, otherFields)
	if len(others) > 0 && !hasOthers {
		lines = append(lines, line{left: otherFields, right: unanswered, comment: "- if no field without a line has a role"})
	}
	d.writeSection(inFields, "The role of each field: "+strings.Join(fieldMeanings(), ", ")+" (none). "+
		"if-version counts the writes of a key, and if-revision is any other version that a put expects.", lines)
	if len(others) > 0 {
		d.writeNames("Fields without a line", others)
	}
}

// needsAnswer reports whether the reader refuses the input while a field is open.
func (d *draft) needsAnswer(col *column) bool {
	mayBeMissing := d.lacksTime() && !d.hasEvents || d.lacksPairing() || d.needsPattern || d.lacksResults() && d.mayHaveResults()
	return d.needsRole(col.root()) || d.isBlamed(col.root()) || d.needsParts && col.isInValue() || isSplitTime(col.root()) || mayBeMissing
}

// isEssential reports whether the line of a column is shown however long the draft is.
func (d *draft) isEssential(col *column, l line) bool {
	_, isMapped := d.opts.Mapping.lookup(inFields, col.name)
	return isMapped || col.role != noRole || l.right != unanswered && l.right != noMeaning
}

// proposeStructure finds what the reader must know before it sees any call: where
// the records are, and that they are Jepsen's events.
func (d *draft) proposeStructure() {
	if kind := d.top["type"]; kind != nil && isJepsen(d.detected) && !d.hasEvents && kind.meaning == "" {
		if slices.ContainsFunc(kind.samples, func(v history.Value) bool { return textOf(v) == "invoke" }) {
			d.propose(kind.name, roles[roleEvent].name)
		}
	}
	if d.column[roleOp] != "" {
		return
	}
	if d.top[otherFields] == nil && d.hasListsOfRecords {
		d.propose(otherFields, asRecords)
		return
	}
	var inside, longest *column
	for _, col := range d.columns {
		if col.meaning == asRecords && col.parts != nil { // only its own fields are left to look into
			inside = col
		}
	}
	for _, col := range d.columns {
		isOpen := col.holdsRecords && col.meaning == "" && !col.isInRecords() && (inside == nil || col.parent == inside)
		if isOpen && (longest == nil || col.samples[0].Len() > longest.samples[0].Len()) {
			longest = col
		}
	}
	if longest == nil {
		return
	}
	name, siblings := otherFields, d.top
	if longest.parent != nil {
		name, siblings = longest.parent.name, longest.parent.parts
	}
	isMapOfLists := len(siblings) > 1
	for _, col := range siblings {
		isMapOfLists = isMapOfLists && col.holdsRecords
	}
	if !isMapOfLists || longest.parent == inside && inside != nil {
		name = longest.name
	}
	d.propose(name, asRecords)
}

func (d *draft) propose(field, meaning string) {
	d.proposed = d.proposed.with(inFields, field, meaning)
}

const aboutRecords = "records if each element is a call, statements if the list is a transaction, or -"

// recordsLine asks about a field whose records the draft has listed on trial.
func recordsLine(col *column) line {
	if col.holdsGroups {
		return line{left: col.name, right: unanswered, comment: "records by key or records by client, for what its names or positions are; or records"}
	}
	return line{left: col.name, right: unanswered, comment: aboutRecords}
}

func (d *draft) fieldLine(col *column) (l line, isShown bool) {
	l = line{left: col.name, right: unanswered, comment: samplesOf(col)}
	if col.parent != nil && isSplitTime(col.parent) {
		l.comment = "perhaps " + roles[col.parent.role].name + " and a unit: s, ms, us or ns; " + l.comment
	}
	stated, isMapped := d.opts.Mapping.lookup(inFields, col.name)
	_, isGiven := d.given.lookup(inFields, col.name)
	switch {
	case stated == asRecords && !isGiven:
		return recordsLine(col), true
	case !isMapped && col.meaning != "": // otherFields stands for it
		return l, false
	case isMapped && !isGiven && roleNamed(stated) != noRole && !isJepsen(d.detected):
		return proposedLine(col, l, stated), true
	case isMapped && col.meaning != "":
		l.right = stated
		mayPair := stated == noMeaning && d.lacksPairing()
		if d.isBlamed(col) || mayPair {
			l.right, l.comment = unanswered, "was "+stated+"; "+l.comment
		}
		return l, true
	case len(col.samples) == 0 && (col.role == noRole || col.parts != nil):
		return l, false
	case d.column[roleOp] == "" && col.isInRecords(): // the next draft has them, without positions
		return l, false
	case col.hidden && d.mayBeAccessSet(col.parent): // it may be a key
		l.inactive = true
	case d.mayBeAccessSet(col):
		l.comment = "reads or writes if it has the keys and values of a transaction, or -; " + l.comment
	case col.holdsRecords:
		l.comment = aboutRecords
	case d.modelName == "bank" && (col.role == roleKey || d.isStrayOperand(col.role) || col.role == roleValue && d.isBlamed(col)):
		l.comment = "input " + asPart + " for each account and then the amount, in the order of the fields; " + l.comment
	case col.role == roleDuration && d.isBlamed(col):
		l.comment = "duration and its unit, as in duration ms; " + l.comment
	case col.role == roleValue && d.column[roleOp] == "" && len(col.samples) > 0 && opfield.IsTransaction(col.samples[0]):
		l.right = roles[roleValue].name + " " + ofOperation + "txn"
	case col.role != noRole && d.isBlamed(col) && !isSplitTime(col):
		l.comment = "perhaps " + roles[col.role].name + "; " + l.comment
	case d.lacksTime() && d.isStrayOperand(col.role): // from and to may be the times
	case col.role != noRole:
		l.right = roles[col.role].name
		l.inactive = d.hasOpenPart(col)
		if d.mayHoldKey(col) {
			l.right, l.comment = unanswered, "input if it has no key, with - for its parts; "+l.comment
		}
	case col.parts != nil && col.isInValue(): // its parts have lines
		return l, false
	case col.parts != nil:
		// A list is as likely one value as a tuple. A map mostly just groups fields.
		hasList := slices.ContainsFunc(col.samples, func(v history.Value) bool { return v.Kind() == history.KindList })
		l.inactive = !hasList && len(col.parts) <= maxPartLines
		l.comment = "a role if it is one value, with - for its parts; or -; " + l.comment
	case col.isInValue() && !d.hasOpenPart(col.root()) && !d.isBlamed(col.root()):
		// A line about a part would take the role from the whole.
		l.inactive = true
		return l, col.parent.samples[0].Kind() == history.KindMap || !isJepsen(d.detected)
	default:
		l.right = d.roleInEffect(col)
		if l.right == unanswered && d.isNamedLikeRole(col) {
			d.propose(col.name, roles[col.usual].name) // to see the words that it would bring
			l = proposedLine(col, l, roles[col.usual].name)
		}
	}
	return l, true
}

// proposedLine fills in a role only if that is the field's very name. Any other is a
// guess, which the checks would take for the user's word.
func proposedLine(col *column, l line, role string) line {
	if canonical(col.leaf) == role {
		l.right = role
	} else {
		l.comment = "perhaps " + role + "; " + l.comment
	}
	return l
}

// isInRecords reports whether a column is part of a list that may hold records.
func (col *column) isInRecords() bool {
	return col.parent != nil && (col.parent.holdsRecords || col.parent.isInRecords())
}

// mayBeAccessSet reports whether a column may have the keys that a transaction read
// or wrote. It is a map, and no field of the input is named like an operation.
func (d *draft) mayBeAccessSet(col *column) bool {
	if col.role != noRole || len(col.samples) == 0 || col.samples[0].Kind() != history.KindMap {
		return false
	}
	namesOperation := slices.ContainsFunc(d.columns, func(other *column) bool { return other.usual == roleOp || other.role == roleOp })
	return !namesOperation && !hasUsualPart(col)
}

func hasUsualPart(col *column) bool {
	for _, part := range col.parts {
		if part.usual != noRole {
			return true
		}
	}
	return false
}

// lacksPairing reports whether no field says to which call a return belongs.
func (d *draft) lacksPairing() bool {
	return d.hasEvents && d.column[roleClient] == "" && d.column[roleID] == ""
}

// isInValue reports whether a column is a part of a field that is read as a whole.
func (col *column) isInValue() bool { return col.hidden && col.root().role != noRole }

func (col *column) root() *column {
	for col.parent != nil && col.hidden {
		col = col.parent
	}
	return col
}

// hasOpenPart reports whether the draft asks about the parts of a field with a role:
// one may be the key, the value or the outcome.
func (d *draft) hasOpenPart(col *column) bool {
	if isSplitTime(col) {
		return true
	}
	if d.column[roleOp] == "" && col.parts != nil && len(col.samples) > 0 && col.samples[0].Kind() == history.KindMap {
		return true // a part may be the operation
	}
	if d.mayHoldKey(col) || d.needsParts && col.role >= roleValue && col.role <= roleOutput && col.parts != nil {
		return true
	}
	for _, part := range col.parts {
		lacksRole := (part.usual == roleOp || part.usual == roleKey) && d.column[part.usual] == ""
		isEnvelope := part.usual == roleValue || part.isNamedLikeOutcome
		if lacksRole || isEnvelope || d.hasOpenPart(part) {
			return true
		}
	}
	return false
}

// mayHoldKey reports whether a list of arguments may begin with the key, because no field
// is the key, and some call has only one argument, or is a read.
func (d *draft) mayHoldKey(col *column) bool {
	if col.role != roleInput || d.column[roleKey] != "" {
		return false
	}
	for i, arguments := range d.records.filled(roleInput) {
		isList := arguments.Kind() == history.KindList && !opfield.IsTransaction(*arguments)
		if isList && (arguments.Len() == 1 || arguments.Len() > 1 && isReader(d.records.cell(i, roleOp))) {
			return true
		}
	}
	return false
}

// isBlamed reports whether the reader has refused a value of the column, or another
// column has a usual name of the same role.
func (d *draft) isBlamed(col *column) bool {
	return col.role != noRole && (d.blamed[col.role] || d.contested[col.role])
}

// isNamedLikeRole reports whether an unused field is the only one with the name of a
// role that no field has.
func (d *draft) isNamedLikeRole(col *column) bool {
	r := col.usual
	// It may be the result, as in {"Ok": 7}.
	mayBeResult := r == roleStatus && col.parent != nil && slices.ContainsFunc(col.samples, isNoStatus)
	isRival := func(other *column) bool { return other != col && other.parts == nil && other.usual == r }
	return r != noRole && d.column[r] == "" && !d.isStrayOperand(r) && !mayBeResult && !slices.ContainsFunc(d.columns, isRival)
}

// roleInEffect returns the meaning that the reader gives a field without a role anyway, or a ?.
func (d *draft) roleInEffect(col *column) string {
	switch {
	case d.isStrayOperand(col.usual), d.isNamedLikeRole(col), col.usual == roleStatus && col.parent != nil:
	case col.hasOutcomes, col.name == logLine, col.leaf == hintField:
		return noMeaning
	case d.lacksPairing(): // even a field such as node may be the client
	case d.lacksTime() && slices.Contains(idNames, canonical(col.leaf)): // the records may be events
	case d.describesRecord(col):
		return noMeaning
	}
	return unanswered
}

// isStrayOperand reports whether r is old or new in an input without a
// compare-and-set. Names such as from and to then mean something else.
func (d *draft) isStrayOperand(r role) bool {
	return (r == roleOld || r == roleNew) && !slices.ContainsFunc(d.ops, func(op history.Operation) bool { return isCAS(op.F) })
}

func isNoStatus(v history.Value) bool { return senseOfStatus(v, history.Nil) == unlisted }

// samplesOf lists all values of a column if they are a few short words, since these
// may need lines of their own. Otherwise it gives examples.
func samplesOf(col *column) string {
	const examples, width = 3, 70
	var texts []string
	for _, v := range col.samples {
		texts = append(texts, opfield.Short(v))
	}
	if all := strings.Join(texts, ", "); len(texts) < maxSamples && len(all) <= width {
		return "has " + cmp.Or(all, "nil")
	}
	texts = texts[:min(len(texts), examples)]
	for len(texts) > 1 && len(strings.Join(texts, ", ")) > width {
		texts = texts[:len(texts)-1]
	}
	return "such as " + strings.Join(texts, ", ")
}

// isTimeWithoutUnit reports whether a field is named like a time, and has numbers in no stated unit.
func (col *column) isTimeWithoutUnit() bool {
	unit, isTime := timeNameUnit(col.leaf)
	isText := func(v history.Value) bool { return !table.IsNumber(textOf(v)) }
	return isTime && unit == 0 && !slices.ContainsFunc(col.samples, isText)
}
