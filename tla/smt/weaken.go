package smt

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/smt/internal/ground"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Weakening is the outcome of a proof without one guard.
type Weakening struct {
	// Definition has the guard, whose Text is at Place.
	Definition string `json:"definition"`
	Place      string `json:"place"`
	Text       string `json:"text"`
	// Status is Proved if the proof does not need the guard. Otherwise it is the
	// status of Obligation.
	Status     Status `json:"status"`
	Obligation string `json:"obligation,omitempty"`
	// OutOfTime says that Obligation is undecided only because no prover has
	// finished. So the proof may not need the guard.
	OutOfTime bool `json:"out_of_time,omitempty"`
}

// Weaken drops each guard of each action in turn, and tries the proof without it.
// A guard is a conjunct that has no prime. The proof should have passed with all
// of them: only obligations that change are tried again. Options.Only selects
// guards by their definition.
func Weaken(ctx context.Context, m *tla.Model, o Options) ([]Weakening, error) {
	p, err := translate(m, variant{})
	if err != nil {
		return nil, err
	}
	var guards []part
	for _, name := range p.actions {
		p.guards(p.theory.definition(name).source, &guards)
	}
	guards = slices.DeleteFunc(guards, func(g part) bool { return !strings.Contains(g.name, o.Only) })
	if len(guards) == 0 {
		return nil, errors.New("found no guard to drop")
	}
	whole := scriptsOf(p.obligations())
	all := make([]Weakening, len(guards))
	done := o.counter(len(guards))
	return all, o.each(ctx, len(guards), func(ctx context.Context, i int) error {
		defer done(nil)
		g := guards[i]
		all[i] = Weakening{
			Definition: g.name, Place: g.place(),
			Text: strings.Join(strings.Fields(syntax.PrintExpr(g.expr)), " "), Status: Proved,
		}
		weak, err := translate(m, variant{dropped: g.expr})
		if err != nil { // as when the guard selected the records that have a field
			all[i].Status, all[i].Obligation = Undecided, "the translation"
			return nil
		}
		for _, x := range weak.obligations() {
			r := x.result()
			if x.unchanged || whole[r.Script] {
				continue
			}
			// A stored certificate is the cheapest way to see that nothing is lost.
			if ground.Check(r.Script, o.Certificates[r.Name]) == nil {
				continue
			}
			err := o.decide(ctx, x, &r)
			if r.Status != Proved {
				all[i].Status, all[i].Obligation = r.Status, r.Name
				all[i].OutOfTime = r.Reason == outOfTime
			}
			if err != nil || r.Status != Proved {
				return err
			}
		}
		return nil
	})
}

// guards appends the guards in an action, with the names of their definitions.
func (p *proof) guards(action part, all *[]part) {
	var inner []syntax.Expr
	conjunction := false
	switch e := action.expr.(type) {
	case *syntax.Paren:
		inner = []syntax.Expr{e.X}
	case *syntax.Let:
		inner = []syntax.Expr{e.Body}
	case *syntax.Quantifier:
		inner = []syntax.Expr{e.Body}
	case *syntax.If:
		inner = []syntax.Expr{e.Then, e.Else}
	case *syntax.Junction:
		inner, conjunction = e.Items, e.Op == `/\`
	case *syntax.Apply:
		o := p.info.Uses[e].Object
		for o.Inner != nil {
			o = o.Inner
		}
		if o.Kind == semantic.Definition && o.Body != nil && o.Module != nil && !o.Module.Standard {
			p.guards(part{o.Name, scope{module: o.Module}, o.Body}, all)
		} else if conjunction = e.Name.Text == `/\`; conjunction || e.Name.Text == `\/` {
			inner = e.Args
		}
	}
	for _, e := range inner {
		x := part{action.name, action.scope, e}
		nested, ok := e.(*syntax.Apply)
		switch {
		case p.isAction(e) || conjunction && ok && nested.Name.Text == `/\`:
			p.guards(x, all)
		case conjunction && !slices.ContainsFunc(*all, func(g part) bool { return g.expr == e }):
			*all = append(*all, x)
		}
	}
}

// isAction reports whether an expression has a prime. The quantifiers that
// writer.parts makes have no level of their own.
func (p *proof) isAction(e syntax.Expr) bool {
	if q, ok := e.(*syntax.Quantifier); ok {
		return p.isAction(q.Body)
	}
	return p.info.Levels[e] >= semantic.ActionLevel
}
