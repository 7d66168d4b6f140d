package eval

import (
	"slices"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// keepOriginal lets the body of a replacement use the definition that it
// replaces: with Next <- Bounded, Next means the original in the body of Bounded.
func (c *compiler) keepOriginal(o, replacement *semantic.Object) {
	if o.Kind != semantic.Definition || replacement.Body == nil || !slices.Contains(c.namesIn(replacement.Body), o) {
		return
	}
	original := *o // no override applies to the copy
	b := &binding{kind: operator, unit: c.unit, expr: c.useOf(&original), scope: c.moduleScope(o.Module)}
	if o.Arity == 0 {
		b.kind, b.memo = byName, [2]*memo{{slot: shareable}, {slot: shareable}}
	}
	c.originals[replacement] = c.definitionScope(replacement, c.root).with(o, b)
}

// useOf returns an expression that uses an object without arguments.
func (c *compiler) useOf(o *semantic.Object) syntax.Expr {
	e := &syntax.Apply{Name: syntax.Name{Text: o.Name, Span: syntax.Span{Start: o.Pos, End: o.Pos}}}
	e.Span = e.Name.Span
	if o.Body != nil {
		e.Span = o.Body.Place()
	}
	c.info.Uses[e] = semantic.Use{Object: o}
	c.info.Levels[e] = o.Level
	return e
}

// tooDeep ends a compilation that expands definitions too deeply. It names a
// replacement that leads back to itself, which is the usual cause.
func (c *compiler) tooDeep(e syntax.Expr, sc *scope) {
	var cycles []string
	for o, other := range c.overrides {
		if _, reached := c.usesFrom(other.Body)[o]; reached {
			cycles = append(cycles, o.Name+" <- "+other.Name)
		}
	}
	if len(cycles) > 0 {
		c.unsupported(e, sc, "definitions are nested deeper than %d: the replacement %s leads back to the name that it replaces", maxDepth, slices.Min(cycles))
	}
	c.unsupported(e, sc, "definitions are nested deeper than %d", maxDepth)
}
