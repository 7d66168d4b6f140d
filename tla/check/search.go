package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/internal/paged"
	"github.com/tenet-go/tenet/tla/syntax"
)

// search is one call of Run.
type search struct {
	spec     *Spec
	o        Options
	formulas []*eval.Predicate // that every state must obey
	start    time.Time

	budget   budget
	seen     seen
	frontier frontier
	// histories has those of the workers. After a recovery with fewer workers
	// than before, it has more.
	histories []*history
	past      paged.File  // of histories
	graph     *stateGraph // nil if liveness is not checked
	keeper    *keeper     // nil without checkpoints
	dumper    *dumper     // nil without a dump
	level     int         // that is being expanded
	workers   []*worker
	out       printer

	initial  atomic.Int64 // states that Init yielded
	diameter atomic.Int64 // the greatest level at which a state was found, at least 1
	vacuity  *vacuity

	room []byte

	// violation is the violation of liveness in a partial graph that ended the
	// search, or nil.
	violation *Result

	// alone is set while only the first worker works, before and after the
	// search. All workers get the values that it writes to registers.
	alone bool

	// pause asks the workers to return once their states are expanded.
	pause atomic.Bool
	// paused is set while the search spills fingerprints or writes a checkpoint.
	paused  atomic.Bool
	stopped atomic.Bool
	// canceled is true after the context has ended.
	canceled atomic.Bool
	mu       sync.Mutex
	found    *finding
	limit    string
	exit     bool // the specification ended the search
	err      error
}

// finding is an error that was found, and the behavior that leads to it.
type finding struct {
	verdict Verdict
	name    string
	file    string
	span    syntax.Span
	err     error // of evaluation, or nil

	concluding bool // it is about a postcondition, so the search itself found nothing

	from   eval.State // nil if last is initial, or there is no state
	parent number     // of from
	level  int        // of from
	action int        // the action that leads from there to last
	last   eval.State // nil if from is the last state
}

// Run visits the reachable states of a specification. If the context ends, the
// search ends, and the result says what was done until then. Run returns an
// error only for invalid options, for files that cannot be written or read, and
// for a checkpoint that cannot be recovered. Errors of the specification are in
// the result. Temporal properties need [RunTemporal]: here they make the verdict
// Undecided, unless the program leaves them out.
func Run(ctx context.Context, spec *Spec, o Options) (*Result, error) {
	return check(ctx, spec, nil, o)
}

// check is Run, and RunTemporal if b is not nil.
func check(ctx context.Context, spec *Spec, b *eval.Behaviors, o Options) (r *Result, err error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	s := newSearch(spec, b, o)
	defer s.close()
	if o.Checkpoints.Dir != "" {
		if s.keeper, err = newKeeper(s); err != nil {
			return nil, err
		}
		defer func() { r, err = s.keeper.close(r, err) }()
	}
	// MaxDuration ends only the search for states, not the last check of liveness.
	searching := ctx
	if o.MaxDuration > 0 {
		var cancel context.CancelFunc
		searching, cancel = context.WithTimeoutCause(ctx, o.MaxDuration, fmt.Errorf("the time limit of %v was reached", o.MaxDuration))
		defer cancel()
	}
	defer s.follow(searching)()
	s.begin(searching)
	defer tell(o.Progress, o.Interval, s.progress)() // its rates leave out what was recovered
	s.run(searching)
	if s.dumper != nil {
		if err := s.dumper.close(); err != nil {
			return nil, err
		}
	}
	if r, err = s.result(); err != nil {
		return nil, err
	}
	switch {
	case s.graph == nil:
	case r.Verdict == OK || r.Complete:
		err = s.checkLiveness(ctx, r)
	case r.Verdict == Undecided:
		err = s.checkUnfinished(ctx, r)
	}
	if err != nil {
		return nil, err
	}
	if r.Verdict == OK && !r.Complete { // after TLCSet("exit", TRUE)
		r.Verdict = Undecided
	}
	r.requireAll(spec, Coverage{
		Initial:  r.Stats.Initial > 0,
		Within:   r.Stats.Distinct > 0,
		Temporal: b != nil,
	})
	r.Stats.Duration = time.Since(s.start)
	return r, nil
}

// follow makes the search end with a context, until the returned function is
// called. With checkpoints, the workers first get some time to finish their
// states, because a checkpoint cannot hold half an expansion.
func (s *search) follow(ctx context.Context) (stop func()) {
	ended := make(chan struct{})
	unwatch := context.AfterFunc(ctx, func() {
		if s.keeper != nil {
			s.pause.Store(true)
			s.awaitWorkers(ended)
		}
		s.end(interrupted(ctx), false)
		s.canceled.Store(true)
	})
	return func() {
		unwatch()
		close(ended)
	}
}

