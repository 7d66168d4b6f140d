package symbolic

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

func (x *executor) callInstruction(call *ssa.CallCommon) value {
	args := x.values(call.Args)
	if b, ok := call.Value.(*ssa.Builtin); ok && len(args) > 0 {
		return x.builtin(b, call, args)
	} else if ok {
		panic(refuse("%s", b.Name()))
	}
	if call.IsInvoke() {
		return x.invoke(as[choice](x.value(call.Value)), call.Method, call.Value.Type(), args)
	}
	return x.apply(call.Value.Type(), x.value(call.Value), args...)
}

// apply calls a function value of type t.
func (x *executor) apply(t types.Type, f value, args ...value) value {
	c, returned := as[choice](f), resultType(t.Underlying().(*types.Signature))
	x.safe("the function is not nil", c.present())
	var conditions []*term.Term
	for _, o := range c {
		conditions = append(conditions, o.when)
	}
	result := x.branches(conditions, func(i int) value {
		if fn, ok := c[i].kind.(*ssa.Function); ok {
			return x.call(fn, args, c[i].value.(tuple))
		}
		if !isVocabulary(t, "Map") {
			panic(refuse("a call of an unknown function"))
		}
		key := append([]*term.Term{scalar(c[i].value)}, numbers(args[0])...)
		return x.unknown(returned, source{name: typeName(x.dynamic(t).typ), args: key}) // aliases share the name
	})
	if result == nil {
		return zero(returned)
	}
	return result
}

// numbers returns the leaves of a value as integers.
func numbers(v value) (all []*term.Term) {
	for _, leaf := range flatten(v) {
		n := scalar(leaf)
		if n.Bool {
			n = term.Ite(n, term.Int(1), term.Int(0))
		}
		all = append(all, n)
	}
	return all
}

// invoke calls a method of an interface. A value of unknown type must be of one
// that the execution has met.
func (x *executor) invoke(c choice, method *types.Func, static types.Type, args tuple) value {
	x.safe("the interface is not nil", c.present())
	var conditions []*term.Term
	var candidates []*dynamic
	for _, d := range slices.Clone(x.tagged) {
		if !types.IsInterface(d.typ) && types.Implements(d.typ, static.Underlying().(*types.Interface)) {
			ok, _ := x.holding(c, d)
			conditions, candidates = append(conditions, ok), append(candidates, d)
		}
	}
	return x.branches(append(conditions, term.Not(term.Or(conditions...))), func(i int) value {
		if i == len(candidates) {
			panic(refuse("a call of %s on a value of unknown type", method.Name()))
		}
		_, receiver := x.holding(c, candidates[i])
		return x.call(x.program.ssa.LookupMethod(candidates[i].typ, method.Pkg(), method.Name()), append(tuple{receiver}, args...), nil)
	})
}

// call calls a function, or what stands in for it.
func (x *executor) call(fn *ssa.Function, args, captured tuple) value {
	f := x.program.function(fn)
	if word := vocabulary[f.path]; word != nil {
		return word(x, invocation{fn, args})
	}
	if x.checkCall(f); x.dead() {
		return nil
	}
	if len(fn.Blocks) != 1 && !x.frame.fn.proof {
		if x.prune(); x.dead() {
			return nil
		}
	}
	if f.lemma {
		return x.cite(fn, args)
	}
	if w := x.frame.wrapping; w != nil && w.directive.target == fn {
		return x.wrapped(w, args)
	}
	if f.wrapper != nil && (x.proving == nil || x.proving.directive != f.wrapper) {
		return x.wrap(f.wrapper, args)
	}
	if f.wrapper != nil && x.claimant() != f.wrapper.fn {
		// The proof of that other lemma or contract has used the one being proved.
		x.rely(f.wrapper.fn)
	}
	return x.perform(fn, args, captured)
}

// perform executes a function itself, or its model.
func (x *executor) perform(fn *ssa.Function, args, captured tuple) value {
	f := x.program.function(fn)
	if m := library[f.path]; m != nil {
		x.report.Models[f.path] = true
		x.uses(f.path)
		return x.settled(m(x, invocation{fn, args}))
	}
	return x.execute(fn, args, captured)
}

// execute inlines a function, and counts the paths through production code.
func (x *executor) execute(fn *ssa.Function, args, captured tuple) value {
	if !x.frame.fn.proof || x.program.function(fn).proof {
		return x.inline(fn, args, captured, nil)
	}
	x.paths = 1
	result := x.trace(fn, args, func() value { return x.inline(fn, args, captured, nil) })
	if x.frame.fn.Function == x.report.theorem || !x.assuming && len(term.Scope()) == 0 && x.paths > 1 {
		x.report.Paths += x.paths
	}
	return result
}

// invocation is a call of a function that the verifier implements itself.
type invocation struct {
	fn   *ssa.Function
	args tuple
}

func (c invocation) typ(i int) types.Type { return c.fn.Signature.Params().At(i).Type() }

func (c invocation) number(i int) *term.Term { return scalar(c.args[i]) }

func (c invocation) slice(i int) slice { return as[slice](c.args[i]) }

func (c invocation) text(i int) string {
	s, ok := text(c.number(i))
	if !ok {
		panic(refuse("%s needs a constant string", c.fn.Name()))
	}
	return s
}

// test calls argument i, a function that returns a Boolean or nothing.
func (x *executor) test(c invocation, i int, args ...value) *term.Term {
	if holds, ok := x.apply(c.typ(i), c.args[i], args...).(*term.Term); ok {
		return holds
	}
	return term.True
}

// list returns the elements of a variadic argument.
func (x *executor) list(t types.Type, v value) (all tuple) {
	s := as[slice](v)
	if !s.len.Constant() {
		panic(refuse("expected a list of arguments"))
	}
	for i := range s.len.Num.Int64() {
		all = append(all, x.at(x.memory, x.root(element(t)), s, term.Int(i)))
	}
	return all
}

// unbox returns the type and the content of an argument of type any.
func unbox(v value) (types.Type, value) {
	if c := as[choice](v); len(c) == 1 && c[0].when == term.True {
		if d, ok := c[0].kind.(*dynamic); ok {
			return d.typ, c[0].value
		}
	}
	panic(refuse("expected an argument that is not of an interface type"))
}
