package codec

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
)

// An unknown field stays in its place: under the same names, or with the same element of a
// list. That is wrong if the update has moved the object that it belongs to. A Go value does
// not show where it came from, so such an update is refused on any sign of a move.

// moves collects those signs. The texts are as in merger.
type moves struct {
	merger
	// left has the former content of each object that was changed or removed, and arrived the
	// content of each that was changed or added. Their values are an unknown field with data
	// that the object's place has had, or "".
	left, arrived map[string]string
	// lost is an unknown field with data of an object that was removed, or "".
	lost string
	// hasAdded means that there is an object in a new place.
	hasAdded bool
}

// checkMoves returns an error if an update may have moved an object to or from a place with
// unknown data.
func (m merger) checkMoves(stored, known, next jsontext.Value) error {
	found := moves{merger: m, left: map[string]string{}, arrived: map[string]string{}}
	found.visit(stored, known, next)

	// The update may also have edited the object, so any new one may be the one that is gone.
	if found.lost != "" && found.hasAdded {
		return mayHaveMoved(found.lost)
	}
	name := ""
	for content, atSource := range found.left {
		if atTarget, hasArrived := found.arrived[content]; hasArrived {
			name = max(name, atSource, atTarget) // the order of the map must not choose the error
		}
	}
	if name != "" {
		return mayHaveMoved(name)
	}
	return nil
}

func mayHaveMoved(name string) error {
	return fmt.Errorf("the update may have moved or replaced a part with the stored field %q, which the type lacks: %s", name, addFieldRemedy)
}

// visit compares what one place holds before and after the update. A text is nil where the
// place does not exist.
func (m *moves) visit(stored, known, next jsontext.Value) {
	switch {
	case bytes.Equal(known, next):
	case known != nil && next != nil && known.Kind() != next.Kind():
		m.visit(stored, known, nil)
		m.visit(nil, nil, next)
	case isObject(known) || isObject(next):
		m.visitObjects(stored, known, next)
	case known.Kind() == jsontext.KindBeginArray || next.Kind() == jsontext.KindBeginArray:
		m.visitArrays(stored, known, next)
	}
}

func (m *moves) visitObjects(stored, known, next jsontext.Value) {
	unknown := m.unknownData(stored, known)
	if known == nil {
		m.hasAdded = true
	} else {
		m.left[string(known)] = max(m.left[string(known)], unknown)
	}
	if next == nil {
		m.lost = max(m.lost, unknown)
	} else {
		m.arrived[string(next)] = max(m.arrived[string(next)], unknown)
	}

	storedMembers := membersOf(stored)
	knownMembers := membersOf(known)
	nextMembers := membersOf(next)
	storedMembers.respell(knownMembers)
	for _, name := range knownMembers.names {
		m.visit(storedMembers.values[name], knownMembers.values[name], nextMembers.values[name])
	}
	for _, name := range nextMembers.names {
		if !knownMembers.has(name) {
			m.visit(nil, nil, nextMembers.values[name])
		}
	}
}

// visitArrays ignores the elements that the list still has, since merger follows those. Any
// other one counts as removed or added.
func (m *moves) visitArrays(stored, known, next jsontext.Value) {
	storedElements := elementsOf(stored)
	nextElements := elementsOf(next)
	unpaired := map[string]int{}
	for _, element := range nextElements {
		unpaired[string(element)]++
	}
	for i, element := range elementsOf(known) {
		switch {
		case unpaired[string(element)] > 0:
			unpaired[string(element)]--
		case i < len(storedElements):
			m.visit(storedElements[i], element, nil)
		}
	}
	for _, element := range nextElements {
		if unpaired[string(element)] > 0 {
			m.visit(nil, nil, element)
		}
	}
}

func isObject(v jsontext.Value) bool { return v.Kind() == jsontext.KindBeginObject }
