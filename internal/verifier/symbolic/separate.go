package symbolic

import (
	"errors"
	"fmt"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// The files of a proof are compiled into the package that they describe. They must
// not change what its code means: users would run another program than the proved one.

// standardMethods are those that the standard library looks for in any value.
var standardMethods = []string{"As", "Error", "Format", "GoString", "Is", "String", "Unwrap"}

// checkSeparate refuses a proof that hides a name of the code, or whose methods let a
// type of the code implement an interface.
func (p *Program) checkSeparate(all []*packages.Package) error {
	var problems []error
	dynamic := slices.Clone(standardMethods)
	for _, pkg := range all {
		for name, object := range pkg.TypesInfo.Uses {
			if !p.isInProof(name.Pos()) && p.isInProof(object.Pos()) {
				problems = append(problems, fmt.Errorf("%s: the code uses %s of the proof; rename it in %s",
					p.position(name.Pos()), name.Name, p.position(object.Pos())))
			}
		}
		dynamic = append(dynamic, p.interfaceMethods(pkg)...)
	}
	for _, pkg := range all {
		for name, object := range pkg.TypesInfo.Defs {
			if p.isMethodOfProofOnCode(object) && slices.Contains(dynamic, name.Name) {
				problems = append(problems, fmt.Errorf("%s: the code may call this method through an interface; rename %s",
					p.position(name.Pos()), name.Name))
			}
		}
	}
	slices.SortFunc(problems, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(problems...)
}

func (p *Program) isInProof(pos token.Pos) bool {
	return pos.IsValid() && p.proofFiles[p.ssa.Fset.Position(pos).Filename] != nil
}

// interfaceMethods returns the methods of all interfaces that the code of a package
// names or writes out.
func (p *Program) interfaceMethods(pkg *packages.Package) (names []string) {
	for expression, info := range pkg.TypesInfo.Types {
		described, ok := info.Type.Underlying().(*types.Interface)
		if !ok || !info.IsType() || p.isInProof(expression.Pos()) {
			continue
		}
		for method := range described.Methods() {
			names = append(names, method.Name())
		}
	}
	return names
}

func (p *Program) isMethodOfProofOnCode(object types.Object) bool {
	method, ok := object.(*types.Func)
	if !ok || method.Signature().Recv() == nil || !p.isInProof(method.Pos()) {
		return false
	}
	receiver := types.Unalias(method.Signature().Recv().Type())
	if pointer, ok := receiver.(*types.Pointer); ok {
		receiver = types.Unalias(pointer.Elem())
	}
	named, ok := receiver.(*types.Named)
	return ok && !p.isInProof(named.Obj().Pos())
}
