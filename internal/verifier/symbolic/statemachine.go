package symbolic

import (
	"errors"
	"fmt"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// A function with the directive //proof:invariant declares a state machine: a type
// whose values change only in calls of its package. The proof is an induction over
// those calls:
//
//   - //proof:initial F shows the invariant for the value that F returns.
//   - //proof:transition F is given the invariant, and shows it after a call of F.
//   - writers.go finds each other way to change the state, and requires that
//     //proof:outside lists it.
//
// The verifier itself assumes and proves the invariant, and the arguments of F are
// arbitrary. The author can exclude an input only with proof.Assume before the
// call, which the report lists.

// stateMachine has the types of a declaration.
type stateMachine struct {
	invariant *ssa.Function
	// state and ghost are the pointers that the invariant gets.
	state, ghost types.Type
	// objects has the types of the objects that the invariant can depend on.
	objects typeSet
}

// isStep reports whether d declares a step of the induction.
func (d *directive) isStep() bool { return d.kind == "initial" || d.kind == "transition" }

// readStateMachine checks the declarations of the package's state machine, if it
// has one.
func (p *Program) readStateMachine() error {
	var invariants, steps []*directive
	for _, d := range p.directives {
		switch {
		case d.fn.Pkg.Pkg != p.root.Types:
		case d.kind == "invariant":
			invariants = append(invariants, d)
		case d.isStep():
			steps = append(steps, d)
		}
	}
	if len(invariants) == 0 && len(steps) == 0 {
		return nil
	}
	hasInitial := slices.ContainsFunc(steps, func(d *directive) bool { return d.kind == "initial" })
	if len(invariants) != 1 || !hasInitial {
		return fmt.Errorf("%s: a state machine needs one //proof:invariant, and a //proof:initial", p.source.Package)
	}
	m, err := p.newStateMachine(invariants[0].fn)
	if err != nil {
		return fmt.Errorf("%s: %w", p.position(invariants[0].fn.Pos()), err)
	}
	for _, d := range steps {
		if wrong := m.checkStep(d); wrong != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", p.position(d.fn.Pos()), wrong))
		}
	}
	p.machine = m
	return err
}

func (p *Program) newStateMachine(invariant *ssa.Function) (*stateMachine, error) {
	params := invariant.Params
	if len(params) != 2 || structOf(params[0].Type()) == nil || structOf(params[1].Type()) == nil {
		return nil, errors.New("expected two parameters: pointers to the state and to a struct with the ghost state")
	}
	m := &stateMachine{invariant: invariant, state: params[0].Type(), ghost: params[1].Type()}
	for f := range structOf(m.state).Fields() {
		if f.Exported() || f.Embedded() {
			return nil, fmt.Errorf("other packages may change the field %s of the state: make it an unexported, named field", f.Name())
		}
	}
	// The proof may write each object of the ghost type.
	if objectsOf(m.state).has(element(m.ghost)) {
		return nil, errors.New("the ghost state has the type of a part of the state: give it a type of its own")
	}
	m.objects = append(objectsOf(m.fieldsRead()...), element(m.state))
	return m, nil
}

// structOf returns the struct that t points to, or nil.
func structOf(t types.Type) *types.Struct {
	pointer, ok := t.Underlying().(*types.Pointer)
	if !ok {
		return nil
	}
	s, _ := pointer.Elem().Underlying().(*types.Struct)
	return s
}

// checkStep checks the signature of an initial state or a transition.
func (m *stateMachine) checkStep(d *directive) error {
	params, results := d.fn.Params, d.target.Signature.Results()
	if len(params) != len(d.target.Params)+1 || !types.Identical(params[len(params)-1].Type(), m.ghost) {
		return fmt.Errorf("expected the parameters of %s, and then a %s", d.name, typeName(m.ghost))
	}
	// Besides the state itself, nothing that the caller has may lead to its memory.
	var shared []types.Type
	for _, p := range d.target.Params {
		shared = append(shared, p.Type())
	}
	for result := range results.Variables() {
		shared = append(shared, result.Type())
	}
	at := 0
	if d.kind == "initial" {
		at = len(d.target.Params)
	}
	if at >= len(shared) || !types.Identical(shared[at], m.state) {
		return fmt.Errorf("expected a %s as the receiver of a transition, or as the first result of an initial function", typeName(m.state))
	}
	for _, t := range slices.Delete(shared, at, at+1) {
		if m.leadsToState(t) || objectsOf(t).has(element(m.ghost)) {
			return fmt.Errorf("%s may share memory of the state with its caller, in a %s", d.name, typeName(t))
		}
	}
	return nil
}

// induce executes a step of the induction.
func (x *executor) induce(d *directive, args tuple) {
	m := x.program.machine
	ghost := args[len(args)-1]
	x.assume(as[choice](ghost).present())
	state := args[0]
	if d.kind == "transition" {
		x.assume(as[choice](state).present())
		x.hypothesis(func() { x.inline(m.invariant, tuple{state, ghost}, nil, nil) })
	}

	w := &wrapping{directive: d, args: args}
	x.permitted = assumptions | ghostWrites // see performStep
	x.inline(d.fn, args, nil, w)
	x.permitted = 0
	if x.dead() {
		return
	}

	if d.kind == "initial" {
		state = w.result
		if results, several := state.(tuple); several {
			state = results[0]
		}
		x.assume(as[choice](state).present()) // nil comes with an error
	}
	x.apart = true
	x.inline(m.invariant, tuple{state, ghost}, nil, nil)
}

// performStep is the call of the production code in a step.
func (x *executor) performStep(w *wrapping, args tuple) value {
	if len(term.Scope()) > 0 || x.assuming {
		panic(refuse("a call of %s in a hypothesis", w.directive.name))
	}
	x.permitted = ghostWrites // an assumption could now exclude what the code does
	w.inside = true
	defer func() { w.inside = false }()
	return x.execute(w.directive.target, args, nil)
}
