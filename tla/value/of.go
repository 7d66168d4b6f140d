package value

import (
	"fmt"
	"math"
	"reflect"
	"slices"
)

// Marshaler is a type that converts itself to a value. [Of] calls the method.
type Marshaler interface{ MarshalTLA() (Value, error) }

// ModelName is a string that [Of] converts to the model value with this name.
type ModelName string

// Nil is the model value that [Of] returns for a nil pointer or interface. A
// configuration gives it to a constant with the line Nil = Nil.
const Nil ModelName = "Nil"

// Limits of [Of].
const (
	maxGoDepth = 100     // nested values and pointers; a cycle exceeds it
	maxGoParts = 1 << 22 // values in all; shared pointers can multiply them
)

// Of converts a Go value to a TLA+ value:
//
//	bool, integers      boolean, integer
//	string, []byte      string
//	ModelName           model value
//	slice, array        sequence
//	map[K]struct{}      set
//	other maps          function, which is a record if the keys are strings
//	struct              record of the exported fields
//	pointer, interface  the value that it holds, or the model value Nil
//	Value, State        itself, the record of the variables
//	Marshaler           the result of MarshalTLA
//
// A named type converts like its underlying type. A field's name is its Go name
// with the first word in lower case: VotedFor is votedFor, and ID is id. The
// fields of an embedded struct belong to the outer record. A tag sets another
// name, and options:
//
//	Term  int      `tla:"currentTerm"`
//	Votes []int    `tla:",set"`       // a set instead of a sequence
//	Peers []string `tla:",set,model"` // its strings are model values
//	Err   *string  `tla:",omitzero"`  // no field if the value is zero
//	Cache []byte   `tla:"-"`          // never a field
//
// The option model also applies to the keys and values of a map, but not to the
// fields of a nested struct.
//
// Of returns an error, which names the part of x, for any other type, for an
// integer above 2^63-1, for two keys of a map or elements of a set that convert
// to one value, for more than 100 levels of nesting (as in a cycle), and for
// more than 2^22 parts.
func Of(x any) (Value, error) {
	var e encoder
	return e.encode(reflect.ValueOf(x), tagOptions{}, 0)
}

// StateOf converts a struct, or a map with string keys, to the state that has a
// variable for each field or key. See [Of].
func StateOf(x any) (State, error) {
	v, err := Of(x)
	if err != nil {
		return State{}, err
	}
	fields, ok := v.Fields()
	if !ok {
		return State{}, fmt.Errorf("%T converts to %s, which is not a record: use a struct or a map with one entry for each variable", x, brief(v))
	}
	return NewState(fields...), nil
}

type encoder struct{ parts int }

var (
	marshalerType = reflect.TypeFor[Marshaler]()
	valueType     = reflect.TypeFor[Value]()
	stateType     = reflect.TypeFor[State]()
	modelNameType = reflect.TypeFor[ModelName]()
)

func (e *encoder) encode(x reflect.Value, o tagOptions, depth int) (Value, error) {
	if depth > maxGoDepth {
		return Value{}, failf("more than %d levels of nesting: if this is a cycle, tag one of its fields `tla:\"-\"`", maxGoDepth)
	}
	if e.parts++; e.parts > maxGoParts {
		return Value{}, failf("more than %d parts: convert less of the state", maxGoParts)
	}
	switch x.Kind() {
	case reflect.Invalid:
		return Model(string(Nil)), nil
	case reflect.Pointer, reflect.Interface:
		return e.encode(x.Elem(), o, depth+1)
	}
	t := x.Type()
	switch {
	case t == valueType:
		if v := x.Interface().(Value); !v.IsZero() {
			return v, nil
		}
		return Value{}, failf("the zero Value is not a TLA+ value")
	case t == stateType:
		return x.Interface().(State).Record(), nil
	case reflect.PointerTo(t).Implements(marshalerType):
		return marshal(x)
	case x.CanInt():
		return Int(x.Int()), nil
	case x.CanUint():
		if x.Uint() > math.MaxInt64 {
			return Value{}, failf("%d is above 2^63-1, the largest integer", x.Uint())
		}
		return Int(int64(x.Uint())), nil
	case isBytes(t) && !o.set:
		return e.encode(reflect.ValueOf(string(x.Bytes())), o, depth)
	}
	switch x.Kind() {
	case reflect.Bool:
		return Bool(x.Bool()), nil
	case reflect.String:
		if o.model || t == modelNameType {
			return Model(x.String()), nil
		}
		return String(x.String()), nil
	case reflect.Slice, reflect.Array:
		return e.list(x, o, depth+1)
	case reflect.Map:
		return e.mapping(x, tagOptions{model: o.model}, depth+1)
	case reflect.Struct:
		return e.record(x, depth+1)
	}
	return Value{}, failf("TLA+ has no value for a %v: convert it first, or give the type a MarshalTLA method", t)
}

