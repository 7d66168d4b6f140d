package standalone

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/rsm"
)

// The properties that a run checks. Those that the simulator checks too have its names.
const (
	invariant     = "the application's invariant"
	deterministic = "Apply is deterministic"
	batches       = "batch boundaries change nothing"
	complete      = "snapshots are complete"
	frozen        = "later commands do not change a snapshot"
	canonical     = "equal states have equal digests"
	rejection     = "a rejected command changes nothing"
	keepsRunning  = "no command stops a node"
	noPanic       = "the application does not panic"
	returns       = "the application does not block"
	// usage stands for a mistake in the Simulation.
	usage = "usage"
)

// epoch is the log's time before the first step.
var epoch = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

const (
	// lifetime is how many commands a new instance applies after its Restore. A wrongly
	// rebuilt index may show only after a few.
	lifetime = 4
	// batchSize is that of the batches of the instance that gets several commands at once.
	batchSize = 3
)

// run applies one list of steps.
type run struct {
	progress
	app   App
	steps []Step
	// These are the Checker's, which a run that hangs must not share.
	resultsOnly, viewsBlock, answersChange bool

	// reference is never restored, and gets one command at a time. All others must agree
	// with it. wantState and snapshot are its latest.
	reference           rsm.StateMachine
	wantState, snapshot string
	// twins are treated as the reference is.
	twins []rsm.StateMachine
	// batched gets the pending entries at once. It is nil unless it is an rsm.Batcher.
	batched rsm.StateMachine
	pending []entry
	// restored are the new instances that have got the latest snapshots, the newest last.
	restored []temporary
	// caughtUp has got the latest snapshot on top of an earlier state. behind misses a
	// command, and gets the next snapshot.
	caughtUp, behind rsm.StateMachine
	// blank gets no command. It is nil until a query needs it.
	blank rsm.StateMachine

	// open has the instances to release, and closeView ends the last snapshot.
	open      []*rsm.StateMachine
	closeView func()
	// subject says which instance is being called, if it is a restored one.
	subject string

	rejections, snapshotBytes int
}

type temporary struct {
	app     rsm.StateMachine
	release func()
	// after is the number of commands in its snapshot.
	after int
}

func (c *Checker) newRun(steps []Step) *run {
	return &run{app: c.app, steps: steps, resultsOnly: c.resultsOnly, viewsBlock: c.viewsBlock, answersChange: c.totals.AnswersChange}
}

// run checks steps with this many twins, and returns the first failure or nil.
func (c *Checker) run(steps []Step, twins int) *Failure {
	r := c.newRun(steps)
	f := r.guard(func() { r.check(twins) })
	if f != nil && f.hung {
		return f // its goroutine still owns r
	}
	c.totals.Rejections += r.rejections
	c.totals.AnswersChange = r.answersChange
	c.totals.snapshotBytes += r.snapshotBytes
	if r.viewsBlock && !c.viewsBlock {
		c.viewsBlock = true
		c.warn(errors.New("a command has waited for an open snapshot, so snapshots are now written before the next command"))
	}
	return f
}

func entriesOf(steps []Step) []entry {
	entries := make([]entry, len(steps))
	last := entry{time: epoch}
	for i, step := range steps {
		last = entry{index: cmp.Or(step.Index, last.index+1), time: last.time.Add(step.Wait), command: step.Command}
		entries[i] = last
	}
	return entries
}

func (r *run) check(twins int) {
	r.start(twins)
	r.checkRestores()
	entries := entriesOf(r.steps)
	for i, e := range entries {
		r.beginStep()
		before := r.wantState
		var late string
		e.result, late = r.advance(e)
		r.checkRejection(e, before)
		// The order finds the cause: each check would also fail for that of an earlier one.
		r.checkTwins(e)
		r.checkBatched(e, i == len(entries)-1)
		r.checkRestored(e)
		r.checkLateSnapshot(late, before, e)
		r.checkRestores()
	}
}

func (r *run) start(twins int) {
	r.reference = r.create()
	r.wantState = r.state(r.reference)
	for range twins {
		twin := r.create()
		r.twins = append(r.twins, twin)
		r.compareState(twin, r.wantState, deterministic, "a second new instance", "App must always return the same initial state")
	}
	r.caughtUp = r.create()
	r.behind = r.create()
	if _, ok := r.reference.(rsm.Batcher); ok {
		r.batched = r.create()
	}
}

// advance applies an entry to the reference. It returns the result, and a snapshot that was
// taken before the entry and written after it.
func (r *run) advance(e entry) (result, late string) {
	if r.viewsBlock {
		result, late = r.apply(r.reference, e)[0], r.snapshot
	} else {
		result, late = r.applyBesideSnapshot(r.reference, e)
	}
	// The invariant comes first, because a state that violates it may have no snapshot.
	if err := r.invariant(r.reference); err != nil {
		r.failf(invariant, "after the last command: %v", err)
	}
	r.wantState = r.state(r.reference)
	return result, late
}

func (r *run) checkTwins(e entry) {
	const who = "a second instance with the same commands"
	const cause = "Apply depends on something else, such as a clock, a random number, the order of a map or a variable that instances share"
	for _, twin := range r.twins {
		r.compareResults(twin, []entry{e}, deterministic, who, cause)
		r.compareState(twin, r.wantState, deterministic, who, cause)
	}
}

