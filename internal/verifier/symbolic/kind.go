package symbolic

import (
	"errors"
	"fmt"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
)

// A function with the directive //proof:node declares a kind of node. Its theorems
// are all exported methods of the proof.Kind that it returns, so a proof cannot
// leave one out.

// claim is a function that the verifier proves for all arguments.
type claim struct {
	*directive
	name string
	// body is the function of the directive, or a method of its kind.
	body *ssa.Function
	of   *kind // nil unless the claim is generated
}

// kind has the types of a declaration.
type kind struct {
	declaration *ssa.Function
	// member is the struct that embeds proof.Node, and the others are the type
	// arguments of that.
	member, protocol, machine, storage types.Type
	*ownership
	uncalled []*directive // the methods that a host must not call
}

// checkDeclaration checks the signature of a function that declares a kind.
func checkDeclaration(fn *ssa.Function) error {
	s := fn.Signature
	if s.Recv() != nil || s.Params().Len() > 0 || s.Results().Len() != 1 || !isVocabulary(s.Results().At(0).Type(), "Kind") {
		return errors.New("expected a function without parameters that returns a proof.Kind")
	}
	pointer, _ := typeArgument(s.Results().At(0).Type(), 0).Underlying().(*types.Pointer)
	if pointer != nil {
		if member, ok := pointer.Elem().Underlying().(*types.Struct); ok && isVocabulary(member.Field(0).Type(), "Node") {
			return nil
		}
	}
	return errors.New("expected a Kind for a pointer to a struct whose first field is a proof.Node")
}

func typeArgument(t types.Type, i int) types.Type {
	return types.Unalias(t).(*types.Named).TypeArgs().At(i)
}

func (p *Program) newKind(declaration *ssa.Function) *kind {
	member := element(typeArgument(declaration.Signature.Results().At(0).Type(), 0))
	node := member.Underlying().(*types.Struct).Field(0).Type()
	k := &kind{declaration: declaration, member: member}
	k.protocol = typeArgument(node, 0)
	k.machine = typeArgument(node, 1)
	k.storage = typeArgument(node, 2)
	k.ownership = p.newOwnership(k)
	if k.flaw == "" {
		k.flaw = p.findWriter(k)
	}
	return k
}

// claims returns all that the proof of the package consists of.
func (p *Program) claims() (all []claim) {
	for _, d := range p.directives {
		inRoot := d.fn.Pkg.Pkg == p.root.Types
		switch {
		case d.kind == "node" && inRoot:
			all = append(all, p.generate(d)...)
		case d.kind == "theorem" && inRoot, d.isStep() && inRoot, d.kind == "lemma", d.kind == "contract":
			all = append(all, claim{directive: d, name: d.fn.Name(), body: d.fn})
		}
	}
	return all
}

// generate returns the theorems of a declaration, in the order of their source.
func (p *Program) generate(d *directive) (all []claim) {
	k := p.newKind(d.fn)
	for method := range p.ssa.MethodSets.MethodSet(d.fn.Signature.Results().At(0).Type()).Methods() {
		if method.Obj().Exported() {
			all = append(all, claim{d, d.fn.Name() + method.Obj().Name(), p.ssa.MethodValue(method), k})
		}
	}
	slices.SortFunc(all, func(a, b claim) int { return int(a.body.Pos() - b.body.Pos()) })
	return all
}

// Theorems returns the names of the theorems, lemmas and contracts.
func (p *Program) Theorems() (names []string) {
	for _, c := range p.claims() {
		names = append(names, c.name)
	}
	return names
}

// isClosed reports whether the package declares a kind of node or a state machine.
// Then all of its proof must obey the restrictions of policy.go.
func (p *Program) isClosed() bool {
	return p.machine != nil || slices.ContainsFunc(p.directives, func(d *directive) bool { return d.kind == "node" && d.fn.Pkg.Pkg == p.root.Types })
}

// declare returns the value of a declaration.
func (x *executor) declare(k *kind) value {
	x.kind = k
	if k.flaw != "" {
		panic(refuse("%s", k.flaw))
	}
	for _, d := range k.uncalled {
		x.report.used[d] = true
	}
	declared := x.inline(k.declaration, nil, nil, nil)
	if x.dead() {
		return nil
	}
	t := k.declaration.Signature.Results().At(0).Type()
	x.needOneNetwork(field(t, declared, "Network"))
	x.noteHarmless(t, declared)
	return declared
}

func field(t types.Type, v value, name string) value {
	_, names, _ := parts(t)
	return v.(tuple)[slices.Index(names, name)]
}

// needOneNetwork refuses kinds that disagree: a receiver is given what a sender of
// any kind has proved.
func (x *executor) needOneNetwork(network value) {
	var functions []any
	for _, f := range network.(tuple) {
		switch c := f.(choice); {
		case len(c) == 0:
			functions = append(functions, nil)
		case len(c) == 1 && reflect.DeepEqual(c[0].value, tuple{}):
			functions = append(functions, c[0].kind)
		default:
			panic(refuse("a function of a Network that captures variables"))
		}
	}
	if x.report.network == nil {
		x.report.network = functions
	}
	if !slices.Equal(x.report.network, functions) {
		panic(refuse("kinds of nodes with different values of Network"))
	}
}

// noteHarmless adds the lists Harmless of a declaration to the report.
func (x *executor) noteHarmless(t types.Type, declared value) {
	fields, names, _ := parts(t)
	for i, outputs := range fields {
		if !isVocabulary(outputs, "Outputs") {
			continue
		}
		for _, harmless := range x.listed(field(outputs, declared.(tuple)[i], "Harmless")) {
			name := types.TypeString(harmless, func(*types.Package) string { return "" })
			x.report.noteHarmless(fmt.Sprintf("%s of %#q", strings.ToLower(names[i]), x.kind.declaration.Name()), name)
		}
	}
}
