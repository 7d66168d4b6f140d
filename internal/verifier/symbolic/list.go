package symbolic

import (
	"go/types"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// A proof.Types is a function value whose number is an index of policy.lists.

func newList(x *executor, c invocation) value {
	var list []types.Type
	for _, example := range x.list(c.typ(0), c.args[0]) {
		t, _ := unbox(example)
		// Package proof looks for a node's memory in each output, but not in the
		// interfaces inside one. Errors are no outputs of a step.
		if !types.Implements(t, errorInterface) && hasInterface(t, new(typeSet)) {
			panic(refuse("an output that contains an interface, of type %s", typeName(t)))
		}
		list = append(list, t)
	}
	x.lists = append(x.lists, list)
	return only(opaque{}, term.Int(int64(len(x.lists)-1)))
}

var errorInterface = types.Universe.Lookup("error").Type().Underlying().(*types.Interface)

// hasInterface reports whether a value of type t may lead to an interface. It skips
// the types in seen.
func hasInterface(t types.Type, seen *typeSet) bool {
	if seen.has(t) {
		return false
	}
	*seen = append(*seen, t)
	switch t.Underlying().(type) {
	case *types.Interface:
		return true
	case *types.Pointer, *types.Slice, *types.Map:
		return hasInterface(element(t), seen)
	}
	fields, _, _ := parts(t)
	return slices.ContainsFunc(fields, func(f types.Type) bool { return hasInterface(f, seen) })
}

// listed returns the types of a proof.Types.
func (x *executor) listed(v value) []types.Type {
	c := as[choice](v)
	if len(c) == 0 {
		return nil
	}
	if len(c) > 1 || c[0].kind != (opaque{}) || c[0].when != term.True || !scalar(c[0].value).Constant() {
		panic(refuse("a list of types that is not from one call of List"))
	}
	return x.lists[scalar(c[0].value).Num.Int64()]
}

// hasType returns the formula that an interface holds a value of a listed type.
func (x *executor) hasType(v value, t types.Type) *term.Term {
	if !isVocabulary(t, "PlainError") {
		ok, _ := x.holding(as[choice](v), x.dynamic(t))
		return ok
	}
	ok := term.False
	for _, o := range as[choice](v) {
		if o.kind == (opaque{}) {
			isPlain := eachBranch(scalar(o.value), func(box *term.Term) *term.Term { return term.Bool(x.isPlainError(box)) })
			ok = term.Or(ok, term.And(o.when, isPlain))
		}
	}
	return ok
}

func listHas(x *executor, c invocation) value {
	ok := term.False
	for _, t := range x.listed(c.args[0]) {
		ok = term.Or(ok, x.hasType(c.args[1], t))
	}
	return x.decide(ok)
}

func listSplit(x *executor, c invocation) value {
	for _, t := range x.listed(c.args[0]) {
		labels := len(x.label)
		if x.split(x.hasType(c.args[1], t)) == term.True {
			x.label = append(x.label[:labels], typeName(t))
			break
		}
	}
	return tuple{}
}

// eachBranch applies f to the alternatives of a conditional term.
func eachBranch(t *term.Term, f func(*term.Term) *term.Term) *term.Term {
	if t.Op == term.OpIte {
		return term.Ite(t.Args[0], eachBranch(t.Args[1], f), eachBranch(t.Args[2], f))
	}
	return f(t)
}

// isPlainError reports whether the number of an interface value is one that the
// models of errors.New and fmt.Errorf have made. Each call makes another symbol,
// which has arguments only in a quantifier.
func (x *executor) isPlainError(box *term.Term) bool {
	return len(box.Args) == 0 && x.isLibraryError(box)
}

// arePlainErrors reports whether isPlainError is true of each branch of a term.
func (x *executor) arePlainErrors(box *term.Term) bool {
	return eachBranch(box, func(b *term.Term) *term.Term { return term.Bool(x.isPlainError(b)) }) == term.True
}

func sameError(x *executor, c invocation) value {
	a, b := as[choice](c.args[0]), as[choice](c.args[1])
	open := x.fresh("same").symbol("", term.Func{Bool: true})
	same := term.And(term.Not(a.present()), term.Not(b.present()))
	for _, o := range a {
		for _, p := range b {
			equal := open
			if o.kind == (opaque{}) && p.kind == (opaque{}) {
				equal = x.sameBox(scalar(o.value), scalar(p.value), open)
			}
			same = term.Or(same, term.And(o.when, p.when, equal))
		}
	}
	return same
}

// sameBox compares two errors. The answer is open unless both are plain.
func (x *executor) sameBox(a, b, open *term.Term) *term.Term {
	return eachBranch(a, func(a *term.Term) *term.Term {
		return eachBranch(b, func(b *term.Term) *term.Term {
			if x.isPlainError(a) && x.isPlainError(b) {
				return term.Bool(a == b)
			}
			return open
		})
	})
}
