package workload

import (
	"cmp"
	"slices"
	"sort"

	"github.com/tenet-go/tenet/linearizability/history"
)

// jepsenCounter is the check of jepsen.checker/counter. A new counter begins at 0,
// and only grows: a read must return at least the sum of the adds that were
// acknowledged before the read began, and at most the sum of all adds that were
// invoked before the read ended, except the failed ones. Negative adds are an
// error, as in Jepsen.
//
// This is weaker than linearizability: two reads may contradict each other
// although both lie within their bounds. The model "counter" is stricter.
var jepsenCounter = check{
	name:        "jepsen-counter",
	description: "every read of a growing counter lies between the adds that must and that may have happened",
	functions:   []string{"add", "read"},
	judge:       judgeCounter,
}

// tally is a list of adds in order of time with their running sum.
type tally struct {
	ops   []int32
	times []int64
	sums  []int64 // sums[k] is the sum of the first k adds
}

func judgeCounter(r *run) error {
	invoked, acknowledged, err := r.tallies()
	if err != nil {
		return err
	}
	reads := r.completed("read")
	observers := slices.Concat(reads, r.addsWithSums())
	possible := r.newCounterStart(-maxStart)
	for _, i := range observers {
		_, _, sums := r.boundsOf(i, invoked, acknowledged)
		possible.observe(i, []span{sums})
	}
	start := possible.value()
	errors := 0
	for _, i := range observers {
		op := r.op(i)
		value, isInt := r.result(i).Int()
		if !isInt {
			return r.errorf(i, "read of a counter: expected a 64-bit integer, found the %s %s", op.Output.Kind(), brief(op.Output))
		}
		must, may, sums := r.boundsOf(i, invoked, acknowledged)
		lower, upper := start+sums.low, start+sums.high
		switch {
		case op.F == "add" && (value < lower || value > upper):
			errors++
			r.find("wrong-sum", slices.Clone(invoked.ops[:may]),
				"%s returned %d, but the other adds allow only %d to %d%s", r.name(i), value, lower, upper, withStart(start))
		case value < lower:
			errors++
			r.find("too-low", append([]int32{i}, acknowledged.ops[:must]...),
				"%s returned %d, but the %d adds acknowledged before it began sum to %d%s", r.name(i), value, must, lower, withStart(start))
		case value > upper:
			errors++
			r.find("too-high", append([]int32{i}, invoked.ops[:may]...),
				"%s returned %d, but all %d adds invoked before it ended sum to %d%s", r.name(i), value, may, upper, withStart(start))
		}
	}
	r.count("adds", len(invoked.ops))
	r.count("acknowledged", len(acknowledged.ops))
	r.count("reads", len(reads))
	r.count("out of bounds", errors)
	return nil
}

// boundsOf returns the numbers of the adds that the result of operation i must and may
// include, and their sums.
func (r *run) boundsOf(i int32, invoked, acknowledged *tally) (must, may int, sums span) {
	op := r.op(i)
	must = sort.Search(len(acknowledged.times), func(k int) bool { return acknowledged.times[k] >= op.Call })
	may = sort.Search(len(invoked.times), func(k int) bool { return invoked.times[k] > op.Return })
	sums = span{acknowledged.sums[must], invoked.sums[may]}
	if op.F != "add" {
		return must, may, sums
	}
	n, _ := op.Input.Int()
	if _, before := r.answers.Sums(); before {
		sums.high -= n
	} else {
		sums.low += n
	}
	return must, may, sums
}

// addsWithSums returns the adds whose results are read as values of the counter.
func (r *run) addsWithSums() []int32 {
	if returned, _ := r.answers.Sums(); !returned {
		return nil
	}
	return slices.DeleteFunc(r.completed("add"), func(i int32) bool { return r.op(i).Output.Kind() != history.KindInt })
}

// tallies returns the adds that did not fail, in order of their Call, and the
// acknowledged ones, in order of their Return.
func (r *run) tallies() (invoked, acknowledged *tally, err error) {
	var calls []int32
	for _, i := range r.ops {
		op := r.op(i)
		if op.F != "add" {
			continue
		}
		n, isInt := op.Input.Int()
		switch {
		case !isInt:
			return nil, nil, r.callErrorf(i, "add to a counter: expected a 64-bit integer, found the %s %s", op.Input.Kind(), brief(op.Input))
		case n < 0:
			return nil, nil, r.callErrorf(i, "add of %d: expected no negative number, since this check is for counters that only grow (counter and pn-counter accept any)", n)
		case op.Status != history.Fail:
			calls = append(calls, i)
		}
	}
	if invoked, err = r.tally(calls, func(op *history.Operation) int64 { return op.Call }); err != nil {
		return nil, nil, err
	}
	acknowledged, err = r.tally(r.completed("add"), func(op *history.Operation) int64 { return op.Return })
	return invoked, acknowledged, err
}

func (r *run) tally(ops []int32, time func(*history.Operation) int64) (*tally, error) {
	slices.SortStableFunc(ops, func(a, b int32) int { return cmp.Compare(time(r.op(a)), time(r.op(b))) })
	t := &tally{ops: ops, times: make([]int64, len(ops)), sums: make([]int64, len(ops)+1)}
	for k, i := range ops {
		n, _ := r.op(i).Input.Int()
		sum, fits := add(t.sums[k], n)
		if !fits {
			return nil, r.callErrorf(i, "the adds up to here sum to more than 64 bits hold")
		}
		t.times[k], t.sums[k+1] = time(r.op(i)), sum
	}
	return t, nil
}
