package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// disjunct is a call of an action in Next, with the quantifiers around it.
type disjunct struct {
	call   *syntax.Apply
	bounds []*syntax.Bound
}

// disjuncts splits a next-state relation. If it fails, it returns the part that
// is not a call of an action.
func disjuncts(info *semantic.Info, e syntax.Expr, bounds []*syntax.Bound) (all []disjunct, other syntax.Expr) {
	var parts []syntax.Expr
	switch e := e.(type) {
	case *syntax.Paren:
		parts = []syntax.Expr{e.X}
	case *syntax.Junction:
		if e.Op == `\/` {
			parts = e.Items
		}
	case *syntax.Quantifier:
		if e.Op == `\E` && e.Bounds[0].Set != nil {
			parts, bounds = []syntax.Expr{e.Body}, slices.Concat(bounds, e.Bounds)
		}
	case *syntax.Apply:
		use := info.Uses[e]
		if e.Name.Text == `\/` {
			parts = use.Args
		} else if o := use.Object; o != nil && o.Kind == semantic.Definition && o.Level == semantic.ActionLevel {
			if inner, other := disjuncts(info, o.Body, bounds); o.Arity == 0 && o.Body != nil && other == nil {
				return inner, nil
			}
			return []disjunct{{e, bounds}}, nil
		}
	}
	if parts == nil {
		return nil, e
	}
	for _, part := range parts {
		inner, other := disjuncts(info, part, bounds)
		if other != nil {
			return nil, other
		}
		all = append(all, inner...)
	}
	return all, nil
}

// formula returns the disjunct as an action that implies it, and that takes its
// arguments from the second element of the input variable on.
func (d disjunct) formula() string {
	var binders, conjuncts, bound, given []string
	for _, b := range d.bounds {
		for _, name := range b.Names {
			bound = append(bound, name.Text)
		}
	}
	for i, arg := range d.call.Args {
		name, actual := syntax.PrintExpr(arg), fmt.Sprintf("%s[%d]", input, i+2)
		if slices.Contains(bound, name) && !slices.Contains(given, name) {
			given = append(given, name)
			binders = append(binders, fmt.Sprintf(`\E %s \in {%s} : `, name, actual))
		} else {
			conjuncts = append(conjuncts, actual+" = "+embedded(name))
		}
	}
	var ranges []string
	for _, b := range d.bounds {
		var names []string
		for _, name := range b.Names {
			names = append(names, name.Text)
		}
		in := ` \in ` + embedded(syntax.PrintExpr(b.Set))
		if b.Tuple {
			ranges = append(ranges, "<<"+strings.Join(names, ", ")+">>"+in)
			continue
		}
		for _, name := range names {
			if slices.Contains(given, name) {
				ranges = append(ranges, name+in)
			} else { // the action does not use it, but its set must not be empty
				ranges = append(ranges, `(\E `+name+in+" : TRUE)")
			}
		}
	}
	conjuncts = slices.Concat(ranges, conjuncts, []string{embedded(syntax.PrintExpr(d.call))})
	return "(" + strings.Join(binders, "") + strings.Join(conjuncts, ` /\ `) + ")"
}

// embedded parenthesizes an expression, and keeps the columns of its lines.
func embedded(text string) string { return "(\n" + text + ")" }
