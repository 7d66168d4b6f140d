package eval

import (
	"strings"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Explanation says how close a step comes to a step of an action.
type Explanation struct {
	Action string
	// Held and Failed count the conjuncts of the action that hold and those
	// that do not. They are for the parameters with which the fewest conjuncts
	// fail.
	Held, Failed int
	// Binding holds the values of these parameters: of the parameters of the
	// action, and of the names that existential quantifiers bind around the
	// action and in it.
	Binding []Binding
	// Conjuncts are the conjuncts that do not hold.
	Conjuncts []Conjunct
	// Variables are the variables of the specification.
	Variables []string
}

// ConjunctKind is a kind of conjunct.
type ConjunctKind uint8

// Kinds of conjuncts.
const (
	Condition ConjunctKind = iota // any other formula
	Assigns                       // x' = e, or x = e in the initial predicate
	Keeps                         // UNCHANGED e
)

// Conjunct is a conjunct that does not hold.
type Conjunct struct {
	Kind     ConjunctKind
	Variable string // x of x' = e and UNCHANGED x
	Text     string // as in the specification
	File     string
	Span     syntax.Span
	Within   []string // the definitions around it, outermost first
	// Left and Right are the values of the two sides of a comparison. For x' =
	// e they are the values of x' and e. For UNCHANGED e they are the values of
	// e after the step and before it. They are zero for other formulas, and for
	// sides that cannot be evaluated.
	Left, Right datum.Datum
	// For holds the values of universal quantifiers for which the conjunct fails.
	For []Binding
	// Err says why the conjunct cannot be evaluated. It is nil if the conjunct
	// is false.
	Err *Error
}

const (
	assignsVariable = Assigns
	keepsVariable   = Keeps
)

// conjunct describes a conjunct, as far as it is known when it is compiled.
type conjunct struct {
	kind        ConjunctKind
	variable    int
	expr        syntax.Expr
	scope       *scope
	within      *within
	left, right expr
	prefix      string // printed before expr
}

// bind adds the value of a name. It does nothing if the same name already has
// the same value: a parameter often gets its value from a quantifier with the
// same name.
func (x *Explanation) bind(name string, v datum.Datum) {
	for _, b := range x.Binding {
		if b.Name == name && b.Value.String() == v.String() {
			return
		}
	}
	x.Binding = append(x.Binding, Binding{name, v})
}

// fail adds a conjunct that does not hold.
func (x *Explanation) fail(f *frame, c *conjunct, err *Error) {
	if c == nil {
		return
	}
	failed := Conjunct{Kind: c.kind, Within: c.within.names(), Err: err}
	if c.expr != nil {
		failed.Text, failed.Span = c.prefix+oneLine(syntax.PrintExpr(c.expr)), c.expr.Place()
	}
	if c.scope != nil {
		failed.File = c.scope.file
	}
	if c.kind != Condition && c.variable >= 0 {
		failed.Variable = x.Variables[c.variable]
	}
	failed.Left, failed.Right = f.sideOf(c.left), f.sideOf(c.right)
	x.Conjuncts = append(x.Conjuncts, failed)
}

func (f *frame) sideOf(side expr) (v datum.Datum) {
	if side == nil || f.try(func() { v = datum.Forced(side(f)) }) != nil {
		return datum.Datum{}
	}
	return v
}

// oneLine returns a text on one line, without indentation.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// apart returns the number of places at which two values differ.
func apart(a, b datum.Datum) int {
	switch {
	case a.Kind() == b.Kind() && a.Hash() == b.Hash():
		return 0
	case a.IsFunction() && b.IsFunction():
		return functionsApart(a, b)
	case a.IsSet() && b.IsSet() && datum.IsFinite(a) && datum.IsFinite(b):
		return setsApart(a, b)
	}
	return 1
}

func functionsApart(a, b datum.Datum) int {
	places := map[uint64]int{}
	for i, arg := range datum.Elements(datum.Domain(b)) {
		places[arg.Hash()] = i
	}
	sum, common := 0, 0
	for i, arg := range datum.Elements(datum.Domain(a)) {
		if at, ok := places[arg.Hash()]; ok {
			sum += apart(datum.At(a, i), datum.At(b, at))
			common++
		}
	}
	return sum + datum.Len(a) + datum.Len(b) - 2*common
}

func setsApart(a, b datum.Datum) int {
	in := map[uint64]bool{}
	for _, x := range datum.Elements(a) {
		in[x.Hash()] = true
	}
	common := 0
	for _, x := range datum.Elements(b) {
		if in[x.Hash()] {
			common++
		}
	}
	return len(datum.Elements(a)) + len(datum.Elements(b)) - 2*common
}
