package symbolic

import (
	"context"
	"errors"
	"fmt"
	"go/types"
	"math/big"
	"strconv"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/proof/replay"
	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// This file checks the verifier: it executes a call that the compiled code has
// made, and proves that the outcome is the same. Since the arguments are known,
// loops are unrolled.

// Observation is a call of a method of the package, as the compiled code made it.
type Observation struct {
	Method string
	// Before and After have the receiver, which is an interface value, and the
	// arguments.
	Before, After []*replay.Value
}

// maxIterations ends a loop whose condition is not determined.
const maxIterations = 1000

// Repeat returns the failures in proving that a call has the observed outcome.
func (p *Program) Repeat(ctx context.Context, o Observation) (_ []Failure, err error) {
	receiver := p.typeNamed(o.Before[0].Type)
	if receiver == nil {
		return nil, fmt.Errorf("%s has no type %s", p.source.Package, o.Before[0].Type)
	}
	pr := &prover{Report: newReport(p), Options: Options{Limit: DefaultLimit}, ctx: ctx}
	fn := p.ssa.LookupMethod(receiver, p.root.Types, o.Method)
	term.Reset()
	if pr.pruner, err = smt.Start(ctx, smt.Options{Quantifiers: smt.Triggers, Limit: pruneLimit}); err != nil {
		return nil, err
	}
	x := pr.newExecutor(nil)
	pr.Report.theorem, x.frame, x.observing = fn, &frame{fn: p.function(fn), position: fn.Pos()}, true
	x.attempt(func() value { x.repeat(fn, o); return nil })
	x.reach("the end")
	if err := errors.Join(pr.pruner.Close(), pr.discharge(x, "", nil)); err != nil {
		return nil, err
	}
	if len(pr.Report.Failures) == 0 && !pr.reached[site{fn.Pos(), "the end"}] {
		return []Failure{{Theorem: fn.Name(), Name: "the facts contradict each other"}}, nil
	}
	return pr.Report.Failures, nil
}

func (x *executor) repeat(fn *ssa.Function, o Observation) {
	argument := func(all []*replay.Value, i int) *replay.Value {
		if i == 0 {
			return all[0].Parts[0]
		}
		return all[i]
	}
	var args tuple
	for i, p := range fn.Params {
		args = append(args, x.literal(p.Type(), argument(o.Before, i)))
	}
	x.inline(fn, args, nil, nil)
	for i, p := range fn.Params {
		x.compare(p.Name(), p.Type(), args[i], argument(o.After, i))
	}
}

// typeNamed is the inverse of replay.Value.Type. It returns nil for other types.
func (p *Program) typeNamed(name string) types.Type {
	if target, ok := strings.CutPrefix(name, "*"); ok && p.typeNamed(target) != nil {
		return types.NewPointer(p.typeNamed(target))
	}
	dot := strings.LastIndex(name, ".")
	if pkg := p.ssa.ImportedPackage(name[:max(dot, 0)]); pkg != nil && pkg.Type(name[dot+1:]) != nil {
		return pkg.Type(name[dot+1:]).Type()
	}
	return nil
}

func (x *executor) dynamicOf(v *replay.Value) *dynamic {
	t := x.program.typeNamed(v.Type)
	if t == nil {
		panic(refuse("a value of type %s", v.Type))
	}
	return x.dynamic(t)
}

func literalTerm(literal string) *term.Term {
	if n, ok := new(big.Int).SetString(literal, 10); ok {
		return term.Big(n)
	}
	if s, err := strconv.Unquote(literal); err == nil {
		return term.String(s)
	}
	return term.Bool(literal == "true")
}

// literal returns v as a value of type t, in new memory.
func (x *executor) literal(t types.Type, v *replay.Value) value {
	all, _, composite := parts(t)
	switch {
	case composite:
		whole := make(tuple, len(all))
		for i := range all {
			whole[i] = x.literal(all[i], v.Parts[i])
		}
		return whole
	case v.Kind == replay.Scalar:
		return literalTerm(v.Literal)
	case v.Kind == replay.List:
		s := x.makeSlice(element(t), term.Int(int64(len(v.Parts))), term.Int(int64(len(v.Parts)+v.Spare)))
		for i, part := range v.Parts {
			x.store(element(t), pointer(x.root(element(t)), s.ref, term.Int(int64(i))), x.literal(element(t), part))
		}
		return s
	case v.Kind == replay.Pointer:
		p := x.variable(element(t), false)
		x.store(element(t), p, x.literal(element(t), v.Parts[0]))
		return p
	case v.Kind == replay.Interface:
		return only(x.dynamicOf(v), x.literal(x.dynamicOf(v).typ, v.Parts[0]))
	case v.Kind == replay.Error:
		return only(opaque{}, x.fresh("error").reference(""))
	}
	return zero(t)
}

// compare proves that v, of type t, is as observed. It ignores capacities.
func (x *executor) compare(path string, t types.Type, v value, observed *replay.Value) {
	same := func(c *term.Term) { x.prove(path+" is as in the compiled code", c) }
	if x.dead() {
		return
	}
	switch v := v.(type) {
	case *term.Term:
		same(term.Eq(v, literalTerm(observed.Literal)))
	case tuple:
		all, names, _ := parts(t)
		for i := range v {
			x.compare(path+"."+names[i], all[i], v[i], observed.Parts[i])
		}
	case slice:
		same(term.And(term.Eq(v.made, term.Bool(observed.Kind != replay.Nil)), term.Eq(v.len, term.Int(int64(len(observed.Parts))))))
		for i, part := range observed.Parts {
			x.compare(fmt.Sprintf("%s[%d]", path, i), element(t), x.at(x.memory, x.root(element(t)), v, term.Int(int64(i))), part)
		}
	case choice:
		switch same(term.Eq(v.present(), term.Bool(observed.Kind != replay.Nil))); observed.Kind {
		case replay.Pointer:
			x.compare(path, element(t), x.load(element(t), v), observed.Parts[0])
		case replay.Interface:
			ok, held := x.holding(v, x.dynamicOf(observed))
			same(ok)
			x.compare(path, x.dynamicOf(observed).typ, held, observed.Parts[0])
		default:
		}
	}
}

// settle replaces a term with the only constant that it can be in an observed call.
func (x *executor) settle(t *term.Term) *term.Term {
	if !x.observing || t.Constant() || t == term.True || t == term.False || t.Quantified || len(term.Scope()) > 0 {
		return t
	}
	x.tell()
	scope := x.pruner.Push()
	x.pruner.Assert(term.And(x.condition(), term.Declare(term.Func{Name: "mentioned", Bool: true}).Apply(numbers(t)...)))
	candidate := t
	if answer := x.pruner.Check(); answer == smt.Sat || answer == smt.Saturated {
		candidate = x.pruner.Model()(t)
	}
	if x.pruner.PopTo(scope); x.feasible(term.Not(term.Eq(t, candidate))) {
		return t
	}
	return candidate
}

// settled applies settle to the numbers and lengths in a result.
func (x *executor) settled(v value) value {
	switch v := v.(type) {
	case *term.Term:
		return x.settle(v)
	case slice:
		v.len = x.settle(v.len)
		return v
	case tuple:
		all := make(tuple, len(v))
		for i := range v {
			all[i] = x.settled(v[i])
		}
		return all
	}
	return v
}

// mentionEach makes the solver apply the facts about some functions to each index
// below n, in an observed call. It states nothing new. Triggers alone miss indexes
// when one rearrangement of a slice follows another.
func (x *executor) mentionEach(n *term.Term, functions ...func(*term.Term) *term.Term) {
	if !x.observing || !n.Constant() {
		return
	}
	mentioned := term.Declare(term.Func{Name: "mentionedIndex", Bool: true})
	for i := range n.Num.Int64() {
		for _, f := range functions {
			x.assume(mentioned.Apply(f(term.Int(i))))
		}
	}
}
