package symbolic

import (
	"go/token"
	"go/types"
	"math/big"
	"slices"

	"golang.org/x/tools/go/ssa"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/tenet-go/tenet/internal/verifier/rules"
	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// executor executes one case of one theorem.
type executor struct {
	program *Program
	report  *Report
	state
	frame *frame
	policy

	// Memory.
	roots, dynamics typeutil.Map
	tagged          []*dynamic
	leaves          []*place
	start           map[*place]*history
	globals         map[*ssa.Global]*place
	next            *big.Int // reference
	private         int64    // the last private reference
	changes         []change
	origins         map[*term.Term][]*term.Term // see forget

	// Claims.
	events   []*event
	local    []*event // the facts about the variables of the current quantifiers
	known    knowledge
	assuming bool
	citing   *citation
	apart    bool   // see proof.Separately
	hiding   bool   // see proof.Hide
	aside    bool   // see proof.Aside
	context  string // begins the names of goals
	pruner   *smt.Solver
	told     int // events
	possible map[*term.Term]bool
	searches map[[3]*term.Term]*term.Term // see bisect

	// Cases: see pick.
	script, picked script
	others         []script
	proved         int // events
	label          []string
	wanted         string // begins the label of each case that is to be proved

	calls     []*traced
	tracing   *traced
	observing bool // see Repeat

	theory   *rules.Theory
	step     *rules.Step // of proof.AnyStep
	stepFrom rules.State
	moments  []moment
	loops    []int // the moments at which the current loops were entered
	proving  *wrapping
	sorted   func(*term.Term) *term.Term // see proof.BeforeSort

	supposing     int          // see hypothetical
	initializing  *ssa.Global  // see initialValue
	libraryErrors []*term.Term // see someError
}

// frame is a call that has not returned.
type frame struct {
	fn       *function
	caller   *frame
	values   map[ssa.Value]value
	incoming map[*ssa.BasicBlock][]edge
	returns  []edge
	current  ssa.Instruction
	position token.Pos
	wrapping *wrapping            // if fn stands in for another function
	effects  map[*ssa.Call]effect // see ordered
}

// maxDepth bounds the calls in progress, and so ends recursion.
const maxDepth = 100

// inline executes the body of a function.
func (x *executor) inline(fn *ssa.Function, args, captured []value, w *wrapping) value {
	f := &frame{
		fn: x.program.function(fn), caller: x.frame, position: fn.Pos(), wrapping: w,
		values: map[ssa.Value]value{}, incoming: map[*ssa.BasicBlock][]edge{},
	}
	switch {
	case f.fn.flow == nil:
		panic(refuse("a call of %s, which has neither source nor model", f.fn.name))
	case f.fn.irreducible:
		panic(refuse("a goto into a loop"))
	case recovers(fn):
		panic(refuse("a function that calls recover"))
	case len(x.stack()) > maxDepth:
		panic(refuse("recursion"))
	}
	for i, p := range fn.Params {
		f.values[p] = args[i]
	}
	for i, v := range fn.FreeVars {
		f.values[v] = captured[i]
	}
	before := x.state
	x.frame = f
	defer func() { x.frame = f.caller }()
	f.incoming[fn.Blocks[0]] = []edge{{x.state, tuple{}}}
	x.run(nil)
	return x.resume(before, f.returns)
}

// run executes the blocks of the function, or those of one iteration of a loop.
func (x *executor) run(within *loop) {
	f := x.frame
	for _, b := range f.fn.order {
		if len(f.incoming[b]) == 0 || within != nil && !within.blocks[b] {
			continue
		}
		entry := x.join(f.incoming[b])
		delete(f.incoming, b)
		x.enter(b, entry)
		if l := f.fn.loops[b]; l != nil && l != within {
			x.attempt(func() value { x.loop(l, entry); return nil })
		} else {
			x.block(b)
		}
	}
}

func (x *executor) enter(b *ssa.BasicBlock, e edge) {
	x.state = e.state
	for i, phi := range phis(b) {
		x.frame.values[phi] = e.value.(tuple)[i]
	}
}

func (x *executor) block(b *ssa.BasicBlock) {
	f := x.frame
	x.visit(b)
	x.traceBranch(b)
	for _, instr := range b.Instrs {
		if f.current = instr; instr.Pos().IsValid() {
			f.position = instr.Pos()
		}
		result := x.attempt(func() value { return x.ordered(instr) })
		if x.dead() {
			return
		}
		if v, ok := instr.(ssa.Value); ok {
			f.values[v] = result
		}
	}
}

// attempt runs step. If that is refused, this point must be unreachable.
func (x *executor) attempt(step func() value) value {
	before := x.state
	defer func() {
		switch r := recover().(type) {
		case nil:
		case refusal:
			x.state = before
			x.prove("the verifier cannot execute this: "+string(r), term.False)
		case rules.Error:
			x.state = before
			x.prove("the verifier cannot translate this: "+r.Error(), term.False)
		default:
			panic(r)
		}
	}()
	return step()
}

func (x *executor) value(v ssa.Value) value {
	switch v := v.(type) {
	case *ssa.Const:
		return constantValue(v)
	case *ssa.Function:
		return only(v, tuple{})
	case *ssa.Global:
		if x.frame.values[v] == nil {
			return x.global(v)
		}
	}
	return x.frame.values[v]
}

func (x *executor) values(all []ssa.Value) tuple {
	values := make(tuple, len(all))
	for i, v := range all {
		values[i] = x.value(v)
	}
	return values
}

// jump leaves the current block for its successor i, in the state s.
func (x *executor) jump(i int, s state) {
	if s.dead() {
		return
	}
	f, from := x.frame, x.frame.current.Block()
	to := from.Succs[i]
	var brought tuple
	for _, phi := range phis(to) {
		brought = append(brought, x.value(phi.Edges[slices.Index(to.Preds, from)]))
	}
	f.incoming[to] = append(slices.Clip(f.incoming[to]), edge{s, brought})
}

// results returns what a call gives: its one result, or a tuple.
func results(all tuple) value {
	if len(all) == 1 {
		return all[0]
	}
	return all
}

func resultType(s *types.Signature) types.Type {
	if s.Results().Len() == 1 {
		return s.Results().At(0).Type()
	}
	return types.NewTuple(slices.Collect(s.Results().Variables())...)
}
