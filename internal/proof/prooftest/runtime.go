package prooftest

import (
	"fmt"
	"reflect"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// runtime is a proof.Runtime in one state of the rules. It panics with a failure.
type runtime struct {
	*Monitor
	rules eval.State
}

type failure struct{ error }

func must(err error) {
	if err != nil {
		panic(failure{err})
	}
}

func (r *runtime) Assert(name string, ok bool) {
	if r.Asserted[name]++; !ok {
		must(fmt.Errorf("it is false that %s", name))
	}
}

func (r *runtime) Assume(what string, ok bool) {
	if r.Assumed[what]++; !ok {
		must(fmt.Errorf("the assumption is false that %s", what))
	}
}

func (r *runtime) Given(hypothesis func()) { hypothesis() }

func (r *runtime) Eval(result reflect.Value, formula string, args []any) {
	v, err := r.engine.value(r.rules, formula, r.translateAll(args))
	must(err)
	switch {
	case result.CanInt():
		result.SetInt(v.Int())
	case result.CanUint():
		result.SetUint(uint64(v.Int()))
	case result.Kind() == reflect.String:
		result.SetString(v.Text())
	default:
		result.SetBool(v.Bool())
	}
}

func (r *runtime) Rule(call string, args []any) {
	rule, next, err := r.engine.step(r.rules, call, r.translateAll(args))
	must(err)
	r.rules = next
	r.Applied[rule]++
}

// Name numbers the values of each type from 1, in the order of their first use.
func (r *runtime) Name(x any) proof.Atom {
	if r.atoms[x] == 0 {
		t := reflect.TypeOf(x)
		r.named[t] = append(r.named[t], reflect.ValueOf(x))
		r.atoms[x] = proof.Atom(len(r.named[t]))
	}
	return r.atoms[x]
}

func (r *runtime) Universe(t reflect.Type) (all []reflect.Value) {
	switch zero := reflect.Zero(t); {
	case len(r.named[t]) > 0 || t.Kind() == reflect.String:
		return append([]reflect.Value{zero}, r.named[t]...)
	case t.Kind() == reflect.Bool:
		return []reflect.Value{zero, reflect.ValueOf(true).Convert(t)}
	case t.Kind() == reflect.Struct:
		return r.structs(t)
	}
	for i := range r.options.Largest + 1 {
		all = append(all, reflect.ValueOf(i).Convert(t))
	}
	return all
}

func (r *runtime) structs(t reflect.Type) []reflect.Value {
	all := []reflect.Value{reflect.Zero(t)}
	for i := range t.NumField() {
		var longer []reflect.Value
		for _, start := range all {
			for _, part := range r.Universe(t.Field(i).Type) {
				v := reflect.New(t).Elem()
				v.Set(start)
				field := v.Field(i) // it may be unexported
				reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem().Set(part)
				longer = append(longer, v)
			}
		}
		all = longer
	}
	return all
}

func (r *runtime) translateAll(args []any) []datum.Datum {
	all := make([]datum.Datum, len(args))
	for i, arg := range args {
		all[i] = r.translate(reflect.ValueOf(arg))
	}
	return all
}

// translate returns a Go value as proof.Rules describes it.
func (r *runtime) translate(v reflect.Value) datum.Datum {
	var names, parts []datum.Datum
	switch kind := v.Kind(); {
	case v.CanInt():
		return datum.Int(v.Int())
	case v.CanUint():
		return datum.Int(int64(v.Uint()))
	case kind == reflect.Bool:
		return datum.Bool(v.Bool())
	case kind == reflect.String:
		return datum.String(v.String())
	case kind == reflect.Slice || kind == reflect.Array:
		for i := range v.Len() {
			parts = append(parts, r.translate(v.Index(i)))
		}
		return datum.Tuple(parts)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			names, parts = append(names, datum.String(v.Type().Field(i).Name)), append(parts, r.translate(v.Field(i)))
		}
		return datum.Pairs(names, parts)
	case kind == reflect.Func && v.CanInterface():
		return r.set(v)
	}
	return datum.String("a Go value that formulas cannot use")
}

// set returns the values for which a function is true.
func (r *runtime) set(has reflect.Value) datum.Datum {
	var elements []datum.Datum
	for _, x := range r.Universe(has.Type().In(0)) {
		if has.Call([]reflect.Value{x})[0].Bool() {
			elements = append(elements, r.element(x))
		}
	}
	return datum.Set(elements)
}

// element returns an element of a set. There, a struct is a tuple.
func (r *runtime) element(x reflect.Value) datum.Datum {
	if x.Kind() != reflect.Struct {
		return r.translate(x)
	}
	parts := make([]datum.Datum, x.NumField())
	for i := range parts {
		parts[i] = r.translate(x.Field(i))
	}
	return datum.Tuple(parts)
}
