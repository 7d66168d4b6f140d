package specdiagram

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/datum"
)

// A step's summary has one line for all variables, so each gets little room.
const (
	// maxWhole is the length up to which a new value is shown whole.
	maxWhole = shortValue / 2
	// maxChange is the length up to which the changes of a value are listed.
	maxChange = 64
)

// changes summarizes step i.
func (l *layout) changes(i int) string {
	var all []string
	for v, name := range l.program.Variables {
		before, after := l.trace[i-1].State[v], l.trace[i].State[v]
		if !slices.Contains(l.perNode, v) {
			all = append(all, change(name, before, after)...)
			continue
		}
		for j, key := range keys(after) {
			ofNode := fmt.Sprintf("%s[%v]", name, key)
			all = append(all, change(ofNode, datum.At(before, j), datum.At(after, j))...)
		}
	}
	return strings.Join(all, ", ")
}

// change describes how a value changes: by its new value if that is short,
// or else by the parts that differ, or else only by its name.
func change(name string, before, after datum.Datum) []string {
	text := after.String()
	if text == before.String() {
		return nil
	}
	if len(text) <= maxWhole {
		return []string{name + " = " + text}
	}

	var parts []string
	switch {
	case isListable(before) && isListable(after):
		parts = setChanges(name, before, after)
	case after.IsFunction() && slices.EqualFunc(keys(before), keys(after), datum.Identical):
		for i, key := range keys(after) {
			parts = append(parts, change(partName(name, key), datum.At(before, i), datum.At(after, i))...)
		}
	}
	if len(parts) == 0 || len(strings.Join(parts, ", ")) > maxChange {
		return []string{name + " changes"}
	}
	return parts
}

// setChanges lists the elements that a set gains, and those that it loses.
func setChanges(name string, before, after datum.Datum) (parts []string) {
	for _, element := range onlyIn(after, before) {
		parts = append(parts, name+" gains "+element)
	}
	for _, element := range onlyIn(before, after) {
		parts = append(parts, name+" loses "+element)
	}
	return parts
}

// onlyIn returns the elements of set that other lacks. It compares their texts,
// because TLA+ cannot compare values of different types.
func onlyIn(set, other datum.Datum) (texts []string) {
	inOther := map[string]bool{}
	for _, element := range datum.Elements(other) {
		inOther[element.String()] = true
	}
	for _, element := range datum.Elements(set) {
		if text := element.String(); !inOther[text] {
			texts = append(texts, text)
		}
	}
	return texts
}
