package smt

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
)

// structure gives sorts finitely many elements, and symbols a meaning, so that
// terms can be evaluated.
type structure struct {
	elements map[string][]datum.Datum // of each sort
	// meaning returns what computes a constant, a variable or a parameter.
	meaning func(s *symbol) func(args []datum.Datum) datum.Datum
	// domain, unless it is nil, returns what a name ranges over instead of the
	// elements of its sort. depth counts the binders of numbers around the name.
	domain func(sort *valueType, depth int) []datum.Datum
	// last makes CHOOSE take the last value that fits, instead of the first.
	last bool
	// bound has the values of bound names during an evaluation.
	bound []datum.Datum
	depth int // during a compilation
	// stop, unless it is nil, is called for each value of a bound name. Once it
	// reports true, evaluations end early and their results mean nothing.
	stop func() bool
	// computes, unless it is nil, gets each application of arithmetic or Cardinality.
	computes func(s *symbol, args []datum.Datum, result datum.Datum)
	// undetermined, unless it is nil, gets each description that several values fit,
	// or that is a box which the structure lacks.
	undetermined func(description *term)
}

// code computes a term.
type code func() datum.Datum

// compile turns a term into code. around are the names that are bound around it.
func (s *structure) compile(x *term, around []*symbol) code {
	switch {
	case x.isDescription():
		return s.description(x, around)
	case x.op == "exists":
		return s.search(x.bound, x.args[0].conjuncts(), around, nil)
	case x.op == "forall":
		return connective("not", []code{s.search(x.bound, not(x.args[0]).conjuncts(), around, nil)})
	case x.is(variable):
		i := slices.Index(around, x.symbol)
		return func() datum.Datum { return s.bound[i] }
	}
	args := make([]code, len(x.args))
	for i, arg := range x.args {
		args[i] = s.compile(arg, around)
	}
	if x.symbol == nil {
		return connective(x.op, args)
	}
	apply, values := fixedMeaning(x.symbol), make([]datum.Datum, len(args))
	if apply == nil {
		apply = s.meaning(x.symbol)
	}
	reported := s.computes != nil && (x.symbol.isArithmetic() || x.isBuiltin(sizeOp))
	return func() datum.Datum {
		for i, arg := range args {
			values[i] = arg()
		}
		result := apply(values)
		if reported {
			s.computes(x.symbol, values, result)
		}
		return result
	}
}

// search returns code that reports whether some values of the bound names satisfy
// all conditions. It tests each condition as soon as its names have values. If
// visit is not nil, it gets such values, and is one more condition.
func (s *structure) search(bound []*symbol, conditions []*term, around []*symbol, visit func(values []datum.Datum) bool) code {
	depth := s.depth
	defer func() { s.depth = depth }()
	if slices.ContainsFunc(bound, func(b *symbol) bool { return b.sort.kind == numbers }) {
		s.depth++
	}
	tests := make([][]code, len(bound))
	for _, f := range conditions {
		last := 0
		for _, name := range free(f) {
			last = max(last, slices.Index(bound, name))
		}
		tests[last] = append(tests[last], s.compile(f, slices.Concat(around, bound[:last+1])))
	}
	body := func() datum.Datum {
		return datum.Bool(visit == nil || visit(s.bound[len(around):len(around)+len(bound)]))
	}
	for i, b := range slices.Backward(bound) {
		values := s.elements[b.sort.sort()]
		if s.domain != nil {
			values = s.domain(b.sort, depth)
		}
		body = s.anyOf(values, len(around)+i, connective("and", append(tests[i], body)))
	}
	return body
}

// anyOf binds some values in turn, until the body is true.
func (s *structure) anyOf(values []datum.Datum, at int, body code) code {
	return func() datum.Datum {
		for _, v := range values {
			if s.stop != nil && s.stop() {
				break
			}
			if s.bound = append(s.bound[:at], v); body().Bool() {
				return datum.Bool(true)
			}
		}
		return datum.Bool(false)
	}
}