func (r *run) checkRejection(e entry, before string) {
	if r.app.Rejected == nil {
		return
	}
	r.calling("Rejected")
	if !r.app.Rejected(e.result) {
		return
	}
	r.rejections++
	if r.wantState != before {
		from, to := difference.Texts(before, r.wantState)
		f := r.failure(rejection, "the last command is rejected with %#.200q, but changes the state\n  from %s\n  to   %s\n"+
			"Check all conditions before the first change", e.result, from, to)
		f.statesDiffer = true
		panic(f)
	}
}

// checkLateSnapshot checks a snapshot that was taken before an entry, and written after it.
func (r *run) checkLateSnapshot(snapshot, before string, e entry) {
	const who = "an instance with a snapshot that was taken before the last command, and written after it,"
	const cause = "Snapshot returns a view that later commands change: return a copy"
	if snapshot == r.snapshot {
		return
	}
	// Other bytes may still mean the same state.
	app, release := r.createTemporary()
	if err := r.restore(app, snapshot); err != nil {
		r.failf(frozen, "%s fails in Restore: %v\n%s", who, err, cause)
	}
	r.compareState(app, before, frozen, who, cause)
	r.compareResults(app, []entry{e}, frozen, who, cause)
	release()
}

func (r *run) checkBatched(e entry, last bool) {
	if r.batched == nil {
		return
	}
	r.pending = append(r.pending, e)
	// A LogView that a test has set holds only consecutive indexes.
	gapFollows := !last && r.steps[r.position().steps].Index > e.index+1
	if len(r.pending) < batchSize && !last && !gapFollows {
		return
	}
	who := fmt.Sprintf("an instance that gets the last %d commands in one batch", len(r.pending))
	const cause = "ApplyBatch must not depend on where a batch begins or ends"
	r.compareResults(r.batched, r.pending, batches, who, cause)
	r.compareState(r.batched, r.wantState, batches, who, cause)
	r.pending = nil
}

// The causes of a difference after Restore.
const (
	incomplete = "Snapshot leaves out a part of the state, or Restore does not rebuild it"
	merged     = "Restore does not replace the whole state: decoders such as json and gob keep the old keys of a map, and fields that the snapshot omits"
)

// checkRestored applies an entry to the instances that have been restored.
func (r *run) checkRestored(e entry) {
	r.subject = " at an instance that was restored from a snapshot"
	for i, t := range r.restored {
		who := fmt.Sprintf("a new instance that was restored from the snapshot after %d commands", t.after)
		r.compareResults(t.app, []entry{e}, complete, who, incomplete)
		// States are costly, so an instance shows one after its first and its last command.
		if i == 0 || i == len(r.restored)-1 {
			r.compareState(t.app, r.wantState, complete, who, incomplete)
		}
	}
	const who = "an instance that had an earlier state, and was restored before the last command,"
	r.compareResults(r.caughtUp, []entry{e}, complete, who, merged)
	r.compareState(r.caughtUp, r.wantState, complete, who, merged)
	r.subject = ""
}

// checkRestores takes a snapshot, and restores it into a new instance and a used one.
func (r *run) checkRestores() {
	r.snapshot = r.read("Snapshot", r.reference.Snapshot)
	r.snapshotBytes += len(r.snapshot)

	r.subject = " at an instance that is restored from a snapshot"
	if len(r.restored) == lifetime {
		r.restored[0].release()
		r.restored = r.restored[1:]
	}
	app, release := r.createTemporary()
	r.restored = append(r.restored, temporary{app, release, r.position().steps})
	r.checkRestore(app, "a new instance that is restored from the last snapshot", incomplete)

	r.caughtUp, r.behind = r.behind, r.caughtUp
	r.checkRestore(r.caughtUp, "an instance that had an earlier state, and is restored from the last snapshot,", merged)
	r.subject = ""
}

func (r *run) checkRestore(app rsm.StateMachine, who, cause string) {
	if err := r.restore(app, r.snapshot); err != nil {
		r.failf(complete, "Restore fails on what Snapshot has written, %#.200q: %v", r.snapshot, err)
	}
	r.compareState(app, r.wantState, complete, who, cause)
	r.checkQueries(app, who)
	// The invariant need not hold before the first command.
	if r.position().steps == 0 {
		return
	}
	if err := r.invariant(app); err != nil {
		r.failf(complete, "%s violates the invariant, unlike the original: %v\n%s", who, err, cause)
	}
}

// compareResults applies entries, and fails unless they have the results of the reference.
func (r *run) compareResults(app rsm.StateMachine, entries []entry, property, who, cause string) {
	for i, result := range r.apply(app, entries...) {
		if e := entries[i]; result != e.result {
			got, want := difference.Texts(result, e.result)
			r.failf(property, "for %#.200q, %s returns\n  %s instead of\n  %s\n%s", e.command, who, got, want, cause)
		}
	}
}

func (r *run) compareState(app rsm.StateMachine, want, property, who, cause string) {
	got := r.state(app)
	if got == want {
		return
	}
	got, want = difference.Texts(got, want)
	f := r.failure(property, "%s has the state\n  %s instead of\n  %s\n%s", who, got, want, cause)
	if r.app.comparedBy(app) == "Snapshot" {
		f.message += ".\nIf both snapshots mean the same state, set Simulation.State"
	}
	f.statesDiffer = true
	panic(f)
}
