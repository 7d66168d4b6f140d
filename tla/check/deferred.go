package check

import "github.com/tenet-go/tenet/tla/eval"

// Most successors were seen before. Of these only the fingerprint is needed,
// which an evaluator of package eval knows before it makes the values. And in a
// state that is new, only what reads the variables that have changed is judged
// again.

// A lookup in the set of fingerprints usually misses the processor's caches. So
// the successors of a state are collected in a batch, their slots are loaded
// together, and then they are handled in their order.

// batchSize is the number of successors in a full batch.
const batchSize = 32

// candidate is a successor in a batch.
type candidate struct {
	action    int
	fp        uint64
	known     bool // it was seen or excluded before; otherwise it is in saved
	cut       int  // if it is known: the constraint that excludes it, or -1
	changed   eval.Variables
	differing eval.Variables // those of its variables that have another value than before the step
	saved     eval.Saved
}

// deferring is an Evaluator that yields states before all their values are
// made.
type deferring interface {
	Successors(s eval.State, yield func(action int, x *eval.Successor) bool) error
	HoldsAfter(p *eval.Predicate, t eval.State, changed eval.Variables) (bool, error)
	IsSteady() bool
}

// shortcut is what a worker needs to pass over states that were seen before.
type shortcut struct {
	later, rejudge deferring                                // the evaluators of the worker; nil if every state must be made
	each           func(action int, x *eval.Successor) bool // deferred
	recent         recent
	excluded       *excluded      // nil if formulas must be evaluated each time
	changed        eval.Variables // that the state which is judged has changed
	moving         eval.Variables // that were seen to change in a step to a known state
	cut            int            // the constraint that the last state violates, or -1
	batch          []candidate    // its capacity is 1 if the order of evaluations matters
	made           eval.State     // the candidate that is being checked
	loaded         uint64         // keeps the compiler from dropping the loads of slots
	cuts           []int64        // by constraint: known states that it excluded again
}

// takeShortcut prepares the shortcut, if nothing but the fingerprint is needed
// of a state that was seen before. Whether a constraint holds must then be the
// same each time that a state is generated.
func (w *worker) takeShortcut() {
	w.changed = eval.AllVariables
	s := w.s.spec
	if w.s.dumper != nil {
		return // a dump needs the steps to known states too
	}
	if w.watch != nil && w.graph == nil || len(s.StepProperties)+len(s.ActionConstraints) > 0 || !w.fps.additive() || !steady(s.Constraints) {
		return
	}
	next, _ := w.next.(deferring)
	judge, _ := w.judge.(deferring)
	if next == nil || judge == nil {
		return
	}
	w.later, w.rejudge, w.each = next, judge, w.deferred
	w.batch, w.made, w.cuts = make([]candidate, 0, 1), make(eval.State, len(s.Variables)), make([]int64, len(s.Constraints))
	if next.IsSteady() {
		w.batch = make([]candidate, 0, batchSize)
	}
	if len(s.Constraints) > 0 && steady(w.s.formulas) {
		w.excluded = new(excluded)
	}
}

func steady(all []*eval.Predicate) bool {
	for _, p := range all {
		if !p.IsSteady() {
			return false
		}
	}
	return true
}

// recent remembers fingerprints that were seen shortly before. It forgets some
// of them. More than half of all successors are found here, in fast memory.
type recent [1 << 12]uint64

func (r *recent) add(fp uint64) { r[fp%uint64(len(r))] = fp }

func (r *recent) has(fp uint64) bool { return r[fp%uint64(len(r))] == fp && fp != 0 }

// excluded remembers states that a constraint excludes, so that they are not
// judged each time that they are generated. It forgets some of them.
type excluded [1 << 12]struct {
	fp         uint64
	constraint int
}

func (e *excluded) add(fp uint64, constraint int) {
	if e != nil {
		at := &e[fp%uint64(len(e))]
		at.fp, at.constraint = fp, constraint
	}
}

func (e *excluded) find(fp uint64) (constraint int, found bool) {
	if e == nil || fp == 0 {
		return 0, false
	}
	at := &e[fp%uint64(len(e))]
	return at.constraint, at.fp == fp
}

// deferred adds a state that Successors yields to the batch.
func (w *worker) deferred(action int, x *eval.Successor) bool {
	fp, err := w.fps.after(x)
	if err != nil {
		return w.flush() && w.successor(action, x.State()) // finds the same error
	}
	w.batch = w.batch[:len(w.batch)+1]
	c := &w.batch[len(w.batch)-1]
	c.action, c.fp, c.known, c.cut = action, fp, true, -1
	c.differing = w.fps.differing
	if !w.recent.has(fp) {
		if c.cut, c.known = w.excluded.find(fp); !c.known {
			c.changed = w.fps.changed
			x.Save(&c.saved, c.changed)
		}
	} else if w.graph != nil {
		x.Save(&c.saved, w.fps.changed)
	}
	return len(w.batch) < cap(w.batch) || w.flush()
}

// flush checks and counts the states of the batch, and reports whether the search
// goes on.
func (w *worker) flush() bool {
	batch := w.batch
	w.batch = batch[:0]
	for i := range batch {
		if !batch[i].known {
			w.loaded += w.s.seen.load(batch[i].fp)
		}
	}
	repeated, ok := int64(0), true
	for i := 0; ok && i < len(batch); i++ {
		switch c := &batch[i]; {
		case c.known && c.cut >= 0:
			w.cuts[c.cut]++
		case c.known || w.s.seen.has(c.fp):
			if w.recent.add(c.fp); w.graph != nil {
				w.graph.again(c)
			}
			if c.differing&^w.moving != 0 { // rare, so the workers seldom touch what they share
				w.moving |= c.differing
				w.s.vacuity.movedAll(c.differing)
			}
		default:
			ok = w.unseen(c)
			continue
		}
		w.actions[batch[i].action].Generated++
		w.ordinal++
		repeated++
	}
	w.counts.generated.Add(repeated)
	return ok && !w.s.stopped.Load()
}

// unseen checks and counts a state that was not seen before, or that a
// constraint excludes.
func (w *worker) unseen(c *candidate) bool {
	w.cut, w.changed, w.last = -1, c.changed, c.fp
	c.saved.State(w.made)
	ok, fp := w.successor(c.action, w.made), c.fp
	w.changed = eval.AllVariables
	switch {
	case !ok:
	case w.cut < 0:
		w.recent.add(fp)
	default:
		w.excluded.add(fp, w.cut)
	}
	return ok
}

// holds reports whether a formula about states is true of t. If t is a
// successor, the formula was true of the state before it.
func (w *worker) holds(p *eval.Predicate, t eval.State) (bool, error) {
	if w.changed == eval.AllVariables {
		return w.judge.Holds(p, t, nil)
	}
	return w.rejudge.HoldsAfter(p, t, w.changed)
}
