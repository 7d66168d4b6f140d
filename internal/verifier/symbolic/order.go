package symbolic

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// Go orders the calls and the logical operators of a statement, but not its
// reads of memory. In "a, b := t.next, t.draw()", go/ssa reads t.next before the
// call, and the compiler after it. So wherever the order of a read and a call is
// open, the verifier proves that the call leaves what is read unchanged. All
// orders then have the same result.

// unordered is a read and a call whose order Go leaves open.
type unordered struct {
	read ssa.Instruction // a load, or see readsMap
	call *ssa.Call
}

// effect is what the latest execution of a call has done to memory.
type effect struct {
	before, after state
	changes       []change
}

// ordered executes an instruction, and checks the unordered pairs of which it is
// the later one in go/ssa.
func (x *executor) ordered(instr ssa.Instruction) value {
	f := x.frame
	before := x.state
	changes := len(x.changes)
	result := x.instruction(instr)
	if call, ok := instr.(*ssa.Call); ok && f.fn.open.calls[call] {
		if f.effects == nil {
			f.effects = map[*ssa.Call]effect{}
		}
		f.effects[call] = effect{before, x.state, slices.Clone(x.changes[changes:])}
	}
	for _, pair := range f.fn.open.pairs[instr] {
		x.checkOrder(pair)
	}
	return result
}

// checkOrder proves that the call of a pair does not change what is read.
func (x *executor) checkOrder(pair unordered) {
	e := x.frame.effects[pair.call] // empty if && or || has skipped the call
	unchanged := term.True
	for _, a := range x.areasRead(pair.read) {
		mayWrite := func(c change) bool { return c.leaf == a.leaf && term.Eq(c.ref, a.ref) != term.False }
		if !slices.ContainsFunc(e.changes, mayWrite) {
			continue
		}
		before := x.read(e.before.memory, a.leaf, a.ref, a.from)
		after := x.read(e.after.memory, a.leaf, a.ref, a.from)
		unchanged = term.And(unchanged, term.Implies(a.when, identical(before, after)))
	}
	if unchanged == term.True {
		return
	}
	name := fmt.Sprintf("the verifier cannot execute this: the call of %s may change an operand of its statement, "+
		"and Go does not specify which comes first; move the call to a statement of its own", calleeName(pair.call))
	x.prove(name, term.Implies(e.before.condition(), unchanged))
}

func calleeName(call *ssa.Call) string {
	if call.Call.IsInvoke() {
		return call.Call.Method.Name()
	}
	if _, isBuiltin := call.Call.Value.(*ssa.Builtin); isBuiltin {
		return call.Call.Value.Name()
	}
	if callee := call.Call.StaticCallee(); callee != nil {
		return callee.Name()
	}
	return "a function value"
}

// identical returns a formula which implies that no program can tell two values
// of one type apart.
func identical(a, b value) *term.Term {
	switch a := a.(type) {
	case *term.Term:
		return term.Eq(a, b.(*term.Term))
	case tuple:
		same := term.True
		for i := range a {
			same = term.And(same, identical(a[i], b.(tuple)[i]))
		}
		return same
	case slice:
		b := b.(slice)
		return identical(tuple{a.ref, a.offset, a.len, a.cap, a.made}, tuple{b.ref, b.offset, b.len, b.cap, b.made})
	case choice:
		b := b.(choice)
		same := term.And(term.Not(a.present()), term.Not(b.present()))
		for _, o := range a {
			for _, p := range b {
				if o.kind == p.kind {
					same = term.Or(same, term.And(o.when, p.when, identical(o.value, p.value)))
				}
			}
		}
		return same
	}
	return term.False
}

// openOrder has the unordered pairs of a function.
type openOrder struct {
	pairs map[ssa.Instruction][]unordered // by the later instruction
	calls map[*ssa.Call]bool              // those in a pair
}

func newOpenOrder(fn *ssa.Function, blocks []*ssa.BasicBlock) openOrder {
	order := openOrder{map[ssa.Instruction][]unordered{}, map[*ssa.Call]bool{}}
	if fn.Syntax() == nil {
		return order // a wrapper has one call, and reads only its arguments
	}
	instrs := instructionsOf(blocks)
	s := newSyntax(fn.Syntax(), instrs)
	for i, read := range instrs {
		if load, ok := read.(*ssa.UnOp); (!ok || load.Op != token.MUL) && !readsMap(read) {
			continue
		}
		operand := s.operandOf(read)
		if operand == nil {
			continue
		}
		for _, call := range s.callsBeside(operand) {
			later := instrs[max(i, slices.Index(instrs, ssa.Instruction(call)))]
			order.pairs[later] = append(order.pairs[later], unordered{read, call})
			order.calls[call] = true
		}
	}
	return order
}

