package account

import (
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// An integer that an addition returns may be the counter's new value (INCR), its
// old value (fetch-and-add), the argument (Jepsen), or a code or revision.

// sumEvidence describes the integer results of one function.
type sumEvidence struct {
	results interval
	differs bool // one differs from its argument
	hinted  bool // one is from a field for results
}

// likely reports whether the results are by default values of the counter.
func (s sumEvidence) likely() bool {
	return s.differs || s.hinted && s.results.least == s.results.greatest
}

// counterEvidence describes all calls of a counter.
type counterEvidence struct {
	first          *history.Operation // addition with an integer result
	results, reads interval
	// amounts is true if an increment or decrement has an argument other than 1.
	amounts bool
	// confirmed is set by Confirm.
	confirmed bool
	// step is the greatest amount of an addition with a result, or 0.
	step int64
	// convention is set by Adopt.
	convention
}

// convention is how a counter differs from a new one that returns its new value.
type convention struct{ returnsOld, inUse bool }

func (a *Account) isCounter() bool { return a.builtIn == "counter" || a.subject.Counter }

// Adopt is called if the default reading has a violation. It looks for a convention
// that explains every result of a counter. If there is one, it becomes the default,
// and Adopt returns true.
//
// The conventions are that additions return the old value, and that the counter
// was already in use. For example, two increments that return 101 and 102 are
// valid, because the counter evidently began at 100. If they return 2 and 3,
// the history is undecided, because the first may have been applied twice.
func (a *Account) Adopt(check func(Answers) (engine.Outcome, error)) bool {
	c := &a.counter
	if !a.hasSums() || c.convention != (convention{}) {
		return false
	}
	usual := a.Default()
	for _, c.convention = range c.conventions() {
		if answers := a.Default(); answers != usual {
			if outcome, err := check(answers); err == nil && outcome == engine.Valid {
				return true
			}
		}
	}
	c.convention = convention{}
	return false
}

// conventions returns those that one lost or repeated addition cannot imitate.
func (c *counterEvidence) conventions() []convention {
	if c.results.least == c.results.greatest {
		return nil
	}
	var all []convention
	if c.results.least <= 0 && c.results.greatest >= 0 || c.reads.least != c.reads.greatest {
		all = append(all, convention{returnsOld: true})
	}
	if c.results.least-c.step > c.step || c.step == 0 && c.results.greatest > 0 {
		all = append(all, convention{inUse: true})
		if !c.reads.some {
			all = append(all, convention{returnsOld: true, inUse: true})
		}
	}
	return all
}

// interval is the range of some integers.
type interval struct {
	least, greatest int64
	some            bool
}

func (r *interval) add(n int64) {
	if !r.some {
		*r = interval{n, n, true}
	}
	r.least, r.greatest = min(r.least, n), max(r.greatest, n)
}

// observeCounter reports whether op is an addition with an integer result.
func (a *Account) observeCounter(f *function, op *history.Operation) bool {
	n, isInt := op.Output.Int()
	if !a.isCounter() || !isInt {
		return false
	}
	c := &a.counter
	action := a.action(op)
	if action.Op == model.Read {
		c.reads.add(n)
		return false
	}
	keep(&c.first, op)
	c.results.add(n)
	amount, _ := action.A.Int()
	c.step = max(c.step, amount)
	c.amounts = c.amounts || n != 1 && !slices.Contains([]string{"add", "sub", "subtract"}, op.F)
	f.sums.results.add(n)
	f.sums.differs = f.sums.differs || op.Output != op.Input
	f.sums.hinted = f.sums.hinted || op.Hint == history.HintResult
	return true
}

// Confirm reports that the default reading has explained a long prefix of the
// history. The results of additions then support no other reading.
func (a *Account) Confirm() { a.counter.confirmed = a.hasSums() && !a.counter.inUse }

func (a *Account) hasSums() bool {
	return slices.ContainsFunc(a.functions, func(f *function) bool { return f.sums.likely() })
}

// sumQuestion returns the question add-results. Its default is new, except in
// two cases, in which it is ignored:
//
//   - All results repeat the argument, as in Jepsen, and they are not one
//     constant in a field for results.
//   - The check is a counter workload. Then new or old is tried.
//
// If the results look like codes or revisions, ignored is tried too.
func (a *Account) sumQuestion() question {
	c := &a.counter
	q := question{topic: addResults, example: c.first, usual: "ignored"}
	areCodes := c.results.least == c.results.greatest || c.results.least == 0 && c.results.greatest == 1
	areSuccesses := c.results.greatest == c.results.least && slices.Contains([]int64{0, 200, 201, 204}, c.results.least)
	switch {
	case a.subject.Counter:
		differs := slices.ContainsFunc(a.functions, func(f *function) bool { return f.sums.differs })
		areSums := a.hasSums() && (!areCodes || !differs)
		q.offer("new", ifValid, areSums && c.results.least != 0)
		q.offer("old", ifValid, areSums && c.results.least == 0)
	case a.hasSums():
		if q.usual = "new"; c.returnsOld {
			q.usual = "old"
		}
		q.offer("new", ifInvalid, !c.confirmed)
		q.offer("old", ifInvalid, !c.confirmed)
		// Without reads, nothing would be left to check.
		areApart := c.reads.greatest < c.results.least || c.reads.least > c.results.greatest
		q.offer("ignored", ifInvalid, !c.confirmed && (areSuccesses || c.reads.some && (areCodes || areApart)))
	case a.hints[history.HintResult].first != nil:
		q.offer("new", ifValid, true)
	default:
		q.offer("unit", always, a.listed.OneValue && c.amounts)
	}
	return q
}

// checksSums reports whether the model of a reading checks the results of additions.
func (a *Account) checksSums(answers *Answers) bool {
	return a.builtIn == "counter" && answers[addResults] != "ignored"
}

// rewriteSum prepares an addition for a model that checks its result.
func (a *Account) rewriteSum(f *function, op *history.Operation, answers *Answers) {
	switch {
	case !f.sums.results.some:
	case answers[addResults] == "unit":
		op.Input = history.Nil
	case !f.sums.likely() && a.hasSums(): // this function echoes, unlike another
		if chosen, _ := a.chosen.Answer(topics[addResults]); chosen == "" {
			op.Output = history.Nil
		}
	}
}

// Sums reports whether additions return the counter's value, and whether that is
// the value before the addition.
func (answers Answers) Sums() (returned, before bool) {
	return answers[addResults] != "ignored", answers[addResults] == "old"
}

// resultsAreValues reports whether the results of additions count from 0, or are as
// near to the reads as values of the counter would be.
func (c *counterEvidence) resultsAreValues() bool {
	step := max(c.step, 1)
	countsFromZero := c.results.least <= step && c.results.greatest > c.results.least && c.results.greatest > 1
	isNear := c.reads.some && c.reads.least-step <= c.results.greatest && c.results.least-step <= c.reads.greatest
	return countsFromZero || isNear
}
