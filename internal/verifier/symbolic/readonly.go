package symbolic

import (
	"fmt"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"golang.org/x/tools/go/types/typeutil"
)

// This file decides whether printing a value leaves all existing memory
// unchanged. It does not execute the methods that fmt calls, which may use
// constructs without a model, but looks at each instruction that they can reach.
// A write is harmless if its function has allocated the object, or if the value
// leads to no object of that type. Panics do not matter: fmt recovers from them.

// isPrintMethod reports whether package fmt may call a method.
func isPrintMethod(method *types.Func) bool {
	parameters := method.Signature().Params().Len()
	switch method.Name() {
	case "Error", "GoString", "String":
		return parameters == 0
	case "Format":
		return parameters == 2
	}
	return false
}

// readOnlyFunctions have no source here. They write only to memory that they
// allocate, and call at most the print methods of their arguments.
var readOnlyFunctions = []string{
	"encoding/binary.Uvarint", "errors.New", "errors.Join", "fmt.Errorf", "fmt.Sprint", "fmt.Sprintf", "strings.Join",
}

// printVerdict says what printing a value of some type may do.
type printVerdict struct {
	problem string // empty if it is read-only
	// open is set if the value may contain one of a type that was not loaded.
	open bool
}

// printEffects returns the verdict for a type. For an interface, that covers all
// types of the loaded packages.
func (p *Program) printEffects(t types.Type) printVerdict {
	if known, ok := p.printable.At(t).(printVerdict); ok {
		return known
	}
	verdict := p.scanPrinting(t)
	if verdict.open && verdict.problem == "" {
		verdict.problem = p.problemOfAnyPrinter()
	}
	p.printable.Set(t, verdict)
	return verdict
}

func (p *Program) problemOfAnyPrinter() string {
	for _, candidate := range p.printers {
		if problem := p.scanPrinting(candidate).problem; problem != "" {
			return fmt.Sprintf("an interface may hold a %s, for which %s", typeName(candidate), problem)
		}
	}
	return ""
}

// notePrinter records a declared type, if it has a print method.
func (p *Program) notePrinter(name *types.TypeName) {
	if name.IsAlias() || types.IsInterface(name.Type()) {
		return
	}
	// A pointer matters only for its own methods: the others get a copy.
	value, pointer := name.Type(), types.NewPointer(name.Type())
	ofValue := len(p.printMethodsOf(value))
	if ofValue > 0 {
		p.printers = append(p.printers, value)
	}
	if len(p.printMethodsOf(pointer)) > ofValue {
		p.printers = append(p.printers, pointer)
	}
}

func (p *Program) printMethodsOf(t types.Type) (methods []*ssa.Function) {
	if types.IsInterface(t) {
		return nil
	}
	for selection := range p.ssa.MethodSets.MethodSet(t).Methods() {
		if !isPrintMethod(selection.Obj().(*types.Func)) {
			continue
		}
		// The declared method stands for its wrappers and instances. It is nil for
		// the method of an embedded interface.
		if method := p.ssa.FuncValue(selection.Obj().(*types.Func).Origin()); method != nil {
			methods = append(methods, method)
		}
	}
	return methods
}

// printScan visits the code that printing one value may run.
type printScan struct {
	printVerdict
	program *Program
	// exposed has the types of the objects that the value leads to, and of their
	// parts. If it has a function, a map or the like, it may lead to any. What is
	// in an interface counts once a type assertion takes it out.
	exposed    []types.Type
	exposesAll bool
	printed    typeutil.Map
	functions  []*ssa.Function
}

func (p *Program) scanPrinting(t types.Type) printVerdict {
	s := &printScan{program: p}
	s.expose(t, false)
	s.print(t)
	for _, fn := range s.functions {
		if problem := s.check(fn); problem != "" {
			s.problem = problem
			break
		}
	}
	return s.printVerdict
}

// expose adds what a value of type t leads to. shared is set if the value itself
// is in existing memory, and not a copy.
func (s *printScan) expose(t types.Type, shared bool) {
	if shared {
		if s.isListed(t) {
			return
		}
		s.exposed = append(s.exposed, t.Underlying())
	}
	switch t.Underlying().(type) {
	case *types.Pointer, *types.Slice:
		s.expose(element(t), true)
	case *types.Struct, *types.Array:
		for _, part := range partTypes(t) {
			s.expose(part, shared)
		}
	case *types.Interface:
		s.open = true
	default:
		s.exposesAll = s.exposesAll || !is(t, types.IsConstType)
	}
}

func (s *printScan) isListed(t types.Type) bool {
	return slices.ContainsFunc(s.exposed, func(e types.Type) bool { return types.IdenticalIgnoreTags(e, t.Underlying()) })
}

// mayBeExposed reports whether an object of type t may have existed before. In
// generic code, t may stand for any type.
func (s *printScan) mayBeExposed(t types.Type, in *ssa.Function) bool {
	isGeneric := in.TypeParams().Len() > len(in.TypeArgs())
	return s.exposesAll || s.isListed(t) || isGeneric && len(s.exposed) > 0
}

// partTypes returns the types of the values directly in or behind a t.
func partTypes(t types.Type) []types.Type {
	switch u := t.Underlying().(type) {
	case *types.Map:
		return []types.Type{u.Key(), u.Elem()}
	case *types.Pointer, *types.Slice, *types.Array:
		return []types.Type{element(t)}
	}
	all, _, _ := parts(t)
	return all
}

// print visits the methods of a type and of its parts.
func (s *printScan) print(t types.Type) {
	if s.printed.Set(t, true) != nil {
		return
	}
	for _, method := range s.program.printMethodsOf(t) {
		s.visit(method)
	}
	for _, part := range partTypes(t) {
		s.print(part)
	}
}

