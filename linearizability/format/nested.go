package format

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file reads the records that are inside a field of another record.

// isNested reports whether the mapping says that f holds calls or statements.
func (f field) isNested() bool { return f.meaning == asRecords || f.meaning == asStatements }

// addNested adds the records inside row[at]. Each also has the other fields of the row.
func (c *calls) addNested(line int, row []field, at int) error {
	outer, shared := row[at], slices.Delete(slices.Clone(row), at, at+1)
	if outer.meaning == asStatements {
		shared = append(shared, fieldWithRole(roleTxn, history.Int(int64(c.rows))))
	}
	whole := outer.typed()
	isGrouped := whole.Kind() == history.KindMap || outer.groupRole != ""
	switch {
	case whole.IsNil():
		return nil
	case whole.Kind() != history.KindList && (whole.Kind() != history.KindMap || outer.meaning != asRecords):
		return fail(c.name, line, fmt.Sprintf("%q is %s: expected a list of %s", outer.name, opfield.Short(whole), outer.meaning))
	case !isGrouped:
		return c.addElements(line, shared, outer.column, whole.Elems())
	case whole.Kind() == history.KindList:
		whole = byPosition(whole)
	}
	outer.holdsGroups = true
	for _, group := range whole.Entries() {
		records, ofGroup := group.Value.Elems(), shared
		if group.Value.Kind() == history.KindMap {
			records = []history.Value{group.Value}
		} else if group.Value.Kind() != history.KindList && !group.Value.IsNil() {
			return fail(c.name, line, fmt.Sprintf("%s in %q is %s: expected records; if it is another field, give it a line in the mapping",
				opfield.Short(group.Key), outer.name, opfield.Short(group.Value)))
		}
		if outer.groupRole != "" {
			// The names in JSON are always text, so they get their types as in a table.
			ofGroup = append(slices.Clone(shared), fieldWithRole(roleNamed(outer.groupRole), keyCell(textOf(group.Key))))
		}
		if err := c.addElements(line, ofGroup, outer.column, records); err != nil {
			return err
		}
	}
	return nil
}

// addElements adds a row for each record, whose fields are parts of outer.
func (c *calls) addElements(line int, shared []field, outer *column, records []history.Value) error {
	for _, element := range records {
		inner := slices.Clone(shared)
		for _, part := range c.partsOf(field{column: outer, value: element}) {
			if part.meaning == "" && part.role == noRole {
				part.role = c.nestedRole(part.column)
			}
			inner = c.expand(inner, part)
		}
		if err := c.addRow(line, inner); err != nil {
			return err
		}
	}
	return nil
}

// nestedRole gives a field of a nested record the role that its own name has.
func (c *calls) nestedRole(col *column) role {
	if col.role != noRole { // Options.Fields has its path
		return col.role
	}
	col.role, col.unit = roleOf(col.leaf, c.opts.Fields)
	if slices.Contains(singleRoles, col.role) && c.opts.Mapping.gives(col.role) {
		col.role = noRole
	}
	return col.role
}

// gatherOthers moves the fields of a record that the mapping does not name into the
// field otherFields.
func (c *calls) gatherOthers(record []history.Entry) []history.Entry {
	var named, others []history.Entry
	for _, e := range record {
		name := textOf(e.Key)
		if _, hasLine := c.opts.Mapping.lookup(inFields, name); hasLine && name != otherFields || c.opts.Mapping.splits(name) {
			named = append(named, e)
		} else {
			others = append(others, e)
		}
	}
	return append(named, history.Entry{Key: history.String(otherFields), Value: history.Map(others...)})
}
