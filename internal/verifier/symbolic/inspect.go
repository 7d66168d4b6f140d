package symbolic

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
)

// A host calls more methods than the theorems execute: it asks a node for its state,
// clones it, and summarizes its storage. None of them may change the node. Like
// readonly.go, this file decides that by looking at each instruction that they can
// reach. A write is harmless if the memory is new, or if a node has none of its type.

// inspection visits the code that the other methods of a kind may run.
type inspection struct {
	printScan
	kind *kind
	// places are those that may write to a node.
	places []string
}

// findWriter returns how such a method may change a node, or "".
func (p *Program) findWriter(k *kind) string {
	s := &inspection{printScan: printScan{program: p}, kind: k}
	for _, t := range []types.Type{k.machine, k.storage, k.protocol} {
		s.expose(t, false)
	}
	// The only functions and interfaces in a node are immutable: see findFlaw.
	s.exposesAll = false
	for _, t := range []types.Type{k.machine, k.storage, k.protocol} {
		s.addMethods(t, "")
	}
	for i := 0; i < len(s.functions); i++ {
		for _, instr := range instructionsOf(s.functions[i].Blocks) {
			if !s.follow(instr) {
				s.places = append(s.places, s.functions[i].Name()+" at "+p.position(positionOf(instr)))
			}
		}
	}
	if len(s.places) == 0 {
		return ""
	}
	return "a method that a host may call between steps, and that may change the node, in " + strings.Join(slices.Compact(s.places), ", ")
}

// addMethods adds the exported methods of a type, or only the one with a name. It
// leaves out those that the theorems execute.
func (s *inspection) addMethods(t types.Type, name string) {
	isNode := slices.ContainsFunc([]types.Type{s.kind.machine, s.kind.storage, s.kind.protocol}, func(u types.Type) bool {
		return types.Identical(t, u)
	})
	for selection := range s.program.ssa.MethodSets.MethodSet(t).Methods() {
		method := selection.Obj()
		if method.Name() == name || name == "" && method.Exported() && !(isNode && slices.Contains(entries, method.Name())) {
			s.addMethod(selection)
		}
	}
}

// addMethod takes a generic method for a writer, unless it is listed as uncalled. The host
// chooses its type arguments, so the types in its code do not show what it writes to.
func (s *inspection) addMethod(selection *types.Selection) {
	method := selection.Obj().(*types.Func)
	if method.Signature().TypeParams().Len() == 0 {
		s.add(s.program.ssa.MethodValue(selection))
		return
	}
	if d := s.program.uncalled(s.program.ssa.FuncValue(method.Origin())); d != nil {
		s.kind.uncalled = append(s.kind.uncalled, d)
		return
	}
	s.places = append(s.places, method.Name()+" at "+s.program.position(method.Pos())+", which is generic")
}

func (s *inspection) add(fn *ssa.Function) {
	if fn == nil || slices.Contains(s.functions, fn) || isOfSlices(fn) || s.program.function(fn).proof {
		return
	}
	if d := s.program.uncalled(fn); d != nil {
		s.kind.uncalled = append(s.kind.uncalled, d)
		return
	}
	if len(fn.FreeVars) > 0 || slices.ContainsFunc(fn.Params, mayLeadToMemory) {
		s.functions = append(s.functions, fn)
	}
}

// uncalled returns the directive that excludes a method, or nil.
func (p *Program) uncalled(fn *ssa.Function) *directive {
	for _, d := range p.directives {
		if d.kind == "uncalled" && d.name == shortName(fn, d.fn.Pkg.Pkg) {
			return d
		}
	}
	return nil
}

// mayLeadToMemory reports whether a value is more than numbers and strings. A function
// that gets no other can reach a node only through a package variable, and a step
// stores nothing there.
func mayLeadToMemory[V ssa.Value](v V) bool {
	content := &printScan{}
	content.expose(v.Type(), false)
	return content.exposesAll || content.open || len(content.exposed) > 0
}

// follow adds the code that an instruction may run, and reports whether the
// instruction itself is harmless.
func (s *inspection) follow(instr ssa.Instruction) bool {
	for _, operand := range instr.Operands(nil) {
		if mentioned, ok := (*operand).(*ssa.Function); ok {
			s.add(mentioned)
		}
	}
	switch instr := instr.(type) {
	case *ssa.Store:
		return s.isOutsideNode(instr.Addr)
	case *ssa.MapUpdate:
		return isNew(instr.Map, nil)
	case *ssa.MakeMap:
		return true
	case *ssa.MakeInterface:
		s.addMethods(instr.X.Type(), "") // whoever gets the value may call them
		return true
	case *ssa.Call:
		return s.followCall(&instr.Call)
	}
	return s.isHarmless(instr)
}

