package reflected

import "reflect"

// Clone returns a copy of x that shares no mutable memory with x. [Append] must
// accept x.
func Clone[T any](x T) T {
	detach(reflect.ValueOf(&x).Elem())
	return x
}

// clone returns an addressable deep copy of v.
func clone(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	detach(c)
	return c
}

// detach replaces everything that the addressable v refers to with a copy.
func detach(v reflect.Value) {
	if nilable(v) && v.IsNil() {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(clone(v.Elem()).Addr())
	case reflect.Interface:
		v.Set(clone(v.Elem()))
	case reflect.Map:
		c := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			c.SetMapIndex(clone(key), clone(value))
		}
		v.Set(c)
	case reflect.Slice:
		c := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(c, v)
		v.Set(c)
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			detach(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			f := v.Field(i)
			detach(reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()) // settable even if unexported
		}
	default: // copied by assignment
	}
}
