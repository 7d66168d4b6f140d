package symbolic

import (
	"go/ast"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// A map is a pointer to an object whose indexes are the keys. So it shares the
// treatment of nil, of aliases and of loops with all other pointers.
//
// A range over a map is refused, because Go leaves its order open. So is a key
// that is not an integer, a string or a Boolean, and a literal whose keys may be
// equal.

// mapConstructs are the operations on maps that the verifier accepts.
var mapConstructs = []string{
	"MakeMap", "MapUpdate", "Lookup of map", "Lookup of map, with ok", "len of map", "delete of map",
	"== of map", "!= of map", "ChangeType of map",
}

// The parts of a map's object. The size is at index 0.
const (
	presentPart = iota
	elementPart
	sizePart
)

func isMap(t types.Type) bool {
	_, ok := t.Underlying().(*types.Map)
	return ok
}

// referent returns the place of what a pointer, a slice or a map refers to.
func (x *executor) referent(t types.Type) *place {
	m, ok := t.Underlying().(*types.Map)
	if !ok {
		return x.root(element(t))
	}
	// No type of a program has these field names. The last field has no content,
	// and only tells maps with different keys apart.
	part := func(name string, t types.Type) *types.Var { return types.NewField(token.NoPos, nil, name, t, false) }
	p := x.root(types.NewStruct([]*types.Var{
		presentPart: part("has key", types.Typ[types.Bool]),
		elementPart: part("map element", m.Elem()),
		sizePart:    part("map size", types.Typ[types.Int]),
		part("map key", types.NewArray(m.Key(), 0)),
	}, nil))
	p.isMap = true
	return p
}

// keyIndex returns the index that stands for a key.
func keyIndex(t types.Type, key value) *term.Term {
	if !is(t, types.IsBoolean|types.IsInteger|types.IsString) {
		panic(refuse("a map with keys of type %s; use integers or strings", typeName(t)))
	}
	return numbers(key)[0]
}

// slot is the address of a key in a map. when says that the map is not nil.
type slot struct{ target }

// slotOf returns the address of an index. All maps of a type have one place, so a
// map has at most one option.
func (x *executor) slotOf(t types.Type, m value, index *term.Term) slot {
	s := slot{target{term.False, x.referent(t), term.Int(0), index}}
	for _, o := range as[choice](m) {
		s.when = o.when
		s.ref = targetOf(o).ref
	}
	return s
}

func (x *executor) slotOfKey(m, key ssa.Value) slot {
	return x.slotOf(m.Type(), x.value(m), keyIndex(key.Type(), x.value(key)))
}

// part returns the address of one of the parts above.
func (s slot) part(number int) target {
	at := target{s.when, s.place.parts[number], s.ref, s.index}
	if number == sizePart {
		at.index = term.Int(0)
	}
	return at
}

func (x *executor) readPart(s slot, number int) value {
	at := s.part(number)
	return x.read(x.memory, at.place, at.ref, at.index)
}

// writePart does nothing if the map is nil.
func (x *executor) writePart(s slot, number int, v value) {
	at, leaves := s.part(number), flatten(v)
	for i, a := range at.areas(at.place.typ) {
		x.write(a, func(*term.Term) value { return leaves[i] })
	}
}

// hasKey returns the formula that the map has the key of a slot.
func (x *executor) hasKey(s slot) *term.Term {
	present := term.And(s.when, scalar(x.readPart(s, presentPart)))
	if len(term.Scope()) == 0 { // with a quantifier, this would burden each invariant
		x.assume(term.Implies(present, term.Lt(term.Int(0), scalar(x.readPart(s, sizePart)))))
	}
	return x.decide(present)
}

func (x *executor) makeMap(v *ssa.MakeMap) value {
	if v.Parent().Synthetic != "" && v.Parent().Name() == "init" {
		// initialValue would skip the entries of a literal.
		panic(refuse("a map in the initializer of a package variable"))
	}
	if v.Reserve != nil {
		x.safe("the size is in range", term.Le(term.Int(0), scalar(x.value(v.Reserve))))
	}
	p := x.referent(v.Type())
	return pointer(p, x.allocate(p, false), term.Int(0))
}

func (x *executor) lookUpKey(v *ssa.Lookup) value {
	s := x.slotOfKey(v.X, v.Index)
	present := x.hasKey(s)
	found := x.resolve(merge(present, x.readPart(s, elementPart), zero(element(v.X.Type()))))
	if v.CommaOk {
		return tuple{found, present}
	}
	return found
}

func (x *executor) updateMap(instr *ssa.MapUpdate) {
	s := x.slotOfKey(instr.Map, instr.Key)
	x.safe("the map is not nil", s.when)
	s.when = term.True
	if x.program.literalEntries[instr.Pos()] {
		// Go leaves the order of a literal's entries open. go/ssa keeps that of
		// the source, but the compiler stores the constant entries first.
		x.prove("the verifier cannot execute this: a map literal whose keys may be equal; "+
			"assign the entries one by one", term.Not(x.hasKey(s)))
	}
	x.setPresent(s, term.True)
	x.writePart(s, elementPart, x.value(instr.Value))
}

// noteLiteralEntries remembers the colon of each "key: value" in a file. That is
// the position of the MapUpdate for an entry of a map literal.
func (p *Program) noteLiteralEntries(file *ast.File) {
	for node := range ast.Preorder(file) {
		if entry, ok := node.(*ast.KeyValueExpr); ok {
			p.literalEntries[entry.Colon] = true
		}
	}
}

// setPresent adds or removes a key, and counts it.
func (x *executor) setPresent(s slot, present *term.Term) {
	before := numbers(x.hasKey(s))[0]
	after := numbers(present)[0]
	size := scalar(x.readPart(s, sizePart))
	x.writePart(s, sizePart, term.Add(size, term.Sub(after, before)))
	x.writePart(s, presentPart, present)
}

func (x *executor) mapBuiltin(name string, call *ssa.CallCommon) value {
	m := call.Args[0]
	switch name {
	case "delete":
		x.setPresent(x.slotOfKey(m, call.Args[1]), term.False)
		return tuple{}
	case "len":
		s := x.slotOf(m.Type(), x.value(m), term.Int(0))
		size := term.Ite(s.when, scalar(x.readPart(s, sizePart)), term.Int(0))
		x.assume(lengths.Has(size))
		return size
	}
	panic(refuse("%s of a map", name))
}

// readsMap reports whether an instruction is m[key] or len(m). Like a load, it
// has no fixed order with the calls of its statement.
func readsMap(instr ssa.Instruction) bool {
	switch instr := instr.(type) {
	case *ssa.Lookup:
		return isMap(instr.X.Type())
	case *ssa.Call:
		return callConstruct(&instr.Call) == "len of map"
	}
	return false
}

// areasRead returns the addresses that a load, or a read of a map, depends on.
func (x *executor) areasRead(read ssa.Instruction) (all []area) {
	add := func(at target) { all = append(all, at.areas(at.place.typ)...) }
	switch read := read.(type) {
	case *ssa.UnOp:
		address, _ := x.value(read.X).(choice)
		for _, o := range address {
			all = append(all, targetOf(o).areas(read.Type())...)
		}
	case *ssa.Lookup:
		// An operand has no value if && or || has skipped the read.
		if x.value(read.X) != nil && x.value(read.Index) != nil {
			s := x.slotOfKey(read.X, read.Index)
			add(s.part(presentPart))
			add(s.part(elementPart))
		}
	case *ssa.Call:
		if m := read.Call.Args[0]; x.value(m) != nil {
			add(x.slotOf(m.Type(), x.value(m), term.Int(0)).part(sizePart))
		}
	}
	return all
}
