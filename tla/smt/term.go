package smt

import (
	"slices"
	"strconv"
	"strings"
)

// term is a term or formula of SMT-LIB: a symbol or a connective with its
// arguments, or a quantifier whose one argument is its body. Sets, boxes and CHOOSE
// bind names too, until lift replaces them with symbols.
type term struct {
	op     string  // the connective, quantifier or description
	symbol *symbol // if there is no op
	bound  []*symbol
	args   []*term
	sort   *valueType // of a description
	index  int        // of the bound name whose value a CHOOSE is
	shape  string     // of the values among which a CHOOSE chooses: see shapeOf
}

// Descriptions are terms that bind names.
const (
	setOp    = "set"    // the set of the elements that satisfy the body
	chooseOp = "choose" // a value that satisfies the body, if any does
	boxOp    = "box"    // the box that satisfies the body
)

func (x *term) isDescription() bool { return x.op == setOp || x.op == chooseOp || x.op == boxOp }

var (
	yes = &term{op: "true"}
	no  = &term{op: "false"}
)

func connect(op string, args ...*term) *term { return &term{op: op, args: args} }

// not negates a formula. It moves the negation below quantifiers.
func not(x *term) *term {
	switch x.op {
	case "true":
		return no
	case "false":
		return yes
	case "not":
		return x.args[0]
	case "forall":
		return quantified("exists", x.bound, not(x.args[0]))
	case "exists":
		return quantified("forall", x.bound, not(x.args[0]))
	case "=>":
		return and(x.args[0], not(x.args[1]))
	}
	return connect("not", x)
}

func and(all ...*term) *term { return junction("and", yes, no, all) }
func or(all ...*term) *term  { return junction("or", no, yes, all) }

// junction joins formulas. One that is neutral is left out, and one that
// decides is the result.
func junction(op string, neutral, decisive *term, all []*term) *term {
	var parts []*term
	for _, x := range all {
		switch {
		case x == decisive:
			return decisive
		case x.op == op:
			parts = append(parts, x.args...)
		case x != neutral:
			parts = append(parts, x)
		}
	}
	switch len(parts) {
	case 0:
		return neutral
	case 1:
		return parts[0]
	}
	return connect(op, parts...)
}

// conjuncts returns the arguments of a conjunction, or the formula itself.
func (x *term) conjuncts() []*term {
	if x.op == "and" {
		return x.args
	}
	return []*term{x}
}

func implies(x, y *term) *term {
	switch {
	case x == yes:
		return y
	case x == no || y == yes:
		return yes
	case y == no:
		return not(x)
	case y.op == "=>":
		return implies(and(x, y.args[0]), y.args[1])
	}
	return connect("=>", x, y)
}

// same says that two terms are equal, or that two formulas are equivalent.
func same(x, y *term) *term {
	switch {
	case x == yes:
		return y
	case y == yes:
		return x
	case x == no:
		return not(y)
	case y == no:
		return not(x)
	case x.is(literal) && y.is(literal):
		return truth(x.symbol.name == y.symbol.name)
	case x.symbol != nil && x.symbol == y.symbol && len(x.args) == 0:
		return yes
	}
	return connect("=", x, y)
}

func truth(b bool) *term {
	if b {
		return yes
	}
	return no
}

// choose is x if the condition holds, and otherwise y. Both are terms, or both
// are formulas.
func choose(condition, x, y *term) *term {
	switch {
	case condition == yes || x == y:
		return x
	case condition == no:
		return y
	case x == yes || x == no || y == yes || y == no:
		return or(and(condition, x), and(not(condition), y))
	}
	return connect("ite", condition, x, y)
}

// quantified binds names in a formula. A name that the formula equates with a
// term is replaced by it, which keeps sets such as {<<n, t>> : t \in S} from
// adding a quantifier.
func quantified(op string, bound []*symbol, body *term) *term {
	if body == yes || body == no || len(bound) == 0 {
		return body // no sort is empty
	}
	if body.op == op {
		bound, body = slices.Concat(bound, body.bound), body.args[0]
	}
	var guards []*term
	if op == "exists" {
		guards = body.conjuncts()
	} else if body.op == "=>" {
		guards = body.args[0].conjuncts()
	}
	for _, g := range guards {
		for side := 0; g.op == "=" && side < 2; side++ {
			name, other := g.args[side].symbol, g.args[1-side]
			i := slices.Index(bound, name)
			if i >= 0 && other.is(variable) && other.symbol != name {
				return quantified(op, slices.Delete(slices.Clone(bound), i, i+1), body.with([]*symbol{name}, []*term{other}))
			}
		}
	}
	return &term{op: op, bound: bound, args: []*term{body}}
}

// is reports whether x is the application of a symbol with this role.
func (x *term) is(r role) bool { return x.symbol != nil && x.symbol.role == r }

