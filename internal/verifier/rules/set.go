package rules

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// predicate is a formula about a value.
type predicate = func(Value) *term.Term

// Set is a set, given by how to test an element and how to quantify over all.
type Set struct {
	has predicate
	all func(predicate) *term.Term
	// element makes a value of the form that the elements have, or is nil.
	element shape
	// A member of a constant set of sets has a number in that family.
	family string
	number *term.Term
}

// shape makes a value from unknowns. A source returns the unknown at a path,
// which depends on args.
type (
	shape  func(s source, path string, args []*term.Term) Value
	source func(path string, boolean bool, args []*term.Term) *term.Term
)

func integerShape(s source, path string, args []*term.Term) Value { return s(path, false, args) }

func booleanShape(s source, path string, args []*term.Term) Value { return s(path, true, args) }

func tupleShape(parts []shape) shape {
	for _, part := range parts {
		if part == nil {
			return nil
		}
	}
	return func(s source, path string, args []*term.Term) Value {
		tuple := make(Tuple, len(parts))
		for i, part := range parts {
			tuple[i] = part(s, fmt.Sprint(path, ".", i+1), args)
		}
		return tuple
	}
}

func shapeOf(v Value) shape {
	switch v := v.(type) {
	case *term.Term:
		if v.Bool {
			return booleanShape
		}
		return integerShape
	case Tuple:
		var parts []shape
		for _, part := range v {
			parts = append(parts, shapeOf(part))
		}
		return tupleShape(parts)
	}
	return nil
}

// unknown returns a value of the shape that consists of new symbols.
func (sh shape) unknown(name string, args []*term.Term) Value {
	if sh == nil {
		panic(refuse("cannot tell the form of the values of %s", name))
	}
	symbols := map[string]*term.Func{}
	return sh(func(path string, boolean bool, args []*term.Term) *term.Term {
		if symbols[path] == nil {
			symbols[path] = term.Fresh(term.Func{Name: path, Bool: boolean})
		}
		return symbols[path].Apply(args...)
	}, name, args)
}

// forall quantifies over all values of the shape.
func (sh shape) forall(holds predicate) (t *term.Term) {
	if sh == nil {
		panic(refuse("cannot quantify over this set"))
	}
	n := 0
	sh(func(string, bool, []*term.Term) *term.Term { n++; return term.Int(0) }, "", nil)
	term.With(n, func(vars []*term.Term) {
		left := vars
		x := sh(func(_ string, boolean bool, args []*term.Term) *term.Term {
			if len(left) == 0 || len(args) > 0 {
				panic(refuse("cannot quantify over sets or functions"))
			}
			v := left[0]
			if left = left[1:]; boolean {
				return term.Lt(term.Int(0), v)
			}
			return v
		}, "", nil)
		t = term.Bind(holds(x), vars...)
	})
	return t
}

// SetOf returns the numbers, or for n > 1 the tuples of n numbers, for which has
// is true.
func SetOf(n int, has func([]*term.Term) *term.Term) *Set {
	element := tupleShape(slices.Repeat([]shape{integerShape}, n))
	if n == 1 {
		element = integerShape
	}
	return setOf(element, func(x Value) *term.Term {
		if len(leaves(x)) != n {
			panic(refuse("expected an element that consists of %d numbers", n))
		}
		return has(leaves(x))
	})
}

func setOf(element shape, has predicate) *Set {
	return &Set{has: has, element: element, all: func(p predicate) *term.Term {
		return element.forall(func(x Value) *term.Term { return term.Implies(has(x), p(x)) })
	}}
}

func (s *Set) some(p predicate) *term.Term {
	return term.Not(s.all(func(x Value) *term.Term { return term.Not(p(x)) }))
}

// generated returns the set over which all quantifies.
func generated(element shape, all func(predicate) *term.Term) *Set {
	s := &Set{element: element, all: all}
	s.has = remembered(func(x Value) *term.Term { return s.some(func(y Value) *term.Term { return equal(x, y) }) })
	return s
}

func enumeration(elements []Value) *Set {
	var element shape
	if len(elements) > 0 {
		element = shapeOf(elements[0])
	}
	return generated(element, func(p predicate) *term.Term {
		all := term.True
		for _, x := range elements {
			all = term.And(all, p(x))
		}
		return all
	})
}

// maxEnumerated is the size up to which an interval's elements are listed.
const maxEnumerated = 16

func interval(lo, hi *term.Term) *Set {
	s := setOf(integerShape, func(x Value) *term.Term { return term.And(term.Le(lo, scalar(x)), term.Le(scalar(x), hi)) })
	if size := term.Sub(hi, lo); size.Constant() && term.Lt(size, term.Int(maxEnumerated)) == term.True {
		var elements []Value
		for x := lo; term.Le(x, hi) == term.True; x = term.Add(x, term.Int(1)) {
			elements = append(elements, x)
		}
		s.all = enumeration(elements).all
	}
	return s
}

