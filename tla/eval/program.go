package eval

import (
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Program is a compiled specification with its model. It does not change, and
// several evaluators may share it.
type Program struct {
	Variables []string
	// Actions are the definitions into which the next-state relation is
	// divided. Action 0 is the whole next-state relation.
	Actions []Action

	Invariants        []*Predicate
	StateProperties   []*Predicate // P for each property []P
	InitialProperties []*Predicate // properties that are state predicates
	StepProperties    []*Predicate // [A]_v for each property [][A]_v
	Constraints       []*Predicate
	ActionConstraints []*Predicate
	Assumptions       []*Predicate
	Postcondition     *Predicate  // nil if there is none
	View, Alias       *Expression // nil if there is none
	// FurtherPostconditions are evaluated after Postcondition, in this order.
	FurtherPostconditions []*Predicate
	Symmetry              []*datum.Permutation
	CheckDeadlock         bool
	// Missing says what the model lacks to be checked. It is nil if nothing is
	// missing. Expressions can be evaluated even if it is not nil.
	Missing error
	// Temporal lists the properties, or parts of properties, that are about
	// more than single steps. Behaviors compiles them.
	Temporal []Formula
	// LeaveOutTemporal says that the user does not want Temporal to be checked.
	// Otherwise a check that does not cover Temporal cannot pass.
	LeaveOutTemporal bool
	// Unchecked describes what the model or its modules ask for, and no checker
	// covers. No check of a program with such an entry passes.
	Unchecked []string

	files              *files
	spec               *semantic.Spec
	model              *config.Config
	sites              []place
	siteNumbers        map[place]site
	recalls            int  // the number of pieces of code that remember results
	unsteady           bool // see Evaluator.IsSteady
	initUnit, nextUnit *unit
	init, next         act
	compiler           *compiler
	inits              []part
	assumed, temporal  []part // of the specification, and of Temporal
	initSite           site
	actionSites        []site
	nextExpr           syntax.Expr
	nextScope          *scope
}

// Formula is a formula that is a part of a property.
type Formula struct {
	Property string
	File     string
	Span     syntax.Span
}

// Compile compiles a specification for a model. Errors are of type *Error, or
// of type *config.Error if the model names something that the specification
// does not have.
func Compile(spec *semantic.Spec, model *config.Config) (*Program, error) {
	return CompileWithFiles(spec, model, nil)
}

// CompileWithFiles is like [Compile], and lets the modules Json, CSV and IOUtils
// read from a file system.
func CompileWithFiles(spec *semantic.Spec, model *config.Config, fsys fs.FS) (p *Program, err error) {
	return compileProgram(spec, model, fsys, false)
}

func compileProgram(spec *semantic.Spec, model *config.Config, fsys fs.FS, shuffled bool) (p *Program, err error) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case *Error:
			p, err = nil, reason
		case *failure:
			p, err = nil, p.errorAt(reason.kind, reason.site, reason.message)
		case *datum.Error:
			p, err = nil, errors.New(reason.Message)
		default:
			panic(reason)
		}
	}()
	p = &Program{CheckDeadlock: true, spec: spec, model: model, sites: []place{{}}, siteNumbers: map[place]site{}}
	p.files = &files{fsys: fsys, dir: path.Dir(spec.Root.Syntax.File), values: map[string]datum.Datum{}, digests: map[string]string{}}
	c := newCompiler(p, spec)
	c.shuffled = shuffled
	p.compiler = c
	b := &builder{compiler: c, program: p, spec: spec, model: model}
	if err := b.build(); err != nil {
		return nil, err
	}
	return p, nil
}

func newCompiler(p *Program, spec *semantic.Spec) *compiler {
	root := &scope{}
	root.module = root
	c := &compiler{
		program: p, info: spec.Info, root: root, unit: newUnit(judging),
		variables: map[*semantic.Object]int{}, constants: map[*semantic.Object]datum.Datum{}, overrides: map[*semantic.Object]*semantic.Object{}, scoped: map[*semantic.Object]bool{},
		instances: map[instanceKey]*scope{}, closed: map[sharedKey]code{}, routines: map[routineKey]*routine{}, acts: map[actKey]*actRoutine{}, files: map[fileKey]*scope{},
		readingNumbers: map[readingKey]int32{}, originals: map[*semantic.Object]*scope{},
	}
	for i, v := range spec.Root.Variables {
		p.Variables = append(p.Variables, v.Name)
		c.variables[v] = i
	}
	return c
}

