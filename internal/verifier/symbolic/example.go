package symbolic

import (
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/proof/replay"
	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// Example has arguments of a theorem for which an obligation fails in the solver's
// model. They need not be reachable, and unless the answer is "refuted", they may
// violate a hypothesis with a quantifier.
type Example struct {
	Names     []string
	Arguments []*replay.Value
	// Rules has the parts of the rules' state that the obligation reads.
	Rules []string
	// Call is the last call of the production code before the obligation, or nil.
	Call *Call
}

// Call is a call of a function of the package, in the solver's model.
type Call struct {
	// Function is an expression in the package, such as (*Acceptor).Step.
	Function string
	Package  *types.Package
	// Names are those of the parameters. Before has their values, and After their
	// values after the call and its results, unless the obligation is in the call.
	Names         []string
	Before, After []*replay.Value
	// Types are the dynamic types in Before.
	Types []types.Type
	// Path has the lines at which the call enters a branch or a function.
	Path []string
}

// traced is a call of one of entryPoints.
type traced struct {
	fn            *ssa.Function
	args          tuple
	result        value
	before, after state
	began, ended  int // events
	branches      []branch
}

// entryPoints are the methods that a host calls.
var entryPoints = []string{"Step", "Recover", "Add"}

// branch is a basic block that a call may execute.
type branch struct {
	guard    []*term.Term
	position token.Pos
	events   int
}

// trace runs a call of the production code, and notes it for examples.
func (x *executor) trace(fn *ssa.Function, args tuple, run func() value) value {
	proved := x.proving != nil && x.proving.directive.target == fn
	if x.tracing != nil || x.assuming || len(term.Scope()) > 0 || fn.Pkg == nil || fn.Pkg.Pkg != x.program.root.Types ||
		!proved && !slices.Contains(entryPoints, fn.Name()) {
		return run()
	}
	t := &traced{fn: fn, args: args, before: x.state, began: len(x.events)}
	x.calls, x.tracing = append(x.calls, t), t
	defer func() { x.tracing = nil }()
	t.result = run()
	t.after, t.ended = x.state, len(x.events)
	return t.result
}

func (x *executor) traceBranch(b *ssa.BasicBlock) {
	if f := x.frame.fn; x.tracing == nil || len(term.Scope()) > 0 || f.proof || f.Pkg != x.tracing.fn.Pkg {
		return
	}
	for _, instr := range b.Instrs[len(phis(b)):] {
		if instr.Pos().IsValid() {
			x.tracing.branches = append(x.tracing.branches, branch{x.guard, instr.Pos(), len(x.events)})
			return
		}
	}
}

// example returns a counterexample for the last event, with small values if it can.
func (x *executor) example(s *smt.Solver, events []*event, args tuple) *Example {
	failed := events[len(events)-1].formula
	defer s.PopTo(s.Push())
	s.Assert(term.Not(failed))
	if !slices.ContainsFunc(wishes(events), func(wish *term.Term) bool { return grant(s, wish) }) {
		return nil
	}
	r := &reader{executor: x, model: s.Model()}
	e := &Example{Rules: r.readsOfRules(failed), Call: r.lastCall(len(events) - 1)}
	for i, p := range x.report.parameters {
		e.Names, e.Arguments = append(e.Names, p.Name()), append(e.Arguments, r.value(nil, p.Type(), args[i], 0))
	}
	return e
}

// wishLimit bounds the search for a model with small values.
const wishLimit = DefaultLimit

// grant asserts a formula if the solver then finds a model.
func grant(s *smt.Solver, wish *term.Term) bool {
	scope, check := s.Push(), s.Check
	if s.Assert(wish); wish != term.True {
		check = func() smt.Answer { return s.CheckWithin(wishLimit) }
	}
	if answer := check(); answer == smt.Sat || answer == smt.Saturated {
		return true
	}
	s.PopTo(scope)
	return false
}

// wishes returns formulas that make a model easier to read, the best first.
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
	return []*term.Term{term.And(slices.Concat(shorter, small)...), term.And(slices.Concat(short, small)...), term.And(short...), term.True}
}

// reader reads values from a model.
type reader struct {
	*executor
	model func(*term.Term) *term.Term
	types []types.Type // the dynamic types that it has read
}

func (r *reader) holds(all ...*term.Term) bool {
	return !slices.ContainsFunc(all, func(t *term.Term) bool { return r.model(t) != term.True })
}

func (r *reader) show(t *term.Term) string {
	if t.Bool {
		return strconv.FormatBool(r.holds(t))
	}
	return r.model(t).Num.String()
}

func (r *reader) readsOfRules(failed *term.Term) []string {
	reads := map[string]bool{}
	failed.Walk(func(t *term.Term) bool {
		if t.Op != term.OpApply || t.Free != 0 {
			return true
		}
		if name, _, _ := strings.Cut(t.Func.Name, "!"); r.rules[name] != nil {
			var args []string
			for _, a := range t.Args {
				args = append(args, r.show(a))
			}
			reads[fmt.Sprintf("%s(%s) = %s", name, strings.Join(args, ", "), r.show(t))] = true
		}
		return true
	})
	return slices.Sorted(maps.Keys(reads))
}

