package format

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file finds the operation of a record from the field that is filled, as a
// mapping says with "input of put".

// fieldWithRole returns a field that the input has only implicitly.
func fieldWithRole(r role, v history.Value) field {
	name := roles[r].name
	return field{&column{name: name, title: name, role: r, meaning: name}, v, r, false}
}

// isFilled reports whether f shows that its record has the operation of its column.
func (f field) isFilled() bool {
	if f.role == noRole { // a flag
		return !isUnset(f.typed())
	}
	return !f.value.IsNil()
}

// withOperation adds the operation to a row.
func (c *calls) withOperation(row []field) (_ []field, wrong string) {
	var filled *column
	var present words
	for _, f := range row {
		if f.operation == "" {
			continue
		}
		present.add(f.operation)
		switch {
		case !f.isFilled():
		case filled != nil && filled.operation != f.operation:
			wrong = fmt.Sprintf("both %q and %q are filled: expected only the fields of %s, or only those of %s", filled.name, f.name, filled.operation, f.operation)
		default:
			filled = f.column
		}
	}
	operation := history.Nil
	switch _, hasDefault := c.opts.Mapping.lookup(inOperations, ""); {
	case filled != nil:
		operation = history.String(filled.operation)
	case hasDefault:
	case len(present) == 1 && !c.untyped && isReader(history.String(present[0])): // as in {"pop": null}
		operation = history.String(present[0])
	}
	return append(row, fieldWithRole(roleOp, operation)), wrong
}
