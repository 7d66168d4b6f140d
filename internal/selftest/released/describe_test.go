//go:build extended

package released

// See services_15c13a1f2_test.go: this file must use only the API of that commit.

import (
	"fmt"
	"math/big"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"time"
)

// describe returns a text that differs for values which an application can tell
// apart. Unlike %#v, it has no addresses. It is ASCII.
func describe[T any](value T) string { return describeValue(reflect.ValueOf(&value).Elem()) }

func describeValue(v reflect.Value) string {
	if v.CanInterface() && v.Kind() == reflect.Struct {
		switch opaque := v.Interface().(type) {
		case time.Time:
			return describeTime(opaque)
		case big.Int:
			return "big " + opaque.String()
		case netip.Addr, netip.Prefix:
			return fmt.Sprint(opaque)
		}
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface, reflect.Slice, reflect.Map:
		if v.IsNil() {
			return "nil"
		}
	}

	var parts []string
	switch v.Kind() {
	case reflect.String:
		return fmt.Sprintf("%+q", v.String())
	case reflect.Pointer:
		return "&" + describeValue(v.Elem())
	case reflect.Interface:
		return fmt.Sprintf("%v(%s)", v.Elem().Kind(), describeValue(v.Elem()))
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			parts = append(parts, describeValue(v.Index(i)))
		}
		return "[" + strings.Join(parts, " ") + "]"
	case reflect.Map:
		for entry := v.MapRange(); entry.Next(); {
			parts = append(parts, describeValue(entry.Key())+":"+describeValue(entry.Value()))
		}
		slices.Sort(parts)
		return "{" + strings.Join(parts, " ") + "}"
	case reflect.Struct:
		for i := range v.NumField() {
			parts = append(parts, v.Type().Field(i).Name+":"+describeValue(v.Field(i)))
		}
		return "{" + strings.Join(parts, " ") + "}"
	}
	return fmt.Sprint(v) // a boolean or a number
}

// describeTime includes the offset six months later, which shows whether the time
// follows the rules of a zone.
func describeTime(t time.Time) string {
	const layout = "2006-01-02T15:04:05.999999999-07:00:00"
	zone := "fixed"
	switch t.Location() {
	case time.UTC:
		zone = "UTC"
	case time.Local:
		zone = "Local"
	}
	return fmt.Sprintf("%s (%s, later %s)", t.Format(layout), zone, t.AddDate(0, 6, 0).Format("-07:00"))
}
