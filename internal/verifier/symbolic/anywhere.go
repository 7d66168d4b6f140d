package symbolic

import (
	"go/types"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// contractOfModifiesAll returns the contract that calls ModifiesAll or ModifiesFields.
func (x *executor) contractOfModifiesAll() *wrapping {
	f := x.frame
	for f != nil && f.wrapping == nil {
		f = f.caller
	}
	if f == nil || len(term.Scope()) > 0 || len(x.guard) > f.wrapping.outside {
		panic(refuse("ModifiesAll outside a contract, in a quantifier, or under a condition"))
	}
	w := f.wrapping
	for i, p := range w.directive.fn.Params {
		// The target of such a pointer is not an object of its type.
		if !x.plain(p.Type(), w.args[i]) {
			panic(refuse("a pointer to a field is passed to a contract with ModifiesAll"))
		}
	}
	return w
}

// modifiesAll implements proof.ModifiesAll.
func modifiesAll(x *executor, c invocation) value {
	w := x.contractOfModifiesAll()
	for _, arg := range x.list(c.typ(0), c.args[0]) {
		t, _ := unbox(arg)
		switch t.Underlying().(type) {
		case *types.Pointer, *types.Slice, *types.Map:
		default:
			panic(refuse("ModifiesAll of a %s; pass a pointer, a slice or a map", typeName(t)))
		}
		if _, isArray := element(t).Underlying().(*types.Array); isArray && kindOf(t) == "pointer" {
			panic(unknownArray)
		}
		w.modifiesAnywhere(x.referent(t))
	}
	return tuple{}
}

// modifiesFields implements proof.ModifiesFields.
func modifiesFields(x *executor, c invocation) value {
	w := x.contractOfModifiesAll()
	for _, arg := range x.list(c.typ(0), c.args[0]) {
		t, v := unbox(arg)
		field, _ := v.(choice)
		if kindOf(t) != "pointer" || len(field) != 1 || field[0].kind == x.referent(t) {
			panic(refuse("ModifiesFields of a %s; pass the address of a field", typeName(t)))
		}
		w.modifiesAnywhere(targetOf(field[0]).place)
	}
	return tuple{}
}

// modifiesAnywhere adds a place in all objects to the frame. Its areas have the
// reference anywhere, as the footprint of a loop has.
func (w *wrapping) modifiesAnywhere(p *place) {
	for _, leaf := range p.leaves {
		w.modifies = append(w.modifies, area{leaf, anywhere(), term.Int(0), term.Int(1), term.True})
	}
}

// writeAnywhere is write for an area of modifiesAll, with unknown content.
func (x *executor) writeAnywhere(a area) {
	x.checkFrame(a, true)
	x.checkWrite(a)
	a.leaf.noteWrite(a.ref)
	c := change{leaf: a.leaf, ref: anywhere(), plain: true}
	x.changes = append(x.changes, c)
	x.forgetChange(c, x.memory)
}
