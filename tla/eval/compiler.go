package eval

import (
	"fmt"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// compiler turns expressions into code. Do not embed it: Go would compile two
// wrappers of each of its many methods for the embedding type.
type compiler struct {
	labels     *Labeler  // set while a Labeler is compiled
	inFairness bool      // the ENABLED of a WF or SF is being compiled
	enabling   *enabling // nil outside of ENABLED, and in a plain ENABLED of the root module
	shuffled   bool      // see Program.Shuffled

	program        *Program
	info           *semantic.Info
	variables      map[*semantic.Object]int
	constants      map[*semantic.Object]datum.Datum      // values from the model
	overrides      map[*semantic.Object]*semantic.Object // c <- d from the model
	scoped         map[*semantic.Object]bool             // definitions that an override [M]c replaces in the module M
	originals      map[*semantic.Object]*scope           // the scopes of replacements that use what they replace
	unit           *unit
	root           *scope
	files          map[fileKey]*scope
	actions        map[*semantic.Object]int
	instances      map[instanceKey]*scope
	closed         map[sharedKey]code // compiled definitions of constant level
	routines       map[routineKey]*routine
	acts           map[actKey]*actRoutine
	numbers        int32 // how many slots all frames have together
	readings       []reading
	derived        []derived
	readingNumbers map[readingKey]int32
	calledUnits    int
	calling        []*routine // routines that are being compiled, each called by the one before it
	unsettled      []*routine // compiled routines that call a routine that is still being compiled
	entered        bool       // conditions are compiled as actions, and their ways are not counted
	depth          int        // of expansions
	size           int        // how many expressions were compiled
	part           *actionPart
}

// Limits of expansion, so that the compiler ends for every specification.
const (
	maxDepth = 2000
	maxSize  = 5_000_000
)

// unit is code that shares one frame.
type unit struct {
	parent        *unit // the unit of the outer frame: the unit around a recursive definition of a LET, an ENABLED, or a constant
	slots         int
	numbers       []int32 // the numbers of the slots in deps
	params        int
	ops           int
	late          int // number of arguments of operators that are passed as arguments
	operations    int // number of operators that are passed as arguments
	mode          mode
	called        bool // each call has its own frame
	acting        bool // the unit generates states: arguments are also passed as actions
	apart         bool // the unit has its own states, as the action of an ENABLED has: expressions that are bound by name outside are compiled again
	shared        map[sharedKey]code
	substitutions map[substitutionKey]code
	id            int                         // of a unit whose frames are used again
	captured      bool                        // values may keep its frames
	results       map[*syntax.FunctionMap]int // of a routine: see findResults
}

// mode says what happens to a variable without a value.
type mode uint8

const (
	judging  mode = iota // all variables have values
	starting             // initial states are generated: unprimed variables get values
	stepping             // next states are generated: primed variables get values
)

// sharedKey identifies a definition without parameters, which is compiled once
// for each unit.
type sharedKey struct {
	object *semantic.Object
	module *scope
	primed bool
}

// fileKey identifies the scope of a module's own definitions in the context of
// an instance.
type fileKey struct {
	module *scope
	file   string
}

type substitutionKey struct {
	binding *binding
	primed  bool
}

type instanceKey struct {
	instance *semantic.Instance
	home     *scope
	enabling *enabling // an instance that an ENABLED enters substitutes its variables first
}

func newUnit(mode mode) *unit {
	return &unit{mode: mode, shared: map[sharedKey]code{}, substitutions: map[substitutionKey]code{}}
}

// slot reserves a slot of the frame.
func (c *compiler) slot() int {
	c.numbers++
	c.unit.numbers = append(c.unit.numbers, firstSlot+c.numbers)
	c.unit.slots++
	return c.unit.slots - 1
}

// site adds a place in the specification to the sites of the program.
func (c *compiler) site(n syntax.Node, sc *scope) site {
	p, at := c.program, place{sc.file, n.Place()}
	number, known := p.siteNumbers[at]
	if !known { // most places are compiled many times
		number = site(len(p.sites))
		p.sites, p.siteNumbers[at] = append(p.sites, at), number
	}
	return number
}

// unsupported ends the compilation with an error.
func (c *compiler) unsupported(n syntax.Node, sc *scope, format string, args ...any) {
	panic(&Error{Kind: Unsupported, File: sc.file, Span: n.Place(), Message: fmt.Sprintf(format, args...)})
}

// failing returns code that fails when it is evaluated. TLC also reports these
// errors only then.
func (c *compiler) failing(n syntax.Node, sc *scope, kind ErrorKind, format string, args ...any) code {
	at, message := c.site(n, sc), fmt.Sprintf(format, args...)
	return code{
		value: func(*frame) datum.Datum { panic(&failure{kind, at, message}) },
		site:  at,
	}
}

// expr compiles an expression. primed says that the expression is under a prime.
func (c *compiler) expr(e syntax.Expr, sc *scope, primed bool) code {
	if c.size++; c.size > maxSize {
		c.unsupported(e, sc, "the specification expands to more than %d expressions", maxSize)
	}
	if c.depth++; c.depth > maxDepth {
		c.tooDeep(e, sc)
	}
	defer func() { c.depth-- }()
	x := c.dispatch(e, sc, primed)
	if x.site == 0 {
		x.site = c.site(e, sc)
	}
	return x
}

func (c *compiler) dispatch(e syntax.Expr, sc *scope, primed bool) code {
	switch e := e.(type) {
	case *syntax.Paren:
		return c.expr(e.X, sc, primed)
	case *syntax.Labeled:
		return c.expr(e.Body, sc, primed)
	case *syntax.Apply:
		return c.apply(e, sc, primed)
	case *syntax.Number:
		return c.number(e, sc)
	case *syntax.String:
		return literal(datum.String(e.Value))
	case *syntax.Junction:
		return c.junction(e, sc, primed)
	case *syntax.Quantifier:
		return c.quantifier(e, sc, primed)
	case *syntax.Choose:
		return c.choose(e, sc, primed)
	case *syntax.If:
		return c.ifThenElse(e, sc, primed)
	case *syntax.Case:
		return c.cases(e, sc, primed)
	case *syntax.Let:
		return c.let(e, sc, primed)
	case *syntax.Box:
		return c.box(e, sc, primed)
	case *syntax.SetEnum, *syntax.SetFilter, *syntax.SetMap, *syntax.Product, *syntax.Tuple:
		return c.set(e, sc, primed)
	case *syntax.FunctionMap, *syntax.FunctionSet, *syntax.FunctionApply, *syntax.Record, *syntax.RecordSet, *syntax.FieldAccess, *syntax.Except, *syntax.At:
		return c.function(e, sc, primed)
	}
	return c.failing(e, sc, Unsupported, "the engine cannot evaluate this: %T", e)
}
