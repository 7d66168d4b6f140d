package symbolic

import (
	"cmp"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

func (x *executor) builtin(b *ssa.Builtin, call *ssa.CallCommon, args tuple) value {
	t := call.Args[0].Type()
	s, isSlice := args[0].(slice)
	other, twoSlices := args[len(args)-1].(slice)
	switch name := b.Name(); {
	case isMap(t):
		return x.mapBuiltin(name, call)
	case name == "len" && is(t, types.IsString):
		return stringLength(scalar(args[0]))
	case name == "len" && isSlice:
		return s.len
	case name == "cap" && isSlice:
		return s.cap
	case name == "append" && twoSlices:
		return x.insert(x.root(element(t)), s, s.len, other)
	case name == "copy" && twoSlices:
		n, before := minimum(s.len, other.len), x.memory
		x.assign(x.root(element(t)), s, term.Int(0), n, func(leaf *place, i *term.Term) value { return x.at(before, leaf, other, i) })
		return n
	case name == "clear" && isSlice:
		x.assign(x.root(element(t)), s, term.Int(0), s.len, func(leaf *place, _ *term.Term) value { return zero(leaf.typ) })
		return tuple{}
	case (name == "min" || name == "max") && is(t, types.IsInteger):
		best := scalar(args[0])
		for _, a := range args[1:] {
			best = term.Ite(term.Eq(term.Le(best, scalar(a)), term.Bool(name == "min")), best, scalar(a))
		}
		return best
	case name == "ssa:wrapnilchk":
		x.targets(args[0])
		return args[0]
	}
	panic(refuse("%s of %v", b.Name(), t))
}

func minimum(a, b *term.Term) *term.Term { return term.Ite(term.Le(a, b), a, b) }

func (x *executor) makeSlice(elem types.Type, length, capacity *term.Term) slice {
	// The limit catches a size that comes unchecked from an input.
	x.safe("the size is in range", term.And(term.Le(term.Int(0), length), term.Le(length, capacity), term.Le(capacity, term.Int(1<<56))))
	x.limitLength(elem, capacity)
	return slice{x.allocate(x.root(elem), false), term.Int(0), length, capacity, term.True}
}

// limitLength keeps the length of a new slice within maxLength. No machine has the
// memory for more elements, unless they need none.
func (x *executor) limitLength(elem types.Type, n *term.Term) {
	if sizes.Sizeof(elem) == 0 {
		x.safe("the verifier cannot execute this: a slice of more than 2^48 elements of size 0; limit its length", lengths.Has(n))
	}
	x.assume(lengths.Has(n))
}

func (x *executor) reslice(v *ssa.Slice) value {
	s, ok := x.value(v.X).(slice)
	if _, isPointer := v.X.Type().Underlying().(*types.Pointer); isPointer {
		s, ok = x.derive(x.value(v.X), func(t target) value {
			n, ok := spread(element(v.X.Type()), t.place)
			if !ok {
				panic(refuse("a slice of an array that is part of another value"))
			}
			return slice{t.ref, t.index, term.Int(n), term.Int(n), term.True}
		}).(slice)
	}
	if !ok {
		panic(refuse("a substring"))
	}
	bound := func(v ssa.Value) *term.Term {
		if v == nil {
			return nil
		}
		return scalar(x.value(v))
	}
	low, high, limit := cmp.Or(bound(v.Low), term.Int(0)), cmp.Or(bound(v.High), s.len), cmp.Or(bound(v.Max), s.cap)
	x.safe("the slice bounds are in range", term.And(term.Le(term.Int(0), low), term.Le(low, high), term.Le(high, limit), term.Le(limit, s.cap)))
	return slice{s.ref, term.Add(s.offset, low), term.Sub(high, low), term.Sub(limit, low), s.made}
}

// insert returns s with the elements of more at an index. As in Go, it writes to
// the memory of s if they fit, and otherwise to new memory of any capacity.
func (x *executor) insert(p *place, s slice, at *term.Term, more slice) slice {
	if more.len == term.Int(0) {
		return s
	}
	before, grown := x.memory, s
	grown.len, grown.made = term.Add(s.len, more.len), term.Or(s.made, term.Lt(term.Int(0), more.len))
	x.limitLength(p.typ, grown.len)
	if fits := x.decide(term.Le(grown.len, s.cap)); fits != term.True {
		// The copy has the same offset, which no program can see, so that both cases
		// have the same indexes.
		object := x.allocate(&place{}, false)
		for _, leaf := range p.leaves {
			if mayBePrivate(s.ref) && !x.plain(leaf.typ, x.read(before, leaf, s.ref, anyIndex())) {
				panic(storesInnerPointer)
			}
			x.fill(leaf, object, func(index *term.Term) value {
				return merge(term.Lt(index, term.Add(s.offset, s.len)), x.read(before, leaf, s.ref, index), zero(leaf.typ))
			})
		}
		spare := x.fresh("append").symbol(".spare", term.Func{Range: lengths})
		grown.ref, grown.cap = term.Ite(fits, s.ref, object), term.Ite(fits, s.cap, term.Add(grown.len, spare))
		if s.cap == term.Int(0) { // if it fits, the result has no memory either
			grown.ref = object
		}
	}
	x.assign(p, grown, at, grown.len, func(leaf *place, i *term.Term) value {
		return either(term.Or(term.Bool(at == s.len), term.Lt(i, term.Add(at, more.len))),
			func() value { return x.at(before, leaf, more, term.Sub(i, at)) },
			func() value { return x.at(before, leaf, s, term.Sub(i, more.len)) })
	})
	return grown
}
