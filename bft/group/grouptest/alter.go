package grouptest

import (
	"math"
	"math/rand/v2"
	"reflect"
	"sync"
)

// alterer changes any field of any message. It finds the fields by reflection, so it
// covers new ones too. It is safe for concurrent use if random is.
type alterer struct {
	random *rand.Rand

	mu sync.Mutex
	// seen has a sample of the values of each type. A value from another message, such
	// as an older block or a genuine signature, passes more checks than a random one.
	seen map[reflect.Type][]reflect.Value
}

func newAlterer(random *rand.Rand) *alterer {
	return &alterer{random: random, seen: map[reflect.Type][]reflect.Value{}}
}

// dissect returns a deep copy of a struct, and its fields and elements at all depths.
func dissect(message any) (copied reflect.Value, parts []reflect.Value) {
	var walk func(reflect.Value)
	walk = func(v reflect.Value) {
		parts = append(parts, v)
		switch v.Kind() {
		case reflect.Struct:
			for i := range v.NumField() {
				walk(v.Field(i))
			}
		case reflect.Slice:
			v.Set(reflect.AppendSlice(reflect.Zero(v.Type()), v))
			for i := range v.Len() {
				walk(v.Index(i))
			}
		}
	}
	copied = reflect.New(reflect.TypeOf(message)).Elem()
	copied.Set(reflect.ValueOf(message))
	walk(copied)
	return copied, parts[1:]
}

// learn adds the parts of a message to the sample.
func (a *alterer) learn(message any) {
	_, parts := dissect(message)
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, part := range parts {
		a.seen[part.Type()] = keep(a.random, a.seen[part.Type()], part)
	}
}

// alter returns a copy of a message in which one part was changed, or sometimes more.
func alter[M any](a *alterer, message M) M {
	a.learn(message)
	copied, parts := dissect(message)
	a.change(parts[a.random.IntN(len(parts))])
	if a.random.IntN(4) == 0 {
		return alter(a, copied.Interface().(M))
	}
	return copied.Interface().(M)
}

// recall returns a value of a type that was seen, or the zero value.
func (a *alterer) recall(t reflect.Type) reflect.Value {
	a.mu.Lock()
	defer a.mu.Unlock()
	if sample := a.seen[t]; len(sample) > 0 && a.random.IntN(6) > 0 {
		return sample[a.random.IntN(len(sample))]
	}
	return reflect.Zero(t)
}

func (a *alterer) change(v reflect.Value) {
	r := a.random
	switch kind := v.Kind(); {
	case kind == reflect.Struct || r.IntN(3) == 0:
		v.Set(a.recall(v.Type()))
	case kind == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.CanUint():
		n := v.Uint()
		v.SetUint(oneOf(r, n+1, n-1, n+r.Uint64N(8), r.Uint64()>>r.IntN(64), math.MaxUint64))
	case kind == reflect.String:
		s := v.String()
		v.SetString(oneOf(r, flip(r, s), s[:r.IntN(len(s)+1)], s+"0"))
	case kind == reflect.Array:
		a.change(v.Index(r.IntN(v.Len())))
	case kind == reflect.Slice:
		a.rearrange(v)
	default:
		panic("cannot alter a field of type " + v.Type().String())
	}
}

// rearrange adds, drops, repeats or swaps elements of a slice.
func (a *alterer) rearrange(v reflect.Value) {
	if v.Len() == 0 || a.random.IntN(4) == 0 {
		v.Set(reflect.Append(v, a.recall(v.Type().Elem())))
		return
	}
	i, j := a.random.IntN(v.Len()), a.random.IntN(v.Len())
	switch a.random.IntN(3) {
	case 0:
		v.SetLen(i)
	case 1:
		v.Index(i).Set(v.Index(j))
	default:
		reflect.Swapper(v.Interface())(i, j)
	}
}

func oneOf[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// flip changes one bit.
func flip(r *rand.Rand, s string) string {
	b := []byte(s)
	if len(b) > 0 {
		b[r.IntN(len(b))] ^= 1 << r.IntN(8)
	}
	return string(b)
}
