package smt

import (
	"io/fs"
	"slices"

	"github.com/tenet-go/tenet/tla/modules"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// scope is what the names around an expression mean.
type scope struct {
	module *semantic.Module
	names  *names
	primed bool
	// asserted says that the expression is in a positive position of the whole formula,
	// which can only gain steps if the expression is replaced by TRUE. A condition, an
	// operand of ~ and a part of a value are not.
	asserted bool
}

// names are a list of bound names, the innermost first.
type names struct {
	object *semantic.Object // nil for @
	value  value            // nil if the name stands for an argument
	arg    syntax.Expr
	of     scope // of the argument, or of a definition in a LET
	outer  *names
}

// argument is an expression that a parameter stands for.
type argument struct {
	expr syntax.Expr
	of   scope
}

type instanceKey struct {
	instance *semantic.Instance
	outer    scope
}

// next returns the scope of a primed expression.
func (c scope) next() scope {
	c.primed = true
	return c
}

func (c scope) bind(o *semantic.Object, v value) scope {
	c.names = &names{object: o, value: v, outer: c.names}
	return c
}

// pass makes parameters stand for the text of arguments, as in TLA+, so that
// priming reaches them.
func (c scope) pass(parameters []*semantic.Object, args []argument) scope {
	for i, p := range parameters {
		c.names = &names{object: p, arg: args[i].expr, of: args[i].of, outer: c.names}
	}
	return c
}

// find returns the innermost entry of a name, or nil. The name of @ is nil.
func (c scope) find(o *semantic.Object) *names {
	n := c.names
	for n != nil && n.object != o {
		n = n.outer
	}
	return n
}

// unfold returns the expression that e stands for, if e is in parentheses, has a
// LET, or uses a definition, a parameter or a name that an INSTANCE substitutes.
func (t *translator) unfold(e syntax.Expr, c scope) (syntax.Expr, scope, bool) {
	switch e := e.(type) {
	case *syntax.Paren:
		return e.X, c, true
	case *syntax.Labeled:
		return e.Body, c, true
	case *syntax.Let:
		for _, d := range e.Defs {
			if o := t.info.LetDefs[d]; o != nil {
				c.names = &names{object: o, of: c, outer: c.names}
			}
		}
		return e.Body, c, true
	case *syntax.Apply:
		use := t.info.Uses[e]
		var args []argument
		for _, arg := range use.Args {
			args = append(args, argument{arg, c})
		}
		if len(e.Selectors) > 0 && !slices.ContainsFunc(e.Selectors, isNotColon) {
			use.Sub = nil // Name!: is the whole of a statement
		}
		if use.Sub != nil {
			refuse("%s has no translation: it is a part of a definition", syntax.PrintExpr(e))
		}
		return t.call(use.Object, args, c)
	}
	return nil, c, false
}

func isNotColon(s *syntax.Selector) bool { return s.Kind != syntax.SelectColon }

// call returns the expression that a name with arguments stands for.
func (t *translator) call(o *semantic.Object, args []argument, c scope) (syntax.Expr, scope, bool) {
	if other := t.replaced[o]; other != nil {
		if o = other; o.Kind == semantic.Builtin || o.Kind == semantic.Constant {
			refuse("a definition is replaced by %s, which is not a definition", o.Name)
		}
		c.names = nil // it is of the root module, where no INSTANCE substitutes
	}
	n := c.find(o)
	switch {
	case n != nil && n.arg != nil:
		of := n.of
		of.primed = of.primed || c.primed
		if o.Arity == 0 {
			return n.arg, of, true
		}
		return t.callArgument(n.arg, args, of)
	case o.Kind != semantic.Definition && o.Kind != semantic.Statement, isNative(o):
		return nil, c, false
	case o.Recursive:
		refuseConstruct(o.Name, "%s has no translation: it is recursive", o.Name)
	case o.Inner != nil && t.replaced[o.Inner] != nil:
		refuse("%s is replaced and also used through an INSTANCE, where the replacement may not apply", o.Inner.Name)
	case o.Inner != nil:
		own := len(o.Instance.Params)
		return t.call(o.Inner, args[own:], t.instance(o.Instance, c.pass(o.Instance.Params, args)))
	case n != nil: // of a LET: @ means what it means there
		c.names = n.of.names
	}
	c.module = o.Module
	if f := o.Function; f != nil {
		return &syntax.FunctionMap{Span: f.Span, Bounds: f.Bounds, Body: f.Body}, c, true
	}
	return o.Body, c.pass(o.Params, args), true
}

// callArgument applies an operator that is the argument of another one.
func (t *translator) callArgument(operator syntax.Expr, args []argument, c scope) (syntax.Expr, scope, bool) {
	switch e := operator.(type) {
	case *syntax.Lambda:
		return e.Body, c.pass(t.info.Lambdas[e], args), true
	case *syntax.Apply:
		if use := t.info.Uses[e]; len(e.Selectors) == 0 && use.Object.Arity == len(args) {
			if body, inner, ok := t.call(use.Object, args, c); ok {
				return body, inner, true
			}
		}
	}
	refuse("%s has no translation as the argument of an operator: use a LAMBDA", syntax.PrintExpr(operator))
	return nil, c, false
}

// instance returns the scope of the definitions of an instantiated module.
func (t *translator) instance(in *semantic.Instance, c scope) scope {
	outer := scope{module: c.module, names: c.names}
	key := instanceKey{in, outer}
	if t.instances[key] == nil {
		inner := outer
		for _, o := range slices.Concat(in.Module.Constants, in.Module.Variables) {
			inner.names = &names{object: o, arg: in.Subst[o], of: outer, outer: inner.names}
		}
		if t.instances == nil {
			t.instances = map[instanceKey]*names{}
		}
		t.instances[key] = inner.names
	}
	c.names = t.instances[key]
	return c
}

// isNative reports whether an operator is from a standard module such as
// Sequences. The community modules are translated by their definitions.
func isNative(o *semantic.Object) bool {
	if o.Module == nil || !o.Module.Standard {
		return false
	}
	_, err := fs.Stat(modules.FS, o.Module.Name+".tla")
	return err != nil
}

// unfolded unfolds an expression as far as possible.
func (t *translator) unfolded(e syntax.Expr, c scope) (syntax.Expr, scope) {
	for range maxDepth {
		body, inner, ok := t.unfold(e, c)
		if !ok {
			return e, c
		}
		e, c = body, inner
	}
	refuse("definitions are nested deeper than %d", maxDepth)
	return nil, c
}

// applied returns the operator of TLA+ or of a standard module that an unfolded
// expression applies, and its arguments. The name is "" for other expressions.
func (t *translator) applied(e syntax.Expr) (name string, args []syntax.Expr) {
	switch e := e.(type) {
	case *syntax.Junction:
		return e.Op, e.Items
	case *syntax.Apply:
		if use := t.info.Uses[e]; use.Object.Kind == semantic.Builtin || isNative(use.Object) {
			return e.Name.Text, use.Args
		}
	}
	return "", nil
}

// declaration returns the constant or variable that an expression stands for, or
// nil, and whether it is primed.
func (t *translator) declaration(e syntax.Expr, c scope) (o *semantic.Object, primed bool) {
	e, c = t.unfolded(e, c)
	if name, args := t.applied(e); name == "'" {
		c.primed = true
		return t.declaration(args[0], c)
	}
	if e, ok := e.(*syntax.Apply); ok {
		if o := t.info.Uses[e].Object; o.Kind == semantic.Constant || o.Kind == semantic.Variable {
			return o, c.primed
		}
	}
	return nil, false
}

// components returns the elements of a tuple, through definitions and nested
// tuples, or else the expression itself.
func (t *translator) components(e syntax.Expr, c scope) (all []argument) {
	e, c = t.unfolded(e, c)
	tuple, ok := e.(*syntax.Tuple)
	if !ok {
		return []argument{{e, c}}
	}
	for _, elem := range tuple.Elems {
		all = append(all, t.components(elem, c)...)
	}
	return all
}
