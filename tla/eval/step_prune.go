package eval

import (
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// pruning compiles only those branches of the next-state relation that lead to
// the definition with a name.
type pruning struct {
	compiler *compiler
	name     string
	divided  map[string]bool // the definitions on the way to it
	seen     []string        // all definitions that can be named, outer ones first
	use      *actionUse      // if set, only this use of the definition is compiled
	onlyWay  bool            // the definition itself is not compiled, and TRUE stands for it
}

// of compiles the branches that lead to the definition. It follows the rules by
// which generate names actions. It returns nil if no branch leads there.
func (c *pruning) of(e syntax.Expr, sc *scope) node {
	switch e := e.(type) {
	case *syntax.Paren:
		return c.of(e.X, sc)
	case *syntax.Labeled:
		return c.of(e.Body, sc)
	case *syntax.Junction:
		if e.Op == `\/` {
			return c.any(e.Items, sc)
		}
	case *syntax.Quantifier:
		if e.Op == `\E` && e.Bounds[0].Set != nil {
			gens, inner := c.compiler.bounds(e.Bounds, sc, false)
			if body := c.of(e.Body, inner); body != nil {
				return newSome(gens, e.Bounds, c.use.pin(gens, e.Bounds, sc, body), nil)
			}
		}
	case *syntax.Let:
		inner := c.compiler.letScope(e, sc)
		return c.compiler.entry(inner, sc, nil, nil, c.of(e.Body, inner))
	case *syntax.Apply:
		use, ok := c.compiler.info.Uses[e]
		if !ok {
			return nil
		}
		if use.Sub != nil {
			outer := c.compiler.definitionScope(use.Object, sc)
			inner := c.compiler.withArguments(use.Params, arguments(use.Args, sc), outer)
			return c.compiler.entry(inner, outer, nil, nil, c.of(use.Sub, inner))
		}
		return c.object(use.Object, arguments(use.Args, sc), e, sc)
	}
	return nil
}

// any compiles those branches of a disjunction that lead to the definition.
func (c *pruning) any(items []syntax.Expr, sc *scope) node {
	var branches []node
	for _, item := range items {
		if n := c.of(item, sc); n != nil {
			branches = append(branches, n)
		}
	}
	if len(branches) == 0 {
		return nil
	}
	return or(branches)
}

func (c *pruning) object(o *semantic.Object, args []argument, e *syntax.Apply, sc *scope) node {
	if o == nil || sc.lookup(o) != nil {
		return nil
	}
	if other, ok := c.compiler.overrides[o]; ok {
		return c.object(other, args, e, c.compiler.root)
	}
	if o.Kind == semantic.Builtin {
		if o.Name == `\/` {
			return c.any([]syntax.Expr{args[0].expr, args[1].expr}, sc)
		}
		return nil
	}
	return c.definition(o, args, e, sc)
}

func (c *pruning) definition(o *semantic.Object, args []argument, e *syntax.Apply, sc *scope) node {
	if !c.compiler.isEntered(o) {
		return nil
	}
	c.seen = append(c.seen, o.Name)
	if o.Name == c.name && c.onlyWay {
		return truth{}
	}
	if o.Name == c.name && c.use != nil {
		return c.use.compile(o, args, e, sc)
	}
	if o.Name == c.name {
		return (&formulas{compiler: c.compiler}).definition(o, args, e, sc)
	}
	if o.Inner != nil {
		c.divided[o.Name] = true
		n := len(o.Instance.Params)
		scope := c.compiler.instanceScope(o.Instance, args[:n], sc)
		if c.compiler.heeded(o) {
			return c.object(o.Inner, args[n:], e, scope)
		}
		return c.definition(o.Inner, args[n:], e, scope)
	}
	outer := c.compiler.definitionScope(o, sc)
	inner := c.compiler.withArguments(o.Params, args, outer)
	body := c.of(o.Body, inner)
	if body != nil {
		c.divided[o.Name] = true
	}
	return c.compiler.entry(inner, outer, o.Params, inner, body)
}
