package semantic

import "github.com/tenet-go/tenet/tla/syntax"

// Kind is what a name stands for.
type Kind uint8

// Kinds of objects.
const (
	Constant   Kind = iota + 1 // declared by CONSTANT; with parameters, a constant operator
	Variable                   // declared by VARIABLE
	Bound                      // bound by a quantifier, CHOOSE, a set or function constructor, or NEW
	Param                      // a parameter of a definition, a LAMBDA, an instance or a label; with an arity, an operator
	Definition                 // an operator or function that is defined, also by LET, RECURSIVE, or inside an instantiated module
	Builtin                    // an operator of the language itself: \in, SUBSET, ENABLED, TRUE...
	Namespace                  // the name I of I == INSTANCE M
	Statement                  // the name of a theorem or assumption
)

func (k Kind) String() string {
	return [...]string{"", "constant", "variable", "bound name", "parameter", "operator", "operator of the language", "instance", "statement"}[k]
}

// article returns a kind with an article before it.
func (k Kind) article() string {
	if k == Definition || k == Builtin || k == Namespace {
		return "an " + k.String()
	}
	return "a " + k.String()
}

// Object is what a name stands for. Objects are compared by identity.
type Object struct {
	Kind   Kind
	Name   string
	Pos    syntax.Pos
	Module *Module // where it is declared; nil for Builtin
	Arity  int     // how many arguments it takes: len(Params) for definitions
	Local  bool

	// Of Definition and Statement:

	Params []*Object   // including those of the instance, if it has any, which come first
	Body   syntax.Expr // of an operator; the body of a function definition
	// Function is set for f[x \in S] == e. Such a definition takes no
	// arguments, and the name f inside the body is this object.
	Function *syntax.FunctionDef
	// Recursive reports whether it was declared RECURSIVE or, for a function,
	// whether its body mentions the function itself.
	Recursive bool
	// Inner and Instance are set for a definition that comes from an
	// instantiated module. It means Inner, a definition of Instance.Module,
	// with Instance.Subst in place of that module's constants and variables.
	// The first len(Instance.Params) of Params belong to the instance, the
	// others to Inner. Body and Function are not set. Inner may itself come
	// from an instance.
	//
	// A definition that does not depend on constants or variables means the
	// same everywhere. An instance without parameters has such a definition
	// itself, without this wrapper.
	Inner    *Object
	Instance *Instance

	// Level is the level of the object with constant arguments; see Info.Level
	// for other arguments. A name that NEW declares has the level given there;
	// other bound names are constant.
	Level Level

	let bool // it is defined in a LET
}

// Instance is an INSTANCE M WITH ... .
type Instance struct {
	Name   string                  // "" for INSTANCE M without a name
	Params []*Object               // of I(x) == INSTANCE M
	Module *Module                 // the instantiated module
	Subst  map[*Object]syntax.Expr // what each constant and variable of Module, including extended ones, stands for where the INSTANCE is
	Pos    syntax.Pos
	File   string // the file in which the INSTANCE stands
}

// Level is the level of an expression.
type Level uint8

// Levels.
const (
	ConstantLevel Level = iota
	StateLevel
	ActionLevel
	TemporalLevel
)

func (l Level) String() string {
	return [...]string{"constant", "state", "action", "temporal"}[l]
}

// Module is a module and what its names mean.
type Module struct {
	Name    string
	Syntax  *syntax.Module
	Extends []*Module // directly
	Outer   *Module   // the module around an inner module; nil for one with a file of its own

	// Standard reports whether the module comes from the library (tla/modules).
	// Operators of such modules may be implemented in Go.
	Standard bool

	Constants   []*Object // also those of extended modules, which come first; in the order of declaration
	Variables   []*Object
	Definitions []*Object // of this module itself and not of extended ones, in order; also the ones that come from instances, and functions
	Assumptions []*Object // Statements; also those of extended modules
	Theorems    []*Object // of this module itself

	scope *scope // all names that other modules see, and the local ones
	holed bool   // a module that it needs is missing, so unknown names are not reported
}

// Lookup returns what a name stands for at the end of the module, or nil. It
// finds local names, names of extended modules and operators of the language. A
// definition F of an instance I has the name I!F.
func (m *Module) Lookup(name string) *Object { return m.scope.lookup(name) }

// Info has the meanings of the parts of the trees. All modules that were loaded
// together share one Info.
type Info struct {
	// Uses has every *syntax.Apply.
	Uses map[*syntax.Apply]Use
	// Bounds has the object of each bound name, by the address of the name. The
	// name is in a Bound, in an OpDecl (Params of Lambda, OperatorDef,
	// InstanceDef, and NewDecl), or a parameter of a label, which has the
	// object of the name that is bound around the label.
	Bounds  map[*syntax.Name]*Object
	Lambdas map[*syntax.Lambda][]*Object // parameters
	LetDefs map[syntax.Unit]*Object      // OperatorDef and FunctionDef of a LET
	// Instances has each INSTANCE of a module or a LET. A constant or variable
	// that the text does not mention stands for what has the same name where
	// the INSTANCE is. Subst has an expression for it that is not in the text;
	// this expression is in Uses, too.
	Instances map[*syntax.InstanceDef]*Instance
	Levels    map[syntax.Expr]Level // of each expression as it stands, parameters taken as constants

	lets map[*syntax.Let]*scope
}

// Use is what an Apply means: an object and its arguments, in the order of
// Object.Params. The arguments of I(a)!F(b) are a and b. An operator that is
// itself passed as an argument has none.
type Use struct {
	Object *Object
	Args   []syntax.Expr
	// Sub is set if the name has selectors (F!2). The name then means Sub, a
	// part of the definition's body, in which the names in Params stand for
	// Args. Params are the parameters of the definition, then the names bound
	// on the way to the part, then, if the part is the body of a definition of
	// a LET, the parameters of that definition. If an operator is passed as an
	// argument, Params is set, but not Args. If the Object comes from an
	// instance, the part belongs to the innermost definition, below all Inner.
	Sub    syntax.Expr
	Params []*Object
	Lets   []*syntax.Let // those whose definitions Sub may use, outermost first
}
