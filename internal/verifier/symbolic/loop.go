package symbolic

import (
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// loop executes a loop by induction: its invariant holds on entry, and one
// iteration from any state with the invariant establishes it again.
func (x *executor) loop(l *loop, entry edge) {
	f := x.frame
	f.current, f.position = l.header.Instrs[0], l.position
	if x.prune(); x.dead() {
		return
	}
	if x.observing {
		x.unroll(l, entry)
		return
	}
	x.needLoopEnds(l)
	invariants := x.invariants(l)
	_, bound := l.counter()
	if len(invariants) == 0 && bound != nil {
		if n := scalar(x.value(bound)); n.Constant() && term.Le(n, term.Int(maxUnrolled)) == term.True {
			x.unroll(l, entry)
			return
		}
	}
	x.uses(inductiveLoop)
	x.loops = append(x.loops, x.now())
	defer func() { x.loops = x.loops[:len(x.loops)-1] }()
	x.invariant(l, invariants, "on entry")
	ranges := x.rangeStates()

	// What an iteration writes is found by trying: an iteration that stays within the
	// footprint, from any content of the footprint, shows that all do.
	p := &footprint{start: x.mark(), origins: map[int][]*term.Term{}}
	outside, changes := maps.Clone(f.incoming), len(x.changes)
	defer func() { delete(f.incoming, l.header) }()
	var head edge
	var it *iteration
	for {
		undo := x.checkpoint()
		f.incoming, x.changes, x.next, x.private = maps.Clone(outside), x.changes[:changes], p.start.next, p.start.private
		x.needPlainObjects(p, entry.memory)
		head = x.forget(l, p, entry)
		x.enter(l.header, head)
		x.bounds(l, entry)
		x.assume(x.rangesGoOn(ranges))
		x.invariant(l, invariants, "")
		f.incoming[l.header] = []edge{{x.state, head.value}}
		written := len(x.changes)
		it = x.beginIteration()
		x.run(l)
		if !x.widen(l, p, entry, x.changes[written:]) {
			break
		}
		undo()
	}
	if back := f.incoming[l.header]; len(back) > 0 {
		x.enter(l.header, x.join(back))
		x.demand("an iterator stops when the body of its range has ended the loop", x.rangesGoOn(ranges))
		x.invariant(l, invariants, "after an iteration")
		x.endIteration(it)
		x.assume(term.False) // these executions go on as the arbitrary iteration
		x.enter(l.header, head)
	}
}

// needPlainObjects refuses to forget a local array that holds a pointer to a field.
// The elements that the loop does not write would lose that alias.
func (x *executor) needPlainObjects(p *footprint, m memory) {
	for _, c := range p.changes {
		if c.index == nil && mayBePrivate(c.ref) {
			x.needPlain(x.plain(c.leaf.typ, x.read(m, c.leaf, c.ref, anyIndex())))
		}
	}
}

// bounds assumes what holds of counters without an invariant.
func (x *executor) bounds(l *loop, entry edge) {
	counter, bound := l.counter()
	for i, phi := range phis(l.header) {
		now, ok := x.value(phi).(*term.Term)
		if !ok || !is(phi.Type(), types.IsInteger) {
			continue
		}
		first := scalar(entry.value.(tuple)[i])
		switch {
		case phi == counter:
			x.assume(term.Between(first, now, scalar(x.value(bound))))
		case x.frame.fn.wraps:
		case l.only(phi, token.ADD):
			x.assume(term.Le(first, now))
		case l.only(phi, token.SUB):
			x.assume(term.Le(now, first))
		}
	}
}

// only reports whether each iteration applies op with a positive constant to phi.
func (l *loop) only(phi *ssa.Phi, op token.Token) bool {
	for i, next := range phi.Edges {
		if !l.blocks[l.header.Preds[i]] {
			continue
		}
		step, ok := next.(*ssa.BinOp)
		if !ok || step.Op != op || step.X != phi {
			return false
		}
		if c, ok := step.Y.(*ssa.Const); !ok || scalar(constantValue(c)).Num.Sign() <= 0 {
			return false
		}
	}
	return true
}

// unroll executes all iterations of a range over a constant length.
func (x *executor) unroll(l *loop, entry edge) {
	x.uses(unrolledLoop)
	f, results, after := x.frame, l.results(x.frame.fn.flow), map[ssa.Value]value{}
	x.loops = append(x.loops, x.now())
	defer func() { x.loops = x.loops[:len(x.loops)-1] }()
	f.incoming[l.header] = []edge{entry}
	defer delete(f.incoming, l.header)
	for i := 0; len(f.incoming[l.header]) > 0; i++ {
		if i > maxIterations {
			panic(refuse("more than %d iterations", maxIterations))
		}
		before := maps.Clone(f.incoming)
		x.run(l)
		exit := term.False
		for _, b := range f.fn.order {
			if b == l.header || len(f.incoming[b]) == 0 {
				continue
			}
			for _, e := range f.incoming[b][len(before[b]):] {
				exit = term.Or(exit, term.And(e.guard[len(entry.guard):]...))
			}
		}
		for _, v := range results {
			after[v] = merge(exit, f.values[v], after[v])
		}
	}
	maps.Copy(f.values, after)
}

// boundInvariant is a loop invariant, and the values of its parameters that end in 0.
type boundInvariant struct {
	*directive
	initial map[string]value
}

// invariants returns the invariants of a loop that apply to this call.
func (x *executor) invariants(l *loop) (all []boundInvariant) {
	for _, d := range x.frame.fn.invariants {
		if d.loop != l.number {
			continue
		}
		b, missing := boundInvariant{d, map[string]value{}}, ""
		for _, p := range d.fn.Params {
			if x.loopVariable(l, p.Name(), p.Type()) != nil {
				continue
			}
			if b.initial[p.Name()] = x.loopVariable(l, strings.TrimSuffix(p.Name(), "0"), p.Type()); b.initial[p.Name()] == nil {
				missing = fmt.Sprintf("there is no variable %s of type %s", p.Name(), typeName(p.Type()))
			}
		}
		if missing != "" {
			x.report.unbound[d] = missing
			continue
		}
		x.report.used[d] = true
		x.uses(loopInvariant)
		all = append(all, b)
	}
	return all
}

func (x *executor) loopVariable(l *loop, name string, t types.Type) value {
	x.frame.current, x.frame.position = l.header.Instrs[len(phis(l.header))], l.position
	counter, _ := l.counter()
	switch {
	case name != "done" || counter == nil:
		return x.lookup(name, t)
	case counter.Comment == "rangeindex":
		return term.Add(scalar(x.value(counter)), term.Int(1))
	}
	return x.value(counter)
}

// invariant proves the invariants of a loop at some time, or for "" assumes them.
func (x *executor) invariant(l *loop, all []boundInvariant, when string) {
	defer x.suppose()()
	context, changes := x.context, len(x.changes)
	defer func() { x.context, x.changes = context, x.changes[:changes] }()
	for _, b := range all {
		var args tuple
		for _, p := range b.fn.Params {
			v := b.initial[p.Name()]
			if v == nil {
				v = x.loopVariable(l, p.Name(), p.Type())
			}
			args = append(args, v)
		}
		before := x.state
		x.context = fmt.Sprintf("loop invariant %s, %s: ", b.fn.Name(), when)
		x.inMode(when == "" || x.citing != nil, func() { x.inline(b.fn, args, nil, nil) })
		x.memory, x.rules, x.paths = before.memory, before.rules, before.paths
	}
}

// lookup returns the value of a variable of the source, in this call or the
// nearest one around it that has such a variable. It returns nil if none has.
func (x *executor) lookup(name string, t types.Type) value {
	for f := x.frame; f != nil; f = f.caller {
		v, isAddress := f.variable(name, t)
		switch c, isConstant := v.(*ssa.Const); {
		case isConstant:
			return constantValue(c)
		case f.values[v] == nil:
		case isAddress:
			return x.load(t, f.values[v])
		default:
			return f.values[v]
		}
		if f.fn.lemma {
			break // it was proved without its callers
		}
	}
	return nil
}

// variable returns what holds a variable before the current instruction.
func (f *frame) variable(name string, t types.Type) (v ssa.Value, isAddress bool) {
	if f.current == nil {
		return nil, false
	}
	b := f.current.Block()
	before := slices.Clone(b.Instrs[:slices.Index(b.Instrs, f.current)])
	for b = b.Idom(); b != nil; b = b.Idom() {
		before = slices.Concat(b.Instrs, before)
	}
	slices.Reverse(before)
	fits := func(v ssa.Value, called string, t types.Type) bool {
		return called == name && types.Identical(v.Type(), t)
	}
	for _, instr := range before {
		if a, ok := instr.(*ssa.Alloc); ok && fits(a, a.Comment, types.NewPointer(t)) {
			return a, true
		}
	}
	for _, captured := range f.fn.FreeVars {
		if fits(captured, captured.Name(), types.NewPointer(t)) {
			return captured, true
		}
	}
	for _, instr := range before {
		if phi, ok := instr.(*ssa.Phi); ok && fits(phi, phi.Comment, t) {
			return phi, false
		}
		if ref, ok := instr.(*ssa.DebugRef); ok && !ref.IsAddr {
			if o, ok := ref.Object().(*types.Var); ok && !o.IsField() && fits(ref.X, o.Name(), t) {
				return ref.X, false
			}
		}
	}
	for _, p := range f.fn.Params {
		if fits(p, p.Name(), t) {
			return p, false
		}
	}
	return nil, false
}
