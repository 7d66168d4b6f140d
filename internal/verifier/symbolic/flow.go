package symbolic

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"
)

// flow is the control flow of a function.
type flow struct {
	order []*ssa.BasicBlock         // reverse postorder
	loops map[*ssa.BasicBlock]*loop // by header
	// irreducible is set if a goto enters a loop in its middle.
	irreducible bool
}

// loop is a natural loop.
type loop struct {
	header *ssa.BasicBlock
	blocks map[*ssa.BasicBlock]bool
	// number counts the loops of the function from 1.
	number   int
	position token.Pos
}

func newFlow(fn *ssa.Function) *flow {
	f := &flow{loops: map[*ssa.BasicBlock]*loop{}}
	seen := map[*ssa.BasicBlock]bool{}
	var visit func(*ssa.BasicBlock)
	visit = func(b *ssa.BasicBlock) {
		seen[b] = true
		for _, next := range slices.Backward(b.Succs) {
			if !seen[next] {
				visit(next)
			}
		}
		f.order = append(f.order, b)
	}
	visit(fn.Blocks[0])
	slices.Reverse(f.order)
	for i, b := range f.order {
		for _, next := range b.Succs {
			if next.Dominates(b) {
				f.addBackEdge(b, next)
			} else if slices.Contains(f.order[:i], next) {
				f.irreducible = true
			}
		}
	}
	f.number(fn)
	return f
}

func (f *flow) addBackEdge(from, header *ssa.BasicBlock) {
	if f.loops[header] == nil {
		f.loops[header] = &loop{header: header, blocks: map[*ssa.BasicBlock]bool{header: true}}
	}
	var add func(*ssa.BasicBlock)
	add = func(b *ssa.BasicBlock) {
		if blocks := f.loops[header].blocks; !blocks[b] {
			blocks[b] = true
			for _, before := range b.Preds {
				add(before)
			}
		}
	}
	add(from)
}

// number matches loops with for statements. The builder creates the headers in the
// order of the source.
func (f *flow) number(fn *ssa.Function) {
	var statements []token.Pos
	if fn.Syntax() != nil {
		ast.Inspect(fn.Syntax(), func(n ast.Node) bool {
			switch n.(type) {
			case *ast.ForStmt, *ast.RangeStmt:
				statements = append(statements, n.Pos())
			case *ast.FuncLit:
				return n == fn.Syntax()
			}
			return true
		})
	}
	var loops []*loop
	for _, b := range f.order {
		if f.loops[b] != nil {
			loops = append(loops, f.loops[b])
		}
	}
	slices.SortFunc(loops, func(a, b *loop) int { return cmp.Compare(a.header.Index, b.header.Index) })
	for i, l := range loops {
		l.number, l.position = i+1, fn.Pos()
		if len(loops) == len(statements) {
			l.position = statements[i]
		}
	}
}

func instructionsOf(blocks []*ssa.BasicBlock) (all []ssa.Instruction) {
	for _, b := range blocks {
		all = append(all, b.Instrs...)
	}
	return all
}

func phis(b *ssa.BasicBlock) (all []*ssa.Phi) {
	for _, instr := range b.Instrs {
		if phi, ok := instr.(*ssa.Phi); ok {
			all = append(all, phi)
		}
	}
	return all
}

// counter returns the hidden counter of a range loop, and what it stays below.
func (l *loop) counter() (*ssa.Phi, ssa.Value) {
	for _, phi := range phis(l.header) {
		if phi.Comment != "rangeindex" && phi.Comment != "rangeint.iter" {
			continue
		}
		for i, next := range phi.Edges {
			if !l.blocks[l.header.Preds[i]] {
				continue
			}
			// The builder's own comparison comes right after its increment. For a variable
			// of the program that has the counter's name, a DebugRef does.
			step, ok := next.(*ssa.BinOp)
			if !ok {
				break
			}
			instrs := step.Block().Instrs
			if test, ok := instrs[slices.Index(instrs, ssa.Instruction(step))+1].(*ssa.BinOp); ok {
				return phi, test.Y
			}
		}
	}
	return nil, nil
}

// results returns the values of the loop that are used after it.
func (l *loop) results(f *flow) (all []ssa.Value) {
	for _, b := range f.order {
		for _, instr := range b.Instrs {
			v, ok := instr.(ssa.Value)
			if ok && l.blocks[b] && slices.ContainsFunc(*v.Referrers(), func(user ssa.Instruction) bool { return !l.blocks[user.Block()] }) {
				all = append(all, v)
			}
		}
	}
	return all
}
