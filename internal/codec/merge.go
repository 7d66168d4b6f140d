package codec

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"slices"
	"strings"
)

// merger carries unknown fields from a stored JSON value over to its successor. It needs
// no Go type, because it compares three texts:
//
//   - stored is what was stored.
//   - known is what the type writes after it has read that. It lacks the unknown fields.
//   - next is what the type writes after the update.
type merger struct {
	// keeps decides about each unknown field.
	keeps func(name string) bool
	// structs has the names of the type's fields that are structs.
	structs map[string]bool
}

var emptyObject = jsontext.Value("{}")

// anyJSON accepts all that encoding/json does.
var anyJSON = jsonv2.JoinOptions(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))

// addFieldRemedy also works for a field that no build has any more.
const addFieldRemedy = "update the value with a build whose type has that field"

func unmatchedElement(index int, name string) error {
	return within(indexStep(index), fmt.Errorf("the update has changed or replaced an element with the stored field %q, "+
		"which the type lacks, and it is unknown whether that field still applies: %s", name, addFieldRemedy))
}

// values returns next with the unknown fields of stored.
func (m merger) values(stored, known, next jsontext.Value) (jsontext.Value, error) {
	kind := next.Kind()
	switch {
	case bytes.Equal(stored, known) || stored.Kind() != kind || known.Kind() != kind:
		return next, nil
	case kind == jsontext.KindBeginObject:
		return m.objects(membersOf(stored), membersOf(known), membersOf(next))
	case kind == jsontext.KindBeginArray:
		return m.arrays(elementsOf(stored), elementsOf(known), elementsOf(next))
	case bytes.Equal(known, next):
		return stored, nil // which may have more digits than a float64
	default:
		return next, nil
	}
}

func (m merger) objects(stored, known, next object) (jsontext.Value, error) {
	stored.respell(known)
	var merged []jsontext.Value
	for _, name := range next.names {
		value := next.values[name]
		if stored.has(name) {
			// The type omits a struct if all the fields that it knows are zero.
			read := emptyObject
			if known.has(name) {
				read = known.values[name]
			}
			var err error
			value, err = m.values(stored.values[name], read, value)
			if err != nil {
				return nil, within("."+name, err)
			}
		}
		merged = append(merged, member(name, value))
	}
	for _, name := range stored.names {
		if next.has(name) {
			continue
		}
		value, err := m.remains(name, stored.values[name], known.values[name])
		if err != nil {
			return nil, within("."+name, err)
		}
		if value != nil && m.keeps(name) {
			merged = append(merged, member(name, value))
		}
	}
	return enclose('{', merged, '}'), nil
}

// remains returns what is left of a member that the type does not write after the update, or nil.
func (m merger) remains(name string, stored, known jsontext.Value) (jsontext.Value, error) {
	if known == nil {
		return stored, nil
	}
	// It is a deleted key or a nil pointer, unless it is a struct that is zero now.
	if !m.structs[name] || !isObject(known) {
		return nil, nil
	}
	// A map key may have the same name, so the caller must be able to try the member as a whole.
	m.keeps = func(string) bool { return true }
	unknown, err := m.values(stored, known, emptyObject)
	if bytes.Equal(unknown, emptyObject) {
		return nil, nil
	}
	return unknown, err
}

// arrays pairs the elements by their content, since an update may move them.
func (m merger) arrays(stored, known, next []jsontext.Value) (jsontext.Value, error) {
	if len(stored) != len(known) { // the type has not read it element by element
		return enclose('[', next, ']'), nil
	}
	// unpaired has the positions of the stored elements, by their known content.
	unpaired := map[string][]int{}
	for i, content := range known {
		unpaired[string(content)] = append(unpaired[string(content)], i)
	}

	merged := slices.Clone(next)
	paired := map[string]int{} // a position for each content that has stayed
	var changed []int          // the positions in next that have no partner
	for i, content := range next {
		positions := unpaired[string(content)]
		if len(positions) == 0 {
			changed = append(changed, i)
			continue
		}
		from := positions[0]
		unpaired[string(content)] = positions[1:]
		paired[string(content)] = from
		var err error
		merged[i], err = m.values(stored[from], known[from], content)
		if err != nil {
			return nil, within(indexStep(i), err)
		}
	}

	for from, content := range known {
		if positions := unpaired[string(content)]; len(positions) == 0 || from < positions[0] {
			continue
		}
		// The element was removed, or else it has become one of the changed ones.
		twin, hasTwin := paired[string(content)]
		unknown := m.unknownData(stored[from], content)
		if unknown != "" && len(changed) > 0 {
			return nil, unmatchedElement(from, unknown)
		}
		// Either of two elements that look equal may be the one that was removed.
		if hasTwin && !bytes.Equal(stored[twin], stored[from]) {
			if either := cmp.Or(unknown, m.unknownData(stored[twin], content)); either != "" {
				return nil, unmatchedElement(from, either)
			}
		}
		// Unknown fields that are zero do no harm, even if the element is another one.
		if _, isChanged := slices.BinarySearch(changed, from); isChanged {
			var err error
			merged[from], err = m.values(stored[from], content, next[from])
			if err != nil {
				return nil, within(indexStep(from), err)
			}
		}
	}
	return enclose('[', merged, ']'), nil
}

