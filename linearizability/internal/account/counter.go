package account

import (
	"slices"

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
	if a.builtIn != "counter" || !isInt {
		return false
	}
	c := &a.counter
	if a.action(op).Op == model.Read {
		c.reads.add(n)
		return false
	}
	keep(&c.first, op)
	c.results.add(n)
	c.amounts = c.amounts || n != 1 && !slices.Contains([]string{"add", "sub", "subtract"}, op.F)
	f.sums.results.add(n)
	f.sums.differs = f.sums.differs || op.Output != op.Input
	f.sums.hinted = f.sums.hinted || op.Hint == history.HintResult
	return true
}

// Confirm reports that the default reading has explained a long prefix of the
// history. The results of additions then support no other reading.
func (a *Account) Confirm() { a.counter.confirmed = a.hasSums() }

func (a *Account) hasSums() bool {
	return slices.ContainsFunc(a.functions, func(f *function) bool { return f.sums.likely() })
}

func (a *Account) sumQuestion() question {
	c := &a.counter
	q := question{topic: addResults, example: c.first, usual: "ignored"}
	switch {
	case a.hasSums():
		q.usual = "new"
		q.offer("old", ifInvalid, !c.confirmed)
		// Without reads, nothing would be left to check.
		areCodes := c.results.least == c.results.greatest || c.results.least == 0 && c.results.greatest == 1
		areApart := c.reads.greatest < c.results.least || c.reads.least > c.results.greatest
		q.offer("ignored", ifInvalid, !c.confirmed && c.reads.some && (areCodes || areApart))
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