// marshal calls the method of x, whether its receiver is a pointer or not.
func marshal(x reflect.Value) (Value, error) {
	if !x.CanAddr() {
		addressable := reflect.New(x.Type()).Elem()
		addressable.Set(x)
		x = addressable
	}
	v, err := x.Addr().Interface().(Marshaler).MarshalTLA()
	switch {
	case err != nil:
		return Value{}, failf("%v.MarshalTLA: %w", x.Type(), err)
	case v.IsZero():
		return Value{}, failf("%v.MarshalTLA returned the zero Value", x.Type())
	}
	return v, nil
}

func (e *encoder) list(x reflect.Value, o tagOptions, depth int) (Value, error) {
	var elems []Value
	for i := range x.Len() {
		v, err := e.encode(x.Index(i), tagOptions{model: o.model}, depth)
		if err != nil {
			return Value{}, within(err, "[%d]", i)
		}
		elems = append(elems, v)
	}
	if !o.set {
		return Tuple(elems...), nil
	}
	// Dropping a duplicate would hide a bug such as a vote that counts twice.
	slices.SortFunc(elems, Compare)
	for i := 1; i < len(elems); i++ {
		if elems[i-1] == elems[i] {
			return Value{}, failf("the set has %s twice: if the code allows duplicates, remove them first", brief(elems[i]))
		}
	}
	return Set(elems...), nil
}

func (e *encoder) mapping(x reflect.Value, o tagOptions, depth int) (Value, error) {
	set := isSet(x.Type())
	pairs := make([]Pair, 0, x.Len())
	for goKey, goValue := range x.Seq2() {
		var p Pair
		var err error
		if p.Key, err = e.encode(goKey, o, depth); err != nil {
			return Value{}, within(err, "[key]")
		}
		if !set {
			if p.Value, err = e.encode(goValue, o, depth); err != nil {
				return Value{}, within(err, "[%s]", brief(p.Key))
			}
		}
		pairs = append(pairs, p)
	}
	slices.SortFunc(pairs, func(a, b Pair) int { return Compare(a.Key, b.Key) })
	keys := make([]Value, len(pairs))
	for i, p := range pairs {
		if keys[i] = p.Key; i > 0 && keys[i-1] == p.Key {
			return Value{}, failf("two keys of a %v convert to %s", x.Type(), brief(p.Key))
		}
	}
	if set {
		return Set(keys...), nil
	}
	return Function(pairs...), nil
}

func (e *encoder) record(x reflect.Value, depth int) (Value, error) {
	goFields, err := fieldsOf(x.Type())
	if err != nil {
		return Value{}, err
	}
	fields := make([]Field, 0, len(goFields))
	for _, f := range goFields {
		field := x.FieldByIndex(f.index)
		if f.omitZero && field.IsZero() {
			continue
		}
		v, err := e.encode(field, f.tagOptions, depth)
		if err != nil {
			return Value{}, within(err, ".%s", f.goName)
		}
		fields = append(fields, Field{f.name, v})
	}
	return Record(fields...), nil
}
