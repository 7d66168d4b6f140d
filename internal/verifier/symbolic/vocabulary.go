package symbolic

import (
	"go/types"
	"math/big"

	"github.com/tenet-go/tenet/internal/verifier/rules"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

const vocabularyPath = "github.com/tenet-go/tenet/internal/proof"

// vocabulary implements package proof. What is missing here runs from source.
var vocabulary = map[string]model{}

func init() {
	each := func(x *executor, c invocation) *term.Term {
		return x.forall(c.number(0), c.number(1), func(i *term.Term) *term.Term { return x.test(c, 2, i) })
	}
	for name, m := range map[string]model{
		"Assert": assert,
		"Assume": func(x *executor, c invocation) value {
			x.checkAssumption()
			x.report.Assumed[c.text(0)] = true
			x.assume(c.number(1))
			return tuple{}
		},
		"Given": func(x *executor, c invocation) value {
			x.checkHypothesis()
			x.hypothesis(func() { x.test(c, 0) })
			x.align()
			return tuple{}
		},
		"Separately": separately, "Hide": hide, "Aside": aside, "Whichever": whichever, "BeforeSort": beforeSort,
		"Each":   func(x *executor, c invocation) value { return each(x, c) },
		"Forall": func(x *executor, c invocation) value { return each(x, c) },
		"Exists": func(x *executor, c invocation) value {
			return x.exists(c.number(0), c.number(1), func(i *term.Term) *term.Term { return x.test(c, 2, i) })
		},
		"Every": func(x *executor, c invocation) value { return x.property(c.typ(0), c.args[0]).all() },
		"All":   func(x *executor, c invocation) value { return x.property(c.typ(0), c.args[0]).all() },
		"Some":  func(x *executor, c invocation) value { return x.property(c.typ(0), c.args[0]).some() },
		"Find":  find,
		"Split": func(x *executor, c invocation) value { return x.split(c.number(0)) },
		"Bit":   func(_ *executor, c invocation) value { return bit(c.number(0), c.number(1)) },
		"Name":  name,

		"Disjoint": disjoint, "Same": same, "Modifies": modifies, "ModifiesAll": modifiesAll, "At": at, "Entry": entry,
		"ModifiesFields": modifiesFields,
		"Now":            func(x *executor, _ invocation) value { return term.Int(int64(x.now())) },
		"Fresh": func(x *executor, c invocation) value {
			return term.Or(term.Eq(c.slice(1).cap, term.Int(0)), x.moment(c).since(c.slice(1).ref))
		},

		"Eval": eval, "Holds": eval, "Rule": applyRule, "Use": use, "AnyStep": anyStep,
		"Step.Has": stepHas, "Step.Holds": stepHolds, "Step.Take": takeStep,

		"arbitrary": func(x *executor, c invocation) value { return x.unknown(resultType(c.fn.Signature), x.fresh("config")) },

		"List": newList, "Types.Has": listHas, "Types.split": listSplit, "SameError": sameError,
		"Own": own, "Owned": owned, "collect": collect, "within": within, "apart": apart, "ownsLists": ownsLists,
		"confine": confine, "untouched": untouched, "permit": permit, "obeying": obeying, "carry": carry,
	} {
		vocabulary[vocabularyPath+"."+name] = m
	}
}

func isVocabulary(t types.Type, name string) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Name() == name && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == vocabularyPath
}

func isAtom(t types.Type) bool { return isVocabulary(t, "Atom") }

func assert(x *executor, c invocation) value {
	site := hypothesis{x.frame.position, c.text(0)}
	if !x.frame.isTrusted(x.report) { // that is listed as a whole
		x.report.hypotheses[site] = x.report.hypotheses[site] || !x.assuming
	}
	if x.assuming {
		x.assume(c.number(1))
	} else {
		x.prove(site.name, c.number(1))
	}
	return tuple{}
}

// isTrusted reports whether f is the call of a trusted contract or of an axiom.
func (f *frame) isTrusted(r *Report) bool {
	return f.wrapping != nil && f.wrapping.directive.kind == "trusted" || r.axiom(f.fn.Function) != nil
}

// property is what a function of one parameter returns, as a formula about
// variables for the leaves of the parameter.
type property struct {
	vars         []*term.Term
	valid, holds *term.Term // valid: they are in the range of their types
}