// unknownData returns the name of an unknown field of a stored value that is not zero, or "".
func (m merger) unknownData(stored, known jsontext.Value) string {
	if stored.Kind() != known.Kind() {
		return ""
	}
	switch stored.Kind() {
	case jsontext.KindBeginObject:
		storedMembers := membersOf(stored)
		knownMembers := membersOf(known)
		storedMembers.respell(knownMembers)
		for _, name := range storedMembers.names {
			value := storedMembers.values[name]
			if !knownMembers.has(name) && !isZeroJSON(value) && m.keeps(name) {
				return cmp.Or(name, `""`)
			}
			if inner := m.unknownData(value, knownMembers.values[name]); inner != "" {
				return inner
			}
		}
	case jsontext.KindBeginArray:
		knownElements := elementsOf(known)
		for i, element := range elementsOf(stored) {
			if i == len(knownElements) {
				break
			}
			if inner := m.unknownData(element, knownElements[i]); inner != "" {
				return inner
			}
		}
	}
	return ""
}

// zeroTexts are those of zero values, also of a time and a UUID. A struct with zero fields is
// missing, because it looks like a map that is used as a set.
var zeroTexts = []string{"null", "false", "0", `""`, "[]", "{}", `"0001-01-01T00:00:00Z"`, `"00000000-0000-0000-0000-000000000000"`}

func isZeroJSON(v jsontext.Value) bool { return slices.Contains(zeroTexts, string(v)) }

// object is a JSON object whose values are not parsed.
type object struct {
	names  []string // in their order
	values map[string]jsontext.Value
}

func (o object) has(name string) bool { return o.values[name] != nil }

// respell gives a stored name the spelling of the known one, since the decoder ignores
// the case.
func (o object) respell(known object) {
	missing := map[string]string{}
	for _, name := range known.names {
		if !o.has(name) {
			missing[strings.ToLower(name)] = name
		}
	}
	for i, name := range o.names {
		spelling, isMissing := missing[strings.ToLower(name)]
		if isMissing && !known.has(name) && !o.has(spelling) {
			o.names[i] = spelling
			o.values[spelling] = o.values[name]
			delete(o.values, name)
		}
	}
}

// membersOf splits a valid JSON object. Any other value has no members.
func membersOf(v jsontext.Value) object {
	o := object{values: map[string]jsontext.Value{}}
	if !isObject(v) {
		return o
	}
	parts := elementsOf(v)
	for i := 0; i+1 < len(parts); i += 2 {
		unquoted, _ := jsontext.AppendUnquote(nil, parts[i]) // it replaces invalid UTF-8, as the decoder has
		name := string(unquoted)
		if !o.has(name) {
			o.names = append(o.names, name)
		}
		o.values[name] = parts[i+1]
	}
	return o
}

// elementsOf splits a valid JSON array. For an object, it returns the names and the
// values in turn.
func elementsOf(v jsontext.Value) (elements []jsontext.Value) {
	d := jsontext.NewDecoder(bytes.NewReader(v), anyJSON)
	_, _ = d.ReadToken() // the opening bracket
	for {
		element, err := d.ReadValue()
		if err != nil { // at the closing bracket
			return elements
		}
		elements = append(elements, element.Clone())
	}
}

func member(name string, value jsontext.Value) jsontext.Value {
	text := appendString(nil, name)
	text = append(text, ':')
	return append(text, value...)
}

func enclose(opening byte, parts []jsontext.Value, closing byte) jsontext.Value {
	text := []byte{opening}
	for i, part := range parts {
		if i > 0 {
			text = append(text, ',')
		}
		text = append(text, part...)
	}
	return append(text, closing)
}