// syntax relates the instructions of a function to its source.
type syntax struct {
	parents map[ast.Node]ast.Node
	// operands has expressions by the position that go/ssa gives to their reads.
	operands map[token.Pos]ast.Node
	// calls has the calls that may write, by their opening parenthesis. The others
	// are not relied on to order anything.
	calls map[token.Pos]*ssa.Call
}

func newSyntax(root ast.Node, instrs []ssa.Instruction) syntax {
	s := syntax{map[ast.Node]ast.Node{}, map[token.Pos]ast.Node{}, map[token.Pos]*ssa.Call{}}
	ast.PreorderStack(root, nil, func(n ast.Node, stack []ast.Node) bool {
		if len(stack) > 0 {
			s.parents[n] = stack[len(stack)-1]
		}
		switch n := n.(type) {
		case *ast.Ident:
			s.operands[n.Pos()] = n
		case *ast.StarExpr:
			s.operands[n.Star] = n
		case *ast.IndexExpr:
			s.operands[n.Lbrack] = n
		case *ast.CompositeLit:
			s.operands[n.Lbrace] = n
		case *ast.CallExpr:
			if name, ok := ast.Unparen(n.Fun).(*ast.Ident); ok && name.Name == "len" {
				s.operands[n.Lparen] = n
			}
		}
		return true
	})
	for _, instr := range instrs {
		if call, ok := instr.(*ssa.Call); ok && !isPureBuiltin(call) {
			s.calls[call.Pos()] = call
		}
	}
	return s
}

func isPureBuiltin(call *ssa.Call) bool {
	builtin, ok := call.Call.Value.(*ssa.Builtin)
	return ok && slices.Contains([]string{"len", "cap", "min", "max"}, builtin.Name())
}

// operandOf returns the expression whose evaluation ends with a read. It returns
// nil for a read that is not part of an expression, such as that of a range.
func (s syntax) operandOf(read ssa.Instruction) ast.Node {
	operand := s.operands[read.Pos()]
	if operand == nil {
		operand = dereferenced(read)
	}
	if selector, ok := s.parents[operand].(*ast.SelectorExpr); ok && selector.Sel == operand {
		return selector
	}
	return operand
}

// dereferenced returns the p of p.M() or p.f, if read is an implicit dereference
// in that selector. Such a read has no position, but directly follows p.
func dereferenced(read ssa.Instruction) ast.Node {
	instrs := read.Block().Instrs
	for _, instr := range slices.Backward(instrs[:slices.Index(instrs, read)]) {
		switch instr := instr.(type) {
		case *ssa.DebugRef:
			return instr.Expr
		case *ssa.Store:
			return nil // the statement's operands have all been evaluated
		}
	}
	return nil
}

// callsBeside returns the calls that Go may make before or after it reads an
// operand. Calls happen in the order of their closing parentheses, so these are
// the calls of its statement that close between two positions.
func (s syntax) callsBeside(operand ast.Node) (beside []*ssa.Call) {
	after := token.NoPos
	for _, call := range s.callsIn(operand) {
		after = max(after, call.Rparen)
	}
	statement := s.statementOf(operand)
	before := statement.End()
	for n := operand; n != statement; n = s.parents[n] {
		switch parent := s.parents[n].(type) {
		case *ast.CallExpr:
			if s.calls[parent.Lparen] != nil {
				before = min(before, parent.Rparen)
			}
		case *ast.BinaryExpr:
			if parent.Op != token.LAND && parent.Op != token.LOR {
				continue
			}
			before = min(before, n.End())
			if n == parent.Y {
				after = max(after, parent.OpPos)
			}
		}
	}
	for _, call := range s.callsIn(statement) {
		if after < call.Rparen && call.Rparen < before {
			beside = append(beside, s.calls[call.Lparen])
		}
	}
	return beside
}

// statementOf returns the node whose operands are evaluated together with n.
func (s syntax) statementOf(n ast.Node) ast.Node {
	for {
		switch parent := s.parents[n].(type) {
		case ast.Expr:
			n = parent
		case *ast.CaseClause, nil: // the expressions of a case are evaluated in turn
			return n
		default:
			return parent
		}
	}
}

// callsIn returns the calls in the expressions of a node, without those in the
// statements that it contains.
func (s syntax) callsIn(root ast.Node) (calls []*ast.CallExpr) {
	ast.Inspect(root, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && s.calls[call.Lparen] != nil {
			calls = append(calls, call)
		}
		_, isStatement := n.(ast.Stmt)
		return n == root || !isStatement
	})
	return calls
}
