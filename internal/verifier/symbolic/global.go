package symbolic

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// global returns a pointer to a package variable, which has its initial value.
func (x *executor) global(g *ssa.Global) value {
	x.uses(packageVariable)
	// Go does not see a dependency that passes through an interface.
	order := x.program.initOrder
	if early := x.initializing; early != nil && early.Pkg == g.Pkg && order[g.Object()] >= order[early.Object()] {
		panic(refuse("the package variable %s, whose initializer reads %s before that is initialized; declare %[2]s first", early.Name(), g.Name()))
	}
	if x.globals[g] == nil {
		leaves := flatten(x.initialValue(g))
		if slices.ContainsFunc(leaves, refersToMemory) {
			panic(refuse("the package variable %s, which refers to memory", g.Name()))
		}
		x.globals[g] = x.newPlace(element(g.Type()), g.Name())
		for i, leaf := range x.globals[g].leaves {
			leaf.constant = leaves[i]
		}
	}
	return pointer(x.globals[g], term.Int(0), term.Int(0))
}

func refersToMemory(v value) bool {
	switch v := v.(type) {
	case slice:
		return v.made != term.False
	case tuple:
		return slices.ContainsFunc(v, refersToMemory)
	case choice:
		return slices.ContainsFunc(v, func(o option) bool {
			_, isPointer := o.kind.(*place)
			return isPointer || refersToMemory(o.value)
		})
	}
	return false
}

// initialValue executes the part of the package's initializer that sets g.
func (x *executor) initialValue(g *ssa.Global) value {
	init := x.program.function(g.Pkg.Func("init"))
	if init.flow == nil || !x.program.keepsValue(g) {
		panic(refuse("the package variable %s, whose value is not known: it is exported, "+
			"or code other than its initializer may change it; use a constant or a parameter", g.Name()))
	}
	defer func(outer *ssa.Global) { x.initializing = outer }(x.initializing)
	x.initializing = g
	before, changes := x.state, len(x.changes)
	f := &frame{fn: init, caller: x.frame, position: g.Pos(), values: map[ssa.Value]value{}}
	x.frame = f
	defer func() { x.frame, x.state, x.changes = f.caller, before, x.changes[:changes] }()
	f.values[g] = x.variable(element(g.Type()), true)
	needed := map[ssa.Value]bool{g: true}
	var instrs []ssa.Instruction
	for _, b := range slices.Backward(init.order) {
		for _, instr := range slices.Backward(b.Instrs) {
			v, _ := instr.(ssa.Value)
			store, _ := instr.(*ssa.Store)
			if !needed[v] && (store == nil || !needed[base(store.Addr)]) {
				continue
			}
			if _, ok := instr.(*ssa.Phi); ok {
				panic(refuse("the package variable %s, whose initializer has a branch", g.Name()))
			}
			instrs = append(instrs, instr)
			for _, operand := range instr.Operands(nil) {
				if _, other := (*operand).(*ssa.Global); !other && *operand != nil {
					needed[*operand] = true
				}
			}
		}
	}
	for _, instr := range slices.Backward(instrs) {
		result := x.instruction(instr)
		if v, ok := instr.(ssa.Value); ok {
			f.values[v] = result
		}
	}
	return x.load(element(g.Type()), f.values[g])
}

// base returns the variable that an address is part of.
func base(address ssa.Value) ssa.Value {
	switch a := address.(type) {
	case *ssa.FieldAddr:
		return base(a.X)
	case *ssa.IndexAddr:
		return base(a.X)
	}
	return address
}
