package eval

import (
	"math/rand/v2"
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Host gives a specification access to its own run: it answers TLC!TLCGet,
// receives the output of TLC!Print and the values of TLC!TLCSet, and provides
// random numbers. All fields may be nil. Only one evaluator may use a Host.
type Host struct {
	Print     func(text string)
	Get       func(what string) (datum.Datum, bool) // TLCGet("level") and so on
	Set       func(what string, v datum.Datum) bool // TLCSet("exit", TRUE) and so on; returns false if what is unknown
	Registers map[int64]datum.Datum                 // of TLCGet(1) and TLCSet(1, v)
	Random    *rand.Rand
	Stop      *atomic.Bool // when it becomes true, evaluations soon end with an error of kind Interrupted
}

// Evaluator evaluates a program. Only one goroutine at a time may use it, and
// its methods must not be called while another one of them runs.
type Evaluator struct {
	program *Program
	host    Host
	at      site // of the expression that is being evaluated
	frames  map[*unit]*frame
	// returned holds the frames of calls that have returned, by the id of their
	// unit.
	returned    [][]*frame
	chains      []*chainState // not in use
	nested      int           // runs of universal quantifiers in actions that have not returned
	saved       []datum.Datum // slots of universal quantifiers in actions
	keepsFrames bool          // a value may need any of the frames
	yield       func(action int, s State) bool
	arguments   []datum.Datum // of the Call that is being evaluated
	ways        int64         // in which the condition that is being counted is true
	kept        []int         // variables that UNCHANGED has given values, innermost last
	missing     int           // how many variables have no value yet, while states are generated
	action      int           // the action that is taken
	composed    int64         // states in the middle of compositions
	recall      *recall
	deferred    deferral
	successor   Successor // which Successors yields
	// tests counts conjuncts of actions that are only tests because variables
	// have values already.
	tests int64
	gauge datum.Gauge // of the current evaluation
}

// Evaluator makes an evaluator.
func (p *Program) Evaluator(host Host) *Evaluator {
	e := &Evaluator{program: p, host: host, frames: map[*unit]*frame{}, recall: &recall{}}
	e.deferred.sources, e.deferred.again = make([]source, len(p.Variables)), make([]*assignment, len(p.Variables))
	return e
}

// poll ends the evaluation if the host has stopped it. Loops and calls use it,
// so that every evaluation ends soon.
func (e *Evaluator) poll(at site) {
	if e.host.Stop != nil && e.host.Stop.Load() {
		panic(&failure{Interrupted, at, "the evaluation was interrupted"})
	}
}

// grow ends the evaluation if it has outgrown the memory limit. Calls use it, and
// so do loops that keep what they compute.
func (e *Evaluator) grow(at site) {
	if e.gauge.Due() {
		e.at = at
		e.gauge.Measure()
	}
}

// frame returns the frame of a unit, which is made once.
func (e *Evaluator) frame(u *unit) *frame {
	f, ok := e.frames[u]
	if !ok {
		f = newFrame(u, e)
		e.frames[u] = f
	}
	f.depth, f.chains, e.saved, e.kept = 0, nil, e.saved[:0], e.kept[:0]
	e.nested = 0
	e.gauge = datum.Gauge{}
	e.recall.limitMemory()
	f.forget(*f.lasting)
	*f.lasting = (*f.lasting)[:0]
	clear(f.active)
	return f
}

// Initial calls yield with each initial state until yield returns false. If
// several ways lead to a state, it is yielded once for each of them. yield may
// use the state only until it returns.
func (e *Evaluator) Initial(yield func(s State) bool) (err error) {
	defer e.recover(&err)
	p := e.program
	f := e.frame(p.initUnit)
	f.s, e.missing, e.action = make(State, len(p.Variables)), len(p.Variables), 0
	e.yield = func(_ int, s State) bool { return yield(s) }
	p.init(f)
	return nil
}

// Next calls yield with each successor of s and the index of its action until
// yield returns false. As in TLC, if several ways lead to a successor, it is
// yielded once for each of them. yield may use the state only until it returns.
func (e *Evaluator) Next(s State, yield func(action int, t State) bool) (err error) {
	defer e.recover(&err)
	p := e.program
	if p.next == nil {
		return nil
	}
	f := e.frame(p.nextUnit)
	if f.t == nil {
		f.t = make(State, len(p.Variables))
	}
	clear(f.t)
	f.s, e.missing, e.action = s, len(p.Variables), 0
	e.yield = yield
	p.next(f)
	return nil
}

// Composed returns how many states the evaluator has generated in the middle of
// compositions A \cdot B. TLC counts them as generated.
func (e *Evaluator) Composed() int64 { return e.composed }

// Holds reports whether a predicate is true of s, or of the step from s to t.
func (e *Evaluator) Holds(p *Predicate, s, t State) (holds bool, err error) {
	defer e.recover(&err)
	f := e.frame(p.unit)
	f.s, f.t = s, t
	return p.test(f), nil
}

// Value returns the value of an expression in s, or in the step from s to t.
func (e *Evaluator) Value(x *Expression, s, t State) (v datum.Datum, err error) {
	defer e.recover(&err)
	f := e.frame(x.unit)
	f.s, f.t = s, t
	return x.value(f), nil
}

func (e *Evaluator) recover(err *error) {
	if panicked := recover(); panicked != nil {
		*err = e.program.recovered(e, panicked)
	}
}

// Predicate is a formula of the model, about one state or about a step.
type Predicate struct {
	Name string
	File string
	Span syntax.Span
	unit *unit
	test test
	// Antecedents are the formulas P of the parts P => Q of an invariant. A \A
	// around a part becomes a \E around P. If one of them is true in no state,
	// the invariant holds vacuously.
	Antecedents []*Predicate
	steady      bool
	conjuncts   []conjunctTest
}

// IsSteady reports whether the truth of a predicate depends only on the states:
// it uses no TLCGet and no random numbers, and prints nothing.
func (p *Predicate) IsSteady() bool { return p.steady }

// Expression is an expression of the model.
type Expression struct {
	Name  string
	unit  *unit
	value expr
}

// Action is a part of the next-state relation: a definition that Next is a
// disjunction of, directly or through other definitions.
type Action struct {
	Name string
	File string
	Span syntax.Span
}
