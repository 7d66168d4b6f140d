package symbolic

import (
	"go/types"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/rules"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// beginRules makes an arbitrary state of the rules.
func (x *executor) beginRules() {
	if x.program.rules == nil {
		return
	}
	x.theory = x.program.rules.Theory(func(definition *term.Term) {
		x.events = append(x.events, &event{kind: fact, formula: definition})
	})
	x.rules = rules.State{}
	for _, name := range x.theory.Variables() {
		x.rules[name] = x.theory.Unknown(name)
	}
}

func (x *executor) needRules() *rules.Theory {
	if x.theory == nil {
		panic(refuse("the package has no variable of type proof.Rules"))
	}
	return x.theory
}

// formulaArguments translates the last argument of a call.
func (x *executor) formulaArguments(c invocation) (all []rules.Value) {
	last := c.fn.Signature.Params().At(c.fn.Signature.Params().Len() - 1)
	for _, arg := range x.list(last.Type(), c.args[len(c.args)-1]) {
		t, v := unbox(arg)
		all = append(all, x.translate(x.memory, t, v))
	}
	return all
}

// translate returns a Go value as one of TLA+. It returns nil for the parts that
// have no translation, which a formula must not use.
func (x *executor) translate(m memory, t types.Type, v value) rules.Value {
	switch v := v.(type) {
	case *term.Term:
		return v
	case slice:
		return rules.Sequence(v.len, func(i *term.Term) rules.Value { return x.translate(m, element(t), x.at(m, x.root(element(t)), v, i)) })
	case tuple:
		all, names, _ := parts(t)
		record, list := rules.Record{}, rules.Tuple{}
		for i := range v {
			record[names[i]] = x.translate(m, all[i], v[i])
			list = append(list, record[names[i]])
		}
		if _, ok := t.Underlying().(*types.Array); ok {
			return list
		}
		return record
	}
	if s, ok := t.Underlying().(*types.Signature); ok && s.Params().Len() == 1 && is(resultType(s), types.IsBoolean) {
		p := x.property(t, v)
		return rules.SetOf(len(p.vars), p.of)
	}
	return nil
}

func eval(x *executor, c invocation) value {
	t := resultType(c.fn.Signature)
	result := x.evaluate(nil, c.text(0), x.formulaArguments(c), is(t, types.IsBoolean))
	x.safe("the value of the formula fits "+typeName(t), rangeOf(t).Has(result))
	return result
}

func (x *executor) evaluate(step *rules.Step, formula string, args []rules.Value, boolean bool) *term.Term {
	result, ok := x.needRules().Eval(x.rules, step, formula, args).(*term.Term)
	if !ok || result.Bool != boolean {
		panic(refuse("%s is of another type", formula))
	}
	return result
}

func use(x *executor, c invocation) value {
	for _, arg := range x.list(c.typ(0), c.args[0]) {
		name, _ := text(scalar(arg))
		if !slices.Contains(x.needRules().Invariants, name) {
			panic(refuse("%q is not an invariant of the rules' proof", name))
		}
		if x.report.Invariants[name] = true; x.citing == nil {
			x.assume(x.evaluate(nil, name, nil, true))
		}
	}
	return tuple{}
}

func applyRule(x *executor, c invocation) value {
	step := x.needRules().Call(x.rules, c.text(0), x.formulaArguments(c))
	outer := x.step
	x.step = step
	x.checkRule(tuple{term.String(step.Rule.Name())})
	x.step = outer
	if x.report.Rules[step.Rule.Name()] = true; x.citing != nil {
		x.take(step)
		return tuple{}
	}
	for _, g := range step.Guards {
		x.prove("rule "+step.Rule.Name()+": "+g.Text, g.Holds)
	}
	x.reach("rule " + step.Rule.Name())
	x.take(step)
	return tuple{}
}

func (x *executor) take(step *rules.Step) {
	if len(term.Scope()) > 0 {
		panic(refuse("a rule in a quantifier"))
	}
	x.rules = maps.Clone(x.rules)
	maps.Copy(x.rules, step.Changes)
}

func anyStep(x *executor, _ invocation) value {
	x.checkAnyStep()
	if x.step != nil || len(x.loops) > 0 || len(term.Scope()) > 0 {
		panic(refuse("AnyStep more than once"))
	}
	all := x.needRules().Rules
	rule := all[x.pick(len(all), func(int) bool { return true })]
	x.label = append(x.label, rule.Name())
	x.step, x.stepFrom = x.theory.Any(x.rules, rule), x.rules
	for _, g := range x.step.Guards {
		x.assume(g.Holds)
	}
	return tuple{term.String(rule.Name())}
}

func (x *executor) needStep() *rules.Step {
	if x.step == nil {
		panic(refuse("a Step that is not from AnyStep"))
	}
	return x.step
}

func stepHas(x *executor, c invocation) value {
	return term.Bool(slices.Contains(x.needStep().Rule.Parameters(), c.text(1)))
}

func stepHolds(x *executor, c invocation) value {
	return x.evaluate(x.needStep(), c.text(1), x.formulaArguments(c), true)
}

func takeStep(x *executor, _ invocation) value {
	x.checkAnyStep()
	if !sameRules(x.rules, x.stepFrom) {
		panic(refuse("the rules have taken another step since AnyStep"))
	}
	x.reach("a step of the rules")
	x.take(x.needStep())
	return tuple{}
}
