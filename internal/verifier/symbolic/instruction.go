package symbolic

import (
	"fmt"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// instruction executes an instruction, and returns its value if it has one.
func (x *executor) instruction(instr ssa.Instruction) value {
	x.admit(instr)
	switch instr := instr.(type) {
	case ssa.Value:
		return x.expression(instr)
	case *ssa.DebugRef:
	case *ssa.Store:
		x.store(instr.Val.Type(), x.address(instr.Addr), x.value(instr.Val))
	case *ssa.MapUpdate:
		x.updateMap(instr)
	case *ssa.Jump:
		x.jump(0, x.state)
	case *ssa.If:
		c := x.settle(x.decide(scalar(x.value(instr.Cond))))
		if x.frame.fn.splits(x.report.theorem) {
			c = x.split(c)
		}
		x.jump(0, x.given(c))
		x.jump(1, x.given(term.Not(c)))
	case *ssa.Return:
		x.frame.returns = append(x.frame.returns, edge{x.state, results(x.values(instr.Results))})
	case *ssa.Defer:
		x.deferCall(instr)
	case *ssa.RunDefers:
		x.runDeferred(instr.Block())
	case *ssa.Panic:
		x.safe("the panic is unreachable", term.False)
	default:
		panic(refuse("%v", instr))
	}
	return nil
}

func (x *executor) expression(v ssa.Value) value {
	switch v := v.(type) {
	case *ssa.Phi:
		return x.frame.values[v]
	case *ssa.Call:
		return x.callInstruction(&v.Call)
	case *ssa.BinOp:
		return x.binary(v.Op, v.X.Type(), x.value(v.X), x.value(v.Y))
	case *ssa.UnOp:
		if v.Op == token.MUL {
			return x.load(v.Type(), x.address(v.X))
		}
		return x.unary(v.Op, v.Type(), scalar(x.value(v.X)))
	case *ssa.Convert:
		if is(v.Type(), types.IsInteger) && is(v.X.Type(), types.IsInteger) {
			return x.fit(v.Type(), scalar(x.value(v.X)))
		}
	case *ssa.ChangeType:
		return x.value(v.X)
	case *ssa.ChangeInterface:
		return x.value(v.X)
	case *ssa.MakeInterface:
		return only(x.dynamic(v.X.Type()), x.value(v.X))
	case *ssa.MakeClosure:
		return only(v.Fn, x.values(v.Bindings))
	case *ssa.TypeAssert:
		return x.typeAssert(v)
	case *ssa.Extract:
		return x.value(v.Tuple).(tuple)[v.Index]
	case *ssa.Field:
		return x.value(v.X).(tuple)[v.Field]
	case *ssa.Index:
		if array, ok := x.value(v.X).(tuple); ok {
			return x.indexed(len(array), scalar(x.value(v.Index)), func(i int) value { return array[i] })
		}
	case *ssa.Alloc:
		return x.variable(element(v.Type()), isPrivateVariable(v))
	case *ssa.FieldAddr:
		return x.derive(x.value(v.X), func(t target) value { return pointer(t.place.parts[v.Field], t.ref, t.index) })
	case *ssa.IndexAddr:
		return x.indexAddress(v)
	case *ssa.MakeSlice:
		return x.makeSlice(element(v.Type()), scalar(x.value(v.Len)), scalar(x.value(v.Cap)))
	case *ssa.Slice:
		return x.reslice(v)
	case *ssa.MakeMap:
		return x.makeMap(v)
	case *ssa.Lookup:
		return x.lookUpKey(v)
	}
	panic(refuse("%v", v))
}

// address returns the value of a pointer whose target is about to be accessed.
func (x *executor) address(pointer ssa.Value) value {
	// The array that s[i] selects is known to be an element of s.
	if _, isElement := pointer.(*ssa.IndexAddr); !isElement {
		x.needKnownArray(pointer.Type(), x.value(pointer))
	}
	return x.value(pointer)
}

// needKnownArray refuses a pointer of type t that may be an unknown pointer to an
// array. In Go, that may point into any slice of the array's elements. Here it has
// another place than such a slice, so the two would never overlap.
func (x *executor) needKnownArray(t types.Type, pointer value) {
	options, _ := pointer.(choice)
	for _, o := range options {
		p := targetOf(o).place
		_, isArray := p.typ.Underlying().(*types.Array)
		_, isVariable := spread(element(t), p)
		if isArray && !isVariable && x.roots.At(p.typ.Underlying()) == p {
			panic(unknownArray)
		}
	}
}

const unknownArray refusal = "a pointer to an array that may overlap a slice; use a slice, or a copy of the array"

// variable returns a pointer to a new variable.
func (x *executor) variable(t types.Type, private bool) choice {
	if array, ok := t.Underlying().(*types.Array); ok {
		t = array.Elem()
	}
	return pointer(x.root(t), x.allocate(x.root(t), private), term.Int(0))
}

// isPrivateVariable reports whether the address of a variable is only used to
// access it. A wrong guess leads to a refusal: see plain.
func isPrivateVariable(v *ssa.Alloc) bool {
	if v.Comment == "varargs" && isAny(element(element(v.Type()))) {
		return true
	}
	return !slices.ContainsFunc(*v.Referrers(), func(user ssa.Instruction) bool {
		switch user := user.(type) {
		case *ssa.FieldAddr, *ssa.UnOp, *ssa.DebugRef:
			return false
		case *ssa.MakeClosure:
			_, isArray := element(v.Type()).Underlying().(*types.Array)
			return isArray // the closure may slice it
		case *ssa.IndexAddr:
			return v.Heap
		case *ssa.Store:
			return user.Val == v
		}
		return true
	})
}

// derive returns the pointer that f makes of each target of another.
func (x *executor) derive(ptr value, f func(target) value) (derived value) {
	for _, t := range x.targets(ptr) {
		derived = merge(t.when, f(t), derived)
	}
	return derived
}

// indexed returns element(i), where i is checked to be below n.
func (x *executor) indexed(n int, i *term.Term, element func(i int) value) (v value) {
	x.safe("the index is in range", term.Between(term.Int(0), i, term.Int(int64(n))))
	for k := range n {
		v = merge(term.Eq(i, term.Int(int64(k))), element(k), v)
	}
	return v
}

func (x *executor) indexAddress(v *ssa.IndexAddr) value {
	i := scalar(x.value(v.Index))
	if s, ok := x.value(v.X).(slice); ok {
		x.safe("the index is in range", term.Between(term.Int(0), i, s.len))
		return pointer(x.root(element(v.X.Type())), s.ref, term.Add(s.offset, i))
	}
	return x.derive(x.address(v.X), func(t target) value {
		if n, ok := spread(element(v.X.Type()), t.place); ok {
			x.safe("the index is in range", term.Between(term.Int(0), i, term.Int(n)))
			return pointer(t.place, t.ref, term.Add(t.index, i))
		}
		return x.indexed(len(t.place.parts), i, func(k int) value { return pointer(t.place.parts[k], t.ref, t.index) })
	})
}

func (x *executor) typeAssert(v *ssa.TypeAssert) value {
	c := as[choice](x.value(v.X))
	var ok *term.Term
	var held value
	if wanted, isInterface := v.AssertedType.Underlying().(*types.Interface); isInterface {
		ok, held = x.implementing(c, v.X.Type(), wanted), c
	} else {
		ok, held = x.holding(c, x.dynamic(v.AssertedType))
	}
	if !v.CommaOk {
		x.safe("the type assertion holds", ok)
		return held
	}
	if x.onlyUsedIfOK(v) {
		return tuple{held, ok}
	}
	return tuple{merge(ok, held, zero(v.AssertedType)), ok}
}

// onlyUsedIfOK reports whether the value of "value, ok := x.(T)" is only used
// where ok is true, as in a type switch. Then it need not be zero otherwise.
func (x *executor) onlyUsedIfOK(v *ssa.TypeAssert) bool {
	branch, _ := v.Block().Instrs[len(v.Block().Instrs)-1].(*ssa.If)
	if branch == nil {
		return false
	}
	ok, _ := branch.Cond.(*ssa.Extract)
	then := v.Block().Succs[0]
	if ok == nil || ok.Tuple != v || ok.Index != 1 || len(then.Preds) != 1 {
		return false
	}
	return !slices.ContainsFunc(*v.Referrers(), func(user ssa.Instruction) bool {
		e, _ := user.(*ssa.Extract)
		return e != nil && e.Index == 0 && slices.ContainsFunc(*e.Referrers(), func(user ssa.Instruction) bool {
			_, debug := user.(*ssa.DebugRef)
			return !debug && !then.Dominates(user.Block())
		})
	})
}

// implementing returns the formula that c, of type static, has the methods.
func (x *executor) implementing(c choice, static types.Type, methods *types.Interface) *term.Term {
	ok := term.False
	for _, o := range c {
		does := term.Bool(types.Implements(static, methods))
		if d, known := o.kind.(*dynamic); known {
			does = term.Bool(types.Implements(d.typ, methods))
		} else if does == term.False {
			name := fmt.Sprint("implements#", x.dynamic(methods).tag.Num)
			does = term.Declare(term.Func{Name: name, Bool: true}).Apply(tagOf(o.value))
			for _, d := range x.tagged {
				if !types.IsInterface(d.typ) {
					does = term.Ite(x.decide(term.Eq(tagOf(o.value), d.tag)), term.Bool(types.Implements(d.typ, methods)), does)
				}
			}
		}
		ok = term.Or(ok, term.And(o.when, does))
	}
	return ok
}
