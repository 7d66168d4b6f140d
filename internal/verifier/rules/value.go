package rules

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// Value is a TLA+ value: a *term.Term, Tuple, Record, *Set or *Function.
type Value any

// Tuple is a sequence of known length.
type Tuple []Value

// Record is a record.
type Record map[string]Value

// Function is a function. That of a sequence has a Length.
type Function struct {
	Domain *Set
	At     func(Value) Value
	Length *term.Term
}

// Sequence returns the sequence whose element i+1 is at(i).
func Sequence(length *term.Term, at func(i *term.Term) Value) *Function {
	return &Function{
		Domain: interval(term.Int(1), length), Length: length,
		At: func(i Value) Value { return at(term.Sub(scalar(i), term.Int(1))) },
	}
}

// refusal is the panic for a formula that cannot be translated.
type refusal string

func refuse(format string, args ...any) refusal { return refusal(fmt.Sprintf(format, args...)) }

func as[T Value](v Value, what string) T {
	t, ok := v.(T)
	if !ok {
		panic(refuse("expected %s", what))
	}
	return t
}

func asSet(v Value) *Set { return as[*Set](v, "a set") }

func scalar(v Value) *term.Term {
	t := as[*term.Term](v, "a number or a string")
	if t.Bool {
		panic(refuse("expected a number or a string, not a Boolean"))
	}
	return t
}

func formula(v Value) *term.Term {
	t := as[*term.Term](v, "a Boolean")
	if !t.Bool {
		panic(refuse("expected a Boolean"))
	}
	return t
}

// leaves returns the integers that a value consists of.
func leaves(v Value) (all []*term.Term) {
	switch v := v.(type) {
	case *term.Term:
		if v.Bool {
			v = term.Ite(v, term.Int(1), term.Int(0))
		}
		return []*term.Term{v}
	case Tuple:
		for _, part := range v {
			all = append(all, leaves(part)...)
		}
		return all
	case *Set:
		if v.family != "" {
			return []*term.Term{v.number}
		}
	}
	panic(refuse("expected a number, a string, a Boolean or a tuple of them"))
}

// pairs calls f for the corresponding parts of two tuples or two records, and
// returns the results in the same form.
func pairs(a, b Value, f func(a, b Value) Value) Value {
	if a, ok := a.(Tuple); ok {
		b := as[Tuple](b, "a tuple")
		if len(a) != len(b) {
			panic(refuse("tuples of lengths %d and %d", len(a), len(b)))
		}
		result := make(Tuple, len(a))
		for i := range a {
			result[i] = f(a[i], b[i])
		}
		return result
	}
	x, y, result := as[Record](a, "a record"), as[Record](b, "a record"), Record{}
	if !slices.Equal(slices.Sorted(maps.Keys(x)), slices.Sorted(maps.Keys(y))) {
		panic(refuse("records with different fields"))
	}
	for _, name := range slices.Sorted(maps.Keys(x)) {
		result[name] = f(x[name], y[name])
	}
	return result
}

// like returns b, which must be of the same sort as a.
func like(a *term.Term, b Value) *term.Term {
	if a.Bool {
		return formula(b)
	}
	return scalar(b)
}

func equal(a, b Value) *term.Term {
	switch a := a.(type) {
	case *term.Term:
		return term.Eq(a, like(a, b))
	case *Set:
		if a == asSet(b) {
			return term.True
		}
		if a.family != "" && a.family == asSet(b).family {
			return sameMember(a, asSet(b))
		}
		return term.And(a.all(asSet(b).has), asSet(b).all(a.has))
	case *Function:
		b := as[*Function](b, "a function")
		return term.And(equal(a.Domain, b.Domain), a.Domain.all(func(x Value) *term.Term { return equal(a.At(x), b.At(x)) }))
	}
	same := term.True
	pairs(a, b, func(a, b Value) Value {
		same = term.And(same, equal(a, b))
		return nil
	})
	return same
}

// choice returns a if c, and otherwise b.
func choice(c *term.Term, a, b Value) Value {
	switch c {
	case term.True:
		return a
	case term.False:
		return b
	}
	switch a := a.(type) {
	case *term.Term:
		return term.Ite(c, a, like(a, b))
	case *Set:
		return setChoice(c, a, asSet(b))
	case *Function:
		b := as[*Function](b, "a function")
		if a == b {
			return a
		}
		return &Function{Domain: setChoice(c, a.Domain, b.Domain), At: remembered(func(x Value) Value { return choice(c, a.At(x), b.At(x)) })}
	}
	return pairs(a, b, func(a, b Value) Value { return choice(c, a, b) })
}

// remembered caches f. Without that, a chain of steps takes exponential time.
func remembered[R any](f func(Value) R) func(Value) R {
	results := map[string]R{}
	return func(x Value) R {
		key, ok := keyOf(x)
		if !ok {
			return f(x)
		}
		if _, known := results[key]; !known {
			results[key] = f(x)
		}
		return results[key]
	}
}

func keyOf(v Value) (string, bool) {
	switch v := v.(type) {
	case *term.Term:
		return fmt.Sprint(v.ID), true
	case Tuple:
		key := "("
		for _, part := range v {
			k, ok := keyOf(part)
			if !ok {
				return "", false
			}
			key += k + ","
		}
		return key + ")", true
	}
	return "", false
}

// Identical reports whether two values are the same in memory.
func Identical(a, b Value) bool {
	switch a.(type) {
	case Tuple, Record:
		return equal(a, b) == term.True
	}
	return a == b
}
