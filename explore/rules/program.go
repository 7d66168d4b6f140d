package rules

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/modules"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// A generated module extends the rules by one variable, through which Go passes
// an application to the next-state relation, or a node to a view.
const (
	generated = "Binding"
	input     = "argument_"
)

// program is a module of rules with its constants, compiled.
type program struct {
	*eval.Program
	rules []rule
	views map[string]*eval.Expression
	// steps explains why a rule is not enabled.
	steps      func() (*eval.Steps, error)
	evaluators sync.Pool
}

// rule is an action that Next calls.
type rule struct {
	name     string
	arity    int
	formulas []string
}

func compile(t *Tie, b *Binding) (*program, error) {
	module, err := tla.LoadModule(t.Files, t.Module)
	if err != nil {
		return nil, err
	}
	p := &program{views: map[string]*eval.Expression{}}
	if p.rules, err = rulesOf(module, cmp.Or(t.Next, "Next")); err != nil {
		return nil, err
	}
	views := map[string]string{}
	for _, v := range module.Root.Variables {
		views[v.Name] = v.Name + "[self]"
	}
	maps.Copy(views, b.Views)
	model, err := p.load(t, module.Root.Name, b.Constants, views)
	if err != nil {
		return nil, err
	}
	p.Program, p.steps = model.Program, sync.OnceValues(model.Program.Steps)
	for name := range views {
		call, err := model.Spec.Expr(fmt.Sprintf("View_%s(%s[1], %[2]s[2])", name, input))
		if err != nil {
			return nil, err
		}
		if p.views[name], err = p.Expression(views[name], call); err != nil {
			return nil, err
		}
	}
	p.evaluators.New = func() any { return p.Evaluator(eval.Host{}) }
	e := p.Evaluator(eval.Host{})
	for _, a := range p.Assumptions {
		if holds, err := e.Holds(a, nil, nil); !holds && (err == nil || !b.Infinite) {
			return nil, errors.Join(fmt.Errorf("the constants violate the ASSUME at %s:%d", a.File, a.Span.Start.Line), err)
		}
	}
	return p, nil
}

// rulesOf returns the actions of Next, in the order of their first calls.
func rulesOf(module *semantic.Spec, name string) (rules []rule, err error) {
	next := module.Root.Lookup(name)
	if next == nil || next.Body == nil {
		return nil, errors.New("the module does not define " + name)
	}
	all, other := disjuncts(module.Info, next.Body, nil)
	if other != nil {
		return nil, fmt.Errorf("line %d: found %s in Next, expected a call of an action", other.Place().Start.Line, syntax.PrintExpr(other))
	}
	for _, d := range all {
		at := slices.IndexFunc(rules, func(r rule) bool { return r.name == d.call.Name.Text })
		if at < 0 {
			at, rules = len(rules), append(rules, rule{name: d.call.Name.Text, arity: len(d.call.Args)})
		}
		rules[at].formulas = append(rules[at].formulas, d.formula())
	}
	return rules, nil
}

// load generates the module and its configuration, and compiles them.
func (p *program) load(t *Tie, extended string, constants, views map[string]string) (*tla.Model, error) {
	var text, cfg strings.Builder
	fmt.Fprintf(&text, "---- MODULE %s ----\nEXTENDS %s, Integers, FiniteSets, TLC\nVARIABLE %s\n", generated, extended, input)
	cfg.WriteString("INIT Init_ NEXT Next_\n")
	for _, name := range slices.Sorted(maps.Keys(constants)) {
		if constants[name] == name {
			fmt.Fprintf(&cfg, "CONSTANT %s = %[1]s\n", name)
			continue
		}
		fmt.Fprintf(&text, "Constant_%s == %s\n", name, embedded(constants[name]))
		fmt.Fprintf(&cfg, "CONSTANT %s <- Constant_%[1]s\n", name)
	}
	for _, name := range slices.Sorted(maps.Keys(views)) {
		fmt.Fprintf(&text, "View_%s(self, code) == %s\n", name, embedded(views[name]))
	}
	var actions []string
	for i, r := range p.rules {
		actions = append(actions, "Rule_"+r.name)
		fmt.Fprintf(&text, "Rule_%s == %s[1] = %d /\\ (%s) /\\ UNCHANGED %[2]s\n", r.name, input, i, strings.Join(r.formulas, ` \/ `))
	}
	fmt.Fprintf(&text, "Init_ == Init /\\ %s = <<>>\nNext_ == %s\n====\n", input, strings.Join(actions, ` \/ `))
	own := func(module string) (semantic.Source, error) {
		if module != generated {
			return semantic.Source{}, &semantic.NotFoundError{Module: module}
		}
		return semantic.Source{File: generated, Text: []byte(text.String())}, nil
	}
	spec, err := semantic.Load(semantic.First(own, semantic.Folder(t.Files, path.Dir(t.Module), ""), semantic.Library(modules.Find)), generated)
	if err != nil {
		return nil, err
	}
	model, err := config.Parse(generated, []byte(cfg.String()))
	if err != nil {
		return nil, err
	}
	return tla.Compile(spec, model)
}

// with returns a copy of the variables with an input, which is the last one.
func with(s eval.State, in datum.Datum) eval.State {
	s = slices.Clone(s)
	s[len(s)-1] = in
	return s
}

// execute returns the successor of s by the last of the calls.
func (p *program) execute(e *eval.Evaluator, s eval.State, calls []call) (next eval.State, err error) {
	c := &calls[len(calls)-1]
	s = with(s, c.input)
	err = e.Next(s, func(_ int, t eval.State) bool {
		next = with(t, datum.EmptyTuple)
		return false
	})
	switch {
	case err != nil:
		return nil, fmt.Errorf("%v cannot be evaluated: %w", c, err)
	case next == nil:
		return nil, &disabled{p, s, calls[:len(calls)-1], c.Application}
	}
	return next, nil
}

// disabled is the error of a rule that is not enabled. It finds the guard only
// when it is printed, because shrinking discards most errors.
type disabled struct {
	program *program
	state   eval.State
	earlier []call // of the same step
	Application
}

func (d *disabled) Error() string {
	what := following(d.earlier) + d.String() + " is not enabled"
	steps, err := d.program.steps()
	if err != nil {
		return what
	}
	action, err := steps.Find("Rule_" + d.Rule)
	if err != nil {
		return what
	}
	for _, c := range steps.Judge(eval.Host{}).Explain(action, d.state, d.state).Conjuncts {
		switch {
		case c.Kind != eval.Condition:
		case c.File == generated:
			return fmt.Sprintf("%v is not a step of Next, which requires %s", d.Application, c.Text)
		case len(c.For) > 0:
			return fmt.Sprintf("%s: %s:%d: %s is false for %v", what, c.File, c.Span.Start.Line, c.Text, c.For)
		default:
			return fmt.Sprintf("%s: %s:%d: %s is false", what, c.File, c.Span.Start.Line, c.Text)
		}
	}
	return what
}
