package check

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// SimulateOptions configures a simulation.
type SimulateOptions struct {
	// Seed chooses the walks. Equal seeds give equal walks, for any number of
	// Workers.
	Seed uint64
	// Depth is the greatest number of states in a walk; 0 stands for 100, as in
	// TLC. With AnyDepth, a walk goes on until a state has no successor.
	Depth int
	// Generate builds only one random successor of each state, like TLC's option
	// -generate. That suits a model whose states have too many successors to
	// enumerate. Invariants are then not checked in the other successors. See
	// [eval.Program.Shuffled].
	Generate bool
	// Traces is the number of walks; 0 means that walks are taken until
	// MaxDuration has passed or the context ends.
	Traces int64
	// MaxDuration ends the walks after this time; 0 is no limit. Unlike the end of
	// the context, it lets the postconditions be evaluated.
	MaxDuration time.Duration
	// Workers, Progress, Interval and Out are as in Options. Progress reports
	// no distinct states.
	Workers  int
	Progress func(Progress)
	Interval time.Duration
	Out      io.Writer
}

// AnyDepth is the SimulateOptions.Depth of walks without a limit.
const AnyDepth = -1

// defaultDepth is the default of TLC.
const defaultDepth = 100

// SimulationStats are the numbers of a simulation.
type SimulationStats struct {
	Seed    uint64 `json:"seed"`
	Traces  int64  `json:"traces"` // walks that were begun
	Longest int    `json:"longest"`
}

func (o *SimulateOptions) validate() error {
	var err error
	if o.Depth < AnyDepth || o.Traces < 0 {
		err = fmt.Errorf("check: options: Depth is %d and Traces is %d, expected 0 or more", o.Depth, o.Traces)
	}
	common := Options{Workers: o.Workers, Interval: o.Interval, MaxDuration: o.MaxDuration}
	return errors.Join(err, common.validate())
}

// simulation is one call of Simulate.
type simulation struct {
	spec     *Spec
	o        SimulateOptions
	formulas []*eval.Predicate
	start    time.Time
	out      printer
	walkers  []*walker
	initial  []eval.State
	yielded  int64 // the number of states that Init yielded
	alone    bool

	shuffled  *eval.Program   // nil without SimulateOptions.Generate
	behaviors *eval.Behaviors // nil if liveness is not checked
	sawFair   atomic.Bool     // some walk contained a fair behavior
	skipped   *skippedWalk    // guarded by mu
	concluded bool            // the postconditions were evaluated

	next    atomic.Int64 // the number of the next walk
	stopped atomic.Bool
	// canceled is true after the context has ended.
	canceled atomic.Bool
	quitting atomic.Bool
	// most is the number of the first walk that found an error, or the number
	// of walks if none did. Walks from this number on are not needed.
	most atomic.Int64
	mu   sync.Mutex
	best *ending
}

// ending is a finding, and the walk that ended with it.
type ending struct {
	finding
	walk  int64
	trace []Step
	loop  int // as in Result
}

// Simulate takes random walks from initial states. In each state it draws one
// of the possible actions, and then one of the steps of this action. It checks
// invariants and properties of steps for all steps of this action, as Run does.
// As in TLC's simulation, a state is also a deadlock if constraints exclude all
// its successors.
//
// The result is OK if no error was found in the walks that the options ask for.
// If time runs out first, which Result.Limit says, it is Undecided. Without a
// number of walks, time is their regular end, provided that one has taken a step.
// If several walks find an error, the result is that of the walk that was begun
// first.
func Simulate(ctx context.Context, spec *Spec, o SimulateOptions) (*Result, error) {
	return simulate(ctx, spec, nil, o)
}

// simulate is Simulate, and SimulateTemporal if b is not nil.
func simulate(ctx context.Context, spec *Spec, b *eval.Behaviors, o SimulateOptions) (_ *Result, err error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	if o.Depth == 0 {
		o.Depth = defaultDepth
	}
	s := &simulation{spec: spec, o: o, formulas: spec.stateFormulas(), start: time.Now(), out: printer{w: o.Out}, behaviors: b}
	if o.Generate {
		if s.shuffled, err = spec.Shuffled(); err != nil {
			return nil, err
		}
	}
	if s.most.Store(o.Traces); o.Traces == 0 {
		s.most.Store(1<<63 - 1)
	}
	for id := range workers(o.Workers) {
		s.walkers = append(s.walkers, newWalker(s, id))
	}
	walking := ctx
	if o.MaxDuration > 0 {
		var cancel context.CancelFunc
		walking, cancel = context.WithTimeoutCause(ctx, o.MaxDuration, fmt.Errorf("the time limit of %v was reached", o.MaxDuration))
		defer cancel()
	}
	stop := tell(o.Progress, o.Interval, s.progress)
	prepared := s.run(walking)
	if prepared && s.best == nil && ctx.Err() == nil && !s.cutShort() {
		s.conclude(ctx)
	}
	stop()
	return s.result(walking), nil
}

