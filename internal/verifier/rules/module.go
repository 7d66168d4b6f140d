// Package rules translates the TLA+ rules of a protocol into terms: formulas
// about a symbolic state, and the guards and effects of the disjuncts of Next.
//
// Numbers, strings and model values are all integers. The functions of the
// package panic with an Error for what they cannot translate.
package rules

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/tlatext"
	"github.com/tenet-go/tenet/internal/verifier/term"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Error says what cannot be translated.
type Error struct{ text string }

func (e Error) Error() string { return e.text }

// Module is the loaded rules.
type Module struct {
	spec  *semantic.Spec
	info  *semantic.Info
	fixed map[string]syntax.Expr // by constant
	// Invariants are those that the proof of the rules covers.
	Invariants []string
	// Rules are the disjuncts of Next.
	Rules  []*Rule
	parsed map[string]syntax.Expr
}

// Load reads the rules from the files of the directory spec.
func Load(files fs.FS, r proof.Rules) (*Module, error) {
	spec, cfg, err := tlatext.Load(files, r)
	if err != nil {
		return nil, err
	}
	m := &Module{spec: spec, info: spec.Info, fixed: map[string]syntax.Expr{}, parsed: map[string]syntax.Expr{}}
	for _, name := range cfg.Invariants {
		m.Invariants = append(m.Invariants, name.Text)
	}
	next := tlatext.Next(spec, cfg)
	if !slices.Contains(m.Invariants, "TypeOK") || next == nil {
		return nil, fmt.Errorf("%s: expected the invariant TypeOK, and a SPECIFICATION with one [][Next]_vars", r.Config)
	}
	for line := range strings.Lines(strings.TrimSpace(r.Constants)) {
		name, text, _ := strings.Cut(line, "=")
		name = strings.TrimSpace(name)
		if o := spec.Root.Lookup(name); o == nil || o.Kind != semantic.Constant {
			return nil, fmt.Errorf("%s has no constant %q", r.Config, name)
		}
		if m.fixed[name], err = spec.Expr(text); err != nil {
			return nil, err
		}
	}
	return m, m.findRules(next.Body, nil)
}

// State has the values of the variables.
type State map[string]Value

// Merge returns a if c, and otherwise b.
func Merge(c *term.Term, a, b State) State {
	merged := State{}
	for _, name := range a.Names() {
		merged[name] = choice(c, a[name], b[name])
	}
	return merged
}

// Names returns the variables in alphabetical order.
func (s State) Names() (names []string) {
	for name := range s {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// Theory is a module with symbols for its constants. It lasts until term.Reset.
type Theory struct {
	*Module
	constants map[string]Value
	define    func(*term.Term)
}

// Theory returns a theory. It passes the module's assumptions to define, and
// later the definitions of new symbols.
func (m *Module) Theory(define func(*term.Term)) *Theory {
	t := &Theory{Module: m, constants: map[string]Value{}, define: define}
	for _, a := range m.spec.Root.Assumptions {
		define(scope{Theory: t}.formula(a.Body))
	}
	return t
}

func (t *Theory) constant(o *semantic.Object) Value {
	if t.constants[o.Name] == nil {
		t.constants[o.Name] = t.newConstant(o)
	}
	return t.constants[o.Name]
}

// newConstant makes a set of numbers, unless an assumption shows that the
// constant is a number, a function, a set of sets or a relation.
func (t *Theory) newConstant(o *semantic.Object) Value {
	if e := t.fixed[o.Name]; e != nil {
		return scope{Theory: t}.eval(e)
	}
	for _, a := range t.spec.Root.Assumptions {
		for _, e := range t.operands(`/\`, a.Body) {
			if args := t.uses(`\in`, e); len(args) == 2 && t.object(args[0]) == o {
				if _, isFunction := args[1].(*syntax.FunctionSet); isFunction {
					return scope{Theory: t}.set(args[1]).element.unknown(o.Name, nil)
				}
				return term.Declare(term.Func{Name: o.Name}).Apply()
			}
			if args := t.uses(`\subseteq`, e); len(args) == 2 && t.object(args[0]) == o && t.uses("SUBSET", args[1]) != nil {
				return family(o.Name)
			}
			if args := t.uses(`\subseteq`, e); len(args) == 2 && t.object(args[0]) == o {
				if _, isRelation := args[1].(*syntax.Product); isRelation {
					return subsets(scope{Theory: t}.set(args[1])).element.unknown(o.Name, nil)
				}
			}
		}
	}
	has := term.Declare(term.Func{Name: o.Name, Bool: true})
	return setOf(integerShape, func(x Value) *term.Term { return has.Apply(scalar(x)) })
}

// Variables returns the names of the variables.
func (m *Module) Variables() (names []string) {
	for _, v := range m.spec.Root.Variables {
		names = append(names, v.Name)
	}
	return names
}

// Unknown returns an arbitrary value of the form that TypeOK gives a variable.
func (t *Theory) Unknown(variable string) Value {
	typeOK := t.spec.Root.Lookup("TypeOK").Body
	s := scope{Theory: t}
	defer s.locate(typeOK)
	is := func(args []syntax.Expr) bool {
		return len(args) == 2 && t.object(args[0]) == t.spec.Root.Lookup(variable)
	}
	for _, e := range t.operands(`/\`, typeOK) {
		if args := t.uses(`\in`, e); is(args) {
			return s.set(args[1]).element.unknown(variable, nil)
		}
		if args := t.uses(`\subseteq`, e); is(args) {
			return subsets(s.set(args[1])).element.unknown(variable, nil)
		}
	}
	panic(refuse("expected a conjunct that gives the type of %s", variable))
}

// Eval returns the value of a formula with the arguments $1, $2 and so on, and
// with the parameters of a step, unless that is nil.
func (t *Theory) Eval(state State, step *Step, text string, args []Value) Value {
	s, e := t.parse(state, step, text, args)
	return s.eval(e)
}

func (t *Theory) parse(state State, step *Step, text string, args []Value) (scope, syntax.Expr) {
	text, names := tlatext.Expand(text, len(args))
	if step != nil {
		names, args = slices.Concat(names, step.Rule.Parameters()), slices.Concat(args, step.Args)
	}
	// A quantifier declares the names.
	text = fmt.Sprintf("\\A %s :\n%s", strings.Join(append(names, "unused_"), ", "), text)
	if t.parsed[text] == nil {
		e, err := t.spec.Expr(text)
		if err != nil {
			panic(Error{err.Error()})
		}
		t.parsed[text] = e
	}
	q, ok := t.parsed[text].(*syntax.Quantifier)
	if !ok {
		panic(Error{"not one expression: " + text})
	}
	s := scope{Theory: t, state: state}
	for _, b := range q.Bounds {
		for i := range b.Names {
			if len(args) > 0 {
				s, args = s.with(t.info.Bounds[&b.Names[i]], args[0]), args[1:]
			}
		}
	}
	return s, q.Body
}

func oneLine(e syntax.Expr) string { return strings.Join(strings.Fields(syntax.PrintExpr(e)), " ") }