// absentBox stands for each sequence or set that a structure has no box for.
var absentBox = datum.Model("absent box")

// description compiles a set, a box or a CHOOSE.
func (s *structure) description(x *term, around []*symbol) code {
	var found []datum.Datum
	collect := s.search(x.bound, x.args[0].conjuncts(), around, func(values []datum.Datum) bool {
		if x.op == setOp {
			found = append(found, values[0])
		} else {
			found = append(found, datum.Tuple(slices.Clone(values)))
		}
		return false
	})
	return func() datum.Datum {
		found = nil
		if collect(); x.op == setOp {
			return datum.Set(found)
		}
		if s.undetermined != nil && (len(found) > 1 || len(found) == 0 && x.op == boxOp) {
			s.undetermined(x)
		}
		chosen := s.any(x.sort)
		if x.op == boxOp {
			chosen = absentBox
		}
		datum.EachInOrder(datum.Set(found), func(d datum.Datum) bool { chosen = datum.At(d, x.index); return s.last })
		return chosen
	}
}

// fixedMeaning returns the meaning of a literal or built-in symbol, and nil for others.
func fixedMeaning(s *symbol) func(args []datum.Datum) datum.Datum {
	switch {
	case s.role == literal:
		d := datum.Int(int64(s.number()))
		if s.sort.kind != numbers {
			d = datum.String(s.name)
		}
		return func([]datum.Datum) datum.Datum { return d }
	case s.role != builtin:
		return nil
	case s.isArithmetic():
		return func(x []datum.Datum) datum.Datum { return datum.Int(compute(s.name, x[0].Int(), x[1].Int())) }
	}
	return map[string]func(x []datum.Datum) datum.Datum{
		atMostOp:   func(x []datum.Datum) datum.Datum { return datum.Bool(x[0].Int() <= x[1].Int()) },
		followsOp:  func(x []datum.Datum) datum.Datum { return datum.Bool(x[0].Int()+1 == x[1].Int()) },
		nextOp:     func(x []datum.Datum) datum.Datum { return datum.Int(x[0].Int() + 1) },
		previousOp: func(x []datum.Datum) datum.Datum { return datum.Int(x[0].Int() - 1) },
		hasOp:      func(x []datum.Datum) datum.Datum { return datum.Bool(datum.Contains(x[0], x[1])) },
		sizeOp:     func(x []datum.Datum) datum.Datum { return datum.Int(int64(len(datum.Elements(x[0])))) },
	}[s.name]
}

func connective(op string, args []code) code {
	switch op {
	case "not":
		return func() datum.Datum { return datum.Bool(!args[0]().Bool()) }
	case "=>":
		return func() datum.Datum { return datum.Bool(!args[0]().Bool() || args[1]().Bool()) }
	case "=":
		return func() datum.Datum { return datum.Bool(datum.Equal(args[0](), args[1]())) }
	case "ite":
		return func() datum.Datum {
			if args[0]().Bool() {
				return args[1]()
			}
			return args[2]()
		}
	}
	decisive := op == "or" || op == "false" // true and false are empty junctions
	return func() datum.Datum {
		for _, arg := range args {
			if arg().Bool() == decisive {
				return datum.Bool(decisive)
			}
		}
		return datum.Bool(!decisive)
	}
}

// add makes a value an element of a sort.
func (s *structure) add(sort *valueType, d datum.Datum) {
	if name := sort.sort(); !slices.ContainsFunc(s.elements[name], func(e datum.Datum) bool { return datum.Identical(e, d) }) {
		s.elements[name] = append(s.elements[name], d)
	}
}

// any is the value of a symbol where nothing says what it is.
func (s *structure) any(sort *valueType) datum.Datum {
	switch {
	case sort == nil:
		return datum.Bool(false)
	case sort.kind == enumerations:
		return datum.String(sort.labels[0])
	case len(s.elements[sort.sort()]) > 0:
		return s.elements[sort.sort()][0]
	case sort.kind == setElements:
		return datum.EmptySet
	}
	return datum.Int(0)
}