// follow makes evaluations end with a context. When unfollow has returned, the
// context has no further effect.
func (s *simulation) follow(ctx context.Context) (unfollow func()) {
	interrupt := func() {
		s.stopped.Store(true)
		s.canceled.Store(true)
	}
	done := make(chan struct{})
	unwatch := context.AfterFunc(ctx, func() {
		interrupt()
		close(done)
	})
	if ctx.Err() != nil {
		interrupt() // AfterFunc uses a goroutine, which the first walks could outrun
	}
	return func() {
		if !unwatch() {
			<-done
		}
	}
}

// run takes the walks. It returns false if it did not get past the assumptions and
// the initial states.
func (s *simulation) run(ctx context.Context) (prepared bool) {
	defer s.follow(ctx)()
	first := s.walkers[0]
	s.alone = true
	if !first.prepare() {
		return false
	}
	first.host.share(s.hosts())
	s.alone = false
	if len(s.initial) > 0 {
		var wg sync.WaitGroup
		for _, w := range s.walkers {
			wg.Go(func() { w.work(ctx) })
		}
		wg.Wait()
	}
	s.alone = true
	return true
}

// cutShort reports whether time has run out before a given number of walks.
func (s *simulation) cutShort() bool {
	return s.o.Traces > 0 && s.stopped.Load() && !s.quitting.Load()
}

// conclude evaluates the postconditions.
func (s *simulation) conclude(ctx context.Context) {
	s.canceled.Store(false) // MaxDuration applies only to the walks
	defer s.follow(ctx)()
	first := s.walkers[0]
	first.host.level = 0
	f := s.spec.conclude(first.e)
	if f != nil {
		s.note(&ending{finding: *f})
	}
	s.concluded = f == nil
}

// note keeps the finding of the first walk.
func (s *simulation) note(e *ending) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var failed *eval.Error
	if errors.As(e.err, &failed) && failed.Kind == eval.Interrupted {
		return
	}
	if s.best == nil || e.walk < s.best.walk {
		s.best = e
		s.most.Store(e.walk)
	}
}

func (s *simulation) generated() (n int64) {
	for _, w := range s.walkers {
		n += w.generated.Load()
	}
	return n
}

// taken returns the number of walks that were begun.
func (s *simulation) taken() (n int64) {
	for _, w := range s.walkers {
		n += w.walks.Load()
	}
	return n
}

func (s *simulation) progress() Progress {
	return Progress{Depth: max(s.o.Depth, 0), Generated: s.generated(), Elapsed: time.Since(s.start)}
}

func (s *simulation) result(ctx context.Context) *Result {
	r := &Result{variables: s.spec.Variables, Actions: make([]ActionStats, len(s.spec.Actions))}
	r.Stats = Stats{Initial: s.yielded, Generated: s.generated(), Duration: time.Since(s.start)}
	r.Simulation = &SimulationStats{Seed: s.o.Seed, Traces: s.taken()}
	for _, w := range s.walkers {
		r.Simulation.Longest = max(r.Simulation.Longest, w.longest)
	}
	for i, a := range s.spec.Actions {
		r.Actions[i] = ActionStats{Name: a.Name, File: a.File, Span: a.Span}
		for _, w := range s.walkers {
			r.Actions[i].Generated += w.yields[i]
		}
	}
	r.Actions = s.spec.undivided(r.Actions)
	switch {
	case s.best != nil:
		f := s.best
		r.Verdict, r.Property, r.File, r.Span, r.Err, r.Trace = f.verdict, f.name, f.file, f.span, f.err, f.trace
		r.Loop = f.loop
		s.spec.alias(r, s.walkers[0].host.replayer())
	case s.quitting.Load():
		r.Limit = exitLimit
		if r.Simulation.Traces < s.o.Traces || r.Simulation.Longest <= 1 {
			r.Verdict = Undecided
		}
	case s.stopped.Load():
		r.Limit = interrupted(ctx)
		if s.cutShort() || r.Simulation.Longest <= 1 {
			r.Verdict = Undecided
		}
	}
	if s.behaviors != nil && len(s.initial) > 0 {
		r.Unchecked = s.uncheckedLiveness()
	}
	if s.spec.Postcondition != nil && !s.concluded {
		r.Unchecked = append(r.Unchecked, "the postconditions: the walks were interrupted; give them a number or a time limit")
	}
	r.requireAll(s.spec, Coverage{Initial: s.yielded > 0, Within: len(s.initial) > 0, Temporal: s.behaviors != nil})
	return r
}