func (s *inspection) followCall(call *ssa.CallCommon) bool {
	callee := call.StaticCallee()
	builtin, isBuiltin := call.Value.(*ssa.Builtin)
	switch {
	case isBuiltin && slices.Contains([]string{"append", "copy", "clear", "delete"}, builtin.Name()):
		return s.isOutsideNode(call.Args[0])
	case call.IsInvoke():
		for _, t := range s.kind.named {
			if pointer := types.NewPointer(t); types.Implements(pointer, call.Value.Type().Underlying().(*types.Interface)) {
				s.addMethods(pointer, call.Method.Name())
			}
		}
		return true
	case callee == nil:
		return true // a function value is a callback of the host, or was mentioned
	case isOfSlices(callee):
		return slices.Contains(readingSlices, originName(callee)) || s.isOutsideNode(call.Args[0])
	}
	return len(callee.Blocks) > 0 || s.isHarmlessWithoutSource(callee) || !slices.ContainsFunc(call.Args, s.isMoreThanBuffer)
}

// isMoreThanBuffer is false for numbers and strings, for a slice of them that no node
// has, and for a function, which is visited where it is mentioned.
func (s *inspection) isMoreThanBuffer(argument ssa.Value) bool {
	if _, isSlice := argument.Type().Underlying().(*types.Slice); isSlice {
		return !is(element(argument.Type()), types.IsConstType) || !s.isOutsideNode(argument)
	}
	_, isFunction := argument.Type().Underlying().(*types.Signature)
	return !isFunction && mayLeadToMemory(argument)
}

// isOutsideNode reports whether a pointer or a slice cannot refer to memory of a node.
func (s *inspection) isOutsideNode(address ssa.Value) bool {
	if isNew(address, nil) {
		return true
	}
	if list, ok := base(address).Type().Underlying().(*types.Slice); ok {
		return !s.hasListOf(list.Elem())
	}
	return s.mayWrite(address)
}

// hasListOf reports whether a node has a slice or an array with such elements. Go
// converts no slice to one of other elements, so a []byte is never a list of phases.
func (s *inspection) hasListOf(t types.Type) bool {
	return slices.ContainsFunc(s.exposed, func(exposed types.Type) bool {
		switch exposed.(type) {
		case *types.Slice, *types.Array:
			return types.IdenticalIgnoreTags(element(exposed), t)
		}
		return false
	})
}

var (
	// copyingSlices are the functions of package slices that return new memory.
	copyingSlices = []string{"Clone", "Collect", "Concat", "Sorted"}
	// readingSlices write to no argument. The others are taken to write to the first.
	readingSlices = slices.Concat(copyingSlices, []string{
		"All", "Backward", "BinarySearch", "BinarySearchFunc", "Clip", "Compare", "Contains", "ContainsFunc",
		"Equal", "EqualFunc", "Index", "IndexFunc", "Max", "Min", "Values",
	})
	// editingSlices return the memory of their first argument, or new memory.
	editingSlices = []string{"Clip", "Compact", "Delete", "DeleteFunc", "Grow", "Insert"}
)

func isOfSlices(fn *ssa.Function) bool {
	object := fn.Object()
	return object != nil && object.Pkg() != nil && object.Pkg().Path() == "slices"
}

func originName(fn *ssa.Function) string { return fn.Object().Name() }

// isNew is like isAllocatedHere, and also follows calls. assumed has the values
// that are being decided.
func isNew(v ssa.Value, assumed []ssa.Value) bool {
	v = base(v)
	if slices.Contains(assumed, v) {
		return true
	}
	assumed = append(slices.Clip(assumed), v)
	areNew := func(values []ssa.Value) bool {
		return !slices.ContainsFunc(values, func(u ssa.Value) bool { return !isNew(u, assumed) })
	}
	switch v := v.(type) {
	case *ssa.Alloc, *ssa.MakeSlice, *ssa.MakeMap, *ssa.Const:
		return true
	case *ssa.Slice:
		return isNew(v.X, assumed)
	case *ssa.ChangeType:
		return isNew(v.X, assumed)
	case *ssa.Phi:
		return areNew(v.Edges)
	case *ssa.Call:
		sources, known := sourcesOf(&v.Call)
		return known && areNew(sources)
	}
	return false
}

// sourcesOf returns the values whose memory a call may return, besides new memory.
func sourcesOf(call *ssa.CallCommon) (sources []ssa.Value, known bool) {
	if builtin, ok := call.Value.(*ssa.Builtin); ok {
		return call.Args[:1], builtin.Name() == "append"
	}
	callee := call.StaticCallee()
	switch {
	case callee == nil:
		return nil, false
	case isOfSlices(callee) && slices.Contains(copyingSlices, originName(callee)):
		return nil, true
	case isOfSlices(callee):
		return call.Args[:1], slices.Contains(editingSlices, originName(callee))
	}
	for _, instr := range instructionsOf(callee.Blocks) {
		if exit, ok := instr.(*ssa.Return); ok {
			sources = append(sources, exit.Results...)
		}
	}
	return sources, len(callee.Blocks) > 0
}
