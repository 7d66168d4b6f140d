package codec

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strings"
	"time"
)

// compare returns an error unless a value was read as it was written. Both values are
// addressable. These differences are harmless:
//
//   - A time keeps its instant and its offset, but not the name of its zone, nor its
//     reading of the monotonic clock.
//   - An empty slice or map is nil, or the reverse.
//   - An interface has the type that JSON gives its content: see dynamic.go.
//   - A field has the tag json:"-", or is the bookkeeping of a library.
//   - A type's own pair of marshalers writes the same for both.
func compare(written, read reflect.Value) error { return new(comparer).values(written, read) }

// comparer is the state of one call of compare.
type comparer struct{ depth int }

func (c *comparer) values(written, read reflect.Value) error {
	// A marshaler may hide a cycle from package json.
	if c.depth == maxStateDepth {
		return tooDeep(c.depth)
	}
	c.depth++
	defer func() { c.depth-- }()

	t := written.Type()
	_, isScalar := scalarKind(t)
	switch {
	case t == timeType:
		return compareTimes(written.Interface().(time.Time), read.Interface().(time.Time))
	case t == reflect.TypeFor[big.Float]():
		if written.Addr().Interface().(*big.Float).Cmp(read.Addr().Interface().(*big.Float)) != 0 {
			return errors.New("the text of a big.Float lacks its precision: use a big.Rat or a big.Int")
		}
		return nil
	case t == reflect.TypeFor[json.Number]() && written.IsZero():
		return nil // JSON has 0 for it
	case !isScalar && hasMarshalers(t) && !embedsMarshaler(t):
		return c.marshaled(written, read)
	default:
		return c.parts(written, read)
	}
}

// changed is the error for a part that has come back as another value.
func changed(written, read any) error {
	return fmt.Errorf("%.40q would be read as %.40q: correct the marshalers or json tags that apply to it, "+
		"or give a field that another one hides a name of its own", fmt.Sprint(written), fmt.Sprint(read))
}

func compareTimes(written, read time.Time) error {
	// A zero time may be omitted, whatever its zone.
	if written.Equal(read) && (offsetOf(written) == offsetOf(read) || written.IsZero()) {
		return nil
	}
	return changed(written.Round(0), read)
}

// embedsMarshaler reports whether a struct may have got a marshaler that covers only
// one of its fields.
func embedsMarshaler(t reflect.Type) bool {
	if t.Kind() != reflect.Struct || t.NumField() == 1 {
		return false
	}
	for f := range t.Fields() {
		if f.Anonymous && promotesMarshaler(f.Type) {
			return true
		}
	}
	return false
}

// marshaled compares values whose marshalers define what they are. For example, a decimal
// may be read with another exponent.
func (c *comparer) marshaled(written, read reflect.Value) error {
	// The marshaler may reject a zero value that was omitted.
	if written.IsZero() && read.IsZero() || isEmpty(written) && isEmpty(read) {
		return nil
	}
	first, err := json.Marshal(written.Addr().Interface())
	if err != nil {
		return err
	}
	second, err := json.Marshal(read.Addr().Interface())
	if err != nil {
		return err
	}
	if !bytes.Equal(first, second) {
		return changed(string(first), string(second))
	}
	// A marshaler that calls package json has replaced invalid UTF-8 by this character.
	if bytes.ContainsRune(first, '\ufffd') && !isBytes(written.Type()) && c.parts(written, read) != nil {
		return fmt.Errorf("the marshaler of %v replaces invalid UTF-8: let it write the string as []byte, or use a type without marshalers",
			written.Type())
	}
	return nil
}

// isBytes reports whether a type is a slice of bytes, as json.RawMessage is.
func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}

