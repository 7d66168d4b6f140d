// Package parts finds the state machines that an application holds in its fields.
package parts

import (
	"reflect"

	"github.com/tenet-go/tenet/rsm"
)

// maxDepth ends the search in state machines that point to each other.
const maxDepth = 8

// Find returns app if it is a T. Otherwise it returns each T among the state machines that app
// holds in its fields, in their fields, and so on. It follows another pointer only if its type
// leads to a T, and looks into no map or slice: other goroutines may be using those.
func Find[T any](app rsm.StateMachine) []T { return find[T](reflect.ValueOf(app), maxDepth) }

func find[T any](v reflect.Value, depth int) []T {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	isPointer := v.Kind() == reflect.Pointer
	if depth == 0 || !v.IsValid() || isPointer && v.IsNil() {
		return nil
	}
	if found, ok := reflect.TypeAssert[T](v); ok {
		return []T{found}
	}
	if isPointer {
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct {
		return nil
	}
	var all []T
	for _, field := range fieldsOf(v, reflect.TypeFor[T]()) {
		all = append(all, find[T](field, depth-1)...)
	}
	return all
}

// fieldsOf returns the fields of a struct that are state machines or lead to the wanted type, and
// pointers to those that are structs.
func fieldsOf(v reflect.Value, wanted reflect.Type) (fields []reflect.Value) {
	if !v.CanAddr() {
		copied := reflect.New(v.Type()).Elem()
		copied.Set(v)
		v = copied
	}
	for _, field := range v.Fields() {
		// Only through its address can an unexported field be used.
		pointer := reflect.NewAt(field.Type(), field.Addr().UnsafePointer())
		switch {
		case field.Kind() == reflect.Struct:
			fields = append(fields, pointer)
		case field.Type().Implements(reflect.TypeFor[rsm.StateMachine]()), leadsTo(field.Type(), wanted, map[reflect.Type]bool{}):
			fields = append(fields, pointer.Elem())
		}
	}
	return fields
}

// leadsTo reports whether the wanted type is among those that pointers and fields lead to.
func leadsTo(t, wanted reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch {
	case t.AssignableTo(wanted):
		return true
	case t.Kind() == reflect.Pointer:
		return leadsTo(t.Elem(), wanted, seen)
	case t.Kind() == reflect.Struct:
		for field := range t.Fields() {
			if leadsTo(field.Type, wanted, seen) {
				return true
			}
		}
	}
	return false
}
