package symbolic

import (
	"fmt"
	"go/types"
	"math/big"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// Memory is a set of arrays. An address is a place, which is a type and a path of
// fields in it, a reference to an object, and an index. References are numbered:
//
//	below 0    variables whose address is not taken, except by closures
//	0          nil
//	1..2^64-1  the objects that exist when a theorem begins
//	above      allocations in their order, and a block of 2^64 numbers for
//	           those of each loop's earlier iterations and of each contract
//
// So the ranges of terms show for most references that they differ.

// place is a type of object, or a part of one.
type place struct {
	typ    types.Type
	name   string
	parts  []*place
	leaves []*place // itself if it has no parts
	number int      // of a leaf in a memory
	// constant is the content of a leaf of a package variable.
	constant value
	isMap    bool
	usage
}

// root returns the place of the objects of a type. Types that pointers can be
// converted between share it.
func (x *executor) root(t types.Type) *place {
	key := t.Underlying()
	if isAtom(t) || isVocabulary(t, "Map") {
		key = t // they have other values than their underlying types
	}
	if p, ok := x.roots.At(key).(*place); ok {
		return p
	}
	var p *place
	for _, other := range x.roots.Keys() {
		if types.IdenticalIgnoreTags(key, other) { // as conversions do
			p = x.roots.At(other).(*place)
		}
	}
	if p == nil {
		p = x.newPlace(t, fmt.Sprint(typeName(t), "@", x.roots.Len()))
	}
	x.roots.Set(key, p)
	return p
}

func (x *executor) newPlace(t types.Type, name string) *place {
	p := &place{typ: t, name: name}
	all, names, ok := parts(t)
	if !ok {
		p.number, p.leaves = len(x.leaves), []*place{p}
		x.leaves = append(x.leaves, p)
	}
	for i := range all {
		p.parts = append(p.parts, x.newPlace(all[i], name+"."+names[i]))
		p.leaves = append(p.leaves, p.parts[i].leaves...)
	}
	return p
}

func (p *place) isLeaf() bool { return len(p.leaves) == 1 && p.leaves[0] == p }

// flatten returns the values of the leaves of v.
func flatten(v value) (leaves []value) {
	t, ok := v.(tuple)
	if !ok {
		return []value{v}
	}
	for _, part := range t {
		leaves = append(leaves, flatten(part)...)
	}
	return leaves
}

// memory has the history of each leaf. It is immutable, and nil stands for the
// content at the start.
type memory []*history

// history gives the content of a leaf at each address.
type history struct {
	content func(ref, index *term.Term) value
	known   map[[2]*term.Term]value
}

func (m memory) of(leaf *place) *history {
	if leaf.number < len(m) {
		return m[leaf.number]
	}
	return nil
}

func (m memory) with(leaf *place, content func(ref, index *term.Term) value) memory {
	changed := make(memory, max(len(m), leaf.number+1))
	copy(changed, m)
	changed[leaf.number] = &history{content: content}
	return changed
}

func (x *executor) content(leaf *place, h *history, ref, index *term.Term) value {
	if h == nil {
		if x.start[leaf] == nil {
			x.start[leaf] = &history{content: func(ref, index *term.Term) value { return x.initial(leaf, ref, index) }}
		}
		h = x.start[leaf]
	}
	v, known := h.known[[2]*term.Term{ref, index}]
	if !known {
		if h.known == nil {
			h.known = map[[2]*term.Term]value{}
		}
		v = h.content(ref, index)
		h.known[[2]*term.Term{ref, index}] = v
	}
	return v
}

func (x *executor) initial(leaf *place, ref, index *term.Term) value {
	switch {
	case leaf.constant != nil:
		return leaf.constant
	case ref.Constant():
		return nil
	case ref.Op == term.OpIte:
		return merge(ref.Args[0], x.content(leaf, nil, ref.Args[1], index), x.content(leaf, nil, ref.Args[2], index))
	}
	return x.unknown(leaf.typ, source{name: leaf.name, args: []*term.Term{ref, index}})
}

// mergeMemories returns a if c, and otherwise b.
func (x *executor) mergeMemories(c func(ref *term.Term) *term.Term, a, b memory) memory {
	merged := make(memory, max(len(a), len(b)))
	for i, leaf := range x.leaves[:len(merged)] {
		ha, hb := a.of(leaf), b.of(leaf)
		if merged[i] = ha; ha != hb {
			merged[i] = &history{content: func(ref, index *term.Term) value {
				return either(c(ref), func() value { return x.content(leaf, ha, ref, index) }, func() value { return x.content(leaf, hb, ref, index) })
			}}
		}
	}
	return merged
}

// either is merge with arguments that are computed only if they are needed.
func either(c *term.Term, a, b func() value) value {
	switch c {
	case term.True:
		return a()
	case term.False:
		return b()
	}
	return merge(c, a(), b())
}

// read returns the content of a place in m.
func (x *executor) read(m memory, p *place, ref, index *term.Term) value {
	if p.isLeaf() {
		p.noteRead(ref)
		if v := x.content(p, m.of(p), ref, index); v != nil {
			return v
		}
		return zero(p.typ)
	}
	v := make(tuple, len(p.parts))
	for i, part := range p.parts {
		v[i] = x.read(m, part, ref, index)
	}
	return v
}

// overlay changes a leaf at the addresses for which where is true.
func (x *executor) overlay(leaf *place, where func(ref, index *term.Term) *term.Term, content func(ref, index *term.Term) value) {
	before := x.memory.of(leaf)
	x.memory = x.memory.with(leaf, func(ref, index *term.Term) value {
		return either(where(ref, index), func() value { return content(ref, index) }, func() value { return x.content(leaf, before, ref, index) })
	})
}

// area is the addresses of a leaf from one index up to, but without, another.
type area struct {
	leaf          *place
	ref, from, to *term.Term
	when          *term.Term
}

func (a area) single() bool { return term.Sub(a.to, a.from) == term.Int(1) }

func (a area) has(ref, index *term.Term) *term.Term {
	same := term.And(a.when, term.Eq(ref, a.ref))
	switch {
	case same == term.False:
		return same
	case a.single():
		return term.And(same, term.Eq(index, a.from))
	}
	return term.And(same, term.Between(a.from, index, a.to))
}

// change is an entry of the log from which loops learn what they write.
type change struct {
	leaf  *place
	ref   *term.Term
	index *term.Term // nil if there may be several
	plain bool
}

// write is the only way in which a program changes an existing object.
func (x *executor) write(a area, content func(index *term.Term) value) {
	if a.leaf.constant != nil {
		panic(refuse("an assignment to a package variable"))
	}
	if term.And(a.when, term.Lt(a.from, a.to)) == term.False {
		return
	}
	c := change{leaf: a.leaf, ref: a.ref, plain: true}
	if a.single() {
		v := content(a.from)
		c.index, c.plain, content = a.from, x.plain(a.leaf.typ, v), func(*term.Term) value { return v }
	} else if isAny(a.leaf.typ) {
		// Only the arguments of "...any" are both private and in a slice.
		c.plain = x.plain(a.leaf.typ, content(anyIndex()))
	}
	if !c.plain && !isPrivate(a.ref) {
		panic(storesInnerPointer)
	}
	x.checkFrame(a, c.plain)
	x.checkWrite(a)
	a.leaf.noteWrite(a.ref)
	x.changes = append(x.changes, c)
	x.overlay(a.leaf, a.has, func(_, index *term.Term) value { return content(index) })
}

func isPrivate(ref *term.Term) bool { return ref.Range.Hi != nil && ref.Range.Hi.Sign() < 0 }

func mayBePrivate(ref *term.Term) bool { return ref.Range.Lo == nil || ref.Range.Lo.Sign() < 0 }

// storesInnerPointer keeps all objects plain, except for private ones. Lemmas,
// contracts and loops rely on that: they put unknown values in place of content.
const storesInnerPointer refusal = "a pointer to a field or to a local variable is stored in an object; " +
	"store a pointer to the whole object, or a copy"

// anyIndex returns an index of which nothing is known.
func anyIndex() *term.Term { return term.Declare(term.Func{Name: "any index"}).Apply() }

// allocate returns a new object whose elements are zero.
func (x *executor) allocate(p *place, private bool) *term.Term {
	var object *term.Term
	if private {
		x.private--
		object = term.Int(x.private)
	} else {
		object, x.next = term.Big(x.next), new(big.Int).Add(x.next, big.NewInt(1))
		x.noteAllocation(object)
	}
	for _, leaf := range p.leaves {
		x.fill(leaf, object, func(*term.Term) value { return zero(leaf.typ) })
	}
	return object
}

// fill sets the content of a new object.
func (x *executor) fill(leaf *place, object *term.Term, content func(index *term.Term) value) {
	x.overlay(leaf, func(ref, _ *term.Term) *term.Term { return term.Eq(ref, object) }, func(_, index *term.Term) value { return content(index) })
}

// reserve sets a block of references aside for allocations that are not seen.
func (x *executor) reserve() {
	x.next = new(big.Int).Add(term.BlockEnd(x.next), new(big.Int).Lsh(big.NewInt(1), 64))
	x.next.Add(x.next, big.NewInt(1))
}

// align skips some references, so that those of later allocations stay the same
// when a hypothesis allocates more. That keeps the cache valid.
func (x *executor) align() {
	x.next = new(big.Int).Or(x.next, big.NewInt(1<<16-1))
	x.next.Add(x.next, big.NewInt(1))
}

// mark is the state of the counters at some time.
type mark struct {
	next    *big.Int
	private int64
	serial  int
}

func (x *executor) mark() mark { return mark{x.next, x.private, term.Serial()} }

// since returns the formula that an object was allocated after m.
func (m mark) since(ref *term.Term) *term.Term {
	return term.Or(term.Le(term.Big(m.next), ref), term.Lt(ref, term.Int(m.private)))
}

// target is an address that a pointer has under a condition.
type target struct {
	when       *term.Term
	place      *place
	ref, index *term.Term
}

func pointer(p *place, ref, index *term.Term) choice { return only(p, tuple{ref, index}) }

func targetOf(o option) target {
	address := o.value.(tuple)
	return target{o.when, o.kind.(*place), scalar(address[0]), scalar(address[1])}
}

// targets checks that a pointer is not nil, and returns where it may point.
func (x *executor) targets(v value) (all []target) {
	c := as[choice](v)
	x.safe("the pointer is not nil", c.present())
	for _, o := range c {
		t := targetOf(o)
		if len(c) == 1 {
			t.when = term.True
		}
		all = append(all, t)
	}
	return all
}

// spread reports whether a pointer to a t points to consecutive elements of an
// object, as those to a variable of an array type do.
func spread(t types.Type, p *place) (length int64, ok bool) {
	if a, ok := t.Underlying().(*types.Array); ok && !types.IdenticalIgnoreTags(a, p.typ.Underlying()) {
		return a.Len(), true
	}
	return 0, false
}

func (x *executor) load(t types.Type, ptr value) (v value) {
	for _, at := range x.targets(ptr) {
		n, ok := spread(t, at.place)
		if !ok {
			v = merge(at.when, x.read(x.memory, at.place, at.ref, at.index), v)
			continue
		}
		elements := make(tuple, n)
		for i := range n {
			elements[i] = x.read(x.memory, at.place, at.ref, term.Add(at.index, term.Int(i)))
		}
		v = merge(at.when, elements, v)
	}
	if v == nil {
		return zero(t)
	}
	return x.resolve(v)
}

// resolve drops the alternatives of a value that cannot apply here. Triggers
// cannot match what is inside them.
func (x *executor) resolve(v value) value {
	switch v := v.(type) {
	case tuple:
		resolved := make(tuple, len(v))
		for i := range v {
			resolved[i] = x.resolve(v[i])
		}
		return resolved
	case *term.Term:
		if v.Op != term.OpIte {
			return v
		}
		if c := x.decide(v.Args[0]); c == term.True || c == term.False {
			return x.resolve(term.Ite(c, v.Args[1], v.Args[2]))
		}
	}
	return v
}

// areas returns what a pointer to a t points to, in the order of flatten.
func (at target) areas(t types.Type) (all []area) {
	n, ok := spread(t, at.place)
	if !ok {
		n = 1
	}
	for i := range n {
		from := term.Add(at.index, term.Int(i))
		for _, leaf := range at.place.leaves {
			all = append(all, area{leaf, at.ref, from, term.Add(from, term.Int(1)), at.when})
		}
	}
	return all
}

func (x *executor) store(t types.Type, ptr, v value) {
	leaves := flatten(v)
	for _, at := range x.targets(ptr) {
		for i, a := range at.areas(t) {
			x.write(a, func(*term.Term) value { return leaves[i] })
		}
	}
}

// at returns element i of s in m.
func (x *executor) at(m memory, p *place, s slice, i *term.Term) value {
	return x.read(m, p, s.ref, term.Add(s.offset, i))
}

// assign sets each element i of s with from <= i < to. The content may read any
// memory.
func (x *executor) assign(p *place, s slice, from, to *term.Term, content func(leaf *place, i *term.Term) value) {
	for _, leaf := range p.leaves {
		a := area{leaf, s.ref, term.Add(s.offset, from), term.Add(s.offset, to), term.True}
		x.write(a, func(index *term.Term) value { return content(leaf, term.Sub(index, s.offset)) })
	}
}
