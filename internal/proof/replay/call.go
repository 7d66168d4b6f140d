package replay

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strconv"
)

// Outcome is what a call has done.
type Outcome struct {
	// After has the arguments after the call, and then its results.
	After []*Value
	// Panic is the value of a panic, as text.
	Panic string
}

// Main calls a function with the arguments on the standard input, and prints its
// Outcome, both as JSON. types are the dynamic types of the arguments.
func Main(function any, types ...reflect.Type) error {
	var args []*Value
	if err := json.NewDecoder(os.Stdin).Decode(&args); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(call(reflect.ValueOf(function), args, types))
}

func call(function reflect.Value, args []*Value, types []reflect.Type) (o Outcome) {
	b := builder{types: map[string]reflect.Type{}, objects: map[object]reflect.Value{}, sizes: map[string]int{}}
	for _, t := range types {
		b.types[typeName(t)] = t
	}
	b.measure(&Value{Parts: args})
	var values []reflect.Value
	for i, arg := range args {
		values = append(values, reflect.New(function.Type().In(i)).Elem())
		b.set(values[i], arg)
	}
	defer func() {
		if cause := recover(); cause != nil {
			o.Panic = fmt.Sprint(cause)
		}
	}()
	for _, v := range append(values, function.Call(values)...) {
		o.After = append(o.After, Of(v))
	}
	return o
}

// builder is the inverse of Of. It panics if a value does not fit its type.
type builder struct {
	types   map[string]reflect.Type
	objects map[object]reflect.Value // slices
	sizes   map[string]int
}

type object struct {
	name    string
	element reflect.Type
}

func (b builder) measure(v *Value) {
	b.sizes[v.Object] = max(b.sizes[v.Object], v.Index+len(v.Parts)+v.Spare)
	for _, part := range v.Parts {
		b.measure(part)
	}
}

// memory returns the elements that a slice or a pointer refers to.
func (b builder) memory(element reflect.Type, v *Value) reflect.Value {
	key := object{v.Object, element}
	if _, made := b.objects[key]; !made || v.Object == "" {
		b.objects[key] = reflect.MakeSlice(reflect.SliceOf(element), b.sizes[v.Object], b.sizes[v.Object])
	}
	return b.objects[key].Slice3(v.Index, v.Index+len(v.Parts), v.Index+len(v.Parts)+v.Spare)
}

func (b builder) set(to reflect.Value, v *Value) {
	to = reflect.NewAt(to.Type(), to.Addr().UnsafePointer()).Elem() // it may be an unexported field
	part := to.Field
	switch v.Kind {
	case Scalar:
		setScalar(to, v.Literal)
	case Error:
		to.Set(reflect.ValueOf(errors.New("an error")))
	case List:
		if part = to.Index; to.Kind() == reflect.Slice {
			to.Set(b.memory(to.Type().Elem(), v))
		}
	case Pointer:
		part = b.memory(to.Type().Elem(), v).Index
		to.Set(part(0).Addr())
	case Interface:
		held := reflect.New(b.types[v.Type]).Elem()
		b.set(held, v.Parts[0])
		to.Set(held)
		return
	case Nil, Struct:
	}
	for i, p := range v.Parts {
		b.set(part(i), p)
	}
}

func setScalar(to reflect.Value, literal string) {
	signed, _ := strconv.ParseInt(literal, 10, 64)
	unsigned, _ := strconv.ParseUint(literal, 10, 64)
	text, _ := strconv.Unquote(literal)
	switch {
	case to.CanInt():
		to.SetInt(signed)
	case to.CanUint():
		to.SetUint(unsigned)
	case to.Kind() == reflect.String:
		to.SetString(text)
	default:
		to.SetBool(literal == "true")
	}
}
