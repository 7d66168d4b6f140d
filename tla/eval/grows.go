package eval

import (
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// HasModels reports whether the next-state relation may compute with model
// values: whether a constant contains one, or a definition makes one.
func (s *Steps) HasModels() bool {
	c := s.program.compiler
	for _, v := range c.constants {
		if datum.HasModels(v) {
			return true
		}
	}
	for o := range c.usesFrom(s.program.nextExpr) {
		if o.Name == "TLCModelValue" {
			return true
		}
	}
	return false
}

// Growing returns the names of the actions that only add elements to a variable,
// which is a set, and only look for elements that are there, as most
// specifications do with the set of messages. Then a step of the action stays
// one if the same further elements are in the variable before and after it.
// Growing analyzes the form of the formulas, and leaves out actions if it is in
// doubt.
func (s *Steps) Growing(variable int) map[string]bool {
	c := s.program.compiler
	all := c.usesFrom(s.program.nextExpr)
	mention := all.mentioning(func(o *semantic.Object) bool {
		v, ok := c.variables[o]
		return ok && v == variable
	})
	growing := map[string]bool{}
	for _, name := range s.names {
		g := &growth{compiler: c, variable: variable, action: name, mention: mention}
		g.leads = all.mentioning(func(o *semantic.Object) bool { return o.Name == name })
		growing[name] = g.formula(s.program.nextExpr, name == s.names[0])
	}
	return growing
}

// growth looks at the uses of a variable in an action.
type growth struct {
	compiler *compiler
	variable int
	action   string
	mention  map[*semantic.Object]bool // the variable, and the definitions that mention it
	leads    map[*semantic.Object]bool // the action, and the definitions on the way to it
	depth    int
}

// formula reports whether a formula stays true if the variable has further
// elements. Unless inside is true, the formula is on the way from the
// next-state relation to the action, and other branches do not count.
func (g *growth) formula(e syntax.Expr, inside bool) bool {
	if g.depth++; g.depth > maxDepth {
		return false
	}
	defer func() { g.depth-- }()
	switch e := e.(type) {
	case *syntax.Paren:
		return g.formula(e.X, inside)
	case *syntax.Labeled:
		return g.formula(e.Body, inside)
	case *syntax.Junction:
		return g.each(e.Items, inside || e.Op != `\/`)
	case *syntax.Quantifier:
		for _, b := range e.Bounds {
			if b.Set == nil || !g.lacks(b.Set) && (e.Op != `\E` || !g.is(b.Set)) {
				return false
			}
		}
		return g.formula(e.Body, inside)
	case *syntax.If:
		return g.lacks(e.Cond) && g.formula(e.Then, inside) && g.formula(e.Else, inside)
	case *syntax.Case:
		for _, arm := range e.Arms {
			if !g.lacks(arm.Cond) || !g.formula(arm.Body, inside) {
				return false
			}
		}
		return e.Other == nil || g.formula(e.Other, inside)
	case *syntax.Let:
		return g.formula(e.Body, inside)
	case *syntax.Apply:
		return g.apply(e, inside)
	}
	return g.lacks(e)
}

func (g *growth) each(items []syntax.Expr, inside bool) bool {
	for _, item := range items {
		if (inside || g.some(item, g.leads)) && !g.formula(item, inside) {
			return false
		}
	}
	return true
}

func (g *growth) apply(e *syntax.Apply, inside bool) bool {
	use := g.compiler.info.Uses[e]
	if use.Object != nil && use.Object.Kind == semantic.Builtin {
		switch use.Object.Name {
		case `/\`:
			return g.each(use.Args, true)
		case `\/`:
			return g.each(use.Args, inside)
		case "=":
			if g.isNext(use.Args[0]) {
				return g.larger(use.Args[1])
			}
		case "UNCHANGED":
			return g.kept(use.Args[0])
		}
		return g.lacks(e)
	}
	if o := g.entered(use); o != nil {
		return g.formula(o.Body, inside || o.Name == g.action)
	}
	return g.lacks(e)
}

// entered returns the definition whose body a name stands for, or nil if it is
// not clear that the arguments do not mention the variable.
func (g *growth) entered(use semantic.Use) *semantic.Object {
	o := use.Object
	if other := g.compiler.overrides[o]; other != nil {
		o = other
	}
	if o == nil || o.Inner != nil || use.Sub != nil || !g.compiler.isEntered(o) || g.compiler.originals[o] != nil {
		return nil
	}
	for _, a := range use.Args {
		if !g.lacks(a) {
			return nil
		}
	}
	return o
}

// larger reports whether an expression is the variable, with further elements
// or without.
func (g *growth) larger(e syntax.Expr) bool {
	switch e := e.(type) {
	case *syntax.Paren:
		return g.larger(e.X)
	case *syntax.Let:
		return g.larger(e.Body)
	case *syntax.If:
		return g.lacks(e.Cond) && g.larger(e.Then) && g.larger(e.Else)
	case *syntax.Apply:
		use := g.compiler.info.Uses[e]
		if use.Object != nil && use.Object.Kind == semantic.Builtin && use.Object.Name == `\cup` {
			a, b := use.Args[0], use.Args[1]
			return g.larger(a) && g.lacks(b) || g.lacks(a) && g.larger(b)
		}
		if o := g.entered(use); o != nil {
			return g.larger(o.Body)
		}
	}
	return g.is(e)
}

// kept reports whether UNCHANGED e only compares the variable with itself.
func (g *growth) kept(e syntax.Expr) bool {
	switch e := e.(type) {
	case *syntax.Paren:
		return g.kept(e.X)
	case *syntax.Tuple:
		for _, x := range e.Elems {
			if !g.kept(x) {
				return false
			}
		}
		return true
	case *syntax.Apply:
		if o := g.entered(g.compiler.info.Uses[e]); o != nil {
			return g.kept(o.Body)
		}
	}
	return g.is(e) || g.lacks(e)
}

// is reports whether an expression is the variable.
func (g *growth) is(e syntax.Expr) bool {
	a, ok := e.(*syntax.Apply)
	if !ok {
		return false
	}
	v, known := g.compiler.variables[g.compiler.info.Uses[a].Object]
	return known && v == g.variable
}

// isNext reports whether an expression is the variable with a prime.
func (g *growth) isNext(e syntax.Expr) bool {
	a, ok := e.(*syntax.Apply)
	if !ok {
		return false
	}
	use := g.compiler.info.Uses[a]
	return use.Object != nil && use.Object.Kind == semantic.Builtin && use.Object.Name == "'" && g.is(use.Args[0])
}

// lacks reports whether neither an expression nor a definition that it uses
// mentions the variable.
func (g *growth) lacks(n syntax.Node) bool { return !g.some(n, g.mention) }

// some reports whether some of the names in a part of the text are in a set.
func (g *growth) some(n syntax.Node, set map[*semantic.Object]bool) bool {
	for _, o := range g.compiler.namesIn(n) {
		if set[o] {
			return true
		}
	}
	return false
}
