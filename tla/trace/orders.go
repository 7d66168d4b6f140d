package trace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// ErrUndecided is wrapped by the error about a search that reached
// Options.MaxStates before it found an order or ruled out all.
var ErrUndecided = errors.New("undecided")

// CheckRecording looks for an order of the events that the clocks allow and
// that is a behavior of the program, from one of its initial states, in which
// the invariants and the safety properties hold. If there is none, the result has
// a Failure, and its Behavior is a longest order that the specification allows.
//
// The search is depth first. It tries events in the order of their timestamps,
// and visits each pair of a cut and a state once, comparing them by 64-bit
// fingerprints. If the first choice always fits, it visits one state per event.
//
// An event matches only the uses of its action that the next-state relation
// reaches through disjunctions, \E and definitions. If no order is found and
// the search tried an action that has another use, there is no verdict.
//
// Errors are of type *RecordingError for such a use and for an unknown action
// or variable, *UncheckedError, ErrAssumption, ErrUndecided,
// ErrTooManyCandidates, errors of evaluation, and the error of the context.
func CheckRecording(ctx context.Context, p *eval.Program, r *Recording, o Options) (*Result, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	if len(r.processes) == 0 {
		return nil, ErrEmpty
	}
	o.MaxCandidates = cmp.Or(o.MaxCandidates, DefaultMaxCandidates)
	o.MaxStates = cmp.Or(o.MaxStates, 1_000_000+10*r.Events)
	s := &search{recording: r, options: o, cut: make(cut, len(r.processes)), seen: map[visit]struct{}{}, tried: map[string]*recorded{}}
	steps, err := s.compile(p)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { s.stop.Store(true) })()
	host := eval.Host{Stop: &s.stop}
	s.judge, s.evaluator = steps.Judge(host), p.Evaluator(host)
	if s.invariants, err = newInvariants(p, host, o); err != nil {
		return nil, err
	}
	var result *Result
	if err = s.run(ctx); err == nil {
		result, err = s.result(steps)
	}
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return nil, err
	}
	return result, s.invariants.report(result)
}

// result describes a search that has ended.
func (s *search) result(steps *eval.Steps) (r *Result, err error) {
	r = &Result{Candidates: 1, Most: 1, States: len(s.seen), Variables: s.program.Variables}
	if s.longest == nil { // every initial state violates an invariant
		r.Failure = s.invariants.blame(&Failure{})
		return r, nil
	}
	if s.longest.events < s.recording.Events {
		if r.Failure, err = s.failure(); err == nil {
			err = s.unmatched(steps, r.Failure)
		}
	}
	r.Events, r.Behavior = s.longest.events, s.longest.behavior()
	return r, err
}

// visit identifies nodes that have the same future.
type visit struct {
	cut, state uint64
	hidden     int
}

// signature is an action with a number of given arguments.
type signature struct {
	action string
	args   int
}

type search struct {
	recording  *Recording
	options    Options
	program    *eval.Program
	judge      *eval.Judge
	evaluator  *eval.Evaluator
	invariants *invariants
	stop       atomic.Bool
	calls      map[signature]*eval.Call // nil for a stuttering action that the specification lacks
	variables  map[string]int
	weights    []uint64 // a cut's fingerprint is the sum of the weights of its events' processes

	cut       cut // of the current node
	seen      map[visit]struct{}
	waiting   int     // pending nodes, which MaxStates limits too
	longest   *node   // the first node with the most events
	violating *node   // the same among those that violate an invariant
	path      []*node // from an initial state to the current node

	tried map[string]*recorded // for each action, the last event that was tried
}

// compile resolves the actions and variables of all events.
func (s *search) compile(p *eval.Program) (*eval.Steps, error) {
	steps, err := p.Steps()
	if err != nil {
		return nil, err
	}
	s.program, s.calls, s.variables = p, map[signature]*eval.Call{}, map[string]int{}
	for i, name := range p.Variables {
		s.variables[name] = i
	}
	random := rand.New(rand.NewPCG(1, 1))
	for _, process := range s.recording.processes {
		s.weights = append(s.weights, random.Uint64()|1)
		for _, e := range process.events {
			for _, c := range e.changes {
				if _, ok := s.variables[c.variable]; !ok {
					return nil, e.errorf("the specification has no variable %s; its variables are %v", c.variable, p.Variables)
				}
			}
			key := signature{e.action, len(e.args)}
			if _, ok := s.calls[key]; ok {
				continue
			}
			s.calls[key], err = steps.Call(key.action, key.args)
			var unknown *eval.UnknownActionError
			if err != nil && (!errors.As(err, &unknown) || !slices.Contains(s.options.Stutters, e.action)) {
				return nil, e.errorf("%w", err)
			}
		}
	}
	return steps, nil
}

// run searches until an order has all events, or no order is left.
func (s *search) run(ctx context.Context) error {
	root := &node{expanded: true}
	err := s.evaluator.Initial(func(t eval.State) bool { return s.offer(root, &node{}, t) })
	if err := cmp.Or(err, s.tooMany(root)); err != nil {
		return err
	}
	if len(root.pending) == 0 {
		return errors.New("the specification has no initial state")
	}
	for at := root; ctx.Err() == nil; {
		switch {
		case len(at.pending) > 0:
			next := at.pending[0]
			at.pending[0], at.pending = nil, at.pending[1:]
			s.waiting--
			if entered, err := s.enter(next); err != nil || entered && next.events == s.recording.Events {
				return err
			} else if entered {
				at = next
			}
		case !at.expanded:
			if err := s.expand(at); err != nil {
				return err
			}
		case at == root:
			return nil
		default:
			if at.event != nil {
				s.cut[at.event.process.index]--
			}
			s.path = slices.Delete(s.path, len(s.path)-1, len(s.path))
			at = cmp.Or(at.parent, root)
		}
	}
	return ctx.Err()
}

