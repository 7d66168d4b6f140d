package symbolic

import (
	"fmt"
	"go/constant"
	"go/types"
	"math/big"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// value is a Go value: a *term.Term for an integer, a Boolean or a string, a
// tuple, a slice, a choice, or foreign. nil is the content of memory that was not
// allocated on this path.
type value any

// tuple is a struct, an array, or several results.
type tuple []value

// slice is a part of the object ref. Each object is an array.
type slice struct {
	ref, offset, len, cap *term.Term
	made                  *term.Term // it is not nil
}

// choice is a pointer, a map, an interface or a function. At most one option applies,
// and the value is nil if none does.
type choice []option

// option is one of these:
//
//	kind           value
//	*place         tuple{ref, index}: a pointer or a map
//	*dynamic       what an interface holds
//	*ssa.Function  tuple of the captured variables
//	opaque         a number: an unknown interface value or function
type option struct {
	when  *term.Term
	kind  any
	value value
}

type opaque struct{}

// dynamic is a type that interfaces may hold, and its number.
type dynamic struct {
	typ types.Type
	tag *term.Term
}

// foreign is a value of a type on which the verifier refuses all operations.
type foreign struct{}

// refusal is the panic for a construct that the verifier does not know. It
// becomes the obligation that the construct is unreachable.
type refusal string

func refuse(format string, args ...any) refusal { return refusal(fmt.Sprintf(format, args...)) }

func as[T value](v value) T {
	t, ok := v.(T)
	if !ok {
		panic(refuse("an operation on a channel, a floating-point number or an unsafe pointer"))
	}
	return t
}

func scalar(v value) *term.Term { return as[*term.Term](v) }

func only(kind any, v value) choice { return choice{{term.True, kind, v}} }

// present returns the formula that c is not nil.
func (c choice) present() *term.Term {
	var some []*term.Term
	for _, o := range c {
		some = append(some, o.when)
	}
	return term.Or(some...)
}

// merge returns a if c, and otherwise b.
func merge(c *term.Term, a, b value) value {
	switch {
	case c == term.True || b == nil:
		return a
	case c == term.False || a == nil:
		return b
	}
	switch a := a.(type) {
	case *term.Term:
		return term.Ite(c, a, b.(*term.Term))
	case tuple:
		merged := make(tuple, len(a))
		for i := range a {
			merged[i] = merge(c, a[i], b.(tuple)[i])
		}
		return merged
	case slice:
		b := b.(slice)
		return slice{
			term.Ite(c, a.ref, b.ref), term.Ite(c, a.offset, b.offset),
			term.Ite(c, a.len, b.len), term.Ite(c, a.cap, b.cap), term.Ite(c, a.made, b.made),
		}
	case choice:
		return mergeChoices(c, a, b.(choice))
	}
	return a
}

func mergeChoices(c *term.Term, a, b choice) choice {
	merged, rest := choice{}, slices.Clone(b)
	for _, o := range a {
		other := option{when: term.False}
		if at := slices.IndexFunc(rest, func(p option) bool { return p.kind == o.kind }); at >= 0 {
			other = rest[at]
			rest = slices.Delete(rest, at, at+1)
		}
		merged = append(merged, option{term.Ite(c, o.when, other.when), o.kind, merge(c, o.value, other.value)})
	}
	for _, o := range rest {
		merged = append(merged, option{term.And(term.Not(c), o.when), o.kind, o.value})
	}
	return slices.DeleteFunc(merged, func(o option) bool { return o.when == term.False })
}

// parts returns the types and names of the parts of a struct, array or tuple.
func parts(t types.Type) (all []types.Type, names []string, ok bool) {
	switch t := t.Underlying().(type) {
	case *types.Struct:
		for f := range t.Fields() {
			all, names = append(all, f.Type()), append(names, f.Name())
		}
	case *types.Array:
		for i := range t.Len() {
			all, names = append(all, t.Elem()), append(names, fmt.Sprint(i))
		}
	case *types.Tuple:
		for i := range t.Len() {
			all, names = append(all, t.At(i).Type()), append(names, fmt.Sprint(i))
		}
	default:
		return nil, nil, false
	}
	return all, names, true
}

// build makes a value of type t from the values of its leaves.
func build(t types.Type, path string, leaf func(t types.Type, path string) value) value {
	all, names, ok := parts(t)
	if !ok {
		return leaf(t, path)
	}
	v := make(tuple, len(all))
	for i := range all {
		v[i] = build(all[i], path+"."+names[i], leaf)
	}
	return v
}

func is(t types.Type, info types.BasicInfo) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&info != 0
}

