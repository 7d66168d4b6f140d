package eval

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
)

// Steps holds the actions of a program as formulas about two states, and its
// initial predicate as a formula about one. Evaluator.Next generates the steps
// from a state. These formulas check a given step. Each action is compiled when
// it is first needed, because a model seldom takes all of them.
type Steps struct {
	initial *Step
	byName  map[string]func() (*Step, error)
	names   []string
	divided map[string]bool

	mu      sync.Mutex // held while compiling
	program *Program   // a copy, so that compiling here does not disturb evaluators of the original
	failed  error      // after it, the compiler may hold unfinished code
	// compiled is the program as it was after the last compilation. Judges use it,
	// so that they can run during the next one.
	compiled atomic.Pointer[Program]
}

// Step is an action as a formula about two states. The formula is the
// next-state relation, reduced to the branches that lead to the definition with
// the name of the action. Existential quantifiers on the way bind its
// parameters. So a step is a step of the action if there are parameters for
// which the formula is true. A definition can be named if only disjunctions,
// existential quantifiers and definitions lie between Next and the definition.
// A graph has fewer names: only those that TLC gives to edges.
type Step struct {
	Name    string
	unit    *unit
	formula node
}

// Binding is a name and its value. The name is bound in an action, or on the
// way from Next to it.
type Binding struct {
	Name  string
	Value datum.Datum
}

func (b Binding) String() string { return b.Name + " = " + b.Value.String() }

// Steps finds the actions of a program, and compiles its initial predicate.
// Errors are of type *Error.
func (p *Program) Steps() (*Steps, error) {
	s := &Steps{program: p.fork(), byName: map[string]func() (*Step, error){}, divided: map[string]bool{}}
	err := s.extend(func() {
		if p.nextExpr != nil {
			s.findActions()
		}
		s.initial = s.compileInitial()
	})
	if err != nil {
		return nil, err
	}
	return s, nil
}

// extend runs compile, which adds code to the program, and passes the result to
// the judges.
func (s *Steps) extend(compile func()) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failed != nil {
		return s.failed
	}
	defer func() { s.failed = err }()
	defer s.program.compiling(&err)
	compile()
	compiled := *s.program
	s.compiled.Store(&compiled)
	return nil
}

// fork returns a copy of the program in which more code can be compiled.
func (p *Program) fork() *Program {
	own := *p
	own.sites, own.siteNumbers = slices.Clone(p.sites), map[place]site{}
	c := *p.compiler
	c.program, c.size, c.depth = &own, 0, 0
	c.instances, c.closed, c.routines, c.files = maps.Clone(c.instances), maps.Clone(c.closed), maps.Clone(c.routines), maps.Clone(c.files)
	c.acts = maps.Clone(c.acts)
	c.readings, c.readingNumbers, c.derived = slices.Clone(c.readings), maps.Clone(c.readingNumbers), slices.Clone(c.derived)
	own.compiler = &c
	return &own
}

// recoverCompiling, when deferred, turns a failure of the compiler into *err.
func (p *Program) recoverCompiling(err *error) {
	switch reason := recover().(type) {
	case nil:
	case *Error:
		*err = reason
	case *failure:
		*err = p.errorAt(reason.kind, reason.site, reason.message)
	default:
		panic(reason)
	}
}

// Names returns the names of the actions. The first is Next, which is all
// actions together.
func (s *Steps) Names() []string { return s.names }

// IsDivided reports whether an action consists of other actions that have names.
func (s *Steps) IsDivided(action string) bool {
	return s.divided[action] || len(s.names) > 1 && action == s.names[0]
}

// Variables returns the variables of a state, in their order.
func (s *Steps) Variables() []string { return s.program.Variables }

// Find returns the action with this name. The error is of type
// *UnknownActionError, or *Error if the action cannot be compiled. Several
// goroutines may call Find, also while judges run.
func (s *Steps) Find(action string) (*Step, error) {
	if compiled, ok := s.byName[action]; ok {
		return compiled()
	}
	return nil, &UnknownActionError{Name: action, Near: nearest(action, s.names), Names: s.names}
}

// Initial returns the initial predicate.
func (s *Steps) Initial() *Step { return s.initial }

