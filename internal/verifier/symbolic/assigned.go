package symbolic

import (
	"cmp"
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/ssa"
)

// A package variable has a known value only if all code that can name it is
// visible, and none of that code may change it.

// noteDeclarations looks at all that a package declares, whether or not anything
// in the loaded packages uses it: other packages may.
func (p *Program) noteDeclarations(pkg *packages.Package) {
	members := p.ssa.Package(pkg.Types)
	p.noteAssignments(members.Func("init"))
	declared := slices.DeleteFunc(slices.Collect(maps.Values(pkg.TypesInfo.Defs)), func(o types.Object) bool { return o == nil })
	slices.SortFunc(declared, func(a, b types.Object) int { return cmp.Compare(a.Pos(), b.Pos()) })
	for _, object := range declared {
		switch object := object.(type) {
		case *types.Func:
			if fn := p.ssa.FuncValue(object); fn != nil { // nil in an interface
				p.noteAssignments(fn)
			}
		case *types.TypeName:
			p.notePrinter(object)
		}
	}
	for i, initializer := range pkg.TypesInfo.InitOrder {
		for _, variable := range initializer.Lhs {
			p.initOrder[variable] = i + 1
		}
	}
	if !p.hasHiddenCode(pkg) {
		return
	}
	for _, member := range members.Members {
		if g, ok := member.(*ssa.Global); ok {
			p.assigned[g] = true
		}
	}
}

// keepsValue reports whether a variable always has its initial value. Any package
// can assign an exported one. That none replaces an error such as ErrNotLeader is
// trusted.
func (p *Program) keepsValue(g *ssa.Global) bool {
	if token.IsExported(g.Name()) {
		return p.isSentinel(g)
	}
	return !p.assigned[g]
}

var setsVariable = regexp.MustCompile(`(?m)^\s*//go:(embed|linkname)\b`)

// hasHiddenCode reports whether something other than the loaded Go code may set
// the variables of a package: a file for another platform, assembly, or the
// directives go:embed and go:linkname.
func (p *Program) hasHiddenCode(pkg *packages.Package) bool {
	if len(pkg.OtherFiles) > 0 {
		return true
	}
	for _, name := range pkg.GoFiles {
		if text, err := p.source.read(name); err != nil || setsVariable.Match(text) {
			return true
		}
	}
	return slices.ContainsFunc(pkg.IgnoredFiles, func(name string) bool {
		text, err := p.source.read(name)
		return err != nil || !strings.HasSuffix(name, "_test.go") && !mentionsProof.Match(text)
	})
}

// isSentinel reports whether a variable is initialized with errors.New, fmt.Errorf
// or another such variable, and is not assigned by the loaded code.
func (p *Program) isSentinel(g *ssa.Global) bool {
	if p.assigned[g] {
		return false
	}
	switch v := initializerOf(g).(type) {
	case *ssa.Call:
		callee := v.Call.StaticCallee()
		return callee != nil && (callee.String() == "errors.New" || callee.String() == "fmt.Errorf")
	case *ssa.UnOp:
		other, ok := v.X.(*ssa.Global)
		return ok && p.isSentinel(other)
	}
	return false
}

// initializerOf returns the value that the initializer of a package stores in a
// variable as a whole, or nil.
func initializerOf(g *ssa.Global) ssa.Value {
	for _, instr := range instructionsOf(g.Pkg.Func("init").Blocks) {
		if store, ok := instr.(*ssa.Store); ok && store.Addr == g {
			return store.Val
		}
	}
	return nil
}

// noteAssignments finds the package variables that a function may change: those of
// which it uses the address for anything but to read.
func (p *Program) noteAssignments(fn *ssa.Function) {
	for _, closure := range fn.AnonFuncs {
		p.noteAssignments(closure)
	}
	initializer := fn.Synthetic != "" && fn.Name() == "init"
	for _, b := range fn.Blocks {
		for _, instr := range b.Instrs {
			switch instr.(type) {
			case *ssa.FieldAddr, *ssa.IndexAddr, *ssa.UnOp, *ssa.DebugRef:
				continue
			}
			operands := instr.Operands(nil)
			if store, ok := instr.(*ssa.Store); ok && initializer {
				operands = []*ssa.Value{&store.Val} // initialValue executes the store itself
			}
			for _, operand := range operands {
				if g, ok := base(*operand).(*ssa.Global); ok && !passedToReader(instr, *operand) {
					p.assigned[g] = true
				}
			}
		}
	}
}

// passedToReader reports whether instr passes an address to a function that only
// reads from it, as a method with a pointer receiver may.
func passedToReader(instr ssa.Instruction, address ssa.Value) bool {
	call, ok := instr.(*ssa.Call)
	if !ok || call.Call.StaticCallee() == nil || len(call.Call.StaticCallee().Blocks) == 0 {
		return false
	}
	for i, parameter := range call.Call.StaticCallee().Params {
		if call.Call.Args[i] == address && !onlyRead(parameter) {
			return false
		}
	}
	return true
}

func onlyRead(address ssa.Value) bool {
	return !slices.ContainsFunc(*address.Referrers(), func(user ssa.Instruction) bool {
		switch user := user.(type) {
		case *ssa.UnOp, *ssa.DebugRef:
			return false
		case *ssa.FieldAddr:
			return !onlyRead(user)
		}
		return true
	})
}
