package eval

import (
	"errors"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
)

// Labeler generates steps like [Evaluator.Next], and labels each with an action
// and its arguments. Only one goroutine at a time may use it.
type Labeler struct {
	// Arity has the number of arguments of each selected action. Arguments that
	// are operators do not count.
	Arity map[string]int
	// Others are the sorted names of the actions that are not selected, and
	// neither contain a selected action nor are part of one.
	Others []string

	evaluator *Evaluator
	current   *label // of the step that is being generated

	// These fields are for compiling.
	selected, seen []string
	inside         bool // of a selected action
}

// label is a use of a selected action.
type label struct {
	name  string
	args  []expr
	frame *frame
}

// Labeler compiles the next-state relation again, to label steps with the
// selected definitions. Errors are of type *UnknownActionError or *Error, unless
// the model has no next-state relation.
func (p *Program) Labeler(host Host, selected []string) (_ *Labeler, err error) {
	if p.nextExpr == nil {
		return nil, errors.New("the model has no next-state relation: add SPECIFICATION, or INIT and NEXT, to its configuration")
	}
	own := p.fork()
	defer own.recoverCompiling(&err)
	l := &Labeler{Arity: map[string]int{}, selected: selected}
	c := own.compiler
	c.labels, c.unit, c.actions = l, newUnit(stepping), maps.Clone(c.actions)
	own.Actions, own.actionSites = slices.Clone(p.Actions), slices.Clone(p.actionSites)
	emit := func(f *frame) bool {
		if f.evaluator.missing > 0 {
			own.incomplete(f)
		}
		return f.evaluator.yield(f.evaluator.action, f.t)
	}
	own.next, own.nextUnit = c.generate(p.nextExpr, p.nextScope, then{act: emit, spine: true}), c.unit
	for _, name := range selected {
		if _, ok := l.Arity[name]; !ok {
			names := slices.Compact(slices.Sorted(slices.Values(l.seen)))
			return nil, &UnknownActionError{Name: name, Near: nearest(name, names), Names: names}
		}
	}
	l.Others = slices.Compact(slices.Sorted(slices.Values(l.Others)))
	l.evaluator = own.Evaluator(host)
	return l, nil
}

// Next calls yield with each successor of s until yield returns false. action is
// the first selected definition that the next-state relation entered to make
// the step. If there is none, action is another name and args is empty. yield
// may use args and t only until it returns.
func (l *Labeler) Next(s State, yield func(action string, args []datum.Datum, t State) bool) error {
	l.current = nil
	return l.evaluator.Next(s, func(action int, t State) bool {
		if l.current == nil {
			return yield(l.evaluator.program.Actions[action].Name, nil, t)
		}
		// An argument such as Head(queue) has a value only after the guards hold.
		args := make([]datum.Datum, len(l.current.args))
		for i, arg := range l.current.args {
			args[i] = arg(l.current.frame)
		}
		return yield(l.current.name, args, t)
	})
}

// labeled compiles the body of a definition. If a Labeler has selected the
// definition, the code labels its steps. named is true on the spine of Next.
func (c *compiler) labeled(o *semantic.Object, args []argument, named bool, compile func() act) act {
	l := c.labels
	if l == nil || c.enabling != nil || !c.outermost() {
		return compile()
	}
	selected := slices.Contains(l.selected, o.Name)
	if !selected && !named {
		return compile()
	}
	l.seen = append(l.seen, o.Name)
	seen, inside := len(l.seen), l.inside
	l.inside = inside || selected
	body := compile()
	l.inside = inside
	if !selected {
		if !inside && len(l.seen) == seen {
			l.Others = append(l.Others, o.Name)
		}
		return body
	}
	c.forgoes()
	own := &label{name: o.Name}
	for i, a := range args {
		if o.Params[i].Arity == 0 {
			own.args = append(own.args, c.argumentCode(a, false).sealed().asValue())
		}
	}
	if n, ok := l.Arity[o.Name]; ok && n != len(own.args) {
		panic(&failure{Unsupported, c.site(o.Body, c.moduleScope(o.Module)), "two definitions have the name " + o.Name + ": wrap each in a definition with its own name"})
	}
	l.Arity[o.Name] = len(own.args)
	return func(f *frame) bool {
		if l.current != nil {
			return body(f)
		}
		l.current, own.frame = own, f
		more := body(f)
		l.current = nil
		return more
	}
}