func (x *executor) property(t types.Type, f value) (p property) {
	parameter := t.Underlying().(*types.Signature).Params().At(0).Type()
	x.quantify(len(numbers(zero(parameter))), func(vars []*term.Term) {
		p = property{vars, term.True, term.True}
		arg := build(parameter, "", func(t types.Type, _ string) value {
			v := vars[0]
			if vars = vars[1:]; is(t, types.IsBoolean) {
				return term.Lt(term.Int(0), v)
			}
			p.valid = term.And(p.valid, rangeOf(t).Has(v))
			return v
		})
		x.state = x.given(p.valid)
		if holds, ok := x.apply(t, f, arg).(*term.Term); ok {
			p.holds = holds
		}
	})
	return p
}

func (p property) all() *term.Term { return term.Bind(term.Implies(p.valid, p.holds), p.vars...) }

func (p property) some() *term.Term {
	return term.Not(property{p.vars, p.valid, term.Not(p.holds)}.all())
}

func (p property) of(leaves []*term.Term) *term.Term {
	values := map[*term.Term]*term.Term{}
	for i, v := range p.vars {
		values[v] = leaves[i]
	}
	return term.Substitute(term.And(p.valid, p.holds), values)
}

func find(x *executor, c invocation) value {
	p, t := x.property(c.typ(0), c.args[0]), c.fn.Signature.Results().At(0).Type()
	witness := x.unknown(t, x.fresh("found"))
	found := p.of(numbers(witness))
	x.assume(term.Implies(p.some(), found))
	return tuple{merge(found, witness, zero(t)), found}
}

// name is an uninterpreted function with an inverse for each leaf.
func name(x *executor, c invocation) value {
	kind := "name#" + x.dynamic(c.typ(0)).tag.Num.String()
	return term.Declare(term.Func{Name: kind, Range: term.Range{Lo: big.NewInt(1)}, Axiom: func(atom *term.Term) *term.Term {
		inverses := term.True
		for i, leaf := range atom.Args {
			inverse := term.Declare(term.Func{Name: kind + "." + term.Int(int64(i)).Num.String()})
			inverses = term.And(inverses, term.Eq(inverse.Apply(atom), leaf))
		}
		return inverses
	}}).Apply(numbers(c.args[0])...)
}

func disjoint(_ *executor, c invocation) value {
	a, b := c.slice(0), c.slice(1)
	return term.Or(
		term.Eq(a.len, term.Int(0)), term.Eq(b.len, term.Int(0)), term.Not(term.Eq(a.ref, b.ref)),
		term.Le(term.Add(a.offset, a.len), b.offset), term.Le(term.Add(b.offset, b.len), a.offset),
	)
}

func same(_ *executor, c invocation) value {
	a, b := c.slice(0), c.slice(1)
	return term.And(term.Eq(a.len, b.len), term.Eq(a.cap, b.cap),
		term.Or(term.Eq(a.cap, term.Int(0)), term.And(term.Eq(a.ref, b.ref), term.Eq(a.offset, b.offset))))
}

// moment is a proof.Moment.
type moment struct {
	mark
	memory memory
	rules  rules.State
}

func (x *executor) now() int {
	x.moments = append(x.moments, moment{x.mark(), x.memory, x.rules})
	return len(x.moments) - 1
}

func (x *executor) moment(c invocation) moment { return x.momentOf(c.number(0)) }

func (x *executor) momentOf(i *term.Term) moment {
	if !i.Constant() || term.Between(term.Int(0), i, term.Int(int64(len(x.moments)))) != term.True {
		panic(refuse("a moment that is not from one call of Now or Entry"))
	}
	return x.moments[i.Num.Int64()]
}

func entry(x *executor, _ invocation) value {
	if len(x.loops) == 0 {
		panic(refuse("Entry outside a loop"))
	}
	return term.Int(int64(x.loops[len(x.loops)-1]))
}

func at(x *executor, c invocation) (result value) {
	then := x.moment(c)
	x.quantify(0, func([]*term.Term) {
		x.travel(then)
		result = x.apply(c.typ(1), c.args[1])
	})
	return result
}

// travel returns to the state of a moment, except for the local variables.
func (x *executor) travel(then moment) {
	isVariable := func(ref *term.Term) *term.Term { return term.Lt(ref, term.Int(0)) }
	x.memory = x.mergeMemories(isVariable, x.memory, then.memory)
	x.rules = then.rules
}
