package term

import (
	"maps"
	"math/bits"
	"slices"
)

// Bool returns True or False.
func Bool(b bool) *Term {
	if b {
		return True
	}
	return False
}

// Not returns the negation of a.
func Not(a *Term) *Term {
	switch {
	case a == True:
		return False
	case a.Op == OpNot:
		return a.Args[0]
	}
	return intern(Term{Op: OpNot, Args: []*Term{a}, Bool: true})
}

// Conjuncts returns the formulas whose conjunction t is.
func (t *Term) Conjuncts() []*Term {
	if t.Op == OpAnd {
		return t.Args
	}
	return []*Term{t}
}

// And returns the conjunction.
func And(parts ...*Term) *Term {
	var args []*Term
	for _, p := range parts {
		if p == False {
			return False
		}
		args = append(args, p.Conjuncts()...)
	}
	slices.SortFunc(args, byID)
	args = slices.Compact(args)
	absent := func(t *Term) bool {
		_, found := slices.BinarySearchFunc(args, t, byID)
		return !found
	}
	for _, a := range args {
		if a.Op == OpNot && !slices.ContainsFunc(a.Args[0].Conjuncts(), absent) {
			return False
		}
	}
	switch len(args) {
	case 0:
		return True
	case 1:
		return args[0]
	}
	return intern(Term{Op: OpAnd, Args: args, Bool: true})
}

// Or returns the disjunction.
func Or(parts ...*Term) *Term {
	negated := make([]*Term, len(parts))
	for i, p := range parts {
		negated[i] = Not(p)
	}
	return Not(And(negated...))
}

// Implies returns a => b.
func Implies(a, b *Term) *Term { return Not(And(a, Not(b))) }

// Ite returns a if c, and otherwise b.
func Ite(c, a, b *Term) *Term {
	switch {
	case c == True || a == b:
		return a
	case c == False:
		return b
	case c.Op == OpNot:
		return Ite(c.Args[0], b, a)
	case a.Op == OpIte && a.Args[0] == c:
		return Ite(c, a.Args[1], b)
	case b.Op == OpIte && b.Args[0] == c:
		return Ite(c, a, b.Args[2])
	case a == True || a == c:
		return Or(c, b)
	case a == False:
		return And(Not(c), b)
	case b == True:
		return Implies(c, a)
	case b == False || b == c:
		return And(c, a)
	}
	return intern(Term{Op: OpIte, Args: []*Term{c, a, b}, Bool: a.Bool, Range: hull(a.Range, b.Range)})
}

// Var returns the variable of a level, which is below 64.
func Var(level int) *Term {
	if level >= 64 {
		panic("term: more than 64 variables are in scope")
	}
	return intern(Term{Op: OpVar, Level: level, Free: 1 << level})
}

// Vars returns the variables of a set of levels.
func Vars(levels uint64) (vars []*Term) {
	for ; levels != 0; levels &= levels - 1 {
		vars = append(vars, Var(bits.TrailingZeros64(levels)))
	}
	return vars
}

// Scope returns the variables of the calls of With that have not returned.
func Scope() []*Term { return Vars(1<<all.depth - 1) }

// With calls body with n variables that are not in scope yet.
func With(n int, body func(vars []*Term)) {
	all.depth += n
	defer func() { all.depth -= n }()
	body(Scope()[all.depth-n:])
}

// Forall returns the formula that body holds for all integers.
func Forall(body func(x *Term) *Term) (t *Term) {
	With(1, func(vars []*Term) { t = Bind(body(vars[0]), vars...) })
	return t
}

// Exists returns the formula that body holds for some integer.
func Exists(body func(x *Term) *Term) *Term {
	return Not(Forall(func(x *Term) *Term { return Not(body(x)) }))
}

// Bind returns the formula that body holds for all values of the variables.
func Bind(body *Term, vars ...*Term) *Term {
	for _, v := range slices.Backward(vars) {
		if body.Free&v.Free != 0 {
			body = intern(Term{Op: OpForall, Level: v.Level, Args: []*Term{body}, Bool: true})
		}
	}
	return body
}

// Substitute replaces free variables, all at once.
func Substitute(t *Term, values map[*Term]*Term) *Term {
	var replaced, used uint64
	for v, value := range values {
		replaced, used = replaced|v.Free, used|value.Free
	}
	done := maps.Clone(values)
	var substitute func(*Term) *Term
	substitute = func(t *Term) *Term {
		switch {
		case t.Free&replaced == 0:
			return t
		case done[t] != nil:
		case t.Op == OpForall:
			// The bound variable gets a level that captures nothing.
			inner, v := maps.Clone(values), Var(bits.TrailingZeros64(^(used | t.Free)))
			inner[Var(t.Level)] = v
			done[t] = Bind(Substitute(t.Args[0], inner), v)
		default:
			done[t] = t.Map(substitute)
		}
		return done[t]
	}
	return substitute(t)
}

// Map returns t with f applied to its arguments.
func (t *Term) Map(f func(*Term) *Term) *Term {
	args := make([]*Term, len(t.Args))
	for i, a := range t.Args {
		args[i] = f(a)
	}
	switch t.Op {
	case OpSum:
		sum := Big(t.Num)
		for i, a := range args {
			sum = addScaled(sum, t.Coefs[i], a)
		}
		return sum
	case OpApply:
		return t.Func.Apply(args...)
	case OpMul:
		return Mul(args[0], args[1])
	case OpDiv:
		return Div(args[0], t.Num)
	case OpIte:
		return Ite(args[0], args[1], args[2])
	case OpZero:
		return Eq(args[0], Int(0))
	case OpAtMost:
		return Le(args[0], Int(0))
	case OpNot:
		return Not(args[0])
	case OpAnd:
		return And(args...)
	case OpForall:
		return Bind(args[0], Var(t.Level))
	default:
		return t
	}
}
