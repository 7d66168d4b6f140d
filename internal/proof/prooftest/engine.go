package prooftest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/tlatext"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// engine evaluates formulas and rules for finite constants.
type engine struct {
	rules *tla.Model
	steps *eval.Steps
	// formulas has one more variable, which holds the arguments of a formula.
	formulas  *tla.Model
	evaluator *eval.Evaluator
	compiled  map[string]*eval.Expression
	calls     map[string]*call
}

type call struct {
	*eval.Call
	judge *eval.Judge
}

func newEngine(r proof.Rules, constants map[string]string) (e *engine, err error) {
	e = &engine{compiled: map[string]*eval.Expression{}, calls: map[string]*call{}}
	module, cfg, err := tlatext.Load(spec.Files, r)
	if err != nil {
		return nil, err
	}
	next := tlatext.Next(module, cfg)
	if next == nil {
		return nil, fmt.Errorf("%s: expected a SPECIFICATION with one [][Next]_vars", r.Config)
	}
	if e.rules, err = compile(r, constants, "Init_ == Init\nNext_ == "+next.Name); err != nil {
		return nil, err
	}
	const extended = "VARIABLE arguments_\nInit_ == Init /\\ arguments_ = <<>>\nNext_ == FALSE"
	if e.formulas, err = compile(r, constants, extended); err != nil {
		return nil, err
	}
	e.evaluator = e.formulas.Program.Evaluator(eval.Host{})
	for _, a := range e.formulas.Program.Assumptions {
		if holds, err := e.evaluator.Holds(a, nil, nil); !holds {
			return nil, errors.Join(fmt.Errorf("the constants violate the ASSUME at %s:%d", a.File, a.Span.Start.Line), err)
		}
	}
	e.steps, err = e.rules.Program.Steps()
	return e, err
}

func compile(r proof.Rules, constants map[string]string, more string) (*tla.Model, error) {
	cfg := "INIT Init_ NEXT Next_\n"
	r.Definitions += "\nSets_ == INSTANCE FiniteSets\nMajorities_(S) == {Q \\in SUBSET S : 2 * Sets_!Cardinality(Q) > Sets_!Cardinality(S)}\n" + more
	for _, name := range slices.Sorted(maps.Keys(constants)) {
		r.Definitions += fmt.Sprintf("\nConstant_%s == %s", name, constants[name])
		cfg += fmt.Sprintf("CONSTANT %s <- Constant_%[1]s\n", name)
	}
	module, _, err := tlatext.Load(spec.Files, r)
	if err != nil {
		return nil, err
	}
	model, err := config.Parse("Options.Constants", []byte(cfg))
	if err != nil {
		return nil, err
	}
	return tla.Compile(module, model)
}

func (e *engine) initial() (first eval.State, err error) {
	err = e.rules.Program.Evaluator(eval.Host{}).Initial(func(s eval.State) bool {
		first = slices.Clone(s)
		return false
	})
	return first, err
}

func (e *engine) value(s eval.State, formula string, args []datum.Datum) (datum.Datum, error) {
	if e.compiled[formula] == nil {
		body, names := tlatext.Expand(formula, len(args))
		text := "LET unused_ == 0"
		for i, name := range names {
			text += fmt.Sprintf(" %s == arguments_[%d]", name, i+1)
		}
		parsed, err := e.formulas.Spec.Expr(text + " IN\n" + body)
		if err != nil {
			return datum.Datum{}, err
		}
		if e.compiled[formula], err = e.formulas.Program.Expression(formula, parsed); err != nil {
			return datum.Datum{}, err
		}
		e.evaluator = e.formulas.Program.Evaluator(eval.Host{})
	}
	return e.evaluator.Value(e.compiled[formula], append(slices.Clip(s), datum.Tuple(args)), nil)
}

// step returns the name of the rule that a text such as "Vote($1, $2)" applies,
// and the next state.
func (e *engine) step(s eval.State, text string, args []datum.Datum) (rule string, next eval.State, err error) {
	rule, list, _ := strings.Cut(strings.TrimSuffix(text, ")"), "(")
	tuple, err := e.value(s, fmt.Sprintf("%*s%s>>", len(rule)+1, "<<", list), args) // the columns stay
	if err != nil {
		return rule, nil, err
	}
	args = datum.Values(tuple)
	if e.calls[rule] == nil {
		compiled, err := e.steps.Call(rule, len(args))
		if err != nil {
			return rule, nil, err
		}
		e.calls[rule] = &call{compiled, e.steps.Judge(eval.Host{})}
	}
	c := e.calls[rule]
	err = c.judge.Successors(c.Call, args, s, func(t eval.State) bool {
		next = slices.Clone(t)
		return false
	})
	if err == nil && next == nil {
		err = fmt.Errorf("the rule %s is not enabled for %v", rule, tuple)
	}
	return rule, next, err
}
