package symbolic

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/rules"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// footprint is what the iterations of a loop may change. Its terms are the same in
// all iterations.
type footprint struct {
	start mark
	// changes are single addresses, whole objects, or with the reference anywhere,
	// all objects that are not private.
	changes   []change
	variables []string // of the rules
	// origins has the objects that a slice may refer to, besides those that the loop
	// allocates. The slices are numbered as by slicesOf.
	origins map[int][]*term.Term
}

// anywhere is a reference to an unknown object.
func anywhere() *term.Term {
	return term.Declare(term.Func{Name: "anywhere", Range: naturals}).Apply()
}

// slicesOf returns the slices in the variables of a loop: first in its phi nodes,
// then at the single addresses of the footprint.
func (x *executor) slicesOf(p *footprint, e edge) (all []slice) {
	values := flatten(e.value)
	for _, c := range p.changes {
		if c.index != nil {
			values = append(values, x.read(e.memory, c.leaf, c.ref, c.index))
		}
	}
	for _, v := range values {
		if s, ok := v.(slice); ok {
			all = append(all, s)
		}
	}
	return all
}

// forget returns the state before an arbitrary iteration.
func (x *executor) forget(l *loop, p *footprint, entry edge) edge {
	x.state = entry.state
	x.reserve()
	values := tuple{}
	for i, phi := range phis(l.header) {
		x.needPlain(x.plain(phi.Type(), entry.value.(tuple)[i]))
		values = append(values, x.unknown(phi.Type(), x.fresh(phi.Comment)))
	}
	// Single addresses come last, so that slicesOf reads their symbols.
	for _, single := range []bool{false, true} {
		for _, c := range p.changes {
			if (c.index != nil) == single {
				x.forgetChange(c, entry.memory)
			}
		}
	}
	if len(p.variables) > 0 {
		x.rules = maps.Clone(x.rules)
		for _, name := range p.variables {
			x.rules[name] = x.theory.Unknown(name)
		}
	}
	head := edge{x.state, values}
	before := x.slicesOf(p, entry)
	for i, s := range x.slicesOf(p, head) {
		origins := append([]*term.Term{before[i].ref}, p.origins[i]...)
		if slices.Contains(origins, anywhere()) {
			continue
		}
		x.origins[s.ref] = append(origins, term.Big(p.start.next))
		known := p.start.since(s.ref)
		for _, origin := range origins {
			known = term.Or(known, term.Eq(s.ref, origin))
		}
		x.assume(known)
	}
	return head
}

func (x *executor) forgetChange(c change, before memory) {
	s := x.fresh(c.leaf.name)
	if c.index != nil {
		x.needPlain(x.plain(c.leaf.typ, x.read(before, c.leaf, c.ref, c.index)))
		v := x.unknown(c.leaf.typ, s)
		a := area{c.leaf, c.ref, c.index, term.Add(c.index, term.Int(1)), term.True}
		x.overlay(c.leaf, a.has, func(_, _ *term.Term) value { return v })
		return
	}
	x.overlay(c.leaf, func(ref, _ *term.Term) *term.Term {
		if c.ref == anywhere() {
			return term.Lt(term.Int(0), ref)
		}
		return term.Eq(ref, c.ref)
	}, func(ref, index *term.Term) value {
		at := s
		if at.args = append(slices.Clip(s.args), index); c.ref == anywhere() {
			// This also covers blocks that are reserved later, and those may refer to
			// later objects.
			at.args, at.blockwise = append([]*term.Term{ref}, at.args...), true
		}
		return x.unknown(c.leaf.typ, at)
	})
}

func (x *executor) needPlain(plain bool) {
	if !plain {
		panic(refuse("a loop or a contract changes a pointer to a field or to a local variable"))
	}
}

// widen adds what an iteration has changed, and reports whether anything was new.
func (x *executor) widen(l *loop, p *footprint, entry edge, changes []change) (wider bool) {
	back := x.frame.incoming[l.header]
	if len(back) == 0 {
		return false
	}
	end := x.join(back)
	for i, phi := range phis(l.header) {
		x.needPlain(x.plain(phi.Type(), end.value.(tuple)[i]))
	}
	before := x.slicesOf(p, entry)
	for i, s := range x.slicesOf(p, end) {
		for _, origin := range x.objects(p, s.ref) {
			if origin != before[i].ref && !slices.Contains(p.origins[i], origin) {
				p.origins[i], wider = append(p.origins[i], origin), true
			}
		}
	}
	for _, name := range end.rules.Names() {
		if !rules.Identical(end.rules[name], entry.rules[name]) && !slices.Contains(p.variables, name) {
			p.variables, wider = append(p.variables, name), true
		}
	}
	for _, c := range changes {
		for _, ref := range x.objects(p, c.ref) {
			x.needPlain(c.plain)
			stable := change{c.leaf, ref, c.index, true}
			if c.index != nil && (ref != c.ref || c.index.Newest > p.start.serial) || ref == anywhere() {
				stable.index = nil
			}
			if !slices.Contains(p.changes, stable) {
				p.changes, wider = append(p.changes, stable), true
			}
		}
	}
	return wider
}

// objects returns the objects from before the loop that a reference may stand for.
func (x *executor) objects(p *footprint, ref *term.Term) (all []*term.Term) {
	seen := map[*term.Term]bool{}
	var visit func(ref *term.Term)
	visit = func(ref *term.Term) {
		if seen[ref] {
			return
		}
		seen[ref] = true
		old := ref.Range.Hi != nil && ref.Range.Hi.Cmp(p.start.next) < 0 && term.Le(term.Int(p.start.private), ref) == term.True
		switch {
		case p.start.since(ref) == term.True || ref == term.Int(0): // a nil slice is like a new one
		case old && ref.Newest <= p.start.serial:
			all = append(all, ref)
		case x.origins[ref] != nil:
			for _, origin := range x.origins[ref] {
				visit(origin)
			}
		case ref.Op == term.OpIte:
			visit(ref.Args[1])
			visit(ref.Args[2])
		default:
			all = append(all, anywhere())
		}
	}
	visit(ref)
	return all
}