// errStopped ends a walk after a finding.
var errStopped = errors.New("check: stopped")

// walker takes random walks.
type walker struct {
	s    *simulation
	host *host
	e    Evaluator
	dice *rand.Rand

	shuffled Evaluator  // yields the successors with SimulateOptions.Generate; otherwise nil
	graph    *walkGraph // nil if liveness is not checked
	// gauge limits the memory of the states that are kept: the initial states, and
	// then those of one walk and the successors of its last state.
	gauge datum.Gauge

	walk    int64
	path    []Step
	found   []successor // the successors of the last state of path
	choices []int       // the actions that were not tried yet
	inside  []int       // the successors of one action that no constraint excludes

	generated, walks atomic.Int64
	yields           []int64 // the number of states that each action yielded
	longest          int
}

type successor struct {
	action int
	state  eval.State
}

func newWalker(s *simulation, id int) *walker {
	w := &walker{s: s, yields: make([]int64, len(s.spec.Actions))}
	w.host = newHost(s, id)
	w.e = s.spec.New(w.host.forStates())
	if s.shuffled != nil {
		w.shuffled = s.shuffled.Evaluator(w.host.forStates())
	}
	if s.behaviors != nil {
		w.graph = newWalkGraph(s, &w.host.chance)
	}
	return w
}

// prepare evaluates the assumptions and the initial states, and reports whether
// they have no errors.
func (w *walker) prepare() bool {
	if f := w.s.spec.assume(w.e); f != nil {
		w.s.note(&ending{finding: *f})
		return false
	}
	var all []eval.State
	if err := w.e.Initial(func(t eval.State) bool {
		w.generated.Add(1)
		w.s.yielded++
		w.gauge.Step()
		all = append(all, slices.Clone(t))
		return !w.s.stopped.Load()
	}); err != nil {
		w.s.note(&ending{finding: finding{verdict: SpecFailed, err: err}})
		return false
	}
	for _, t := range all {
		in, err := w.check(nil, successor{-1, t})
		if err != nil {
			return false
		}
		if in {
			w.s.initial = append(w.s.initial, t)
		}
	}
	return true
}

// work takes walks until no more are needed.
func (w *walker) work(ctx context.Context) {
	for !w.s.stopped.Load() {
		w.walk = w.s.next.Add(1) - 1
		if w.walk >= w.s.most.Load() {
			return
		}
		w.walks.Add(1)
		w.dice = rand.New(rand.NewPCG(w.s.o.Seed, uint64(w.walk)))
		w.host.chance.Seed(^w.s.o.Seed, uint64(w.walk))
		w.path = append(w.path[:0], w.s.spec.step(-1, w.s.initial[w.dice.IntN(len(w.s.initial))]))
		w.gauge = datum.Gauge{}
		for len(w.path) != w.s.o.Depth && w.walk <= w.s.most.Load() && !w.s.stopped.Load() && w.step() {
		}
		w.longest = max(w.longest, len(w.path))
		if w.graph != nil && w.walk < w.s.most.Load() { // neither this walk nor an earlier one has a finding
			w.checkLiveness(ctx)
		}
	}
}

// generate is step with SimulateOptions.Generate. It takes the first successor in
// a random order that the constraints allow.
func (w *walker) generate(from eval.State) bool {
	var taken bool
	var finished error // a finding has ended the walk
	w.host.level = len(w.path)
	err := w.shuffled.Next(from, func(action int, t eval.State) bool {
		w.generated.Add(1)
		w.yields[action]++
		w.gauge.Step()
		t = slices.Clone(t)
		taken, finished = w.check(from, successor{action, t})
		if taken {
			w.path = append(w.path, w.s.spec.step(action, t))
		}
		return !taken && finished == nil && !w.s.stopped.Load()
	})
	switch {
	case err != nil:
		w.end(finding{verdict: SpecFailed, err: err}, nil)
	case taken:
		return true
	case finished == nil && !w.s.stopped.Load() && w.s.spec.CheckDeadlock:
		w.end(finding{verdict: Deadlock}, nil)
	}
	return false
}