// builder makes a program from a model.
type builder struct {
	compiler *compiler
	program  *Program
	spec     *semantic.Spec
	model    *config.Config
	errs     []error
}

func (b *builder) build() error {
	b.assign()
	if b.errs != nil {
		return errors.Join(b.errs...)
	}
	b.behavior()
	p, m := b.program, b.model
	for _, n := range m.Invariants {
		b.add(&p.Invariants, n)
	}
	for _, n := range m.Constraints {
		b.add(&p.Constraints, n)
	}
	for _, n := range m.ActionConstraints {
		b.add(&p.ActionConstraints, n)
	}
	for _, n := range m.Properties {
		b.property(n)
	}
	for _, a := range b.spec.Root.Assumptions {
		if a.Body != nil {
			p.Assumptions = append(p.Assumptions, b.predicate(a.Name, a.Body, b.compiler.moduleScope(a.Module)))
		}
	}
	p.View, p.Alias = b.expression(m.View), b.expression(m.Alias)
	for i, n := range m.Postconditions() {
		o := b.find(n)
		if o == nil {
			continue
		}
		e, sc := b.use(o)
		q := b.predicate(n.Text, e, sc)
		if i == 0 {
			p.Postcondition = q
		} else {
			p.FurtherPostconditions = append(p.FurtherPostconditions, q)
		}
	}
	if m.CheckDeadlock != nil {
		p.CheckDeadlock = *m.CheckDeadlock
	}
	b.symmetry()
	p.Unchecked = ignoredClaims(m)
	return errors.Join(b.errs...)
}

func (b *builder) fail(at config.Name, format string, args ...any) {
	b.errs = append(b.errs, b.errorf(at, format, args...))
}

func (b *builder) errorf(at config.Name, format string, args ...any) error {
	return &config.Error{File: b.model.File, Pos: at.Pos, Message: fmt.Sprintf(format, args...)}
}

// find returns the definition with the name that the model gives.
func (b *builder) find(n config.Name) *semantic.Object {
	o := b.spec.Root.Lookup(n.Text)
	if o == nil {
		b.fail(n, "the module %s does not define %s", b.spec.Root.Name, n.Text)
		return nil
	}
	if other := b.compiler.overrides[o]; other != nil {
		o = other
	}
	if len(o.Params) > 0 {
		b.fail(n, "%s takes arguments, and here must take none", n.Text)
		return nil
	}
	return o
}

// use returns an expression that uses an object without arguments, and its scope.
func (b *builder) use(o *semantic.Object) (syntax.Expr, *scope) {
	return b.compiler.useOf(o), b.compiler.moduleScope(o.Module)
}

func (b *builder) add(list *[]*Predicate, n config.Name) {
	if o := b.find(n); o != nil {
		highest := semantic.StateLevel
		if list == &b.program.ActionConstraints {
			highest = semantic.ActionLevel
		}
		if o.Level > highest {
			err := b.errorf(n, "%s is a formula of %s level, and must be of %s level at most", n.Text, o.Level, highest)
			b.errs = append(b.errs, &FormulaError{Invariant: list == &b.program.Invariants, Err: err})
			return
		}
		e, sc := b.use(o)
		p := b.predicate(n.Text, e, sc)
		if list == &b.program.Invariants {
			p.Antecedents = b.antecedents(n.Text, e, sc)
		}
		*list = append(*list, p)
	}
}

// predicate compiles a formula in its own unit.
func (b *builder) predicate(name string, e syntax.Expr, sc *scope) *Predicate {
	c := b.compiler
	c.unit = newUnit(judging)
	p := &Predicate{Name: name, File: sc.file, Span: e.Place(), unit: c.unit, steady: true}
	var tests []test
	for _, item := range c.definedConjuncts(e, sc) {
		x := c.expr(item.expr, item.scope, false)
		p.steady = p.steady && !x.deps.has(onWorld) && !x.deps.has(onChance)
		reads := c.readsOf(x.deps)
		tests = append(tests, c.recalled(x.sealed()).asTest("the formula "+name))
		p.conjuncts = append(p.conjuncts, conjunctTest{tests[len(tests)-1], reads, item.scope.file, item.expr.Place()})
	}
	p.test = connected(tests, true)
	return p
}

func (b *builder) expression(n *config.Name) *Expression {
	if n == nil {
		return nil
	}
	o := b.find(*n)
	if o == nil {
		return nil
	}
	e, sc := b.use(o)
	c := b.compiler
	c.unit = newUnit(judging)
	x := c.expr(e, sc, false)
	return &Expression{Name: n.Text, unit: c.unit, value: x.asValue()}
}
