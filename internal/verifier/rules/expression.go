package rules

import (
	"fmt"
	"math/big"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// scope gives the names of an expression their values.
type scope struct {
	*Theory
	state State
	bound map[*semantic.Object]Value
	at    Value // of @
}

func (s scope) with(o *semantic.Object, v Value) scope {
	bound := map[*semantic.Object]Value{o: v}
	for other, value := range s.bound {
		if other != o {
			bound[other] = value
		}
	}
	s.bound = bound
	return s
}

func (s scope) set(e syntax.Expr) *Set { return asSet(s.eval(e)) }

func (s scope) formula(e syntax.Expr) *term.Term { return formula(s.eval(e)) }

func (s scope) list(all []syntax.Expr) (values []Value) {
	for _, e := range all {
		values = append(values, s.eval(e))
	}
	return values
}

// argument returns what f[a] or f[a, b] applies f to.
func (s scope) argument(all []syntax.Expr) Value {
	if len(all) == 1 {
		return s.eval(all[0])
	}
	return Tuple(s.list(all))
}

// locate adds the position of e to a refusal that has none.
func (s scope) locate(e syntax.Expr) {
	switch r := recover().(type) {
	case nil:
	case refusal:
		panic(Error{fmt.Sprintf("%s: %s", oneLine(e), r)})
	default:
		panic(r)
	}
}

func (s scope) eval(e syntax.Expr) Value {
	defer s.locate(e)
	switch e := e.(type) {
	case *syntax.Number:
		if n, ok := new(big.Int).SetString(e.Text, 10); ok {
			return term.Big(n)
		}
	case *syntax.String:
		return term.String(e.Value)
	case *syntax.Paren:
		return s.eval(e.X)
	case *syntax.Let:
		return s.eval(e.Body)
	case *syntax.At:
		return s.at
	case *syntax.Apply:
		return s.apply(e)
	case *syntax.Junction:
		return junction(e.Op, s.list(e.Items))
	case *syntax.If:
		return choice(s.formula(e.Cond), s.eval(e.Then), s.eval(e.Else))
	case *syntax.Quantifier:
		return s.quantifier(e)
	case *syntax.Choose:
		return s.choose(e)
	case *syntax.Tuple:
		return Tuple(s.list(e.Elems))
	case *syntax.FieldAccess:
		if v, ok := as[Record](s.eval(e.Record), "a record")[e.Field.Text]; ok {
			return v
		}
		panic(refuse("the record has no such field"))
	case *syntax.FunctionApply:
		return index(s.eval(e.Function), s.argument(e.Args))
	case *syntax.Except:
		f := s.eval(e.Function)
		for _, u := range e.Updates {
			f = s.except(f, u.Path, u.Value)
		}
		return f
	}
	return s.constructor(e)
}

// constructor evaluates the expressions that make sets and functions.
func (s scope) constructor(e syntax.Expr) Value {
	switch e := e.(type) {
	case *syntax.SetEnum:
		return enumeration(s.list(e.Elems))
	case *syntax.SetFilter:
		return s.set(e.Bound.Set).filter(func(x Value) *term.Term { return s.bind(e.Bound, x).formula(e.Body) })
	case *syntax.SetMap:
		var element shape
		all := func(p predicate) *term.Term {
			return s.forall(e.Bounds, func(s scope) *term.Term { return p(s.eval(e.Body)) })
		}
		all(func(x Value) *term.Term { element = shapeOf(x); return term.True })
		return generated(element, all)
	case *syntax.Product:
		var factors []*Set
		for _, f := range e.Factors {
			factors = append(factors, s.set(f))
		}
		return product(factors)
	case *syntax.FunctionSet:
		return functions(s.set(e.Domain), s.set(e.Range))
	case *syntax.FunctionMap:
		if b := e.Bounds[0]; len(e.Bounds) == 1 && (b.Tuple || len(b.Names) == 1) {
			return &Function{Domain: s.set(b.Set), At: remembered(func(x Value) Value { return s.bind(b, x).eval(e.Body) })}
		}
	}
	panic(refuse("the verifier does not know this construct"))
}

func junction(op string, items []Value) *term.Term {
	var parts []*term.Term
	for _, item := range items {
		parts = append(parts, formula(item))
	}
	if op == `/\` {
		return term.And(parts...)
	}
	return term.Or(parts...)
}

func index(f, x Value) Value {
	tuple, ok := f.(Tuple)
	if !ok {
		return as[*Function](f, "a function").At(x)
	}
	if i := scalar(x); i.Constant() && term.Between(term.Int(1), i, term.Int(int64(len(tuple))+1)) == term.True {
		return tuple[i.Num.Int64()-1]
	}
	panic(refuse("expected a constant index from 1 to %d", len(tuple)))
}

func (s scope) except(old Value, path []*syntax.Index, value syntax.Expr) Value {
	if len(path) == 0 {
		s.at = old
		return s.eval(value)
	}
	f, key := as[*Function](old, "a function"), s.argument(path[0].Args)
	changed := s.except(f.At(key), path[1:], value)
	return &Function{Domain: f.Domain, Length: f.Length, At: remembered(func(x Value) Value { return choice(equal(x, key), changed, f.At(x)) })}
}

// bind binds the name, or the tuple of names, of b.
func (s scope) bind(b *syntax.Bound, x Value) scope {
	if !b.Tuple {
		return s.with(s.info.Bounds[&b.Names[0]], x)
	}
	tuple := as[Tuple](x, "a tuple")
	if len(tuple) != len(b.Names) {
		panic(refuse("expected a tuple of length %d", len(b.Names)))
	}
	for i := range b.Names {
		s = s.with(s.info.Bounds[&b.Names[i]], tuple[i])
	}
	return s
}

func (s scope) forall(bounds []*syntax.Bound, body func(scope) *term.Term) *term.Term {
	if len(bounds) == 0 {
		return body(s)
	}
	b := bounds[0]
	if b.Set == nil {
		panic(refuse("a quantifier needs a set"))
	}
	set := s.set(b.Set)
	if b.Tuple {
		return set.all(func(x Value) *term.Term { return s.bind(b, x).forall(bounds[1:], body) })
	}
	var each func(s scope, i int) *term.Term
	each = func(s scope, i int) *term.Term {
		if i == len(b.Names) {
			return s.forall(bounds[1:], body)
		}
		return set.all(func(x Value) *term.Term { return each(s.with(s.info.Bounds[&b.Names[i]], x), i+1) })
	}
	return each(s, 0)
}

func (s scope) quantifier(e *syntax.Quantifier) *term.Term {
	switch e.Op {
	case `\A`:
		return s.forall(e.Bounds, func(s scope) *term.Term { return s.formula(e.Body) })
	case `\E`:
		return term.Not(s.forall(e.Bounds, func(s scope) *term.Term { return term.Not(s.formula(e.Body)) }))
	}
	panic(refuse("a temporal formula"))
}

// choose returns an unknown that has the property if anything has it.
func (s scope) choose(e *syntax.Choose) Value {
	if e.Bound.Set == nil {
		panic(refuse("CHOOSE needs a set"))
	}
	fitting := s.set(e.Bound.Set).filter(func(x Value) *term.Term { return s.bind(e.Bound, x).formula(e.Body) })
	exists := fitting.some(func(Value) *term.Term { return term.True })
	var free uint64
	fitting.element.forall(func(x Value) *term.Term { free = fitting.has(x).Free; return term.True })
	x := fitting.element.unknown(e.Bound.Names[0].Text, term.Vars(free&(1<<len(term.Scope())-1)))
	s.define(term.Implies(exists, fitting.has(x)))
	return x
}

func (s scope) apply(e *syntax.Apply) Value {
	use := s.info.Uses[e]
	o := use.Object
	switch {
	case use.Sub != nil || o.Inner != nil || o.Recursive || o.Function != nil || len(use.Args) != o.Arity:
		panic(refuse("the verifier does not know this kind of definition"))
	case o.Kind == semantic.Builtin || o.Module != nil && o.Module.Standard:
		return builtin(o.Name, s.list(use.Args))
	case o.Kind == semantic.Constant:
		return s.constant(o)
	case o.Kind == semantic.Variable && s.state != nil:
		return s.state[o.Name]
	case o.Kind == semantic.Definition:
		return s.enter(use).eval(o.Body)
	case s.bound[o] == nil || o.Arity > 0:
		panic(refuse("%s has no value here", o.Name))
	}
	return s.bound[o]
}

// enter returns the scope of a definition's body.
func (s scope) enter(use semantic.Use) scope {
	inner := s
	for i, v := range s.list(use.Args) {
		inner = inner.with(use.Object.Params[i], v)
	}
	return inner
}

var arithmetic = map[string]func(a, b *term.Term) *term.Term{
	"+": sum, "-": term.Sub, "*": term.Mul, "<": term.Lt, "<=": term.Le, "=<": term.Le, `\leq`: term.Le,
	">":    func(a, b *term.Term) *term.Term { return term.Lt(b, a) },
	">=":   func(a, b *term.Term) *term.Term { return term.Le(b, a) },
	`\geq`: func(a, b *term.Term) *term.Term { return term.Le(b, a) },
}

// sum returns a + b. A number that encodes a pair, such as a ballot, becomes a
// function of the pair, so that the solver finds equal ones without arithmetic.
func sum(a, b *term.Term) *term.Term {
	args, coefs, num := a.Linear()
	if len(args) != 1 || coefs[0].BitLen() <= 16 || num.Sign() != 0 {
		return term.Add(a, b)
	}
	return term.Declare(term.Func{Name: "pair" + coefs[0].String(), Axiom: func(pair *term.Term) *term.Term {
		return term.Eq(pair, term.Add(term.Mul(term.Big(coefs[0]), pair.Args[0]), pair.Args[1]))
	}}).Apply(args[0], b)
}

func builtin(name string, args []Value) Value {
	if op := arithmetic[name]; op != nil {
		return op(scalar(args[0]), scalar(args[1]))
	}
	switch name {
	case "TRUE", "FALSE":
		return term.Bool(name == "TRUE")
	case "~":
		return term.Not(formula(args[0]))
	case `/\`, `\/`:
		return junction(name, args)
	case "=>":
		return term.Implies(formula(args[0]), formula(args[1]))
	case "<=>", "=":
		return equal(args[0], args[1])
	case "#":
		return term.Not(equal(args[0], args[1]))
	case "-.":
		return term.Sub(term.Int(0), scalar(args[0]))
	case `\div`, "%":
		k := scalar(args[1])
		if !k.Constant() || k.Num.Sign() <= 0 {
			panic(refuse("expected a positive constant divisor"))
		}
		if name == "%" {
			return term.Mod(scalar(args[0]), k.Num)
		}
		return term.Div(scalar(args[0]), k.Num)
	case "Len":
		if f, ok := args[0].(*Function); ok && f.Length != nil {
			return f.Length
		}
	}
	return setOperator(name, args)
}

func setOperator(name string, args []Value) Value {
	switch name {
	case "Nat":
		return setOf(integerShape, func(x Value) *term.Term { return term.Le(term.Int(0), scalar(x)) })
	case "Int":
		return setOf(integerShape, func(Value) *term.Term { return term.True })
	case "BOOLEAN":
		return enumeration([]Value{term.False, term.True})
	case "..":
		return interval(scalar(args[0]), scalar(args[1]))
	case `\in`:
		return asSet(args[1]).has(args[0])
	case `\notin`:
		return term.Not(asSet(args[1]).has(args[0]))
	case `\subseteq`:
		return asSet(args[0]).all(asSet(args[1]).has)
	case `\cup`:
		return union(asSet(args[0]), asSet(args[1]))
	case `\cap`:
		return asSet(args[0]).filter(asSet(args[1]).has)
	case `\`:
		return asSet(args[0]).filter(func(x Value) *term.Term { return term.Not(asSet(args[1]).has(x)) })
	case "SUBSET":
		return subsets(asSet(args[0]))
	case "DOMAIN":
		return as[*Function](args[0], "a function").Domain
	}
	panic(refuse("the verifier does not know the operator %s", name))
}

// operands returns the operands of a nested conjunction or disjunction.
func (m *Module) operands(op string, e syntax.Expr) (all []syntax.Expr) {
	var parts []syntax.Expr
	switch e := e.(type) {
	case *syntax.Paren:
		parts = []syntax.Expr{e.X}
	case *syntax.Junction:
		if e.Op == op {
			parts = e.Items
		}
	default:
		parts = m.uses(op, e)
	}
	if parts == nil {
		return []syntax.Expr{e}
	}
	for _, part := range parts {
		all = slices.Concat(all, m.operands(op, part))
	}
	return all
}

// uses returns the arguments of e if it applies the operator, and otherwise nil.
func (m *Module) uses(operator string, e syntax.Expr) []syntax.Expr {
	if o := m.object(e); o != nil && o.Name == operator {
		return m.info.Uses[e.(*syntax.Apply)].Args
	}
	return nil
}

// object returns what e applies, or nil.
func (m *Module) object(e syntax.Expr) *semantic.Object {
	if apply, ok := e.(*syntax.Apply); ok {
		return m.info.Uses[apply].Object
	}
	return nil
}
