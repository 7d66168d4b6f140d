package smt

import (
	"slices"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// apply translates the use of a name that stands for no other expression.
func (t *translator) apply(e *syntax.Apply, c scope) value {
	use := t.info.Uses[e]
	o := use.Object
	switch {
	case o.Kind == semantic.Bound:
		return c.find(o).value
	case o.Kind != semantic.Constant && o.Kind != semantic.Variable:
		return t.operator(e.Name.Text, use.Args, c)
	}
	p := place{root: o.Name, variable: o.Kind == semantic.Variable}
	p.primed = p.variable && c.primed
	p.assigned = p.variable && t.assignsNow || p.primed && t.assignsNext
	p.unset = p.assigned && !t.compares && !slices.Contains(t.before, o)
	if p.assigned {
		t.touched = append(t.touched, o)
	}
	// A hidden variable counts as touched, so that no later equation is its assignment.
	t.requireSymbols(o)
	if t.read != nil {
		t.read[o] = true
	}
	return p.value(t.typeOf(o))
}

// requireSymbols refuses a constant or variable that has no symbols.
func (t *translator) requireSymbols(o *semantic.Object) {
	if o.Kind == semantic.Constant && o.Arity > 0 {
		refuseConstruct(o.Name, "the constant operator %s has no translation: declare a function or a set of tuples", o.Name)
	}
	if construct := t.hidden[o]; construct != nil {
		panic(construct)
	}
}

// compared translates an expression that may be compared with several values,
// as x' is in x' \in {f} \cap {g}. None of these comparisons is an assignment.
func (t *translator) compared(e syntax.Expr, c scope) value {
	defer func(outer bool) { t.compares = outer }(t.compares)
	t.compares = true
	return t.expr(e, c)
}

// operator translates the operators of TLA+ and of the standard modules.
func (t *translator) operator(name string, args []syntax.Expr, c scope) value {
	requireOperator(name)
	if name == "=" && t.setsHidden(args[0], c) {
		return yes
	}
	switch name {
	case "TRUE", "Assert", "PrintT": // that an Assert holds is a separate obligation
		return yes
	case "FALSE":
		return no
	case `/\`, `\/`:
		return t.junction(name, args, c)
	case "~":
		return not(t.truth(args[0], c))
	case "=>":
		return guarded(implication, t.truth(args[0], c), func() *term { return t.subformula(args[1], c) })
	case "<=>":
		return same(t.truth(args[0], c), t.truth(args[1], c))
	case `\in`:
		return relations[name](t.compared(args[0], c), t.expr(args[1], c))
	case "'":
		return t.expr(args[0], c.next())
	case "UNCHANGED":
		return t.unchanged(args[0], c)
	case "SUBSET":
		whole := setOf(t.expr(args[0], c))
		return set{
			of:       setType(whole.of),
			contains: func(s value) *term { return subset(setOf(s), whole) },
			samples:  func(hasShape func(value) *term) *term { return hasShape(whole) },
		}
	case "BOOLEAN":
		return enumerated([]value{yes, no})
	case "Nat", "Int":
		zero := scalar{of: someNumbers()}
		return set{of: zero.of, contains: func(x value) *term { return or(truth(name == "Int"), atMost(zero, numberOf(x), 0)) }}
	case "-.":
		return plus(scalar{of: someNumbers()}, numberOf(t.operand(name, args[0], c)), -1)
	case "Cardinality":
		return t.cardinality(setOf(t.expr(args[0], c)))
	case "IsFiniteSet":
		return t.finite(setOf(t.expr(args[0], c)))
	case "..":
		r := infixes[name](t.operand(name, args[0], c), t.operand(name, args[1], c)).(set)
		t.noteRange(r)
		return r
	case "SubSeq":
		return subSequence(sequenceOf(t.expr(args[0], c)), numberOf(t.expr(args[1], c)), numberOf(t.expr(args[2], c)))
	}
	if prefix, ok := prefixes[name]; ok && len(args) == 1 {
		return prefix(t.expr(args[0], c))
	}
	if relation, ok := relations[name]; ok {
		return relation(t.operand(name, args[0], c), t.operand(name, args[1], c))
	}
	if infix, ok := infixes[name]; ok && len(args) == 2 {
		return infix(t.operand(name, args[0], c), t.operand(name, args[1], c))
	}
	refuse("%s has no translation", name)
	return nil
}

// otherOperators are those that operator translates without a table.
var otherOperators = []string{
	"TRUE", "FALSE", "Assert", "PrintT", `/\`, `\/`, "~", "=>", "<=>", "'", "UNCHANGED",
	"SUBSET", "BOOLEAN", "Nat", "Int", "-.", "Cardinality", "IsFiniteSet", "SubSeq",
}

// requireOperator refuses a built-in operator that has no translation.
func requireOperator(name string) {
	if relations[name] == nil && prefixes[name] == nil && infixes[name] == nil && !slices.Contains(otherOperators, name) {
		refuseConstruct(name, "%s has no translation", name)
	}
}

// numberOperators are the operators whose operands are all numbers.
var numberOperators = []string{"+", "-", "-.", "*", `\div`, "%", "..", "<", "<=", ">", ">="}

// operand translates an operand. That a mixed one is a number, if the operator
// needs one, is a separate obligation.
func (t *translator) operand(operator string, e syntax.Expr, c scope) value {
	x := t.expr(e, c)
	if slices.Contains(numberOperators, operator) {
		x, _ = asNumber(x)
	}
	return x
}

// relations are the operators that say something of two values.
var relations = map[string]func(x, y value) *term{
	"=":         equal,
	"#":         func(x, y value) *term { return not(equal(x, y)) },
	`\in`:       func(x, y value) *term { return setOf(y).has(x) },
	`\notin`:    func(x, y value) *term { return not(setOf(y).has(x)) },
	`\subseteq`: func(x, y value) *term { return subset(setOf(x), setOf(y)) },
	"<=":        func(x, y value) *term { return atMost(numberOf(x), numberOf(y), 0) },
	"<":         func(x, y value) *term { return atMost(numberOf(x), numberOf(y), -1) },
	">=":        func(x, y value) *term { return atMost(numberOf(y), numberOf(x), 0) },
	">":         func(x, y value) *term { return atMost(numberOf(y), numberOf(x), -1) },
}

// prefixes are the operators of one value.
var prefixes = map[string]func(x value) value{
	"UNION":  func(x value) value { return union(setOf(x)) },
	"DOMAIN": func(x value) value { return domainOf(x) },
	"Seq":    func(x value) value { return sequenceSet(setOf(x)) },
	"Len":    func(x value) value { return *sequenceOf(x).length },
	"Head":   func(x value) value { return lookUp(x, numeric(1)) },
	"Tail":   func(x value) value { return tail(sequenceOf(x)) },
}

// infixes are the operators that make a set, number or sequence of two values.
var infixes = map[string]func(x, y value) value{
	"+":      func(x, y value) value { return plus(numberOf(x), numberOf(y), 1) },
	"-":      func(x, y value) value { return plus(numberOf(x), numberOf(y), -1) },
	"*":      func(x, y value) value { return arithmetic(timesOp, numberOf(x), numberOf(y)) },
	`\div`:   func(x, y value) value { return arithmetic(divOp, numberOf(x), numberOf(y)) },
	"%":      func(x, y value) value { return arithmetic(modOp, numberOf(x), numberOf(y)) },
	"..":     func(x, y value) value { return interval(numberOf(x), numberOf(y)) },
	`\o`:     func(x, y value) value { return concatenation(sequenceOf(x), sequenceOf(y)) },
	"Append": func(x, y value) value { return appended(sequenceOf(x), y) },
	`\cup`:   func(x, y value) value { return setUnion(setOf(x), setOf(y)) },
	`\cap`:   func(x, y value) value { return restricted(setOf(x), setOf(y), true) },
	`\`:      func(x, y value) value { return restricted(setOf(x), setOf(y), false) },
}

// union translates UNION.
func union(sets set) (s set) {
	if sets.some == nil {
		sets.some = func(fits func(value) *term) *term {
			return some(sets.of, func(x value) *term { return and(sets.has(x), fits(x)) })
		}
	}
	sets.some(func(x value) *term { s.of = join(s.of, setOf(x).of); return no })
	s.contains = func(x value) *term { return sets.some(func(y value) *term { return setOf(y).has(x) }) }
	s.samples = func(hasShape func(value) *term) *term {
		return sets.every(func(y value) *term { return setOf(y).every(hasShape) })
	}
	return s
}

// domainOf translates DOMAIN.
func domainOf(x value) set {
	if r, ok := x.(record); ok && !isTuple(r.labels) {
		var fields []value
		for _, label := range r.labels {
			fields = append(fields, text(label))
		}
		return enumerated(fields)
	}
	f := functionOf(x)
	switch {
	case f.length != nil:
		return interval(numeric(1), *f.length)
	case f.domain == nil:
		refuse("DOMAIN has no translation for a function whose type is given in Go")
	}
	return set{of: f.from, contains: f.domain}
}

func setUnion(a, b set) set {
	return set{
		of:       join(a.of, b.of),
		contains: func(x value) *term { return or(a.has(x), b.has(x)) },
		samples:  func(hasShape func(value) *term) *term { return and(a.every(hasShape), b.every(hasShape)) },
	}
}

// restricted returns the elements of a that are inside b, or those that are not.
func restricted(a, b set, inside bool) set {
	contains := func(x value) *term { return and(a.has(x), same(b.has(x), truth(inside))) }
	return set{of: join(a.of, b.of), contains: contains, samples: a.samplesOfPart(contains)}
}
