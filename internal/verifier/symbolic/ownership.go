package symbolic

import (
	"fmt"
	"go/types"
	"slices"
	"strings"
)

// ownership says, by types alone, which objects only a machine or only a storage
// can reach. Writes to those need no solver.
type ownership struct {
	// named has the concrete types of the module, and data those whose values may
	// be messages, records, operations, results, commands or timers.
	named, data []types.Type
	record      types.Type   // machine.Record
	nodes       []types.Type // machine.Machine and machine.Durable
	output      types.Type   // a pointer to machine.Output
	// private has the types of the objects that a side may write.
	private [3]typeSet
	// lists has the elements of the slices of an Output.
	lists typeSet
	// flaw says how the machine's type could keep memory of the host, if it can.
	flaw string
}

// The sides mirror those of package proof.
const (
	neitherSide = iota
	machineSide
	storageSide
)

// typeSet has types of objects. Like places, it identifies those that Go converts.
type typeSet []types.Type

func (s typeSet) has(t types.Type) bool {
	return slices.ContainsFunc(s, func(u types.Type) bool { return types.IdenticalIgnoreTags(t.Underlying(), u.Underlying()) })
}

func (s typeSet) without(other typeSet) typeSet { return slices.DeleteFunc(s, other.has) }

const machinePath = "github.com/tenet-go/tenet/machine"

func (p *Program) newOwnership(k *kind) *ownership {
	host := func(name string) types.Type { return p.ssa.ImportedPackage(machinePath).Type(name).Type() }
	o := &ownership{named: p.namedTypes(), record: host("Record"), output: types.NewPointer(host("Output"))}
	o.nodes = []types.Type{host("Machine"), host("Durable")}
	for _, t := range o.named {
		if types.Implements(t, o.record.Underlying().(*types.Interface)) {
			o.data = append(o.data, t)
		}
	}
	shared := o.shared(k)
	o.private[machineSide] = o.reachable(k.machine, o.output).without(shared).without(o.exposed(k.storage))
	o.private[storageSide] = o.reachable(k.storage).without(shared).without(o.reachable(k.machine))
	o.lists = o.reachable(o.output).without(typeSet{host("Output")})

	// A host reuses the memory of inputs and of decoded data, and adds to the storage.
	reused := typeSet{element(k.storage), host("Output"), host("Receive"), host("Request"), host("Fire"), host("Persisted"), host("At")}
	reused = slices.Concat(reused, o.lists, o.data)
	o.flaw = o.findFlaw(element(k.machine), typeName(element(k.machine)), reused, new(o.reachable(k.protocol)), true)
	return o
}

// namedTypes returns the concrete types that the module's packages declare.
func (p *Program) namedTypes() (all []types.Type) {
	for _, pkg := range p.ssa.AllPackages() {
		if !strings.Contains(pkg.Pkg.Path(), ".") || pkg.Pkg.Path() == vocabularyPath {
			continue
		}
		for _, name := range pkg.Pkg.Scope().Names() {
			declared, ok := pkg.Pkg.Scope().Lookup(name).(*types.TypeName)
			if !ok || p.proofFiles[p.ssa.Fset.Position(declared.Pos()).Filename] != nil && pkg.Pkg != p.root.Types {
				continue
			}
			if t, ok := declared.Type().(*types.Named); ok && t.TypeParams() == nil && !types.IsInterface(t) {
				all = append(all, t)
			}
		}
	}
	slices.SortFunc(all, func(a, b types.Type) int { return strings.Compare(a.String(), b.String()) })
	return all
}

// shared returns the types of the objects that the Protocol or data may lead to.
// Data may also be a pointer, but a host passes no machine and no storage as data.
func (o *ownership) shared(k *kind) typeSet {
	roots := append([]types.Type{k.protocol}, o.data...)
	for _, t := range o.named {
		pointer := types.NewPointer(t)
		isData := types.Implements(pointer, o.record.Underlying().(*types.Interface))
		if isData && !o.isNode(pointer) {
			roots = append(roots, pointer)
		}
	}
	return slices.Concat(o.reachable(roots...), o.exposed(k.protocol))
}

// isNode reports whether a type is a machine or a storage of any kind.
func (o *ownership) isNode(t types.Type) bool {
	return slices.ContainsFunc(o.nodes, func(i types.Type) bool { return types.Implements(t, i.Underlying().(*types.Interface)) })
}

// reachable returns the types of the objects that values of some types may lead
// to. It does not look into interfaces for data, which is never private.
func (o *ownership) reachable(from ...types.Type) typeSet { return o.walk(from, false) }

// exposed is like reachable, but an interface for data may hold any type that fits.
func (o *ownership) exposed(from types.Type) typeSet { return o.walk([]types.Type{from}, true) }

func (o *ownership) walk(from []types.Type, intoData bool) (all typeSet) {
	var interfaces typeSet
	var visit func(t types.Type)
	visit = func(t types.Type) {
		switch u := t.Underlying().(type) {
		case *types.Pointer, *types.Slice, *types.Map:
			if !all.has(element(t)) {
				all = append(all, element(t))
				visit(element(t))
			}
		case *types.Interface:
			if interfaces.has(t) || !intoData && types.Identical(u, o.record.Underlying()) {
				return
			}
			interfaces = append(interfaces, t)
			for _, named := range o.named {
				if types.Implements(named, u) {
					visit(named)
				} else if types.Implements(types.NewPointer(named), u) {
					visit(types.NewPointer(named))
				}
			}
		}
		fields, _, _ := parts(t)
		for _, f := range fields {
			visit(f)
		}
	}
	for _, t := range from {
		visit(t)
	}
	return all
}

// findFlaw looks for a part of a machine that could refer to memory that the host
// changes between steps. It skips the types in seen. direct says that t is in the
// machine itself, where a region can cover a slice.
func (o *ownership) findFlaw(t types.Type, path string, reused typeSet, seen *typeSet, direct bool) string {
	flaw := fmt.Sprintf("a machine that can keep memory of its host, in %s of type %s", path, typeName(t))
	switch t.Underlying().(type) {
	case *types.Signature, *types.Map, *types.Chan:
		return flaw
	case *types.Interface:
		if !types.Identical(t, o.record) {
			return flaw
		}
	case *types.Pointer, *types.Slice:
		_, isPointer := t.Underlying().(*types.Pointer)
		target := element(t)
		switch {
		case o.lists.has(target) && !direct:
			return flaw
		case seen.has(target) && !isPointer:
			return ""
		case reused.has(target) && isPointer:
			return flaw
		case seen.has(target):
			return ""
		}
		*seen = append(*seen, target)
		return o.findFlaw(target, path, reused, seen, false)
	}
	fields, names, _ := parts(t)
	for i, f := range fields {
		if flaw := o.findFlaw(f, path+"."+names[i], reused, seen, direct); flaw != "" {
			return flaw
		}
	}
	return ""
}
