package symbolic

import (
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"slices"

	"golang.org/x/tools/go/ssa"
)

// A construct is a kind of instruction, together with what selects its
// semantics: the operator, the builtin, or the kind of an operand's type. The
// verifier executes only the constructs of this file, and a test requires that
// the random programs use each of them.

// The constructs that are not one instruction.
const (
	packageVariable = "package variable"
	unrolledLoop    = "unrolled loop"
	inductiveLoop   = "loop by induction"
	loopInvariant   = "loop invariant"
	lemmaCall       = "call of a lemma"
	contractCall    = "call with a contract"
	aroundCall      = "call with //proof:around"
)

// accepted has the constructs that the verifier executes, except for the models
// of the standard library.
var accepted = acceptedConstructs()

func acceptedConstructs() map[string]bool {
	all := map[string]bool{}
	add := func(names ...string) {
		for _, name := range names {
			all[name] = true
		}
	}
	add(packageVariable, unrolledLoop, inductiveLoop, loopInvariant, lemmaCall, contractCall, aroundCall)
	add("DebugRef", "Jump", "If", "Phi", "Return", "Panic", "Extract", "Defer", "RunDefers")
	add("Alloc", "Load", "Store", "Field", "FieldAddr", "MakeSlice", "MakeClosure")
	add("Index of array", "IndexAddr of slice", "IndexAddr of pointer", "Slice of slice", "Slice of pointer")
	add("MakeInterface", "ChangeInterface")
	add("TypeAssert to a type", "TypeAssert to a type, with ok")
	add("TypeAssert to an interface", "TypeAssert to an interface, with ok")
	add("Call of a function", "Call of a function value", "Call of an interface method")
	add("len of string", "len of slice", "cap of slice", "append of slice", "copy of slice", "clear of slice")
	add("ssa:wrapnilchk of pointer")
	add(mapConstructs...)
	add("unary ! of bool", "+ of string")
	for _, integer := range []string{"signed", "unsigned"} {
		for _, op := range []string{
			"+", "-", "*", "/", "%", "<<", ">>", "&", "|", "^", "&^", "<", "<=", ">", ">=",
			"unary -", "unary ^", "min", "max", "Convert to signed", "Convert to unsigned",
		} {
			add(op + " of " + integer)
		}
	}
	for _, kind := range []string{
		"bool", "signed", "unsigned", "string", "struct", "array", "pointer", "slice", "function", "interface",
	} {
		add("== of "+kind, "!= of "+kind, "ChangeType of "+kind)
	}
	return all
}

// Constructs returns the names of all constructs that the verifier accepts.
// Report.Constructs has those that a proof has used.
func Constructs() []string {
	all := slices.Collect(maps.Keys(accepted))
	all = slices.AppendSeq(all, maps.Keys(library))
	slices.Sort(all)
	return all
}

// admit refuses an instruction unless its construct is accepted.
func (x *executor) admit(instr ssa.Instruction) {
	name, known := x.program.constructs[instr]
	if !known {
		name = constructOf(instr)
		x.program.constructs[instr] = name
	}
	if !accepted[name] {
		panic(refuse("%v (%s has no model); rewrite the code without it", instr, name))
	}
	x.uses(name)
}

// uses records that the proof has used a construct.
func (x *executor) uses(construct string) {
	if x.report.Constructs == nil {
		x.report.Constructs = map[string]bool{}
	}
	x.report.Constructs[construct] = true
}

func constructOf(instr ssa.Instruction) string {
	name := reflect.TypeOf(instr).Elem().Name()
	of := func(name string, operand ssa.Value) string { return name + " of " + kindOf(operand.Type()) }
	switch instr := instr.(type) {
	case *ssa.BinOp:
		return of(instr.Op.String(), instr.X)
	case *ssa.UnOp:
		if instr.Op == token.MUL {
			return "Load"
		}
		return of("unary "+instr.Op.String(), instr.X)
	case *ssa.Convert:
		return of("Convert to "+kindOf(instr.Type()), instr.X)
	case *ssa.ChangeType:
		return of(name, instr.X)
	case *ssa.Index:
		return of(name, instr.X)
	case *ssa.IndexAddr:
		return of(name, instr.X)
	case *ssa.Slice:
		return of(name, instr.X)
	case *ssa.Lookup:
		if instr.CommaOk {
			return of(name, instr.X) + ", with ok"
		}
		return of(name, instr.X)
	case *ssa.TypeAssert:
		return assertionConstruct(instr)
	case *ssa.Call:
		return callConstruct(&instr.Call)
	}
	return name
}

func assertionConstruct(assertion *ssa.TypeAssert) string {
	name := "TypeAssert to a type"
	if types.IsInterface(assertion.AssertedType) {
		name = "TypeAssert to an interface"
	}
	if assertion.CommaOk {
		name += ", with ok"
	}
	return name
}

func callConstruct(call *ssa.CallCommon) string {
	builtin, isBuiltin := call.Value.(*ssa.Builtin)
	switch {
	case isBuiltin && len(call.Args) == 0:
		return builtin.Name()
	case isBuiltin:
		// The last argument tells append(s, t...) from append(s, "text"...).
		last := call.Args[len(call.Args)-1]
		if builtin.Name() == "ssa:wrapnilchk" || builtin.Name() == "delete" {
			last = call.Args[0] // the others are a panic's message, or a key
		}
		return builtin.Name() + " of " + kindOf(last.Type())
	case call.IsInvoke():
		return "Call of an interface method"
	case call.StaticCallee() == nil:
		return "Call of a function value"
	}
	return "Call of a function"
}

// kindOf names the class of types that share their semantics with t.
func kindOf(t types.Type) string {
	switch {
	case is(t, types.IsBoolean):
		return "bool"
	case is(t, types.IsUnsigned):
		return "unsigned"
	case is(t, types.IsInteger):
		return "signed"
	case is(t, types.IsString):
		return "string"
	}
	switch t.Underlying().(type) {
	case *types.Struct:
		return "struct"
	case *types.Array:
		return "array"
	case *types.Pointer:
		return "pointer"
	case *types.Slice:
		return "slice"
	case *types.Map:
		return "map"
	case *types.Signature:
		return "function"
	case *types.Interface:
		return "interface"
	}
	return fmt.Sprint(t.Underlying())
}
