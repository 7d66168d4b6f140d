package eval

import "github.com/tenet-go/tenet/tla/datum"

// frame holds the data of compiled code. Each unit of code (a predicate, an
// action, the body of a recursive operator) has frames of its own shape: one
// slot for each name that is bound and for each value that is remembered. No
// slot is used for two purposes.
type frame struct {
	slots     []datum.Datum
	s, t      State // the current state and the next one
	evaluator *Evaluator
	params    []thunk // arguments of a call, by name
	ops       []operation
	late      []thunk       // arguments, by name, of operators that are passed as arguments
	active    []bool        // which of the operators that are passed as arguments are being applied
	resume    func() bool   // the code that follows the call of a recursive operator that generates states
	follow    func() bool   // the code that follows an argument of a call that generates states
	outer     *frame        // of the unit around this one, see unit.parent
	path      []datum.Datum // of a call: the arguments that its result is applied to, if they are known
	depth     int           // of calls
	chains    *chainState   // the universal quantifiers around the current part of an action
	lasting   *[]int        // slots whose values are forgotten when an evaluation begins
}

// newFrame returns an empty frame for the code of a unit.
func newFrame(u *unit, e *Evaluator) *frame {
	return &frame{slots: make([]datum.Datum, u.slots), late: make([]thunk, u.late), active: make([]bool, u.operations), evaluator: e, lasting: new([]int)}
}

// thunk is an argument that is evaluated once, when it is first needed.
type thunk struct {
	code expr
	act  act    // the argument as an action, if the called operator generates states
	home *frame // the frame that act runs in
	// changing is true if the argument depends on variables that get their
	// values while states are generated. It is then evaluated at each use.
	changing bool
	forcing  bool // the argument is being evaluated
	frame    *frame
	value    datum.Datum
}

func (t *thunk) force() datum.Datum {
	if t.changing {
		return t.code(t.frame)
	}
	if t.value.IsZero() {
		t.forcing = true
		t.value = t.code(t.frame)
		t.code, t.frame, t.forcing = nil, nil, false
	}
	return t.value
}

// operation is an operator that was passed as an argument. It takes values, or,
// if values is nil, arguments by name.
type operation func(values []datum.Datum, byName []thunk) datum.Datum

// Compiled code.
type (
	expr func(f *frame) datum.Datum // a value
	test func(f *frame) bool        // a Boolean
	// act generates states. It calls the code that follows it for each way to
	// go on, and reports whether to continue.
	act func(f *frame) bool
)
