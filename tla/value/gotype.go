package value

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unicode"
)

// tagOptions are the options of a tla struct tag.
type tagOptions struct{ set, model, omitZero bool }

// goField is a field of a struct that is a field of its record.
type goField struct {
	name, goName string
	index        []int
	tagOptions
}

// structs caches the results of fieldsOf: reflect.Type to []goField.
var structs sync.Map

// fieldsOf returns the fields of the record for a struct type.
func fieldsOf(t reflect.Type) ([]goField, error) {
	if known, ok := structs.Load(t); ok {
		return known.([]goField), nil
	}
	var fields []goField
	hidden := 0
	for i := range t.NumField() {
		f := t.Field(i)
		tag, tagged := f.Tag.Lookup("tla")
		switch {
		case tag == "-":
		case f.Anonymous && !tagged && f.Type.Kind() == reflect.Struct:
			inner, err := fieldsOf(f.Type)
			if err != nil {
				return nil, err
			}
			for _, g := range inner {
				g.index = append([]int{i}, g.index...)
				fields = append(fields, g)
			}
		case f.IsExported():
			g, err := parseTag(f, tag)
			if err != nil {
				return nil, failf("field %s of %v: %w", f.Name, t, err)
			}
			fields = append(fields, g)
		case tagged:
			return nil, failf("field %s of %v has a tla tag, but is not exported", f.Name, t)
		default:
			hidden++
		}
	}
	if len(fields) == 0 && hidden > 0 {
		return nil, failf("%v has no exported fields: export them, give the type a conversion method, or tag its field `tla:\"-\"`", t)
	}
	for i, f := range fields {
		if slices.ContainsFunc(fields[:i], func(g goField) bool { return g.name == f.name }) {
			return nil, failf("two fields of %v have the name %s: rename one with a tla tag", t, f.name)
		}
	}
	structs.Store(t, fields)
	return fields, nil
}

func parseTag(f reflect.StructField, tag string) (goField, error) {
	words := strings.Split(tag, ",")
	g := goField{name: words[0], goName: f.Name, index: f.Index}
	if g.name == "" {
		g.name = lowerFirstWord(f.Name)
	}
	for _, word := range words[1:] {
		switch word {
		case "set":
			if k := f.Type.Kind(); k != reflect.Slice && k != reflect.Array {
				return g, errors.New("the option set needs a slice or an array")
			}
			g.set = true
		case "model":
			g.model = true
		case "omitzero":
			g.omitZero = true
		default:
			return g, fmt.Errorf("unknown option %q: use set, model or omitzero", word)
		}
	}
	return g, nil
}

// lowerFirstWord turns VotedFor into votedFor, RMState into rmState, and IDs
// into ids.
func lowerFirstWord(name string) string {
	r := []rune(name)
	for i := 0; i < len(r) && unicode.IsUpper(r[i]); i++ {
		if i > 0 && i+1 < len(r) && unicode.IsLower(r[i+1]) && string(r[i+1:]) != "s" {
			break
		}
		r[i] = unicode.ToLower(r[i])
	}
	return string(r)
}

func isSet(t reflect.Type) bool {
	return t.Kind() == reflect.Map && t.Elem().Kind() == reflect.Struct && t.Elem().NumField() == 0
}

func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem() == reflect.TypeFor[byte]()
}

// conversionError is an error in the part of a Go value that path selects.
type conversionError struct {
	path string
	err  error
}

func (e *conversionError) Error() string {
	if e.path == "" {
		return e.err.Error()
	}
	return fmt.Sprintf("%s: %v", shorten(strings.TrimPrefix(e.path, ".")), e.err)
}

func (e *conversionError) Unwrap() error { return e.err }

func failf(format string, args ...any) error {
	return &conversionError{err: fmt.Errorf(format, args...)}
}

// within prepends a selector to the path of an error that failf returned.
func within(err error, format string, args ...any) error {
	var e *conversionError
	if errors.As(err, &e) {
		e.path = fmt.Sprintf(format, args...) + e.path
	}
	return err
}

func brief(v Value) string { return shorten(v.String()) }

func shorten(s string) string {
	if r := []rune(s); len(r) > 80 {
		return string(r[:77]) + "..."
	}
	return s
}