func isEmpty(v reflect.Value) bool {
	return (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
}

// parts compares two values without regard to their own marshalers.
func (c *comparer) parts(written, read reflect.Value) error {
	switch written.Kind() {
	case reflect.Struct:
		return c.fields(written, read)
	case reflect.Pointer:
		return c.pointers(written, read)
	case reflect.Slice, reflect.Array:
		return c.elements(written, read)
	case reflect.Map:
		return c.entries(written, read)
	case reflect.Interface:
		return c.interfaces(written, read)
	case reflect.Float32, reflect.Float64:
		if math.IsNaN(written.Float()) && math.IsNaN(read.Float()) {
			return nil
		}
	}
	if written.IsZero() && read.IsZero() || written.Comparable() && written.Equal(read) {
		return nil
	}
	return changed(written, read)
}

func (c *comparer) fields(written, read reflect.Value) error {
	t := written.Type()
	for f := range t.Fields() {
		if isDropped(f) || isBookkeeping(t, f) {
			continue
		}
		if err := c.field(t, f, fieldOf(written, f), fieldOf(read, f)); err != nil {
			return within("."+f.Name, err)
		}
	}
	return nil
}

func (c *comparer) field(owner reflect.Type, f reflect.StructField, written, read reflect.Value) error {
	// An unmarshaler may derive an unexported field.
	if !isStored(f) && (written.IsZero() || isEmpty(written)) {
		return nil
	}
	err := c.values(written, read)
	switch {
	case err == nil, isOmittedTime(f, written, read):
		return nil
	case embedsMarshaler(owner) && !f.Anonymous && read.IsZero():
		return fmt.Errorf("it would be lost, because %v embeds a type whose marshaler stores only that part: "+
			"give the embedded field a name", owner)
	case !isStored(f):
		return fmt.Errorf("it is unexported, and would be lost: export it, give %v MarshalJSON and UnmarshalJSON, "+
			`or tag it json:"-" if it may be lost`, owner)
	default:
		return err
	}
}

// isOmittedTime reports whether omitzero has taken a pointer to a zero time for no time, as nil is.
func isOmittedTime(f reflect.StructField, written, read reflect.Value) bool {
	t, isPointerToTime := reflect.TypeAssert[*time.Time](written)
	return isPointerToTime && t != nil && t.IsZero() && read.IsZero() && strings.Contains(f.Tag.Get("json"), ",omitzero")
}

// fieldOf returns a field of an addressable struct, also if it is unexported.
func fieldOf(v reflect.Value, f reflect.StructField) reflect.Value {
	return reflect.NewAt(f.Type, v.Field(f.Index[0]).Addr().UnsafePointer()).Elem()
}

// isBookkeeping reports whether a field changes when its struct is merely used: a lock,
// or the caches of a protobuf message.
func isBookkeeping(owner reflect.Type, f reflect.StructField) bool {
	if f.Type.Kind() == reflect.Pointer {
		f.Type = f.Type.Elem()
	}
	if f.Type.PkgPath() == "sync" && f.Type.Name() != "Map" {
		return true
	}
	if f.Name != "state" && f.Name != "sizeCache" {
		return false
	}
	state, _ := owner.FieldByName("state")
	return state.Type != nil && strings.HasPrefix(state.Type.PkgPath(), "google.golang.org/protobuf/")
}

func (c *comparer) pointers(written, read reflect.Value) error {
	switch {
	case written.IsNil() && read.IsNil():
		return nil
	case written.IsNil():
		return changed(nil, read.Elem())
	case !read.IsNil():
		return c.values(written.Elem(), read.Elem())
	default:
		return fmt.Errorf("the pointer would be read as nil, because its %v is written as null, or not at all: "+
			"let it point to a value that is not nil, or use a struct", written.Type().Elem())
	}
}

func (c *comparer) elements(written, read reflect.Value) error {
	if written.Len() != read.Len() {
		return changed(count(written.Len()), count(read.Len()))
	}
	if written.Type().Elem() == reflect.TypeFor[byte]() && bytes.Equal(written.Bytes(), read.Bytes()) {
		return nil
	}
	for i := range written.Len() {
		if err := c.values(written.Index(i), read.Index(i)); err != nil {
			return within(indexStep(i), err)
		}
	}
	return nil
}

func count(n int) string { return fmt.Sprint(n, " elements") }

func (c *comparer) entries(written, read reflect.Value) error {
	if written.Len() != read.Len() {
		return changed(count(written.Len()), count(read.Len()))
	}
	find := read.MapIndex
	if key := written.Type().Key(); key.Kind() == reflect.Struct || key.Kind() == reflect.Pointer {
		find = finderByText(read)
	}
	// The error must not depend on the order of the map, because replicas return it.
	var firstKey string
	var first error
	for key, elem := range written.Seq2() {
		var err error
		if other := find(key); other.IsValid() {
			err = c.values(addressable(elem), addressable(other))
		} else {
			err = errors.New("the key would be read as another one: correct its marshalers, or use a string")
		}
		if err != nil && (first == nil || fmt.Sprint(key) < firstKey) {
			firstKey = fmt.Sprint(key)
			first = err
		}
	}
	if first != nil {
		return within(keyStep(firstKey), first)
	}
	return nil
}

// finderByText is MapIndex for keys such as times, which can be equal without ==.
func finderByText(m reflect.Value) func(key reflect.Value) reflect.Value {
	textOf := func(key reflect.Value) string {
		text, _ := json.Marshal(addressable(key).Addr().Interface()) // a failure shows in the comparison below
		return string(text)
	}
	keys := map[string]reflect.Value{}
	for key := range m.Seq() {
		keys[textOf(key)] = key
	}
	return func(key reflect.Value) reflect.Value {
		if elem := m.MapIndex(key); elem.IsValid() {
			return elem
		}
		other, found := keys[textOf(key)]
		if !found || compare(addressable(key), addressable(other)) != nil {
			return reflect.Value{}
		}
		return m.MapIndex(other)
	}
}

func (c *comparer) interfaces(written, read reflect.Value) error {
	if !written.IsNil() && !read.IsNil() && written.Elem().Type() == read.Elem().Type() {
		return c.values(addressable(written.Elem()), addressable(read.Elem()))
	}
	return c.dynamic(written, read.Interface())
}
