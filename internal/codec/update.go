package codec

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// maxTriedNames bounds the unknown names that EncodeUpdate tries one at a time.
const maxTriedNames = 256

// EncodeUpdate is Encode for a value that replaces stored ones, from which it was derived.
// It keeps the stored fields that T lacks, such as those of a newer build. There are
// several stored values if concurrent writes were merged.
func EncodeUpdate[T any](value T, stored ...string) (string, error) {
	v := reflect.ValueOf(&value).Elem()
	text, f, err := encode(v, Stored)
	if err != nil {
		return "", err
	}
	u := update{plan: planOf(v.Type()), value: v, form: f}
	if err := u.addUnknown(stored); err != nil {
		return "", within(v.Type().String(), err)
	}
	if len(u.sources) == 0 {
		return text, nil
	}
	text, err = u.merge()
	if err != nil {
		return "", within(v.Type().String(), err)
	}
	return text, nil
}

// update is the state of one call of EncodeUpdate.
type update struct {
	plan  *plan
	value reflect.Value
	// form is that of the result, and of all texts that are compared.
	form form
	// sources are the stored values that have more than the type has read.
	sources []source
}

// source is a stored value without its mark.
type source struct {
	text     jsontext.Value
	isMarked bool
	// read is what the type has made of it.
	read reflect.Value
}

// addUnknown finds the stored values that the type would not write again as they are.
func (u *update) addUnknown(stored []string) error {
	own := u.form
	for _, text := range stored {
		read := reflect.New(u.value.Type()).Elem()
		if err := u.plan.read(read, text, Stored); err != nil {
			return err
		}
		content, isMarked := strings.CutPrefix(text, exactMark)
		f := own
		if isMarked {
			f = exact
		}
		if again, err := marshalAs(f, read); err == nil && again == content {
			continue
		}
		u.sources = append(u.sources, source{text: jsontext.Value(content), isMarked: isMarked, read: read})
		if isMarked {
			u.form = exact // an unknown field may need it
		}
	}
	return nil
}

// merge returns the value's encoding with the unknown fields of all sources.
func (u *update) merge() (string, error) {
	unknown := map[string]bool{}
	text, err := u.mergeKeeping(func(name string) bool {
		unknown[name] = true
		return true
	})
	if err != nil || u.plan.verify(u.value, text, Stored) == nil {
		return text, err
	}

	// The type does read some of those fields, as an unmarshaler does that knows a former
	// name. Keeping such a field would undo the update.
	if len(unknown) > maxTriedNames {
		return "", errors.New("the stored value has many fields that the type reads but does not write: replace the whole value")
	}
	for _, tried := range slices.Sorted(maps.Keys(unknown)) {
		text, err := u.mergeKeeping(func(name string) bool { return name == tried })
		unknown[tried] = err != nil || u.plan.verify(u.value, text, Stored) == nil
	}
	text, err = u.mergeKeeping(func(name string) bool { return unknown[name] })
	if err != nil {
		return "", err
	}
	return text, u.plan.verify(u.value, text, Stored)
}

// mergeKeeping is merge for only those unknown fields that keeps accepts.
func (u *update) mergeKeeping(keeps func(name string) bool) (string, error) {
	text, err := u.mergeInOrder(u.sources, keeps)
	if err != nil {
		return "", err
	}
	if len(u.sources) > 1 {
		// The first source to have a field wins. If the order matters, a write would be lost.
		backward := slices.Clone(u.sources)
		slices.Reverse(backward)
		other, err := u.mergeInOrder(backward, keeps)
		if err != nil {
			return "", err
		}
		if !haveSameContent(text, other) {
			return "", errors.New("concurrent writes differ in a field that the type lacks, so its merge function cannot resolve them: " +
				"update the key with the build that has the field")
		}
	}
	if u.form == exact {
		return exactMark + string(text), nil
	}
	return string(text), nil
}

func (u *update) mergeInOrder(sources []source, keeps func(name string) bool) (jsontext.Value, error) {
	text, err := marshalAs(u.form, u.value)
	if err != nil {
		return nil, err
	}
	m := merger{keeps: keeps, structs: map[string]bool{}}
	u.plan.addStructNames(m.structs, map[*plan]bool{})
	next := jsontext.Value(text)
	for _, s := range sources {
		if u.form == exact && !s.isMarked && bytes.Contains(s.text, []byte(`"`+binaryPrefix)) {
			return nil, fmt.Errorf("the stored value has a string that begins with %q, which the new value's form would change: "+
				"update the value with a build whose type has all its fields", binaryPrefix)
		}
		known, err := marshalAs(u.form, s.read)
		if err != nil {
			return nil, err
		}
		next, err = m.values(s.text, jsontext.Value(known), next)
		if err != nil {
			return nil, err
		}
		if err := m.checkMoves(s.text, jsontext.Value(known), jsontext.Value(text)); err != nil {
			return nil, err
		}
	}
	return next, nil
}

// haveSameContent compares JSON without the order of fields.
func haveSameContent(a, b jsontext.Value) bool {
	sorted := func(v jsontext.Value) []byte {
		text, err := jsontext.AppendFormat(nil, v, anyJSON, jsontext.ReorderRawObjects(true))
		if err != nil {
			return v
		}
		return text
	}
	return bytes.Equal(sorted(a), sorted(b))
}

// addStructNames adds the JSON names of all fields within a type that are structs.
func (p *plan) addStructNames(names map[string]bool, visited map[*plan]bool) {
	if p == nil || visited[p] {
		return
	}
	visited[p] = true
	p.elem.addStructNames(names, visited)
	for _, planned := range p.fields {
		f := p.goType.Field(planned.index)
		if f.Type.Kind() == reflect.Struct {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			names[cmp.Or(name, f.Name)] = true
		}
		planned.plan.addStructNames(names, visited)
	}
}
