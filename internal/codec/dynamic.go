package codec

import (
	"encoding/json"
	"fmt"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// JSON does not store the type of what an interface holds. A boolean, a number or a
// string, or a list or a map of those, is still the same value in the type that JSON gives
// it. Anything else is not: a struct would be read as a map, and a time as a string.

// dynamic compares a part of an interface's content with what JSON has made of it.
func (c *comparer) dynamic(written reflect.Value, read any) error {
	t := written.Type()
	switch {
	case (canBeNil(t) || t.Kind() == reflect.Interface) && written.IsNil() && read == nil:
		return nil
	case t == reflect.TypeFor[json.Number]():
		return compareNumber(written.String(), read)
	case t.Kind() == reflect.Interface || t.Kind() == reflect.Pointer:
		if written.IsNil() {
			return changed(nil, read)
		}
		return c.dynamic(written.Elem(), read)
	case hasMarshaler(t):
		return losesType(t, read)
	case written.CanInt():
		return compareNumber(strconv.FormatInt(written.Int(), 10), read)
	case written.CanUint():
		return compareNumber(strconv.FormatUint(written.Uint(), 10), read)
	case written.CanFloat():
		return compareNumber(strconv.FormatFloat(written.Float(), 'e', -1, t.Bits()), read)
	case t.Kind() == reflect.Bool && read == written.Bool():
		return nil
	case t.Kind() == reflect.String && read == written.String():
		return nil
	case t.Kind() == reflect.Slice || t.Kind() == reflect.Array:
		return c.dynamicList(written, read)
	case t.Kind() == reflect.Map && t.Key().Kind() == reflect.String:
		return c.dynamicMap(written, read)
	default:
		return losesType(t, read)
	}
}

func losesType(t reflect.Type, read any) error {
	return fmt.Errorf("a %v in an interface would be read as a %T: use a field of its own type or of raw JSON, "+
		"or convert it to a string or a number", t, read)
}

// compareNumber compares a number in decimal with what an interface has got for it.
func compareNumber(written string, read any) error {
	var text string
	switch n := read.(type) {
	case int64, uint64:
		text = fmt.Sprint(n)
	case float64:
		text = strconv.FormatFloat(n, 'e', -1, 64)
		// Such an integer may happen to be a float64, but its neighbors are not.
		if isInteger := !strings.ContainsAny(written, ".eE"); isInteger && (n > maxSafeInteger || n < -maxSafeInteger) {
			text = ""
		}
	}
	a, isNumber := new(big.Rat).SetString(written)
	b, wasRead := new(big.Rat).SetString(text)
	if isNumber && wasRead && a.Cmp(b) == 0 {
		return nil
	}
	return fmt.Errorf("the number %.40s in an interface would be read as the %T %v: use a field of a numeric type, or a string", written, read, read)
}

func (c *comparer) dynamicList(written reflect.Value, read any) error {
	list, isList := read.([]any)
	if !isList || len(list) != written.Len() {
		return losesType(written.Type(), read)
	}
	for i, elem := range list {
		if err := c.dynamic(written.Index(i), elem); err != nil {
			return within(indexStep(i), err)
		}
	}
	return nil
}

func (c *comparer) dynamicMap(written reflect.Value, read any) error {
	entries, isMap := read.(map[string]any)
	if !isMap || len(entries) != written.Len() {
		return losesType(written.Type(), read)
	}
	// The error must not depend on the order of the map, because replicas return it.
	keys := written.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
	for _, key := range keys {
		elem, found := entries[key.String()]
		if !found {
			return losesType(written.Type(), read)
		}
		if err := c.dynamic(written.MapIndex(key), elem); err != nil {
			return within(keyStep(key.String()), err)
		}
	}
	return nil
}
