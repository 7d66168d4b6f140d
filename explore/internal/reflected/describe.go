package reflected

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// String describes x and its type in one line. Values that [Append] accepts
// have equal descriptions if and only if they have equal encodings.
func String(x any) string { return new(describer).text(reflect.ValueOf(&x).Elem()) }

// Describe returns the result of the Describe or String method of x. Without
// either, it describes a struct, or a pointer to one, with one line per field,
// and any other value in one line. It accepts any value, even a cyclic one.
func Describe(x any) []string {
	switch x := x.(type) {
	case interface{ Describe() []string }:
		return x.Describe()
	case fmt.Stringer:
		return strings.Split(strings.TrimSuffix(x.String(), "\n"), "\n")
	}
	v := reflect.Indirect(reflect.ValueOf(x))
	switch {
	case !v.IsValid():
		return []string{"nil"}
	case v.Kind() == reflect.Struct:
		return new(describer).fields(v)
	}
	return []string{new(describer).text(v)}
}

// maxRepeats limits how often shared parts are described again, which can take
// exponential time.
const maxRepeats = 1000

// reference identifies a pointer, slice or map.
type reference struct {
	typ     reflect.Type
	address uintptr
}

type describer struct {
	open    map[reference]bool // all that were seen; true while being described
	repeats int
}

func (d *describer) text(v reflect.Value) string {
	if nilable(v) && v.IsNil() {
		return "nil"
	}
	if k := v.Kind(); k == reflect.Map || (k == reflect.Pointer || k == reflect.Slice && v.Len() > 0) && v.Type().Elem().Size() > 0 {
		r := reference{v.Type(), v.Pointer()}
		switch open, seen := d.open[r]; {
		case open:
			return "<cycle>"
		case seen && d.repeats == maxRepeats:
			return "<shared>"
		case seen:
			d.repeats++
		case d.open == nil:
			d.open = map[reference]bool{}
		}
		d.open[r] = true
		defer func() { d.open[r] = false }()
	}
	switch v.Kind() {
	case reflect.Pointer:
		return "&" + d.text(v.Elem())
	case reflect.Interface:
		if v = v.Elem(); v.Kind() == reflect.Struct {
			return typeName(v.Type()) + d.text(v)
		}
		return typeName(v.Type()) + "(" + d.text(v) + ")"
	case reflect.Struct:
		return "{" + strings.Join(d.fields(v), ", ") + "}"
	case reflect.Slice, reflect.Array:
		elements := make([]string, v.Len())
		for i := range elements {
			elements[i] = d.text(v.Index(i))
		}
		return "[" + strings.Join(elements, ", ") + "]"
	case reflect.Map:
		return "{" + strings.Join(d.entries(v), ", ") + "}"
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		return "<" + v.Kind().String() + ">"
	default:
		return scalarText(v)
	}
}

func (d *describer) fields(v reflect.Value) []string {
	fields := make([]string, v.NumField())
	for i := range fields {
		fields[i] = v.Type().Field(i).Name + ": " + d.text(v.Field(i))
	}
	return fields
}

// entries sorts integer keys by value, and other keys by their text.
func (d *describer) entries(v reflect.Value) []string {
	type entry struct {
		signed   int64
		unsigned uint64
		text     string
	}
	var entries []entry
	for key, value := range v.Seq2() {
		e := entry{text: d.text(key) + ": " + d.text(value)}
		if key.CanInt() {
			e.signed = key.Int()
		} else if key.CanUint() {
			e.unsigned = key.Uint()
		}
		entries = append(entries, e)
	}
	slices.SortFunc(entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.signed, b.signed), cmp.Compare(a.unsigned, b.unsigned), cmp.Compare(a.text, b.text))
	})
	texts := make([]string, len(entries))
	for i, e := range entries {
		texts[i] = e.text
	}
	return texts
}

// scalarText shows an integer that has a String method as "Leader(2)", because
// the method may return the same name for different values.
func scalarText(v reflect.Value) string {
	var number any
	switch {
	case v.CanInt():
		number = v.Int()
	case v.CanUint():
		number = v.Uint()
	case v.CanFloat():
		return fmt.Sprint(v.Float())
	case v.CanComplex():
		return fmt.Sprint(v.Complex())
	case v.Kind() == reflect.Bool:
		return strconv.FormatBool(v.Bool())
	default:
		return strconv.Quote(v.String())
	}
	if v.Type().Implements(reflect.TypeFor[fmt.Stringer]()) {
		return fmt.Sprintf("%v(%d)", reflect.ValueOf(number).Convert(v.Type()).Interface(), number)
	}
	return fmt.Sprint(number)
}

var (
	typeNames sync.Map // by reflect.Type
	nameTypes sync.Map // the inverse
)

// typeName returns a name that no other type in this process has. Types that Go
// prints alike, such as local types of two functions, are numbered in the order
// of their first use.
func typeName(t reflect.Type) string {
	if name, ok := typeNames.Load(t); ok {
		return name.(string)
	}
	name := t.String()
	for i := 2; ; i++ {
		if owner, _ := nameTypes.LoadOrStore(name, t); owner == t {
			typeNames.Store(t, name)
			return name
		}
		name = fmt.Sprintf("%v#%d", t, i)
	}
}