// awaitWorkers returns when the search has ended, or the workers' time is up. The
// time for the disk is not theirs: a large spill would cost the last checkpoint.
func (s *search) awaitWorkers(ended <-chan struct{}) {
	for waiting := true; waiting; waiting = s.paused.Load() {
		select {
		case <-ended:
			return
		case <-time.After(interruptGrace):
		}
	}
}

// interrupted returns the reason in Result.Limit if the context ended the run.
func interrupted(ctx context.Context) string {
	return fmt.Sprintf("interrupted: %v", context.Cause(ctx))
}

func newSearch(spec *Spec, b *eval.Behaviors, o Options) *search {
	s := &search{spec: spec, o: o, formulas: spec.stateFormulas(), start: time.Now(), out: printer{w: o.Out}, vacuity: newVacuity(spec)}
	s.budget, s.past.Dir, s.seen.fail = newBudget(o.Memory, b != nil), o.Dir, s.fail
	if o.Memory > 0 {
		s.seen.limit(s.budget.seen, o.Dir)
	}
	s.frontier.width, s.frontier.live, s.frontier.limit = len(spec.Variables), s.budget.values, s.budget.packed
	s.frontier.current, s.frontier.next = newQueue(o.Dir), newQueue(o.Dir)
	if b != nil {
		s.graph = newStateGraph(s, b)
	}
	if o.Dump.To != nil {
		s.dumper = newDumper(spec, o.Dump)
	}
	s.diameter.Store(1)
	for id := range workers(o.Workers) {
		w := newWorker(s, id)
		s.workers, s.histories = append(s.workers, w), append(s.histories, &w.past)
	}
	return s
}

func (s *search) close() {
	runtime.KeepAlive(s.room)
	s.forget()
	if s.graph != nil {
		s.graph.pool.Close()
	}
}

// forget frees what only the search for states needs.
func (s *search) forget() {
	s.seen.close()
	s.frontier.close()
	s.past.Close()
	for _, h := range s.histories {
		*h = history{}
	}
}

// begin checks the assumptions, and fills the frontier with the initial states
// or from a checkpoint.
func (s *search) begin(ctx context.Context) {
	defer tell(s.o.Progress, s.o.Interval, s.progress)()
	switch first := s.workers[0]; {
	case ctx.Err() != nil:
		s.end(interrupted(ctx), false)
	case !first.assumptions():
	case s.o.Checkpoints.Recover:
		s.keeper.recover(ctx)
	default:
		first.initial()
	}
}

// run expands the levels. The workers return at the end of a level, and when the
// search must pause.
func (s *search) run(ctx context.Context) {
	for {
		s.checkDoubled(ctx)
		if !s.advance() {
			break
		}
		s.expand()
		s.useDisk(ctx)
	}
	if s.keeper != nil && s.graph != nil {
		s.keeper.save() // the check of liveness writes none
	}
	if !s.stopped.Load() || s.exited() {
		s.workers[0].postcondition()
	}
}

// useDisk spills fingerprints and writes a checkpoint, if these are due. No
// worker may run.
func (s *search) useDisk(ctx context.Context) {
	s.paused.Store(true)
	defer s.paused.Store(false)
	s.limitSeen()
	if s.keeper != nil {
		s.keeper.tend(ctx)
	}
}

// pausing reports whether the workers should return, so that the search can
// spill fingerprints or write a checkpoint.
func (s *search) pausing() bool { return s.pause.Load() || s.seen.full.Load() }

// limitSeen spills the fingerprints if they have used up their memory. No other
// worker may run.
func (s *search) limitSeen() {
	if !s.seen.full.Load() || s.stopped.Load() {
		return
	}
	if err := s.seen.spill(); err != nil {
		s.fail(err)
	}
}

// advance goes on to the next level if the current one is finished, and reports
// whether there is any work.
func (s *search) advance() bool {
	if s.frontier.current.len() == 0 {
		if err := cmp.Or(s.seal(), s.frontier.advance()); err != nil {
			s.fail(err)
		}
		s.level++
		s.makeRoom()
	}
	any := s.frontier.current.len() > 0
	if any && s.o.MaxDepth > 0 && s.level >= s.o.MaxDepth {
		s.end(fmt.Sprintf("depth %d", s.level), false)
	}
	return any && !s.stopped.Load()
}

// seal adds the workers' unfinished chunks to the next level.
func (s *search) seal() (err error) {
	for _, w := range s.workers {
		err, w.out = cmp.Or(err, s.frontier.seal(w.out)), nil
	}
	return err
}

