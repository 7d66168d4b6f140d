package symbolic

import (
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// Example has arguments of a theorem for which an obligation fails in the solver's
// model. With quantifiers, the model may violate a hypothesis.
type Example struct {
	Names     []string
	Arguments []*Concrete
	// Rules has the parts of the rules' first state that the obligation reads.
	Rules []string
}

// Concrete is a Go value.
type Concrete struct {
	Type types.Type
	// Literal is that of an integer, a Boolean or a string, or "nil".
	Literal string
	// Parts are the fields or elements, the target of a pointer, or the content of an
	// interface.
	Parts []*Concrete
	// Address identifies the target of a pointer or the first element of a slice.
	Object string
	Index  int64
	Cap    int64
}

// Limits of what an example shows.
const (
	maxShownElements = 8
	maxShownDepth    = 6
)

// example returns a counterexample for the last event, with small values if it can.
func (x *executor) example(s *smt.Solver, events []*event, args tuple) *Example {
	failed := events[len(events)-1].formula
	defer s.PopTo(s.Push())
	s.Assert(term.Not(failed))
	for _, wish := range wishes(events) {
		scope := s.Push()
		s.Assert(wish)
		if answer := s.Check(); answer == smt.Unsat || answer == smt.Unknown {
			s.PopTo(scope)
		}
	}
	if answer := s.Check(); answer == smt.Unsat || answer == smt.Unknown {
		return nil
	}
	e := &Example{Rules: x.readsOfRules(s, failed)}
	for i, p := range x.report.theorem.Params {
		e.Names, e.Arguments = append(e.Names, p.Name()), append(e.Arguments, x.concrete(s, p.Type(), args[i], 0))
	}
	return e
}

// wishes returns formulas that make a model easier to read.
func wishes(events []*event) []*term.Term {
	var all []*term.Term
	for _, e := range events {
		all = append(all, e.formula)
	}
	var short, shorter, small []*term.Term
	(&term.Term{Args: all}).Walk(func(t *term.Term) bool {
		switch {
		case t.Op != term.OpApply || t.Free != 0 || t.Bool || t.Range.Lo == nil || strings.Contains(t.Func.Name, ".ref"):
		case t.Range.Hi == maxLength:
			short, shorter = append(short, term.Le(t, term.Int(3))), append(shorter, term.Le(t, term.Int(1)))
		default:
			small = append(small, term.Between(term.Int(-9), t, term.Int(10)))
		}
		return true
	})
	return []*term.Term{term.And(short...), term.And(shorter...), term.And(small...)}
}

func (x *executor) readsOfRules(s *smt.Solver, failed *term.Term) []string {
	reads := map[string]bool{}
	failed.Walk(func(t *term.Term) bool {
		if t.Op != term.OpApply || t.Free != 0 || t.Quantified {
			return true
		}
		if name, _, _ := strings.Cut(t.Func.Name, "!"); x.rules[name] != nil {
			var args []string
			for _, a := range t.Args {
				args = append(args, literal(s.Value(a)))
			}
			reads[fmt.Sprintf("%s(%s) = %s", name, strings.Join(args, ", "), literal(s.Value(t)))] = true
		}
		return true
	})
	return slices.Sorted(maps.Keys(reads))
}

func literal(constant *term.Term) string {
	if constant.Bool {
		return strconv.FormatBool(constant == term.True)
	}
	return constant.Num.String()
}

// concrete returns what v is in the model, with the memory at the start.
func (x *executor) concrete(s *smt.Solver, t types.Type, v value, depth int) *Concrete {
	c := &Concrete{Type: t}
	switch v := v.(type) {
	case *term.Term:
		if c.Literal = literal(s.Value(v)); is(t, types.IsString) {
			known, ok := text(s.Value(v))
			if !ok {
				known = "s" + c.Literal
			}
			c.Literal = strconv.Quote(known)
		}
		return c
	case tuple:
		all, _, _ := parts(t)
		for i := range v {
			c.Parts = append(c.Parts, x.concrete(s, all[i], v[i], depth))
		}
		return c
	case slice:
		if s.Value(v.made) == term.True && depth < maxShownDepth {
			c.Object, c.Index, c.Cap = literal(s.Value(v.ref)), s.Value(v.offset).Num.Int64(), s.Value(v.cap).Num.Int64()
			for i := range min(s.Value(v.len).Num.Int64(), maxShownElements) {
				c.Parts = append(c.Parts, x.concrete(s, element(t), x.at(nil, x.root(element(t)), v, term.Int(i)), depth+1))
			}
			return c
		}
	case choice:
		if len(v) == 1 && s.Value(v[0].when) == term.True && depth < maxShownDepth && x.concreteOption(s, c, v[0], depth) {
			return c
		}
	}
	c.Literal = "nil"
	return c
}

func (x *executor) concreteOption(s *smt.Solver, c *Concrete, o option, depth int) bool {
	if p, ok := o.kind.(*place); ok {
		ref, index := scalar(o.value.(tuple)[0]), scalar(o.value.(tuple)[1])
		c.Object, c.Index = literal(s.Value(ref)), s.Value(index).Num.Int64()
		c.Parts = []*Concrete{x.concrete(s, element(c.Type), x.read(nil, p, ref, index), depth+1)}
		return true
	}
	methods, ok := c.Type.Underlying().(*types.Interface)
	for _, d := range x.tagged {
		if ok && d.tag == s.Value(tagOf(o.value)) && !types.IsInterface(d.typ) && types.Implements(d.typ, methods) {
			_, held := x.holding(choice{o}, d)
			c.Parts = []*Concrete{x.concrete(s, d.typ, held, depth+1)}
			return true
		}
	}
	return false
}

func (c *Concrete) isZero() bool {
	if _, _, composite := parts(c.Type); composite {
		return !slices.ContainsFunc(c.Parts, func(part *Concrete) bool { return !part.isZero() })
	}
	_, isSlice := c.Type.Underlying().(*types.Slice)
	return slices.Contains([]string{"0", "false", `""`, "nil"}, c.Literal) || isSlice && len(c.Parts) == 0
}

// String returns the value much as Go source, without fields that are zero.
func (c *Concrete) String() string {
	if c.Literal != "" {
		return c.Literal
	}
	var texts []string
	switch t := c.Type.Underlying().(type) {
	case *types.Pointer:
		return "&" + c.Parts[0].String()
	case *types.Interface:
		return typeName(c.Parts[0].Type) + c.Parts[0].String()
	case *types.Struct:
		for i, part := range c.Parts {
			if !part.isZero() {
				texts = append(texts, t.Field(i).Name()+": "+part.String())
			}
		}
		return "{" + strings.Join(texts, ", ") + "}"
	}
	for _, part := range c.Parts {
		texts = append(texts, part.String())
	}
	return "[" + strings.Join(texts, ", ") + "]"
}

func (e *Example) String() string {
	lines := []string{"  for example, with"}
	for i, name := range e.Names {
		lines = append(lines, fmt.Sprintf("    %s = %v", name, e.Arguments[i]))
	}
	if len(e.Rules) > 0 {
		lines = append(lines, "    in the rules: "+strings.Join(e.Rules, ", "))
	}
	return strings.Join(lines, "\n")
}
