package lemmas

import (
	"slices"

	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/semantic"
)

// form is the notation of a term.
type form uint8

const (
	opaque      form = iota // cannot be part of a lemma, but its args may hold predicates
	bound                   // the variable v
	call                    // op, or op(args); also a literal
	infix                   // args joined by op
	prefix                  // op args[0]
	primed                  // args[0]'
	index                   // args[0][args[1]]
	field                   // args[0].op
	tuple                   // <<args>>
	enumeration             // {args}
	record                  // [fields op args], where op is |-> or :
	arrow                   // [args[0] -> args[1]]
	conditional             // IF args[0] THEN args[1] ELSE args[2]
	except                  // args[0] with args[1] = args[2], args[3] = args[4] and so on
	quantifier              // op v \in args[0] : args[1]
	filter                  // {v \in args[0] : args[1]}
	image                   // {args[1] : v \in args[0]}
	function                // [v \in args[0] |-> args[1]]
)

// term is an expression that means the same wherever it is written after the
// root module: LET definitions and instances are expanded. It is immutable.
type term struct {
	form   form
	op     string
	args   []*term
	fields []string
	v      *variable
	level  semantic.Level
	// reads is set for a state variable, and for an operator that is not expanded.
	reads eval.Variables
	// define returns the body of the user's operator op.
	define func(args []*term) *term
}

// variable is a bound name. It has a set if the spec binds it, and a sort if a
// lemma may quantify over it.
type variable struct {
	name string
	set  *term
	sort *sort
}

func (v *variable) term() *term { return &term{form: bound, v: v} }

func newTerm(f form, op string, args ...*term) *term {
	t := &term{form: f, op: op, args: args}
	for _, x := range args {
		t.level = max(t.level, x.level)
	}
	return t
}

func binary(a *term, op string, b *term) *term { return newTerm(infix, op, a, b) }

func binder(f form, op string, v *variable, set, body *term) *term {
	t := newTerm(f, op, set, body)
	t.v = v
	return t
}

// join returns the conjunction or disjunction of one or more terms.
func join(op string, all []*term) *term {
	if len(all) == 1 {
		return all[0]
	}
	return newTerm(infix, op, all...)
}

func (t *term) is(f form, ops ...string) bool { return t.form == f && slices.Contains(ops, t.op) }

func (t *term) has(match func(*term) bool) bool {
	return match(t) || slices.ContainsFunc(t.args, func(x *term) bool { return x.has(match) })
}

func (t *term) mentions(v *variable) bool {
	return t.has(func(x *term) bool { return x.form == bound && x.v == v })
}

func (t *term) size() int {
	n := 1
	for _, x := range t.args {
		n += x.size()
	}
	return n
}

// free returns the variables that t does not bind, in the order of the text.
func (t *term) free() (all []*variable) {
	if t.form == bound {
		return []*variable{t.v}
	}
	for _, x := range t.args {
		for _, v := range x.free() {
			if v != t.v && !slices.Contains(all, v) {
				all = append(all, v)
			}
		}
	}
	return all
}

// with returns t with a value in the place of v.
func (t *term) with(v *variable, value *term) *term {
	if t.form == bound && t.v == v {
		return value
	}
	if t.v == v || !t.mentions(v) {
		return t
	}
	c := *t
	c.args = nil
	for _, x := range t.args {
		c.args = append(c.args, x.with(v, value))
	}
	c.level = max(c.level, value.level)
	return c.selected()
}

// selected simplifies [a |-> x].a and <<x>>[1] to x.
func (t *term) selected() *term {
	switch {
	case t.form == field && t.args[0].is(record, "|->"):
		if i := slices.Index(t.args[0].fields, t.op); i >= 0 {
			return t.args[0].args[i]
		}
	case t.form == index && t.args[0].form == tuple:
		for i, x := range t.args[0].args {
			if t.args[1].is(call, number(i+1).op) {
				return x
			}
		}
	}
	return t
}

// unfolded replaces an operator at the top of t by its body, repeatedly.
func (t *term) unfolded() *term {
	for t.define != nil {
		t = t.define(t.args)
	}
	return t
}

// variables returns the state variables that t may read.
func (t *term) variables() eval.Variables {
	if t.level == semantic.ConstantLevel {
		return 0
	}
	t = t.unfolded()
	all := t.reads
	if t.form == opaque {
		return eval.AllVariables
	}
	for _, x := range t.args {
		all |= x.variables()
	}
	return all
}

var opposites = map[string]string{"=": "#", "#": "=", `\in`: `\notin`, `\notin`: `\in`, "<": ">=", ">=": "<", ">": "<=", "<=": ">"}

func not(t *term) *term {
	switch {
	case t.is(prefix, "~"):
		return t.args[0]
	case t.form == infix && opposites[t.op] != "":
		return newTerm(infix, opposites[t.op], t.args...)
	case t.is(quantifier, `\A`):
		return binder(quantifier, `\E`, t.v, t.args[0], not(t.args[1]))
	case t.is(quantifier, `\E`):
		return binder(quantifier, `\A`, t.v, t.args[0], not(t.args[1]))
	}
	return newTerm(prefix, "~", t)
}

// existential reports whether it takes a witness to show that t has a truth
// value. Such formulas make proofs harder.
func (t *term) existential(value bool) bool {
	t = t.unfolded()
	switch {
	case t.form == quantifier:
		return (t.op == `\E`) == value || t.args[1].existential(value)
	case t.is(prefix, "~"):
		return t.args[0].existential(!value)
	case t.is(infix, "=>"):
		return t.args[0].existential(!value) || t.args[1].existential(value)
	case t.is(infix, `/\`, `\/`):
		return slices.ContainsFunc(t.args, func(x *term) bool { return x.existential(value) })
	case t.is(infix, `\subseteq`), t.is(infix, "=") && t.args[1].form == enumeration:
		return !value
	}
	return false
}