// makeRoom allocates memory that is never used, so that the heap has at least
// the size that the budget allows. The garbage collector runs each time the heap
// has doubled, and it counts this memory. With a small heap it would take a
// third of the processors' time.
func (s *search) makeRoom() {
	distinct := s.distinct()
	if distinct < roomAbove || s.budget.room == 0 {
		return
	}
	used := s.seen.bytes() + distinct*8 + s.frontier.alive.Load() + s.frontier.packed.Load()
	want := max(0, s.budget.room-used)
	if s.room == nil || int64(len(s.room)) > 2*want {
		s.room = make([]byte, want)
	}
}

// expand lets the workers expand the current level. It starts at most one
// worker for each chunk.
func (s *search) expand() {
	var wg sync.WaitGroup
	for _, w := range s.workers[1:min(int64(len(s.workers)), s.frontier.current.len())] {
		wg.Go(func() { w.work(s.level) })
	}
	s.workers[0].work(s.level)
	wg.Wait()
}

// note keeps the first finding, and ends the search.
func (s *search) note(f *finding) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if failed, ok := errors.AsType[*eval.Error](f.err); ok && failed.Kind == eval.Interrupted && s.exit && s.alone {
		// The specification had ended the search, so end has ignored the interrupt.
		s.limit, s.exit = "interrupted in the postcondition", false
		return
	}
	if s.found == nil && s.limit == "" && s.err == nil || s.exit && s.alone {
		s.found = f
		s.stopped.Store(true)
	}
}

// end ends the search early, for a reason that is not a finding.
func (s *search) end(why string, exit bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopped.Load() {
		s.limit, s.exit = why, exit
		s.stopped.Store(true)
	}
}

// exited reports whether the specification ended the search. TLC treats this as
// a regular end.
func (s *search) exited() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.exit && s.found == nil && s.err == nil
}

// fail ends the search because of an error that is not an error of the
// specification, such as a full disk.
func (s *search) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		s.err = err
	}
	s.stopped.Store(true)
}

// distinct returns the number of distinct states that all workers have found.
func (s *search) distinct() (n int64) {
	for _, w := range s.workers {
		n += w.counts.distinct.Load()
	}
	return n
}

func (s *search) generated() (n int64) {
	for _, w := range s.workers {
		n += w.counts.generated.Load()
	}
	return n
}

// queue returns the number of states that wait to be expanded.
func (s *search) queue() (n int64) {
	for _, w := range s.workers {
		n += w.counts.queued.Load()
	}
	return n
}

func (s *search) progress() Progress {
	p := Progress{
		Depth: int(s.diameter.Load()), Generated: s.generated(), Distinct: s.distinct(), Queue: s.queue(), Elapsed: time.Since(s.start),
	}
	if s.graph != nil {
		p.Visited = s.graph.Visited.Load()
	}
	return p
}

func (s *search) result() (*Result, error) {
	s.mu.Lock()
	found, limit, exit, err := s.found, s.limit, s.exit, s.err
	s.mu.Unlock()
	if err != nil {
		return nil, err
	}
	r := &Result{Limit: limit, Actions: s.actions(), variables: s.spec.Variables}
	r.Stats = Stats{
		Initial: s.initial.Load(), Generated: s.generated(), Distinct: s.distinct(), Queue: s.queue(),
		Depth: int(s.diameter.Load()), Spilled: s.frontier.spilled.Load(),
	}
	switch {
	case found != nil:
		r.Verdict, r.Property, r.File, r.Span, r.Err = found.verdict, found.name, found.file, found.span, found.err
		if err := s.trace(r, found); err != nil {
			return nil, err
		}
		r.Complete = found.concluding && limit == ""
	case s.violation != nil:
		r.adopt(s.violation)
	case limit == "":
		r.Complete = true
	case !exit:
		r.Verdict = Undecided
	}
	if r.Complete {
		if r.Collision, err = collision(r.Stats.Generated, r.Stats.Distinct, &s.seen); err != nil {
			return nil, err
		}
		r.Warnings = s.vacuity.warnings(r)
	}
	r.Actions = s.spec.undivided(r.Actions)
	return r, nil
}

// actions returns the sums of the workers' counts.
func (s *search) actions() []ActionStats {
	all := make([]ActionStats, len(s.spec.Actions))
	for i, a := range s.spec.Actions {
		all[i] = ActionStats{Name: a.Name, File: a.File, Span: a.Span}
		for _, w := range s.workers {
			all[i].Generated += w.actions[i].Generated
			all[i].Distinct += w.actions[i].Distinct
		}
	}
	return all
}