// lastCall returns the last call that the model takes before an event.
func (r *reader) lastCall(event int) *Call {
	for _, t := range slices.Backward(r.calls) {
		if t.began > event || !r.holds(t.before.guard...) {
			continue
		}
		c := &Call{Function: t.fn.RelString(t.fn.Pkg.Pkg), Package: t.fn.Pkg.Pkg, Path: r.path(t, event), Before: r.arguments(t, t.before.memory)}
		for _, p := range t.fn.Params {
			c.Names = append(c.Names, p.Name())
		}
		if c.Types = r.types; t.ended > event {
			return c
		}
		c.After = r.arguments(t, t.after.memory)
		if results := r.value(t.after.memory, resultType(t.fn.Signature), t.result, 0); t.fn.Signature.Results().Len() == 1 {
			c.After = append(c.After, results)
		} else {
			c.After = append(c.After, results.Parts...)
		}
		return c
	}
	return nil
}

func (r *reader) arguments(t *traced, m memory) (all []*replay.Value) {
	for i, p := range t.fn.Params {
		all = append(all, r.value(m, p.Type(), t.args[i], 0))
	}
	return all
}

// path returns the first line of each block that a call executes, without
// repetitions and without the cases that a switch only tries.
func (r *reader) path(t *traced, event int) (lines []string) {
	isCase := func(line string) bool { return strings.Contains(line, ": case ") }
	for _, b := range t.branches {
		line := r.program.describe(b.position)[0]
		if b.events > event || slices.Contains(lines, line) || !r.holds(b.guard...) {
			continue
		}
		if last := len(lines) - 1; isCase(line) && last >= 0 && isCase(lines[last]) {
			lines = lines[:last]
		}
		lines = append(lines, line)
	}
	return lines
}

// Limits of what an example shows.
const (
	maxShownElements = 8
	maxShownDepth    = 8
	maxSharedIndex   = 1 << 16
)

// value returns what v is in the model, with the memory m.
func (r *reader) value(m memory, t types.Type, v value, depth int) *replay.Value {
	switch v := v.(type) {
	case *term.Term:
		literal := r.show(v)
		if is(t, types.IsString) {
			known, ok := text(r.model(v))
			literal = strconv.Quote(map[bool]string{true: known, false: "s" + literal}[ok])
		}
		return &replay.Value{Kind: replay.Scalar, Literal: literal}
	case tuple:
		all, names, _ := parts(t)
		whole := &replay.Value{Kind: replay.List}
		if _, ok := t.Underlying().(*types.Struct); ok {
			whole.Kind = replay.Struct
		}
		for i := range v {
			whole.Parts = append(whole.Parts, r.value(m, all[i], v[i], depth))
			whole.Parts[i].Field = names[i]
		}
		return whole
	case slice:
		if r.holds(v.made) && depth < maxShownDepth {
			return r.slice(m, element(t), v, depth+1)
		}
	case choice:
		if at := slices.IndexFunc(v, func(o option) bool { return r.holds(o.when) }); at >= 0 && depth < maxShownDepth {
			return r.option(m, t, v[at], depth+1)
		}
	}
	return &replay.Value{}
}

// address returns a value at an address, without its parts.
func (r *reader) address(kind replay.Kind, ref, index *term.Term) *replay.Value {
	if r.holds(term.Between(term.Int(0), index, term.Int(maxSharedIndex))) {
		return &replay.Value{Kind: kind, Object: r.show(ref), Index: int(r.model(index).Num.Int64())}
	}
	return &replay.Value{Kind: kind}
}

func (r *reader) slice(m memory, element types.Type, s slice, depth int) *replay.Value {
	shown := func(n *term.Term) int64 { return max(0, min(r.model(n).Num.Int64(), maxShownElements)) }
	list := r.address(replay.List, s.ref, s.offset)
	list.Spare = int(shown(term.Sub(s.cap, s.len)))
	for i := range shown(s.len) {
		list.Parts = append(list.Parts, r.value(m, element, r.at(m, r.root(element), s, term.Int(i)), depth))
	}
	return list
}

func (r *reader) option(m memory, t types.Type, o option, depth int) *replay.Value {
	if p, ok := o.kind.(*place); ok && types.IdenticalIgnoreTags(p.typ.Underlying(), element(t).Underlying()) {
		ref, index := scalar(o.value.(tuple)[0]), scalar(o.value.(tuple)[1])
		pointer := r.address(replay.Pointer, ref, index)
		pointer.Parts = []*replay.Value{r.value(m, element(t), r.read(m, p, ref, index), depth)}
		return pointer
	}
	methods, isInterface := t.Underlying().(*types.Interface)
	if isError(t) {
		return &replay.Value{Kind: replay.Error}
	}
	for _, d := range r.tagged {
		if !isInterface || types.IsInterface(d.typ) || !types.Implements(d.typ, methods) {
			continue
		}
		if ok, held := r.holding(choice{o}, d); r.holds(ok) {
			r.types = append(r.types, d.typ)
			return &replay.Value{Kind: replay.Interface, Type: d.typ.String(), Parts: []*replay.Value{r.value(m, d.typ, held, depth)}}
		}
	}
	return &replay.Value{}
}

func isError(t types.Type) bool { return types.Identical(t, types.Universe.Lookup("error").Type()) }

func (e *Example) String() string {
	lines := []string{"  for example, with"}
	for i, name := range e.Names {
		if e.Arguments[i].Kind != replay.Nil {
			lines = append(lines, fmt.Sprintf("    %s = %v", name, e.Arguments[i]))
		}
	}
	if len(e.Rules) > 0 {
		lines = append(lines, "    in the rules: "+strings.Join(e.Rules, ", "))
	}
	if e.Call != nil && len(e.Call.Path) > 0 {
		lines = append(lines, "  "+e.Call.Function+" takes the path\n    "+strings.Join(e.Call.Path, "\n    "))
	}
	return strings.Join(lines, "\n")
}
