package symbolic

import (
	"go/types"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// This file implements the frame conditions of internal/proof/frame.go. A region
// is a list of areas whose places are the elements of slices, not leaves.

// confinement is a call of production code by a theorem of a kind.
type confinement struct {
	private typeSet
	region  []area
	start   mark
}

// extent returns the elements of a slice of type t, up to its capacity.
func (x *executor) extent(t types.Type, s slice) area {
	return area{x.root(element(t)), s.ref, s.offset, term.Add(s.offset, s.cap), term.True}
}

// region returns the region with a number. Region 0 is empty.
func (x *executor) region(number value) []area {
	if i := scalar(number).Num.Int64(); i > 0 {
		return x.regions[i-1]
	}
	return nil
}

func collect(x *executor, c invocation) value {
	defer func() { x.collecting = false }()
	x.regions, x.collecting = append(x.regions, nil), true
	x.test(c, 0)
	return term.Int(int64(len(x.regions)))
}

func own(x *executor, c invocation) value {
	if !x.collecting || len(term.Scope()) > 0 {
		panic(refuse("Own outside MachineMemory and StorageMemory, or in a quantifier"))
	}
	a := x.extent(c.typ(0), c.slice(0))
	a.when = x.condition()
	last := &x.regions[len(x.regions)-1]
	*last = append(*last, a)
	return tuple{}
}

func owned(x *executor, c invocation) value {
	if x.confinement == nil {
		panic(refuse("Owned outside a transition"))
	}
	return covered(x.extent(c.typ(0), c.slice(0)), x.confinement.region, x.confinement.start)
}

// covered returns the formula that an area is in a region, or newer than start.
func covered(a area, region []area, start mark) *term.Term {
	ok := term.Or(a.isEmpty(), start.since(a.ref))
	for _, r := range region {
		if r.leaf == a.leaf || slices.Contains(r.leaf.leaves, a.leaf) {
			ok = term.Or(ok, term.And(r.when, term.Eq(a.ref, r.ref), term.Le(r.from, a.from), term.Le(a.to, r.to)))
		}
	}
	return ok
}

func within(x *executor, c invocation) value {
	start := x.momentOf(c.number(2)).mark
	ok := term.True
	for _, a := range x.region(c.args[0]) {
		ok = term.And(ok, covered(a, x.region(c.args[1]), start))
	}
	return ok
}

func confine(x *executor, c invocation) value {
	defer func() { x.confinement = nil }()
	side := c.number(0).Num.Int64()
	x.confinement = &confinement{x.kind.private[side], x.region(c.args[1]), x.mark()}
	x.test(c, 2)
	return tuple{}
}

func ownsLists(x *executor, c invocation) value {
	ok := term.True
	x.contents(c.args[1], nil, func(_ *term.Term, t types.Type, leaf value) {
		if s, isSlice := leaf.(slice); isSlice && x.kind.lists.has(element(t)) {
			ok = term.And(ok, covered(x.extent(t, s), x.region(c.args[0]), x.mark()))
		}
	})
	return ok
}

// checkConfined demands that production code may write to an area.
func (x *executor) checkConfined(a area) {
	c := x.confinement
	if c == nil || c.start.since(a.ref) == term.True || c.private.has(x.rootPlace(a.leaf).typ) {
		return
	}
	x.demand("the code writes only its own memory, and not "+a.leaf.label(), covered(a, c.region, c.start))
}

// rootPlace returns the place of the objects that a leaf is part of.
func (x *executor) rootPlace(leaf *place) *place {
	if x.rootOf[leaf] == nil {
		x.rootOf = map[*place]*place{}
		x.roots.Iterate(func(_ types.Type, root any) {
			for _, l := range root.(*place).leaves {
				x.rootOf[l] = root.(*place)
			}
		})
	}
	return x.rootOf[leaf]
}

// contents calls visit for each slice, pointer and map in the content of an interface,
// or in its target if that is a pointer. Unknown content is taken for data of each
// type that is wanted.
func (x *executor) contents(v value, wanted func(types.Type) bool, visit func(when *term.Term, t types.Type, leaf value)) {
	walk := func(when *term.Term, t types.Type, v value) {
		references(t, v, func(t types.Type, leaf value) { visit(when, t, leaf) })
	}
	for _, o := range as[choice](v) {
		d, known := o.kind.(*dynamic)
		if !known {
			for _, t := range x.kind.data {
				if wanted(t) {
					when, held := x.holding(choice{o}, x.dynamic(t))
					walk(when, t, held)
				}
			}
			continue
		}
		if _, isPointer := d.typ.Underlying().(*types.Pointer); !isPointer {
			walk(o.when, d.typ, o.value)
			continue
		}
		for _, to := range o.value.(choice) {
			at := targetOf(to)
			walk(term.And(o.when, at.when), element(d.typ), x.read(x.memory, at.place, at.ref, at.index))
		}
	}
}

func apart(x *executor, c invocation) value {
	ok := term.True
	for _, r := range x.region(c.args[0]) {
		reaches := func(t types.Type) bool { return x.kind.reachable(t).has(r.leaf.typ) }
		x.contents(c.args[1], reaches, func(when *term.Term, t types.Type, leaf value) {
			ok = term.And(ok, term.Implies(when, x.avoids(r, t, leaf, true)))
		})
	}
	return ok
}

// avoids returns the formula that a slice, pointer or map does not lead into an area.
// If follow is set, it looks at the slices in the elements of a slice too.
func (x *executor) avoids(r area, t types.Type, leaf value, follow bool) *term.Term {
	reaches := func(t types.Type) bool { return x.kind.reachable(t).has(r.leaf.typ) }
	s, isSlice := leaf.(slice)
	switch {
	case !reaches(t):
		return term.True
	case isSlice && !reaches(element(t)):
		a := x.extent(t, s)
		return term.Or(a.isEmpty(), r.isEmpty(), term.Not(term.Eq(a.ref, r.ref)), term.Le(a.to, r.from), term.Le(r.to, a.from))
	case isSlice && follow && x.root(element(t)) != r.leaf:
		return x.forall(term.Int(0), s.cap, func(i *term.Term) *term.Term {
			ok := term.True
			references(element(t), x.at(x.memory, x.root(element(t)), s, i), func(t types.Type, inner value) {
				ok = term.And(ok, x.avoids(r, t, inner, false))
			})
			return ok
		})
	}
	return term.False // the verifier does not follow it, so it must not be there
}

// references calls visit for each slice, pointer and map among the fields of v.
func references(t types.Type, v value, visit func(t types.Type, leaf value)) {
	switch t.Underlying().(type) {
	case *types.Slice, *types.Pointer, *types.Map:
		visit(t, v)
	}
	fields, _, _ := parts(t)
	for i, f := range fields {
		references(f, v.(tuple)[i], visit)
	}
}

// untouched makes reads of the slices give the very terms that they gave before, so
// that what was known of them needs no new proof.
func untouched(x *executor, c invocation) value {
	then := x.moment(c)
	var changed typeSet
	for _, leaf := range x.leaves {
		if root := x.rootPlace(leaf); root != nil && x.memory.of(leaf) != then.memory.of(leaf) && !changed.has(root.typ) {
			changed = append(changed, root.typ)
		}
	}
	objects := map[*place][]*term.Term{}
	wanted := func(t types.Type) bool { return slices.ContainsFunc(x.kind.reachable(t), changed.has) }
	note := func(t types.Type, leaf value) {
		// Only the value itself has an unknown reference, but others may have a constant.
		if s, ok := leaf.(slice); ok && s.ref.Op == term.OpApply && changed.has(element(t)) {
			objects[x.root(element(t))] = append(objects[x.root(element(t))], s.ref)
		}
	}
	for _, v := range x.list(c.typ(1), c.args[1]) {
		x.contents(v, wanted, func(_ *term.Term, t types.Type, leaf value) {
			note(t, leaf)
			if s, ok := leaf.(slice); ok && s.ref.Op == term.OpApply && wanted(element(t)) {
				references(element(t), x.read(then.memory, x.root(element(t)), s.ref, anyIndex()), note)
			}
		})
	}
	for root, refs := range objects {
		for _, leaf := range root.leaves {
			x.overlay(leaf,
				func(ref, _ *term.Term) *term.Term { return term.Bool(isAmong(ref, refs)) },
				func(ref, index *term.Term) value { return x.content(leaf, then.memory.of(leaf), ref, index) })
		}
	}
	return tuple{}
}

// isAmong reports whether ref is one of some references. One that was read at anyIndex
// stands for those in all elements of its slice.
func isAmong(ref *term.Term, refs []*term.Term) bool {
	return slices.ContainsFunc(refs, func(r *term.Term) bool {
		isNested := len(r.Args) == 2 && r.Args[1] == anyIndex()
		return ref == r || isNested && ref.Op == term.OpApply && ref.Func == r.Func && ref.Args[0] == r.Args[0]
	})
}