func element(t types.Type) types.Type {
	return t.Underlying().(interface{ Elem() types.Type }).Elem()
}

func zero(t types.Type) value {
	return build(t, "", func(t types.Type, _ string) value {
		if isVocabulary(t, "Map") {
			return only(opaque{}, term.Int(0)) // a Map is total, so it is never nil
		}
		switch t.Underlying().(type) {
		case *types.Slice:
			return slice{term.Int(0), term.Int(0), term.Int(0), term.Int(0), term.False}
		case *types.Pointer, *types.Map, *types.Interface, *types.Signature:
			return choice{}
		}
		switch {
		case is(t, types.IsBoolean):
			return term.False
		case is(t, types.IsInteger|types.IsString):
			return term.Int(0)
		}
		return foreign{}
	})
}

func constantValue(c *ssa.Const) value {
	switch {
	case c.Value == nil:
		return zero(c.Type())
	case is(c.Type(), types.IsBoolean):
		return term.Bool(constant.BoolVal(c.Value))
	case is(c.Type(), types.IsString):
		return term.String(constant.StringVal(c.Value))
	case is(c.Type(), types.IsInteger):
		n, _ := new(big.Int).SetString(constant.ToInt(c.Value).ExactString(), 10)
		return term.Big(n)
	}
	return foreign{}
}

// source makes the symbols of unknown values.
type source struct {
	name string
	args []*term.Term
	// funcs has the symbols by path. If it is nil, the name determines them, and
	// args[0] bounds the references among them; otherwise limit does.
	funcs map[string]*term.Func
	limit *big.Int
	// blockwise lets args[0] raise the limit.
	blockwise bool
}

func (s source) symbol(path string, f term.Func) *term.Term {
	f.Name = s.name + path
	if s.funcs == nil {
		return term.Declare(f).Apply(s.args...)
	}
	if s.funcs[path] == nil {
		s.funcs[path] = term.Fresh(f)
	}
	return s.funcs[path].Apply(s.args...)
}

func (s source) reference(path string) *term.Term {
	return s.symbol(path+".ref", term.Func{Range: term.Range{Lo: big.NewInt(1), Hi: s.limit}, Blockwise: s.funcs == nil || s.blockwise})
}

// fresh returns a source of new symbols. In a quantifier they depend on the bound
// variables.
func (x *executor) fresh(name string) source {
	return source{name: name, args: term.Scope(), funcs: map[string]*term.Func{}, limit: new(big.Int).Sub(x.next, big.NewInt(1))}
}

// maxLength bounds slices and strings. It is more than any machine can address.
var maxLength = big.NewInt(1 << 48)

var (
	naturals = term.Range{Lo: new(big.Int)}
	lengths  = term.Range{Lo: new(big.Int), Hi: maxLength}
)

// unknown returns an arbitrary value of type t.
func (x *executor) unknown(t types.Type, s source) value {
	return build(t, "", func(t types.Type, path string) value {
		made := func() *term.Term { return s.symbol(path+".made", term.Func{Bool: true}) }
		number := func(name string, r term.Range) *term.Term { return s.symbol(path+name, term.Func{Range: r}) }
		switch u := t.Underlying().(type) {
		case *types.Slice:
			length := number(".len", lengths)
			capacity := term.Add(length, number(".spare", lengths))
			return slice{s.reference(path), number(".offset", naturals), length, capacity, term.Or(made(), term.Lt(term.Int(0), capacity))}
		case *types.Pointer:
			isMade, object, ref := made(), x.root(u.Elem()), s.reference(path)
			object.notePointer(ref)
			return choice{{isMade, object, tuple{ref, number(".index", naturals)}}}
		case *types.Map:
			return choice{{made(), x.referent(u), tuple{s.reference(path), term.Int(0)}}}
		case *types.Interface, *types.Signature:
			if isVocabulary(t, "Map") {
				return only(opaque{}, s.reference(path))
			}
			return choice{{made(), opaque{}, s.reference(path)}}
		}
		if is(t, types.IsBoolean|types.IsInteger|types.IsString) {
			return s.symbol(path, term.Func{Bool: is(t, types.IsBoolean), Range: rangeOf(t)})
		}
		return foreign{}
	})
}