func (s *Set) filter(keep predicate) *Set {
	return &Set{
		element: s.element,
		has:     remembered(func(x Value) *term.Term { return term.And(s.has(x), keep(x)) }),
		all: func(p predicate) *term.Term {
			return s.all(func(x Value) *term.Term { return term.Implies(keep(x), p(x)) })
		},
	}
}

func either(a, b *Set) shape {
	if a.element != nil {
		return a.element
	}
	return b.element
}

func union(a, b *Set) *Set {
	return &Set{
		element: either(a, b),
		has:     remembered(func(x Value) *term.Term { return term.Or(a.has(x), b.has(x)) }),
		all:     func(p predicate) *term.Term { return term.And(a.all(p), b.all(p)) },
	}
}

func setChoice(c *term.Term, a, b *Set) *Set {
	if a == b {
		return a
	}
	s := &Set{
		element: either(a, b),
		has:     remembered(func(x Value) *term.Term { return term.Ite(c, a.has(x), b.has(x)) }),
		all:     func(p predicate) *term.Term { return term.Ite(c, a.all(p), b.all(p)) },
	}
	if s.element != nil { // one quantifier instead of one for each branch
		s.all = setOf(s.element, s.has).all
	}
	return s
}

func product(factors []*Set) *Set {
	var parts []shape
	for _, f := range factors {
		parts = append(parts, f.element)
	}
	var all func(prefix Tuple, p predicate) *term.Term
	all = func(prefix Tuple, p predicate) *term.Term {
		if len(prefix) == len(factors) {
			return p(prefix)
		}
		return factors[len(prefix)].all(func(x Value) *term.Term { return all(append(prefix[:len(prefix):len(prefix)], x), p) })
	}
	return &Set{
		element: tupleShape(parts),
		all:     func(p predicate) *term.Term { return all(nil, p) },
		has: func(x Value) *term.Term {
			has := term.True
			sets := make(Tuple, len(factors))
			for i, f := range factors {
				sets[i] = f
			}
			pairs(sets, x, func(f, part Value) Value {
				has = term.And(has, asSet(f).has(part))
				return nil
			})
			return has
		},
	}
}

func cannotQuantify(predicate) *term.Term { panic(refuse("cannot quantify over sets or functions")) }

func subsets(of *Set) *Set {
	return &Set{
		all: cannotQuantify,
		has: func(x Value) *term.Term { return asSet(x).all(of.has) },
		element: func(s source, path string, args []*term.Term) Value {
			return setOf(of.element, func(x Value) *term.Term { return s(path, true, append(args[:len(args):len(args)], leaves(x)...)) })
		},
	}
}

func functions(domain, codomain *Set) *Set {
	return &Set{
		all: cannotQuantify,
		has: func(x Value) *term.Term {
			f := as[*Function](x, "a function")
			return term.And(equal(f.Domain, domain), domain.all(func(x Value) *term.Term { return codomain.has(f.At(x)) }))
		},
		element: func(s source, path string, args []*term.Term) Value {
			return &Function{Domain: domain, At: remembered(func(x Value) Value {
				return codomain.element(s, path, append(args[:len(args):len(args)], leaves(x)...))
			})}
		},
	}
}

// family returns a constant set of sets, such as the quorums. Its members are
// numbered, which keeps the formulas in first-order logic.
func family(name string) *Set {
	listed := term.Declare(term.Func{Name: name, Bool: true})
	contains := containing(name)
	element := func(s source, path string, args []*term.Term) Value {
		number := s(path, false, args)
		member := setOf(integerShape, func(x Value) *term.Term { return contains.Apply(number, scalar(x)) })
		member.family, member.number = name, number
		return member
	}
	s := setOf(element, func(x Value) *term.Term { return listed.Apply(asSet(x).number) })
	numbered := s.has
	s.has = func(x Value) *term.Term {
		if asSet(x).family == name {
			return numbered(x)
		}
		return s.some(func(member Value) *term.Term { return equal(x, member) })
	}
	return s
}

// containing returns the relation between the members of a family and their elements.
func containing(family string) *term.Func {
	return term.Declare(term.Func{Name: family + ".contains", Bool: true})
}

// sameMember compares two members of a family. Each set has only one number, so a
// relation of members cannot tell equal sets apart.
func sameMember(a, b *Set) *term.Term {
	contains := containing(a.family)
	difference := term.Declare(term.Func{Name: a.family + ".difference"})
	same := term.Declare(term.Func{Name: a.family + ".same", Bool: true, Axiom: func(same *term.Term) *term.Term {
		p, q := same.Args[0], same.Args[1]
		x := difference.Apply(p, q)
		agree := term.Eq(contains.Apply(p, x), contains.Apply(q, x))
		return term.And(term.Eq(same, term.Eq(p, q)), term.Implies(agree, same))
	}})
	return same.Apply(a.number, b.number)
}