// step takes one step of a walk, and reports whether there was one.
func (w *walker) step() bool {
	from := w.path[len(w.path)-1].State
	if w.shuffled != nil {
		return w.generate(from)
	}
	if !w.successors(from) {
		return false
	}
	for len(w.choices) > 0 {
		at := w.dice.IntN(len(w.choices))
		action := w.choices[at]
		w.choices = slices.Delete(w.choices, at, at+1)
		w.inside = w.inside[:0]
		for i, t := range w.found {
			if t.action != action {
				continue
			}
			in, err := w.check(from, t)
			if err != nil {
				return false
			}
			if in {
				w.inside = append(w.inside, i)
			}
		}
		if len(w.inside) > 0 {
			t := w.found[w.inside[w.dice.IntN(len(w.inside))]]
			w.path = append(w.path, w.s.spec.step(t.action, t.state))
			return true
		}
	}
	if w.s.spec.CheckDeadlock {
		w.end(finding{verdict: Deadlock}, nil)
	}
	return false
}

// successors collects the states that Next yields, and the possible actions. It
// reports whether the walk can go on.
func (w *walker) successors(from eval.State) bool {
	w.found, w.choices = w.found[:0], w.choices[:0]
	w.host.level = len(w.path)
	err := w.e.Next(from, func(action int, t eval.State) bool {
		w.generated.Add(1)
		w.yields[action]++
		w.gauge.Step()
		w.found = append(w.found, successor{action, slices.Clone(t)})
		if !slices.Contains(w.choices, action) {
			w.choices = append(w.choices, action)
		}
		return !w.s.stopped.Load()
	})
	if err != nil {
		w.end(finding{verdict: SpecFailed, err: err}, nil)
	}
	return err == nil && !w.s.stopped.Load()
}

// check checks a state, and the step to it from the state before, which is nil
// for an initial state. It reports whether the constraints allow the state and
// the step. It returns an error after a finding.
func (w *walker) check(from eval.State, t successor) (in bool, err error) {
	level := len(w.path)
	if from == nil {
		level = 0
	}
	defer func() { w.host.level = level }()
	w.host.level = level + 1
	if err := w.holdAll(w.s.formulas, t.state, nil, InvariantViolated, InvariantFailed, t); err != nil {
		return false, err
	}
	if in, err = w.allow(w.s.spec.Constraints, t.state, nil, t); err != nil {
		return false, err
	}
	if from == nil {
		return in, w.holdAll(w.s.spec.InitialProperties, t.state, nil, PropertyViolated, SpecFailed, t)
	}
	w.host.level = level
	if err := w.holdAll(w.s.spec.StepProperties, from, t.state, PropertyViolated, SpecFailed, t); err != nil || !in {
		return false, err
	}
	return w.allow(w.s.spec.ActionConstraints, from, t.state, t)
}

// holdAll returns an error if a formula does not hold.
func (w *walker) holdAll(formulas []*eval.Predicate, s, t eval.State, violated, failed Verdict, last successor) error {
	for _, p := range formulas {
		holds, err := w.e.Holds(p, s, t)
		if holds && err == nil {
			continue
		}
		f := finding{verdict: violated, name: p.Name, file: p.File, span: p.Span, err: err}
		if err != nil {
			f.verdict = failed
		}
		w.end(f, &last)
		return errStopped
	}
	return nil
}

// allow reports whether all constraints hold.
func (w *walker) allow(constraints []*eval.Predicate, s, t eval.State, last successor) (bool, error) {
	for _, p := range constraints {
		holds, err := w.e.Holds(p, s, t)
		if err != nil {
			w.end(finding{verdict: SpecFailed, name: p.Name, file: p.File, span: p.Span, err: err}, &last)
			return false, errStopped
		}
		if !holds {
			return false, nil
		}
	}
	return true, nil
}

// end notes a finding. The trace is the walk, with one more state if last is
// not nil.
func (w *walker) end(f finding, last *successor) {
	initial := len(w.path) == 0
	switch {
	case f.err == nil:
	case f.verdict == SpecFailed && !initial && asserted(f.err):
		f.verdict = AssertFailed
	case f.verdict == InvariantFailed && initial:
		f.verdict = SpecFailed
	}
	trace := slices.Clone(w.path)
	if last != nil {
		trace = append(trace, w.s.spec.step(last.action, last.state))
	}
	w.s.note(&ending{finding: f, walk: w.walk, trace: trace})
}