// visit adds a function, and all code that it may run.
func (s *printScan) visit(fn *ssa.Function) {
	if slices.Contains(s.functions, fn) {
		return
	}
	s.functions = append(s.functions, fn)
	for _, instr := range instructionsOf(fn.Blocks) {
		for _, operand := range instr.Operands(nil) {
			if mentioned, ok := (*operand).(*ssa.Function); ok {
				s.visit(mentioned)
			}
		}
		switch instr := instr.(type) {
		case *ssa.MakeInterface:
			s.print(instr.X.Type())
		case *ssa.TypeAssert:
			if s.open {
				s.expose(instr.AssertedType, false)
				s.print(instr.AssertedType)
			}
		}
	}
}

// check returns why a function may change existing memory, or "".
func (s *printScan) check(fn *ssa.Function) string {
	if len(fn.Blocks) == 0 && !s.isHarmlessWithoutSource(fn) {
		return fmt.Sprintf("%s has no source", fn)
	}
	for _, instr := range instructionsOf(fn.Blocks) {
		if !s.isHarmless(instr) {
			return fmt.Sprintf("%s may have effects at %s", fn.Name(), s.program.position(positionOf(instr)))
		}
		for _, operand := range instr.Operands(nil) {
			if g, ok := (*operand).(*ssa.Global); ok && !s.program.isInert(g) {
				return fmt.Sprintf("%s uses the package variable %s", fn.Name(), g.Name())
			}
		}
	}
	return ""
}

// isHarmlessWithoutSource accepts a function of the standard library if it is
// listed, or if its arguments cannot lead to existing memory or to other code.
func (s *printScan) isHarmlessWithoutSource(fn *ssa.Function) bool {
	if slices.Contains(readOnlyFunctions, fn.String()) {
		return true
	}
	arguments := &printScan{}
	if receiver := fn.Signature.Recv(); receiver != nil {
		arguments.expose(receiver.Type(), false)
	}
	for parameter := range fn.Signature.Params().Variables() {
		arguments.expose(parameter.Type(), false)
	}
	mayBeExposed := func(t types.Type) bool { return s.mayBeExposed(t, fn) }
	return !arguments.exposesAll && !arguments.open && !slices.ContainsFunc(arguments.exposed, mayBeExposed)
}

func (s *printScan) isHarmless(instr ssa.Instruction) bool {
	switch instr := instr.(type) {
	case *ssa.Store:
		return s.mayWrite(instr.Addr)
	case *ssa.Call:
		return s.isHarmlessCall(&instr.Call)
	case *ssa.Convert:
		// A pointer from an unsafe one would hide the type of what is written.
		return kindOf(instr.Type()) != "pointer"
	case *ssa.Alloc, *ssa.BinOp, *ssa.ChangeInterface, *ssa.ChangeType, *ssa.DebugRef, *ssa.Extract,
		*ssa.Field, *ssa.FieldAddr, *ssa.If, *ssa.Index, *ssa.IndexAddr, *ssa.Jump, *ssa.Lookup,
		*ssa.MakeClosure, *ssa.MakeInterface, *ssa.MakeSlice, *ssa.Next, *ssa.Panic, *ssa.Phi, *ssa.Range, *ssa.Return,
		*ssa.Slice, *ssa.TypeAssert, *ssa.UnOp:
		return true
	}
	return false
}

func (s *printScan) isHarmlessCall(call *ssa.CallCommon) bool {
	builtin, isBuiltin := call.Value.(*ssa.Builtin)
	switch {
	case isBuiltin && slices.Contains([]string{"append", "copy", "clear"}, builtin.Name()):
		return s.mayWrite(call.Args[0])
	case isBuiltin:
		return slices.Contains([]string{"len", "cap", "min", "max", "ssa:wrapnilchk"}, builtin.Name())
	case call.IsInvoke():
		return isPrintMethod(call.Method)
	}
	// A function value was mentioned by visited code, unless it was printed.
	return call.StaticCallee() != nil || !s.exposesAll
}

// mayWrite reports whether a pointer or a slice cannot refer to existing memory.
func (s *printScan) mayWrite(address ssa.Value) bool {
	if isAllocatedHere(address, nil) {
		return true
	}
	object := base(address)
	switch object.Type().Underlying().(type) {
	case *types.Pointer, *types.Slice:
		return !s.mayBeExposed(element(object.Type()), address.Parent())
	}
	return false
}

// isAllocatedHere reports whether a pointer or a slice refers to memory that the
// current call of its function, or of one around it, has allocated.
func isAllocatedHere(v ssa.Value, assumed []*ssa.Phi) bool {
	switch v := base(v).(type) {
	case *ssa.Alloc, *ssa.MakeSlice, *ssa.Const:
		return true
	case *ssa.FreeVar:
		return v.Parent().Parent() != nil // a variable of the function around a closure
	case *ssa.Slice:
		return isAllocatedHere(v.X, assumed)
	case *ssa.Call:
		builtin, ok := v.Call.Value.(*ssa.Builtin)
		return ok && builtin.Name() == "append" && isAllocatedHere(v.Call.Args[0], assumed)
	case *ssa.Phi:
		if slices.Contains(assumed, v) {
			return true
		}
		return !slices.ContainsFunc(v.Edges, func(edge ssa.Value) bool { return !isAllocatedHere(edge, append(assumed, v)) })
	}
	return false
}

// isInert reports whether a package variable is constant, and leads to no memory
// that can be written.
func (p *Program) isInert(g *ssa.Global) bool {
	content := &printScan{}
	content.expose(element(g.Type()), false)
	hasReferences := content.exposesAll || content.open || len(content.exposed) > 0
	return p.keepsValue(g) && (!hasReferences || p.isSentinel(g))
}
