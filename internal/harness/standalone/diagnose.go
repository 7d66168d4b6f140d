package standalone

import (
	"errors"

	"github.com/tenet-go/tenet/internal/check/difference"
)

// A small map of two keys has its rarer order in one of 8 iterations.
const (
	// rereads of a state miss that order with a probability below 1e-11.
	rereads = 200
	// manyTwins all miss it with a probability of 2e-4, and someTwins with one of 0.1.
	manyTwins = 64
	someTwins = 16
)

// twins returns how many twins a run gets that should have n.
func (c *Checker) twins(n int) int {
	if c.persistent {
		return min(n, 4)
	}
	return n
}

// Try checks one list. It returns its failure, shrunk, or nil.
func (c *Checker) Try(steps []Step) *Failure { return c.confirm(c.shrink(c.check(steps, 1))) }

// Replay checks one list, with enough instances to see a rare order of a map again. It does
// not shrink a failure.
func (c *Checker) Replay(steps []Step) *Failure { return c.check(steps, c.twins(manyTwins)) }

// Reduce is Replay that shrinks.
func (c *Checker) Reduce(steps []Step) *Failure {
	return c.confirm(c.shrink(c.check(steps, c.twins(someTwins))))
}

// confirm runs the steps of a failure again, as its Replay would, and marks it if they pass.
func (c *Checker) confirm(f *Failure) *Failure {
	if f == nil || f.hung || f.property == usage || f.property == canonical {
		return f
	}
	f.isFleeting = c.run(f.steps, c.twins(manyTwins)) == nil
	return f
}

// check runs a list, and finds the cause of a failure.
func (c *Checker) check(steps []Step, twins int) *Failure {
	f := c.run(steps, twins)
	if f != nil && f.statesDiffer && !f.hung {
		if unstable := c.reread(f.steps); unstable != nil {
			f = unstable
		}
	}
	if f == nil || f.hung {
		return f
	}
	switch f.property {
	case unordered:
		c.resultsOnly = true
		c.warn(errors.New(f.message))
		return c.check(steps, twins)
	case complete, frozen, batches:
		// With few twins, chance may have hit another instance first.
		if again := c.run(f.steps, c.twins(manyTwins)); again != nil && again.property == deterministic {
			return again
		}
	}
	return f
}

// unordered is the property of a finding that is no failure: the contract allows equal
// states to have different snapshots.
const unordered = "unordered"

// reread returns a failure if one state has different texts, or nil. It tries the states
// before and after the last step, which are those that a failure at that step has compared.
func (c *Checker) reread(steps []Step) *Failure {
	r := c.newRun(steps)
	return r.guard(func() {
		r.reference = r.create()
		for i, e := range entriesOf(steps) {
			if i == len(steps)-1 {
				r.checkStable()
			}
			r.beginStep()
			r.apply(r.reference, e)
		}
		r.checkStable()
	})
}

func (r *run) checkStable() {
	first := r.state(r.reference)
	for range rereads {
		again := r.state(r.reference)
		if again == first {
			continue
		}
		first, again = difference.Texts(first, again)
		const symptom = "two calls of %s for the same state give %s and %s"
		switch by := r.app.comparedBy(r.reference); {
		case by == "State":
			r.failf(usage, symptom+": equal states must give equal text, so sort the keys of maps", by, first, again)
		case by == "Digest":
			r.failf(canonical, symptom+", so replicas would seem to differ: sort the keys of maps", by, first, again)
		case r.app.Rejected != nil:
			r.failf(usage, symptom+", so Rejected cannot be checked: set State", by, first, again)
		default:
			r.failf(unordered, symptom+", so only results and the invariant are checked: set State to compare states too", by, first, again)
		}
	}
}
