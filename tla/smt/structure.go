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
	// bound has the values of bound names during an evaluation.
	bound []datum.Datum
}

// code computes a term.
type code func() datum.Datum

// compile turns a term into code. around are the names that are bound around it.
func (s *structure) compile(x *term, around []*symbol) code {
	switch {
	case x.bound != nil:
		body := s.compile(x.args[0], slices.Concat(around, x.bound))
		for i, b := range slices.Backward(x.bound) {
			body = s.each(b.sort.sort(), len(around)+i, x.op == "exists", body)
		}
		return body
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
	return func() datum.Datum {
		for i, arg := range args {
			values[i] = arg()
		}
		return apply(values)
	}
}

// fixedMeaning returns the meaning of a literal or built-in symbol, and nil for others.
func fixedMeaning(s *symbol) func(args []datum.Datum) datum.Datum {
	switch {
	case s.role == literal:
		d := datum.Int(int64(s.number()))
		if s.sort.kind == enumerations {
			d = datum.String(s.name)
		}
		return func([]datum.Datum) datum.Datum { return d }
	case s.role != builtin:
		return nil
	}
	return map[string]func(x []datum.Datum) datum.Datum{
		atMostOp:   func(x []datum.Datum) datum.Datum { return datum.Bool(x[0].Int() <= x[1].Int()) },
		followsOp:  func(x []datum.Datum) datum.Datum { return datum.Bool(x[0].Int()+1 == x[1].Int()) },
		nextOp:     func(x []datum.Datum) datum.Datum { return datum.Int(x[0].Int() + 1) },
		previousOp: func(x []datum.Datum) datum.Datum { return datum.Int(x[0].Int() - 1) },
		hasOp:      func(x []datum.Datum) datum.Datum { return datum.Bool(datum.Contains(x[0], x[1])) },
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

// each binds the elements of a sort in turn, until the body is decisive.
func (s *structure) each(sort string, at int, decisive bool, body code) code {
	elements := s.elements[sort]
	return func() datum.Datum {
		for _, e := range elements {
			s.bound = append(s.bound[:at], e)
			if body().Bool() == decisive {
				return datum.Bool(decisive)
			}
		}
		return datum.Bool(!decisive)
	}
}

// add makes a value an element of a sort.
func (s *structure) add(sort *valueType, d datum.Datum) {
	if name := sort.sort(); !slices.ContainsFunc(s.elements[name], func(e datum.Datum) bool { return datum.Equal(e, d) }) {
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
	}
	return s.elements[sort.sort()][0]
}
