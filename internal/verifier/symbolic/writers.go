package symbolic

import (
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"
)

// This file closes the induction of a state machine. It looks at each function that
// another package can call, and that handles the state. Such a function must be a
// step of the proof, be listed as outside it, or be unable to change the state.
//
// The last is decided by types, without executing the function: it neither writes
// an existing object of a type that the invariant depends on, nor hands one out.

// objectsOf returns the types of the objects that values of some types lead to. A
// map counts as an object. Interfaces are not followed: see mayChangeState.
func objectsOf(from ...types.Type) (all typeSet) {
	var visit func(t types.Type)
	visit = func(t types.Type) {
		var object types.Type
		switch t.Underlying().(type) {
		case *types.Pointer, *types.Slice:
			object = element(t)
		case *types.Map:
			object = t
		}
		if object != nil {
			if all.has(object) {
				return
			}
			all = append(all, object)
		}
		for _, part := range partTypes(t) {
			visit(part)
		}
	}
	for _, t := range from {
		visit(t)
	}
	return all
}

func (m *stateMachine) leadsToState(t types.Type) bool {
	return slices.ContainsFunc(objectsOf(t), m.objects.has)
}

// reachedFrom returns the instructions that a call of fn may execute, except in
// calls of interface methods and of the skipped functions.
func reachedFrom(fn *ssa.Function, skipped ...*ssa.Function) (all []ssa.Instruction) {
	functions := []*ssa.Function{fn}
	for i := 0; i < len(functions); i++ {
		for _, instr := range instructionsOf(functions[i].Blocks) {
			all = append(all, instr)
			for _, operand := range operandsOf(instr) {
				f, ok := operand.(*ssa.Function)
				if ok && !slices.Contains(functions, f) && !slices.Contains(skipped, f) {
					functions = append(functions, f)
				}
			}
		}
	}
	return all
}

func operandsOf(instr ssa.Instruction) (all []ssa.Value) {
	for _, operand := range instr.Operands(nil) {
		if *operand != nil {
			all = append(all, *operand)
		}
	}
	return all
}

// fieldsRead returns the types of the state's fields that the invariant reads.
func (m *stateMachine) fieldsRead() (all []types.Type) {
	isState := func(v ssa.Value) bool { return types.Identical(v.Type(), m.state) }
	for _, instr := range reachedFrom(m.invariant) {
		if !slices.ContainsFunc(operandsOf(instr), isState) {
			continue
		}
		switch instr := instr.(type) {
		case *ssa.FieldAddr:
			all = append(all, element(instr.Type()))
		case *ssa.UnOp, *ssa.ChangeType, *ssa.MakeInterface:
			return []types.Type{element(m.state)} // it may read any field
		}
	}
	return all
}

// exported returns the functions that other code can run, of the package that
// declares the state. That need not be the package of the proof.
func (p *Program) exported() (all []*ssa.Function) {
	declaring := p.root.Types
	if named, ok := types.Unalias(element(p.machine.state)).(*types.Named); ok {
		declaring = named.Obj().Pkg()
	}
	members := p.ssa.Package(declaring).Members
	for _, name := range slices.Sorted(maps.Keys(members)) {
		switch member := members[name].(type) {
		case *ssa.Function:
			// An initializer may store a function in an exported variable.
			if token.IsExported(name) || name == "init" {
				all = append(all, member)
			}
		case *ssa.Type:
			named, ok := member.Type().(*types.Named)
			if !ok {
				continue // an alias
			}
			for method := range named.Methods() {
				if method.Exported() {
					all = append(all, p.ssa.FuncValue(method))
				}
			}
		}
	}
	return slices.DeleteFunc(all, func(fn *ssa.Function) bool { return p.function(fn).proof })
}

