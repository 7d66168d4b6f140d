package format

import (
	"iter"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/spelling"
)

// A table has no types. This file gives its values those that all its cells together allow.

var valueRoles = []role{roleValue, roleInput, roleOutput, roleOld, roleNew, roleIfValue}

// typeValues gives the values of a table their types. They are all text if the
// calls append to text, because a table cannot distinguish 12 from "12". For
// several files, [OpenAll] decides this.
func (c *calls) typeValues() {
	areText := c.opts.text || c.opts.file == "" && c.hasOperation(isAppend) && !c.hasLists()
	hasFractions := false
	hasCollections := false
	for _, r := range valueRoles {
		for i, v := range c.records.filled(r) {
			switch {
			case !areText:
				*v = typedCell(*v)
				hasFractions = hasFractions || spelling.IsFraction(*v)
				hasCollections = hasCollections || isCollection(*v)
			case r == roleOutput && isCAS(strings.ToLower(textOf(c.records.cell(i, roleOp)))): // it still returns a boolean
				*v = typedCell(*v)
			case v.Kind() == history.KindInt:
				*v = history.String(v.String())
			}
		}
	}
	// With several files, the same text could become a number in only some of them.
	if hasFractions && c.opts.file == "" {
		c.typeFractions()
	}
	if hasCollections {
		c.alignElements()
	}
}

func isCollection(v history.Value) bool {
	return v.Kind() == history.KindList || v.Kind() == history.KindSet
}

// values yields the cells of all valueRoles. The caller may change them.
func (c *calls) values() iter.Seq[*history.Value] {
	return func(yield func(*history.Value) bool) {
		for _, r := range valueRoles {
			for _, v := range c.records.filled(r) {
				if !yield(v) {
					return
				}
			}
		}
	}
}

// typeFractions turns cells such as 9.5 into numbers, unless two different ones would become
// equal. Those may be versions, such as 1.1 and 1.10.
func (c *calls) typeFractions() {
	spellings := map[float64]history.Value{}
	numbers := map[history.Value]history.Value{}
	for v := range c.values() {
		if !spelling.IsFraction(*v) {
			continue
		}
		x, err := strconv.ParseFloat(textOf(*v), 64)
		if earlier, isSeen := spellings[x]; err != nil || isSeen && earlier != *v {
			return
		}
		spellings[x] = *v
		numbers[*v] = history.Float(x)
	}
	for v := range c.values() {
		if number, isFraction := numbers[*v]; isFraction {
			*v = number
		}
	}
}

// alignElements gives the elements of collections the type of the cell that has their value
// alone. So after an add of 17, the result ['17'] has that 17.
func (c *calls) alignElements() {
	alone := map[history.Value]bool{}
	for v := range c.values() {
		if !isCollection(*v) {
			alone[*v] = true
		}
	}
	for v := range c.values() {
		if !isCollection(*v) || opfield.IsTransaction(*v) {
			continue
		}
		elements := v.Elems()
		isChanged := false
		for i, element := range elements {
			if alone[element] {
				continue
			}
			for _, other := range otherSpellings(element) {
				if alone[other] {
					elements[i] = other
					isChanged = true
					break
				}
			}
		}
		switch {
		case !isChanged:
		case v.Kind() == history.KindSet:
			*v = history.Set(elements...)
		default:
			*v = history.List(elements...)
		}
	}
}

// otherSpellings returns the values that an element could have become in a cell of its own.
func otherSpellings(element history.Value) []history.Value {
	text := textOf(element)
	if inner, isBytes := strings.CutPrefix(text, "b'"); isBytes {
		text = strings.TrimSuffix(inner, "'")
	}
	spellings := []history.Value{valueCell(text)}
	if x, err := strconv.ParseFloat(text, 64); err == nil && spelling.IsFraction(spellings[0]) {
		spellings = append(spellings, history.Float(x))
	}
	return spellings
}

// hasLists reports whether some value of a table is a list.
func (c *calls) hasLists() bool {
	for r := roleValue; r <= roleNew; r++ {
		for _, v := range c.records.filled(r) {
			if typedCell(*v).Kind() == history.KindList {
				return true
			}
		}
	}
	return false
}
