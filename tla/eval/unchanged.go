package eval

import (
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// generateUnchanged compiles UNCHANGED e, where e is a variable, a tuple, a
// definition of these, or any other expression. Variables that follow each
// other get their values together.
func (c *compiler) generateUnchanged(e syntax.Expr, sc *scope, k then) act {
	parts := c.unchangedParts(e, sc)
	next := k.act
	for end := len(parts); end > 0; {
		begin := end - 1
		if b := c.enabling.binding(parts[begin].variable); b != nil {
			next = c.assign("=", parts[begin].variable, argument{bound: b}, c.site(e, sc), then{act: next})
		} else if parts[begin].expr != nil {
			next = c.generateTest(c.unchanged(parts[begin].expr, parts[begin].scope), then{act: next})
		} else {
			for begin > 0 && parts[begin-1].expr == nil && c.enabling.binding(parts[begin-1].variable) == nil {
				begin--
			}
			next = unchangedVariables(parts[begin:end], c.outermost(), next)
		}
		end = begin
	}
	return next
}

// unchangedPart is a part of UNCHANGED e: a variable, or an expression.
type unchangedPart struct {
	variable int         // -1 for an expression
	expr     syntax.Expr // nil for a variable
	scope    *scope
}

// unchangedParts returns the parts of UNCHANGED e, in order.
func (c *compiler) unchangedParts(e syntax.Expr, sc *scope) []unchangedPart {
	if v, ok := c.asVariable(e, sc); ok {
		c.enabling.assigns(v)
		return []unchangedPart{{variable: v}}
	}
	switch e := e.(type) {
	case *syntax.Paren:
		return c.unchangedParts(e.X, sc)
	case *syntax.Tuple:
		var parts []unchangedPart
		for _, x := range e.Elems {
			parts = append(parts, c.unchangedParts(x, sc)...)
		}
		return parts
	case *syntax.Apply:
		use := c.info.Uses[e]
		o := use.Object
		if o == nil || len(use.Args) > 0 || use.Sub != nil {
			break
		}
		if b := sc.lookup(o); b != nil {
			if b.kind == byName && b.expr != nil {
				return c.unchangedParts(b.expr, b.scope)
			}
			break
		}
		scope := sc
		if other := c.overrides[o]; other != nil {
			o, scope = other, c.root
		}
		for o.Inner != nil && len(o.Instance.Params) == 0 {
			o, scope = o.Inner, c.instanceScope(o.Instance, nil, scope)
		}
		if o.Kind == semantic.Definition && o.Body != nil && o.Function == nil && len(o.Params) == 0 && !o.Recursive {
			return c.unchangedParts(o.Body, c.definitionScope(o, scope))
		}
	}
	return []unchangedPart{{variable: -1, expr: e, scope: sc}}
}

// unchangedVariables gives variables the values that they had before. For those
// that have a value already, it tests that the value is the same.
func unchangedVariables(parts []unchangedPart, outermost bool, next act) act {
	variables := make([]int, len(parts))
	for i, p := range parts {
		variables[i] = p.variable
	}
	return func(f *frame) bool {
		e, s, t := f.evaluator, f.s, f.t
		from, more := len(e.kept), true
		for _, v := range variables {
			if t[v].IsZero() {
				t[v] = s[v]
				if outermost {
					e.deferred.sources[v].kind = kept
				}
				e.kept = append(e.kept, v)
				e.missing--
			} else if e.tests++; !datum.Equal(f.after(v), s[v]) {
				goto undo
			}
		}
		more = next(f)
	undo:
		for _, v := range e.kept[from:] {
			t[v] = datum.Datum{}
			e.missing++
		}
		e.kept = e.kept[:from]
		return more
	}
}
