package symbolic

import (
	"fmt"
	"go/types"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// An unknown pointer or slice refers to a whole object of its element type. In
// Go it may also point inside an object of another type: a *int may be &c.n,
// and a []byte may be h.block[:]. The same memory then has two leaves here, and
// a write to one would not be seen in the other. So a case is refused if it
// uses both leaves, and changes one of them.

// usage is what a case has done with a place.
type usage struct {
	// pointers has the symbols of the unknown pointers to such an object. Any
	// other unknown reference is that of a slice.
	pointers map[*term.Func]bool
	// uses has the references with which a leaf was accessed.
	uses map[access]bool
}

type access struct {
	ref     *term.Term
	isWrite bool
}

func (p *place) notePointer(ref *term.Term) {
	if p.pointers == nil {
		p.pointers = map[*term.Func]bool{}
	}
	p.pointers[ref.Func] = true
}

func (p *place) noteRead(ref *term.Term) { p.note(access{ref, false}) }

func (p *place) noteWrite(ref *term.Term) { p.note(access{ref, true}) }

func (p *place) note(u access) {
	for _, leaf := range p.leaves {
		if leaf.uses == nil {
			leaf.uses = map[access]bool{}
		}
		leaf.uses[u] = true
	}
}

// noteComparison records that two addresses were compared. That counts as a
// write, because it too tells whether they are the same memory.
func noteComparison(a, b target) {
	if a.place != b.place {
		a.place.noteWrite(a.ref)
		b.place.noteWrite(b.ref)
	}
}

// innerAliases returns a refusal for each part of an object that the case may
// have used both directly and through an unknown pointer or slice.
func (x *executor) innerAliases() (refusals []string) {
	var objects []*place
	x.roots.Iterate(func(_ types.Type, root any) { objects = append(objects, root.(*place)) })
	for _, target := range objects {
		for _, outer := range objects {
			if x.isKnownApart(outer, target) {
				continue
			}
			if part := aliasedPart(outer, target); part != nil {
				refusals = append(refusals, fmt.Sprintf(innerAlias, typeName(target.typ), part.label()))
			}
		}
	}
	// Iterate has no fixed order, and repeats a place that types share.
	slices.Sort(refusals)
	return slices.Compact(refusals)
}

const innerAlias = "an unknown pointer to %s, or a slice of that type, may point to %s, and both are used; " +
	"use a copy, or reach it only through the object around it"

// isKnownApart reports whether no unknown reference to target points inside
// outer, although their types may allow it. docs/check/code-proofs.md lists the
// last two cases as trusted.
func (x *executor) isKnownApart(outer, target *place) bool {
	if outer.isMap {
		return true // Go cannot take the address of a map's element
	}
	// The state of an induction is built by executed code, which cannot store a
	// pointer to a field. The code outside the proof cannot name a ghost type.
	if x.report.closed && x.program.isGhostType(outer.typ) {
		return true
	}
	// A machine often has a copy of its storage. The storage itself is an object
	// of its own, which exists before the machine does.
	k := x.kind
	return k != nil && outer == x.referent(k.machine) && target == x.referent(k.storage)
}

// isGhostType reports whether the files of a proof declare t.
func (p *Program) isGhostType(t types.Type) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && p.isInProof(named.Obj().Pos())
}

// aliasedPart returns a part of outer, at any depth, that an unknown reference
// to target may point to, and whose use conflicts with that of target.
func aliasedPart(outer, target *place) *place {
	_, inArray := outer.typ.Underlying().(*types.Array)
	for _, part := range outer.parts {
		if isConvertible(part, target) && usesConflict(part, target, inArray) {
			return part
		}
		if inner := aliasedPart(part, target); inner != nil {
			return inner
		}
	}
	return nil
}

// isConvertible reports whether Go converts between pointers to two places.
func isConvertible(a, b *place) bool {
	return types.IdenticalIgnoreTags(a.typ.Underlying(), b.typ.Underlying())
}

// usesConflict reports whether a write and another use may be of the same
// memory, one in part and the other through an unknown reference to target.
func usesConflict(part, target *place, inArray bool) bool {
	for i, leaf := range target.leaves {
		directUses := part.leaves[i].singleUses()
		for _, indirect := range leaf.singleUses() {
			// A pointer may point to any part, but a slice only into an array.
			if indirect.ref.Constant() || !inArray && !target.mayBePointer(indirect.ref) {
				continue
			}
			if slices.ContainsFunc(directUses, indirect.conflictsWith) {
				return true
			}
		}
	}
	return false
}

// mayBePointer reports whether an unknown reference to p may be a pointer's.
func (p *place) mayBePointer(ref *term.Term) bool {
	if ref == anywhere() {
		return len(p.pointers) > 0
	}
	return p.pointers[ref.Func]
}

// conflictsWith relies on the ranges of references: an input cannot point into
// an object that is allocated later, and nothing unknown into a private one.
func (u access) conflictsWith(other access) bool {
	return (u.isWrite || other.isWrite) && term.Eq(u.ref, other.ref) != term.False
}

// singleUses returns the uses of a leaf, with one for each alternative of a
// reference that depends on a condition.
func (p *place) singleUses() (all []access) {
	seen := map[access]bool{}
	var visit func(u access)
	visit = func(u access) {
		if seen[u] {
			return
		}
		seen[u] = true
		if u.ref.Op != term.OpIte {
			all = append(all, u)
			return
		}
		visit(access{u.ref.Args[1], u.isWrite})
		visit(access{u.ref.Args[2], u.isWrite})
	}
	for u := range p.uses {
		visit(u)
	}
	return all
}
