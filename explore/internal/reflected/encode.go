// Package reflected encodes, clones and describes Go values by reflection,
// including their unexported fields.
package reflected

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"
)

// Append appends the canonical encoding of x to b. Two values have the same
// encoding if and only if they have the same types and contents. Nil differs
// from empty, and -0 from 0. Addresses and capacities are not encoded.
//
// Append returns an error for a value whose behavior depends on more than its
// contents, such as a function, or two pointers to the same variable.
func Append(b []byte, x any) ([]byte, error) {
	if x == nil {
		return appendString(b, ""), nil
	}
	return AppendUntyped(appendString(b, typeName(reflect.TypeOf(x))), x)
}

// AppendUntyped is like [Append], but omits the type of x, which must not be
// nil. It is for values that are compared only with values of the same type.
func AppendUntyped(b []byte, x any) ([]byte, error) {
	var e encoder
	b, err := e.value(b, reflect.ValueOf(x))
	if err != nil {
		return nil, fmt.Errorf("cannot encode (%T)%s: %s", x, err.path, err.reason)
	}
	return b, nil
}

// unsupported is a part of a value that has no encoding.
type unsupported struct{ path, reason string }

func (u *unsupported) in(step string) *unsupported { return &unsupported{step + u.path, u.reason} }

// span is a range of addresses, without end.
type span struct{ start, end uintptr }

type encoder struct {
	visited []span // sorted and disjoint
}

// visit records the memory that a pointer, slice or map refers to. It fails if
// another part of the value refers to any of that memory, as in every cycle.
func (e *encoder) visit(v reflect.Value) *unsupported {
	size := uintptr(1)
	if v.Kind() == reflect.Pointer {
		size = v.Type().Elem().Size()
	} else if v.Kind() == reflect.Slice {
		size = v.Type().Elem().Size() * uintptr(v.Cap()) // append may write up to the capacity
	}
	if size == 0 {
		return nil
	}
	s := span{v.Pointer(), v.Pointer() + size}
	i, _ := slices.BinarySearchFunc(e.visited, s, func(a, b span) int { return cmp.Compare(a.start, b.start) })
	if i > 0 && e.visited[i-1].end > s.start || i < len(e.visited) && e.visited[i].start < s.end {
		return &unsupported{reason: "it is part of a cycle, or shares memory with another part of the value; store a copy or an index"}
	}
	e.visited = slices.Insert(e.visited, i, s)
	return nil
}

func (e *encoder) value(b []byte, v reflect.Value) ([]byte, *unsupported) {
	if nilable(v) {
		if v.IsNil() {
			return append(b, 0), nil
		}
		b = append(b, 1)
	}
	switch kind := v.Kind(); {
	case kind == reflect.Bool && v.Bool():
		return append(b, 1), nil
	case kind == reflect.Bool:
		return append(b, 0), nil
	case v.CanInt():
		return binary.AppendVarint(b, v.Int()), nil
	case v.CanUint():
		return binary.AppendUvarint(b, v.Uint()), nil
	case v.CanFloat() && math.IsNaN(v.Float()),
		v.CanComplex() && (math.IsNaN(real(v.Complex())) || math.IsNaN(imag(v.Complex()))):
		return nil, &unsupported{reason: "NaN is not equal to itself; use another value"}
	case v.CanFloat():
		return appendFloat(b, v.Float()), nil
	case v.CanComplex():
		return appendFloat(appendFloat(b, real(v.Complex())), imag(v.Complex())), nil
	case kind == reflect.String:
		return appendString(b, v.String()), nil
	case kind == reflect.Interface:
		return e.value(appendString(b, typeName(v.Elem().Type())), v.Elem())
	case kind == reflect.Struct:
		return e.fields(b, v)
	case kind == reflect.Array:
		return e.elements(b, v)
	case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Map:
		return e.reference(b, v)
	}
	return nil, &unsupported{reason: fmt.Sprintf("a %v cannot be copied or compared; store plain data instead", v.Type())}
}

func (e *encoder) reference(b []byte, v reflect.Value) ([]byte, *unsupported) {
	if err := e.visit(v); err != nil {
		return nil, err
	}
	switch t := v.Type(); {
	case v.Kind() == reflect.Slice:
		return e.elements(binary.AppendUvarint(b, uint64(v.Len())), v)
	case v.Kind() == reflect.Map:
		return e.entries(b, v)
	case t == reflect.TypeFor[*time.Location](), t.Implements(reflect.TypeFor[error]()):
		// A clone of io.EOF is not io.EOF, and a clone of time.Local is not local.
		return nil, &unsupported{reason: fmt.Sprintf("a %v is identified by its address; store a number or a string instead", t)}
	}
	return e.value(b, v.Elem())
}

func (e *encoder) fields(b []byte, v reflect.Value) (_ []byte, err *unsupported) {
	for i := range v.NumField() {
		if b, err = e.value(b, v.Field(i)); err != nil {
			return nil, err.in("." + v.Type().Field(i).Name)
		}
	}
	return b, nil
}

func (e *encoder) elements(b []byte, v reflect.Value) (_ []byte, err *unsupported) {
	for i := range v.Len() {
		if b, err = e.value(b, v.Index(i)); err != nil {
			return nil, err.in(fmt.Sprintf("[%d]", i))
		}
	}
	return b, nil
}

func (e *encoder) entries(b []byte, v reflect.Value) ([]byte, *unsupported) {
	entries := make([][]byte, 0, v.Len())
	for key, value := range v.Seq2() {
		entry, err := e.value(nil, key)
		if err == nil {
			entry, err = e.value(entry, value)
		}
		if err != nil {
			return nil, err.in("[" + new(describer).text(key) + "]")
		}
		entries = append(entries, entry)
	}
	slices.SortFunc(entries, bytes.Compare)
	return append(binary.AppendUvarint(b, uint64(len(entries))), bytes.Join(entries, nil)...), nil
}

func nilable(v reflect.Value) bool {
	k := v.Kind()
	return k == reflect.Pointer || k == reflect.Slice || k == reflect.Map || k == reflect.Interface ||
		k == reflect.Func || k == reflect.Chan || k == reflect.UnsafePointer
}

func appendFloat(b []byte, f float64) []byte {
	return binary.BigEndian.AppendUint64(b, math.Float64bits(f))
}

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}