// checkWriters adds a failure for each way to change the state that the proof
// neither covers nor lists.
func (r *Report) checkWriters() {
	p := r.program
	var steps []*ssa.Function
	outside := map[string]*directive{}
	for _, d := range p.directives {
		if d.isStep() {
			steps = append(steps, d.target)
		} else if d.kind == "outside" && d.fn.Pkg.Pkg == p.root.Types {
			outside[d.name] = d
		}
	}
	for _, fn := range p.exported() {
		if slices.Contains(steps, fn) {
			continue
		}
		position := p.machine.findChange(p, fn, steps)
		name := shortName(fn, p.root.Types)
		switch {
		case !position.IsValid():
		case outside[name] != nil:
			r.Assumed[fmt.Sprintf("outside the proof: %#q, %s", name, outside[name].reason)] = true
			delete(outside, name)
		default:
			r.Failures = append(r.Failures, Failure{
				Theorem: "closure", Name: name + " may change the state, or hand out its memory", Stack: p.describe(position),
				Hints: []string{fmt.Sprintf("prove it with //proof:transition %s, or list it with //proof:outside %[1]s WHY", name)},
			})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(outside)) {
		r.Failures = append(r.Failures, Failure{
			Theorem: "closure", Stack: p.describe(outside[name].fn.Pos()),
			Name: fmt.Sprintf("remove //proof:outside %s: no such exported function may change the state", name),
		})
	}
}

// findChange returns where fn may change the state other than by calling a step, or
// token.NoPos.
func (m *stateMachine) findChange(p *Program, fn *ssa.Function, steps []*ssa.Function) token.Pos {
	instrs := reachedFrom(fn, steps...)
	hasState := func(v ssa.Value) bool {
		return objectsOf(types.NewPointer(v.Type())).has(element(m.state))
	}
	handlesState := func(instr ssa.Instruction) bool { return slices.ContainsFunc(operandsOf(instr), hasState) }
	if !slices.ContainsFunc(instrs, handlesState) {
		return token.NoPos // the objects that it writes belong to no state
	}
	for _, instr := range instrs {
		if m.mayChangeState(p, instr) {
			return max(positionOf(instr), 1) // an initializer has no position
		}
		_, returns := instr.(*ssa.Return)
		mayLeave := instr.Parent() == fn || len(instr.Parent().FreeVars) > 0 // another package may call a closure
		if returns && mayLeave && m.passesState(operandsOf(instr)...) {
			return max(positionOf(instr), 1)
		}
	}
	return token.NoPos
}

func (m *stateMachine) passesState(values ...ssa.Value) bool {
	return slices.ContainsFunc(values, func(v ssa.Value) bool { return m.leadsToState(v.Type()) })
}

// isExisting reports whether a pointer, a slice or a map may refer to an object of
// the state.
func (m *stateMachine) isExisting(v ssa.Value) bool {
	object := base(v).Type()
	switch object.Underlying().(type) {
	case *types.Pointer, *types.Slice:
		object = element(object)
	}
	return m.objects.has(object) && !isAllocatedHere(v, nil)
}

// mayChangeState reports whether an instruction may write to the state, or pass it
// on in a form that the types no longer show.
func (m *stateMachine) mayChangeState(p *Program, instr ssa.Instruction) bool {
	for _, operand := range operandsOf(instr) {
		// The address of a field has the type of the field, so it must only be read.
		if base(operand) != operand && m.isExisting(operand) && !m.objects.has(element(operand.Type())) && !onlyReads(instr) {
			return true
		}
	}
	switch instr := instr.(type) {
	case *ssa.Store:
		return m.isExisting(instr.Addr) || m.passesState(instr.Val) && !isAllocatedHere(instr.Addr, nil)
	case *ssa.Call:
		return m.callMayChangeState(p, instr)
	case *ssa.BinOp, *ssa.DebugRef, *ssa.Extract, *ssa.Field, *ssa.FieldAddr, *ssa.Index, *ssa.IndexAddr,
		*ssa.Lookup, *ssa.MakeClosure, *ssa.Phi, *ssa.Range, *ssa.Return, *ssa.Slice, *ssa.UnOp:
		return false
	}
	return m.passesState(operandsOf(instr)...)
}

func onlyReads(instr ssa.Instruction) bool {
	switch instr.(type) {
	case *ssa.DebugRef, *ssa.FieldAddr, *ssa.IndexAddr, *ssa.UnOp:
		return true
	}
	return false
}

func (m *stateMachine) callMayChangeState(p *Program, call *ssa.Call) bool {
	args := call.Call.Args
	if builtin, ok := call.Call.Value.(*ssa.Builtin); ok {
		switch builtin.Name() {
		case "len", "cap", "ssa:wrapnilchk":
			return false
		case "append", "copy", "clear", "delete":
			return m.passesState(args[0]) && !isAllocatedHere(args[0], nil)
		}
		return m.passesState(args...)
	}
	if !m.passesState(args...) {
		return false
	}
	// The functions of package slices call only those that they are given, and the
	// check of their callers has seen these.
	if p.function(call.Parent()).role() == standard && !call.Call.IsInvoke() && call.Call.StaticCallee() == nil {
		return false
	}
	callee := call.Call.StaticCallee()
	if callee == nil || len(callee.Blocks) == 0 {
		return true
	}
	return p.function(call.Parent()).role() != standard && slices.ContainsFunc(args, isUnknownFunction)
}

func isUnknownFunction(v ssa.Value) bool {
	switch v.(type) {
	case *ssa.Function, *ssa.MakeClosure:
		return false
	}
	return kindOf(v.Type()) == "function"
}
