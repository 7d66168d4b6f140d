package value

import (
	"encoding/binary"
	"fmt"
	"reflect"
)

// Unmarshaler is a type that sets itself from a value. [Value.Decode] calls the
// method.
type Unmarshaler interface{ UnmarshalTLA(Value) error }

// Decode stores v in the Go variable that target points to. It is the inverse
// of [Of]. In addition, a string accepts the name of a model value, a slice
// accepts a set, and an empty interface receives the Value itself.
//
// Decode returns an error, which names the part of the target, if v has another
// shape or an integer does not fit. A record must have exactly the fields of
// the struct, except that fields tagged omitzero may be missing.
func (v Value) Decode(target any) error {
	p := reflect.ValueOf(target)
	switch {
	case p.Kind() != reflect.Pointer || p.IsNil():
		return fmt.Errorf("cannot decode into %T: pass a pointer that is not nil", target)
	case v.IsZero():
		return failf("the zero Value is not a TLA+ value")
	}
	return v.decode(p.Elem(), 0)
}

func (v Value) decode(x reflect.Value, depth int) error {
	if depth > maxGoDepth {
		return failf("more than %d levels of nesting", maxGoDepth)
	}
	if u, ok := x.Addr().Interface().(Unmarshaler); ok {
		if err := u.UnmarshalTLA(v); err != nil {
			return failf("%v.UnmarshalTLA: %w", x.Type(), err)
		}
		return nil
	}
	t, kind := x.Type(), v.code[0]
	text := kind == kindString || kind == kindModel
	fields, record := v.Fields()
	x.SetZero()
	switch k := t.Kind(); {
	case t == valueType, k == reflect.Interface && t.NumMethod() == 0:
		x.Set(reflect.ValueOf(v))
	case t == stateType && record:
		x.Set(reflect.ValueOf(NewState(fields...)))
	case k == reflect.Pointer:
		if v != Model(string(Nil)) {
			x.Set(reflect.New(t.Elem()))
			return v.decode(x.Elem(), depth+1)
		}
	case k == reflect.Bool && kind == kindBool:
		x.SetBool(v == Bool(true))
	case (x.CanInt() || x.CanUint()) && kind == kindInt:
		switch n := int64(binary.BigEndian.Uint64([]byte(v.code[1:])) ^ 1<<63); {
		case x.CanInt() && !x.OverflowInt(n):
			x.SetInt(n)
		case x.CanUint() && n >= 0 && !x.OverflowUint(uint64(n)):
			x.SetUint(uint64(n))
		default:
			return failf("%d does not fit the Go type %v", n, t)
		}
	case k == reflect.String && text:
		x.SetString(v.code[1:])
	case isBytes(t) && text:
		x.SetBytes([]byte(v.code[1:]))
	case (k == reflect.Slice || k == reflect.Array) && (v.IsSet() || v.IsTuple()):
		return decodeList(v.Elements(), x, depth+1)
	case isSet(t) && v.IsSet():
		var pairs []Pair
		for _, e := range v.Elements() {
			pairs = append(pairs, Pair{e, Record()})
		}
		return decodeMap(pairs, x, depth+1)
	case k == reflect.Map && !isSet(t) && kind == kindFunction:
		pairs, _ := v.Pairs()
		return decodeMap(pairs, x, depth+1)
	case k == reflect.Struct && record:
		return decodeStruct(fields, x, depth+1)
	default:
		return failf("%s does not fit the Go type %v", brief(v), t)
	}
	return nil
}

func decodeList(elems []Value, x reflect.Value, depth int) error {
	if x.Kind() == reflect.Slice {
		x.Set(reflect.MakeSlice(x.Type(), len(elems), len(elems)))
	} else if x.Len() != len(elems) {
		return failf("%d elements do not fit the Go type %v", len(elems), x.Type())
	}
	for i, e := range elems {
		if err := e.decode(x.Index(i), depth); err != nil {
			return within(err, "[%d]", i)
		}
	}
	return nil
}

func decodeMap(pairs []Pair, x reflect.Value, depth int) error {
	x.Set(reflect.MakeMap(x.Type()))
	for i, p := range pairs {
		key, elem := reflect.New(x.Type().Key()).Elem(), reflect.New(x.Type().Elem()).Elem()
		if err := p.Key.decode(key, depth); err != nil {
			return within(err, "[key]")
		}
		if err := p.Value.decode(elem, depth); err != nil {
			return within(err, "[%s]", brief(p.Key))
		}
		if x.SetMapIndex(key, elem); x.Len() != i+1 {
			return failf("%s and another key convert to the same %v", brief(p.Key), key.Type())
		}
	}
	return nil
}

func decodeStruct(fields []Field, x reflect.Value, depth int) error {
	goFields, err := fieldsOf(x.Type())
	if err != nil {
		return err
	}
	left := make(map[string]Value, len(fields))
	for _, f := range fields {
		left[f.Name] = f.Value
	}
	for _, f := range goFields {
		v, ok := left[f.name]
		delete(left, f.name)
		if ok {
			if err := v.decode(x.FieldByIndex(f.index), depth); err != nil {
				return within(err, ".%s", f.goName)
			}
		} else if !f.omitZero {
			return failf("%s has no field %s: rename %s with a tla tag, or tag it omitzero", brief(Record(fields...)), f.name, f.goName)
		}
	}
	for _, f := range fields {
		if _, ok := left[f.Name]; ok {
			return failf("%v has no field for %s: add one", x.Type(), f.Name)
		}
	}
	return nil
}