// findActions lists the whole next-state relation, and then each definition
// that can be named.
func (s *Steps) findActions() {
	c := s.program.compiler
	c.unit = newUnit(judging)
	all := &pruning{compiler: c, divided: map[string]bool{}}
	all.of(s.program.nextExpr, s.program.nextScope)
	for _, name := range append([]string{"Next"}, all.seen...) {
		if s.byName[name] != nil {
			continue
		}
		s.names = append(s.names, name)
		s.byName[name] = sync.OnceValues(func() (step *Step, err error) {
			err = s.extend(func() { step = s.compile(name) })
			return step, err
		})
		// This notes the definitions on the way to the action as divided.
		way := &pruning{compiler: c, name: name, divided: s.divided, onlyWay: true}
		way.of(s.program.nextExpr, s.program.nextScope)
	}
}

// compile compiles the action with this name.
func (s *Steps) compile(name string) *Step {
	c := s.program.compiler
	c.unit = newUnit(judging)
	step := &Step{Name: name, unit: c.unit}
	whole := &formulas{compiler: c, within: &within{name: name}}
	branches := &pruning{compiler: c, name: name, divided: map[string]bool{}}
	if step.formula = branches.of(s.program.nextExpr, s.program.nextScope); step.formula == nil {
		step.formula = whole.of(s.program.nextExpr, s.program.nextScope)
	}
	return step
}

func (s *Steps) compileInitial() *Step {
	c := s.program.compiler
	c.unit = newUnit(judging)
	step := &Step{Name: "Init", unit: c.unit}
	all := &formulas{compiler: c, within: &within{name: "the initial predicate"}, initial: true}
	var parts []node
	for _, p := range s.program.inits {
		parts = append(parts, all.of(p.expr, p.scope))
	}
	step.formula = and(parts)
	return step
}

// isEntered reports whether a use of an object stands for the body of its
// definition. Definitions that are computed in Go or called are not entered.
func (c *compiler) isEntered(o *semantic.Object) bool {
	if o.Kind != semantic.Definition && o.Kind != semantic.Statement {
		return false
	}
	if o.Inner != nil {
		return true
	}
	_, assigned := c.constants[o]
	return !assigned && !o.Recursive && o.Function == nil && o.Body != nil && !c.isNative(o)
}

// Judge checks steps against actions. Only one goroutine at a time may use it.
type Judge struct {
	steps     *Steps
	evaluator *Evaluator
}

// Judge returns a new Judge.
func (s *Steps) Judge(host Host) *Judge { return &Judge{s, s.compiled.Load().Evaluator(host)} }

// frame prepares a frame for judging a step.
func (j *Judge) frame(step *Step, s, t State) *frame {
	// The step may have been compiled after the judge was made.
	j.evaluator.program = j.steps.compiled.Load()
	f := j.evaluator.frame(step.unit)
	f.s, f.t = s, t
	return f
}

// Holds reports whether the step from s to t is a step of the action. For the
// initial predicate t is nil. If the formula cannot be evaluated for some
// parameters, these parameters do not allow the step. This happens, for
// example, if t has values of a kind that the specification never makes.
func (j *Judge) Holds(step *Step, s, t State) bool {
	holds, _ := j.Decide(step, s, t)
	return holds
}

// Decide is like Holds. If the result is false and the evaluation stopped at one
// of the engine's limits, it also returns that *Error: the step may be allowed.
func (j *Judge) Decide(step *Step, s, t State) (bool, error) {
	holds, err := j.quick(step, s, t)
	if err == nil {
		return holds, nil
	}
	holds = step.formula.judge(j.frame(step, s, t)).failed == 0
	if failed := (*Error)(nil); !holds && errors.As(err, &failed) && failed.IsInconclusive() {
		return false, err
	}
	return holds, nil
}

// quick evaluates the formula up to the first error.
func (j *Judge) quick(step *Step, s, t State) (holds bool, err error) {
	defer j.evaluator.recover(&err)
	return step.formula.holds(j.frame(step, s, t)), nil
}

// Explain finds the parameters for which the step comes closest to a step of
// the action, and says which conjuncts do not hold for them. There are none if
// the step is a step of the action.
func (j *Judge) Explain(step *Step, s, t State) *Explanation {
	x := &Explanation{Action: step.Name, Variables: j.steps.program.Variables}
	f := j.frame(step, s, t)
	score := step.formula.judge(f)
	x.Held, x.Failed = score.held, score.failed
	step.formula.tell(f, x)
	return x
}