// enter moves the search to a node, unless an equal one was visited or it
// violates an invariant or a property.
func (s *search) enter(n *node) (bool, error) {
	key := visit{n.cut, n.hash, n.hidden}
	if _, ok := s.seen[key]; ok {
		return false, nil
	}
	if !s.allow(n) {
		if s.violating == nil || n.events > s.violating.events {
			s.violating = n
		}
		return false, nil
	}
	if len(s.seen) == s.options.MaxStates {
		return false, s.undecided()
	}
	s.seen[key] = struct{}{}
	if n.event != nil {
		s.cut[n.event.process.index]++
	}
	if s.longest == nil || n.events > s.longest.events {
		s.longest = n
	}
	s.path = append(s.path, n)
	s.releaseState()
	if s.options.Progress != nil && len(s.seen)%(1<<14) == 0 {
		s.options.Progress(s.longest.events, len(s.seen))
	}
	return true, nil
}

// allow reports whether the invariants hold in a node, and the properties in the
// step to it.
func (s *search) allow(n *node) bool {
	if !s.invariants.allow(n.state, n.events, n.place) {
		return false
	}
	if n.parent == nil {
		return s.invariants.allowInitial(n.state, n.events, n.place)
	}
	return s.invariants.allowStep(n.parent.state, n.state, n.events, n.place)
}

// releaseState drops the state that has just left the end of the path, unless
// the search may return to it for another choice. Hidden steps are always such
// a choice.
func (s *search) releaseState() {
	keep := s.options.KeepStates
	if keep == 0 || keep >= len(s.path) || s.options.Hidden > 0 {
		return
	}
	n := s.path[len(s.path)-1-keep]
	stepsToCheck := len(n.pending) > 0 && len(s.invariants.steps) > 0
	if n.expanded && !stepsToCheck {
		n.state = nil
	}
}

// earlier is the order in which the search tries the events of a cut.
func earlier(a, b *recorded) int {
	return cmp.Or(cmp.Compare(a.time, b.time), cmp.Compare(a.line, b.line), cmp.Compare(a.process.index, b.process.index))
}

// nextAfter returns the first event after tried that the clocks allow at a cut.
func (s *search) nextAfter(c cut, tried *recorded) (next *recorded) {
	for _, p := range s.recording.processes {
		if e := c.ready(p); e != nil && (tried == nil || earlier(tried, e) < 0) && (next == nil || earlier(e, next) < 0) {
			next = e
		}
	}
	return next
}

// expand generates the successors of a node by the next event to try or, after
// the last event, by hidden steps.
func (s *search) expand(n *node) error {
	e := s.nextAfter(s.cut, n.tried)
	if e == nil {
		n.expanded = true
		if n.hidden == s.options.Hidden {
			return nil
		}
		err := s.evaluator.Next(n.state, func(action int, t eval.State) bool {
			return s.offer(n, &node{parent: n, action: s.program.Actions[action].Name, events: n.events, hidden: n.hidden + 1, cut: n.cut}, t)
		})
		return cmp.Or(err, s.tooMany(n))
	}
	n.tried, s.tried[e.action] = e, e
	n.expanded = n.hidden == s.options.Hidden && s.nextAfter(s.cut, e) == nil
	err := s.successors(e, n.state, func(t eval.State) bool {
		return s.mismatches(e, t) > 0 ||
			s.offer(n, &node{parent: n, event: e, action: e.action, events: n.events + 1, cut: n.cut + s.weights[e.process.index]}, t)
	})
	if err := cmp.Or(err, s.tooMany(n)); err != nil {
		return fmt.Errorf("%s:%d: %s: %w", e.process.file, e.line, e, err)
	}
	return nil
}

// successors yields the states to which an event's action leads.
func (s *search) successors(e *recorded, from eval.State, yield func(eval.State) bool) error {
	call := s.calls[signature{e.action, len(e.args)}]
	if slices.Contains(s.options.Stutters, e.action) && !yield(from) || call == nil {
		return nil
	}
	return s.judge.Successors(call, e.args, from, yield)
}

// offer adds a successor with a copy of the state. It returns false if there
// are too many.
func (s *search) offer(n, next *node, t eval.State) bool {
	next.hash = t.Hash()
	if last := len(n.pending) - 1; last < 0 || n.pending[last].hash != next.hash {
		next.state = slices.Clone(t)
		n.pending = append(n.pending, next)
		s.waiting++
	}
	return len(n.pending) <= s.options.MaxCandidates
}

func (s *search) tooMany(n *node) error {
	if len(n.pending) > s.options.MaxCandidates {
		return fmt.Errorf("%w: more than %d", ErrTooManyCandidates, s.options.MaxCandidates)
	}
	if s.longest != nil && s.waiting > s.options.MaxStates {
		return s.undecided()
	}
	return nil
}

// mismatches counts the recorded values of an event that a state does not have.
func (s *search) mismatches(e *recorded, t eval.State) (n int) {
	for _, c := range e.changes {
		if v := partOf(t[s.variables[c.variable]], c.path); v.IsZero() || !datum.Identical(v, c.value) {
			n++
		}
	}
	return n
}

// partOf returns the part of a value at a path, or the zero Datum.
func partOf(v datum.Datum, path []datum.Datum) datum.Datum {
	part, _ := guarded(func() datum.Datum { // an argument of the wrong kind selects nothing
		for _, arg := range path {
			var ok bool
			if v, ok = datum.Apply(v, arg); !ok {
				return datum.Datum{}
			}
		}
		return v
	})
	return part
}