func (x *executor) dynamic(t types.Type) *dynamic {
	if d, ok := x.dynamics.At(t).(*dynamic); ok {
		return d
	}
	d := &dynamic{t, term.Int(int64(len(x.tagged)))}
	x.dynamics.Set(t, d)
	x.tagged = append(x.tagged, d)
	return d
}

func tagOf(box value) *term.Term { return term.Declare(term.Func{Name: "type"}).Apply(scalar(box)) }

// holding returns the formula that an interface holds a d, and that value.
func (x *executor) holding(c choice, d *dynamic) (ok *term.Term, held value) {
	ok = term.False
	for _, o := range c {
		switch o.kind {
		case d:
			ok, held = term.Or(ok, o.when), merge(o.when, o.value, held)
		case opaque{}:
			s := source{name: fmt.Sprint(typeName(d.typ), "#", d.tag.Num), args: []*term.Term{scalar(o.value)}}
			ok, held = term.Or(ok, term.And(o.when, term.Eq(tagOf(o.value), d.tag))), merge(o.when, x.unknown(d.typ, s), held)
		}
	}
	if held == nil {
		held = zero(d.typ)
	}
	return ok, held
}

func typeName(t types.Type) string {
	if _, ok := t.(*types.Struct); ok {
		return "struct"
	}
	return types.TypeString(t, (*types.Package).Name)
}

// equal returns a == b.
func (x *executor) equal(t types.Type, a, b value) *term.Term {
	switch a := a.(type) {
	case tuple:
		all, names, _ := parts(t)
		same := term.True
		for i := range a {
			if names[i] != "_" {
				same = term.And(same, x.equal(all[i], a[i], b.(tuple)[i]))
			}
		}
		return same
	case slice: // one of the two is nil
		return term.And(term.Not(a.made), term.Not(b.(slice).made))
	case choice:
		_, isPointer := t.Underlying().(*types.Pointer)
		if isPointer && len(a) > 0 && len(b.(choice)) > 0 {
			if sizes.Sizeof(element(t)) == 0 {
				panic(refuse("a comparison of pointers to values of size 0, whose result Go leaves open; give the type a field"))
			}
			x.needKnownArray(t, a)
			x.needKnownArray(t, b)
		}
		return x.equalChoices(a, b.(choice))
	}
	return term.Eq(scalar(a), scalar(b))
}

func (x *executor) equalChoices(a, b choice) *term.Term {
	same := term.And(term.Not(a.present()), term.Not(b.present()))
	for _, o := range a {
		for _, p := range b {
			same = term.Or(same, term.And(o.when, p.when, x.equalOptions(o, p)))
		}
	}
	return same
}

func (x *executor) equalOptions(o, p option) *term.Term {
	if o.kind == (opaque{}) {
		o, p = p, o
	}
	switch kind := o.kind.(type) {
	case *place:
		noteComparison(targetOf(o), targetOf(p))
		a, b := o.value.(tuple), p.value.(tuple)
		return term.And(term.Bool(o.kind == p.kind), term.Eq(scalar(a[0]), scalar(b[0])), term.Eq(scalar(a[1]), scalar(b[1])))
	case *dynamic:
		ok, held := x.holding(only(p.kind, p.value), kind)
		if ok == term.False {
			return ok
		}
		if !types.Comparable(kind.typ) {
			x.safe("the compared values are comparable", term.Not(term.And(o.when, p.when, ok)))
			return term.False
		}
		return term.And(ok, x.equal(kind.typ, o.value, held))
	case opaque:
		if a, b := scalar(o.value), scalar(p.value); x.arePlainErrors(a) && x.arePlainErrors(b) {
			return x.sameBox(a, b, nil)
		}
	}
	panic(refuse("a comparison of two interface values of unknown types"))
}

// plain reports whether unknown can stand for v, which is of type t. It cannot for
// pointers to fields or to private variables, or for what may contain them.
func (x *executor) plain(t types.Type, v value) bool {
	switch v := v.(type) {
	case tuple:
		all, _, _ := parts(t)
		for i := range v {
			if !x.plain(all[i], v[i]) {
				return false
			}
		}
	case slice:
		return !mayBePrivate(v.ref)
	case choice:
		return !slices.ContainsFunc(v, func(o option) bool {
			switch kind := o.kind.(type) {
			case *place:
				return kind != x.referent(t) || mayBePrivate(targetOf(o).ref)
			case *dynamic:
				return !x.plain(kind.typ, o.value)
			}
			return false
		})
	}
	return true
}

func isAny(t types.Type) bool {
	i, ok := t.Underlying().(*types.Interface)
	return ok && i.Empty()
}
