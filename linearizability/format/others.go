package format

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file decides whether a field without a role is ignored or asked about. Such a field
// may be a condition, an outcome or a part of the key, so only a listed name is ignored.

// Names are in canonical form.
var (
	// logNames describe the record, and not the call.
	logNames    = strings.Fields("index opindex seq line level logger metadata id opid callid reqid requestid traceid spanid")
	alarmLevels = strings.Fields("warn warning error fatal critical severe")
	// serverNames may as well name the client or the key, if no other field does.
	serverNames = strings.Fields("node host server endpoint replica")
)

// isUnused reports whether a column has values, and nothing gives them a meaning.
func (c *calls) isUnused(col *column) bool {
	return col.isIgnored && col.role == noRole && col.meaning == "" && !slices.Contains(c.outcomeFields, col.name)
}

// describesRecord reports whether the name of a column shows that it cannot matter.
func (c *calls) describesRecord(col *column) bool {
	name := canonical(col.leaf)
	if slices.Contains(serverNames, name) {
		return c.isSettled(roleClient) && c.isSettled(roleKey)
	}
	mayBeKey := (name == "id" || name == "index") && !c.isSettled(roleKey) && !c.hasEvents
	return slices.Contains(logNames, name) && !mayBeKey && !col.reportsFailure
}

// noteFailure notices a field such as level or metadata that may tell how a call has ended.
func (col *column) noteFailure(v history.Value) {
	text, _ := v.Text()
	isOutcome := func(e history.Entry) bool { return isNamedLikeOutcome(textOf(e.Key)) }
	isAlarm := func(level string) bool { return strings.EqualFold(level, text) }
	if slices.ContainsFunc(alarmLevels, isAlarm) || slices.ContainsFunc(v.Entries(), isOutcome) {
		col.reportsFailure = true
	}
}

// isSettled reports whether a column has a role, or the user has said that none has.
func (c *calls) isSettled(r role) bool {
	return c.column[r] != "" || c.opts.Fields[roles[r].name] != "" || r == roleClient && c.opts.file != ""
}

// needsRole reports whether the user has to say what a column is.
func (c *calls) needsRole(col *column) bool {
	readings := c.opts.Readings
	switch {
	case !c.isUnused(col), c.describesRecord(col), readings.Answer("fields") != "":
		return false
	case readings.Answer("scopes") == "keys", readings.Answer("error-fields") == "unknown":
		return true // these say that some field matters, but not which
	}
	// A field with the name of a role lacks that role only if the user has said so.
	isDeclined := col.usual != noRole && col.parent == nil || c.opts.Fields[canonical(col.leaf)] != ""
	return c.opts.Mapping == nil && !isDeclined
}

// requireRoles returns an error if a column needs a role.
func (c *calls) requireRoles() error {
	at := slices.IndexFunc(c.columns, c.needsRole)
	if at < 0 {
		return nil
	}
	return fail(c.name, 0, noRoleFor(c.columns[at].label))
}

func noRoleFor(field history.Value) string {
	return fmt.Sprintf("the field %s has no role: expected --field ROLE=NAME or a --mapping; if no such field matters, pass --reading fields=ignored", opfield.Short(field))
}

// ignoredNote lists the unused columns, or returns "".
func (c *calls) ignoredNote() string {
	var labels []history.Value
	for _, col := range c.columns {
		if c.isUnused(col) || col.role == roleDuration && !c.usesDuration() {
			labels = append(labels, col.label)
		}
	}
	return ignoredNote(labels)
}

func ignoredNote(fields []history.Value) string {
	const maxNames = 16
	if len(fields) == 0 {
		return ""
	}
	var names []string
	for _, key := range fields[:min(len(fields), maxNames)] {
		names = append(names, opfield.Short(key))
	}
	if len(fields) > maxNames {
		names = append(names, "and more")
	}
	return "ignored fields: " + strings.Join(names, ", ")
}

// noResults is the message for an input whose reads may have their results in an
// ignored field. role is the one that such a field would have.
func noResults(ignored, role string) string {
	return fmt.Sprintf("no read has a result (%s): expected one; choose its field with --field %s=NAME, or confirm with --reading fields=ignored", ignored, role)
}