// rewrite rebuilds a term from the leaves up. replace returns what a symbol
// with the rebuilt arguments becomes, or nil to keep it. Bound names are made
// anew, so none captures a name in a replacement.
func (x *term) rewrite(replace func(s *symbol, args []*term) *term) *term {
	if x.bound != nil {
		fresh := make([]*symbol, len(x.bound))
		for i, b := range x.bound {
			c := *b
			fresh[i] = &c
		}
		return x.binding(fresh, x.args[0].rewrite(func(s *symbol, args []*term) *term {
			if i := slices.Index(x.bound, s); i >= 0 {
				return fresh[i].of()
			}
			return replace(s, args)
		}))
	}
	args := make([]*term, len(x.args))
	for i, arg := range x.args {
		args[i] = arg.rewrite(replace)
	}
	if x.symbol != nil {
		if y := replace(x.symbol, args); y != nil {
			return y
		}
	}
	return x.rebuilt(args)
}

// binding returns a quantifier or description like x, with other names and
// another body.
func (x *term) binding(bound []*symbol, body *term) *term {
	if !x.isDescription() {
		return quantified(x.op, bound, body)
	}
	return &term{op: x.op, bound: bound, args: []*term{body}, sort: x.sort, index: x.index, shape: x.shape}
}

// transform rebuilds a term from the leaves up, and passes each rebuilt part
// through change. Bound names stay the same.
func (x *term) transform(change func(*term) *term) *term {
	args := make([]*term, len(x.args))
	for i, arg := range x.args {
		args[i] = arg.transform(change)
	}
	if slices.Equal(args, x.args) {
		return change(x)
	}
	return change(x.rebuilt(args))
}

// rebuilt returns x with other arguments.
func (x *term) rebuilt(args []*term) *term {
	if x.bound != nil {
		return x.binding(x.bound, args[0])
	}
	switch x.op {
	case "not":
		return not(args[0])
	case "and":
		return and(args...)
	case "or":
		return or(args...)
	case "=>":
		return implies(args[0], args[1])
	case "=":
		return same(args[0], args[1])
	case "ite":
		return choose(args[0], args[1], args[2])
	case "":
		return x.symbol.of(args...)
	}
	return x
}

// with substitutes terms for bound names.
func (x *term) with(names []*symbol, terms []*term) *term {
	return x.rewrite(func(s *symbol, _ []*term) *term {
		if i := slices.Index(names, s); i >= 0 {
			return terms[i]
		}
		return nil
	})
}

// has reports whether x or a part of it fits.
func (x *term) has(fits func(*term) bool) bool {
	return fits(x) || slices.ContainsFunc(x.args, func(arg *term) bool { return arg.has(fits) })
}

// each visits x and all its parts.
func (x *term) each(visit func(*term)) { x.has(func(y *term) bool { visit(y); return false }) }

// identical reports whether two terms differ only in the names that they bind.
func identical(x, y *term) bool {
	if x.bound != nil && slices.EqualFunc(x.bound, y.bound, func(a, b *symbol) bool { return a.sort.sort() == b.sort.sort() }) {
		var names []*term
		for _, b := range x.bound {
			names = append(names, b.of())
		}
		return x.op == y.op && x.index == y.index && x.shape == y.shape && identical(x.args[0], y.args[0].with(y.bound, names))
	}
	if x.symbol != y.symbol && (x.symbol == nil || y.symbol == nil || x.is(variable) || y.is(variable) || x.symbol.String() != y.symbol.String()) {
		return false
	}
	return x.op == y.op && x.bound == nil && slices.EqualFunc(x.args, y.args, identical)
}

// signs returns the polarities of an argument, given that of x.
func (x *term) signs(i int, positive bool) []bool {
	switch {
	case x.op == "not" || x.op == "=>" && i == 0:
		return []bool{!positive}
	case x.op == "=" || x.op == "" || x.op == "ite" && i == 0:
		return []bool{true, false}
	}
	return []bool{positive}
}

// String returns the term in SMT-LIB. Bound names are numbered by their depth,
// so equal formulas have equal texts.
func (x *term) String() string {
	var b strings.Builder
	x.write(&b, nil)
	return b.String()
}

func (x *term) write(b *strings.Builder, around []*symbol) {
	name := func(s *symbol) string {
		if s.role == variable {
			return "?" + s.name + "." + strconv.Itoa(slices.Index(around, s))
		}
		return s.String()
	}
	head := x.op
	if x.symbol != nil {
		head = name(x.symbol)
	} else if x.op == chooseOp {
		head += "." + strconv.Itoa(x.index) + x.shape
	}
	if len(x.args) == 0 {
		b.WriteString(head)
		return
	}
	b.WriteString("(" + head)
	if x.bound != nil {
		around = slices.Concat(around, x.bound)
		var names []string
		for _, s := range x.bound {
			names = append(names, "("+name(s)+" "+sortName(s.sort)+")")
		}
		b.WriteString(" (" + strings.Join(names, " ") + ")")
	}
	for _, arg := range x.args {
		b.WriteByte(' ')
		arg.write(b, around)
	}
	b.WriteByte(')')
}
