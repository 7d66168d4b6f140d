package workload

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/tenet-go/tenet/linearizability/history"
)

// broadcast and gSet check Maelstrom's eventually consistent sets. Like
// Maelstrom, they apply set-full and allow stale reads and duplicates. They are
// stricter in two ways. Every final read must return every element that was
// known when it began, whereas Maelstrom accepts a node that never gets an
// element if a later read on another node has it. And no read may return an
// element that was never added, or whose add failed or had not begun. If all
// final reads fail, a missing element may be late, and the verdict is undecided.
var (
	broadcast = check{
		name:        "broadcast",
		description: "every acknowledged message eventually appears in all reads, and no other does",
		functions:   []string{"broadcast", "read"},
		judge:       judgeEventualSet,
	}
	gSet = check{
		name:        "g-set",
		description: "every acknowledged element eventually appears in all reads, and no other does",
		functions:   []string{"add", "read"},
		judge:       judgeEventualSet,
	}
)

func judgeEventualSet(r *run) error {
	r.options.AllowStale = true
	p := &setFullPass{run: r}
	if err := p.scan(); err != nil {
		return err
	}
	added, finals := map[history.Value]int64{}, false // the first call that may have added each element
	for _, i := range slices.Backward(r.ops) {
		op := r.op(i)
		if finals = finals || op.F == "read" && op.Final; op.F != "read" && op.Status != history.Fail {
			added[op.Input] = op.Call
		}
	}
	for _, read := range slices.Backward(p.reads) {
		for _, v := range r.op(read).Output.Elems() {
			if call, ok := added[v]; !ok || call > r.op(read).Return {
				p.unexpected[v] = read
			}
		}
	}
	for _, read := range p.reads {
		if !r.op(read).Final {
			continue
		}
		present := map[history.Value]bool{}
		for _, v := range r.op(read).Output.Elems() {
			present[v] = true
		}
		for k := range p.elements {
			if e := &p.elements[k]; e.known != none && r.op(e.known).Return < r.op(read).Call && !present[e.value] {
				e.missedBy = read
			}
		}
	}
	if finals && !slices.ContainsFunc(p.reads, func(i int32) bool { return r.op(i).Final }) {
		r.undecided("no read that is marked final (:final? true) succeeded")
	} else {
		p.report()
	}
	// The elements of an earlier run may still be spreading, but have arrived by the end.
	last := r.inAllReads(p.reads[max(len(p.reads)-1, 0):])
	for _, v := range slices.SortedFunc(maps.Keys(p.unexpected), history.Compare) {
		read := p.unexpected[v]
		if _, isAdded := p.index[v]; last[v] && r.mayBeOld(read, isAdded) {
			continue
		}
		r.find("unexpected", []int32{read}, "%s returned %s, which was never added before that read ended", r.name(read), brief(v))
	}
	return nil
}

// gCounter and pnCounter check Maelstrom's eventually consistent counters. Only
// reads that are marked final count. Each must return the sum of the adds that
// were acknowledged before it began, plus any subset of the other adds that may
// have happened. Without a final read the verdict is undecided.
var (
	gCounter = check{
		name:        "g-counter",
		description: "every final read of a growing counter returns the sum of the adds; other reads may be stale",
		functions:   []string{"add", "read"},
		judge:       func(r *run) error { return judgeEventualCounter(r, false) },
	}
	pnCounter = check{
		name:        "pn-counter",
		description: "the same as g-counter, with negative adds",
		functions:   []string{"add", "read"},
		judge:       func(r *run) error { return judgeEventualCounter(r, true) },
	}
)

func judgeEventualCounter(r *run, negative bool) error {
	var adds []int32
	var reach span        // of the sums of any adds
	magnitude := int64(0) // bounds all sums
	for _, i := range r.ops {
		if r.op(i).F != "add" {
			continue
		}
		n, isInt := r.op(i).Input.Int()
		if !isInt || n < 0 && !negative {
			return r.callErrorf(i, "add of %s: expected a 64-bit integer, and a negative one only for pn-counter", brief(r.op(i).Input))
		}
		var fits bool
		if magnitude, fits = add(magnitude, max(n, -n)); !fits || magnitude < 0 || magnitude > 1<<62 || n < -1<<62 {
			return r.callErrorf(i, "add of %d: expected adds whose sum fits in 62 bits", n)
		}
		if r.op(i).Status != history.Fail {
			adds = append(adds, i)
			reach = span{reach.low + min(n, 0), reach.high + max(n, 0)}
		}
	}
	finals := slices.DeleteFunc(r.completed("read"), func(i int32) bool { return !r.op(i).Final })
	start := r.startOfEventualCounter(finals, adds, reach, negative)
	for _, i := range r.addsWithSums() { // a replica may have seen any of the other adds
		low, high := start+reach.low, start+reach.high
		if value, _ := r.result(i).Int(); value < low || value > high {
			r.find("wrong-sum", slices.Clone(adds), "%s returned %d, but the adds allow only %d to %d%s", r.name(i), value, low, high, withStart(start))
			break
		}
	}
	r.count("adds", len(adds))
	r.count("final reads", len(finals))
	if len(finals) == 0 {
		r.undecided("no read that is marked final (:final? true) succeeded")
	}
	for _, read := range finals {
		value, isInt := r.result(read).Int()
		if !isInt {
			return r.errorf(read, "read of a counter: expected a 64-bit integer, found %s", brief(r.op(read).Output))
		}
		r.judgeFinalSum(read, value, start, adds)
	}
	if slices.ContainsFunc(finals, func(i int32) bool { return r.op(i).Output != r.op(finals[0]).Output }) {
		r.note("the final reads do not all return the same value")
	}
	return nil
}

// span is a closed range of integers.
type span struct{ low, high int64 }

// maxSpans limits the ranges of possible sums. Their number can double with
// each add of unknown outcome.
const maxSpans = 1 << 14

// startOfEventualCounter returns the initial value in this reading.
func (r *run) startOfEventualCounter(finals, adds []int32, reach span, negative bool) int64 {
	start := r.newCounterStart(0)
	if negative {
		start = r.newCounterStart(-maxStart)
	}
	for _, i := range r.addsWithSums() {
		start.observe(i, []span{reach})
	}
	for _, read := range finals {
		if total := r.finalSum(read, adds); total.sums != nil {
			start.observe(read, total.sums)
		}
	}
	return start.value()
}

// finalSum is what the adds may have summed to at a final read.
type finalSum struct {
	adds      []int32 // that were called in time
	certain   int64   // the sum of those that were acknowledged in time
	uncertain int     // the number of the others
	sums      []span  // nil if there are too many
}

func (r *run) finalSum(read int32, adds []int32) finalSum {
	op := r.op(read)
	total := finalSum{adds: adds[:sort.Search(len(adds), func(k int) bool { return r.op(adds[k]).Call > op.Return })]}
	sums := []span{{0, 0}}
	for _, i := range total.adds {
		n, _ := r.op(i).Input.Int()
		if r.op(i).Status == history.OK && r.op(i).Return < op.Call {
			total.certain += n
			continue
		}
		total.uncertain++
		if sums = withOptional(sums, n); len(sums) > maxSpans {
			return total
		}
	}
	for _, s := range sums {
		total.sums = append(total.sums, span{total.certain + s.low, total.certain + s.high})
	}
	return total
}

func (r *run) judgeFinalSum(read int32, value, start int64, adds []int32) {
	total := r.finalSum(read, adds)
	if total.sums == nil {
		r.undecided("the adds of unknown outcome have too many possible sums")
		return
	}
	if !contains(total.sums, value-start) {
		r.find("wrong-sum", append([]int32{read}, total.adds...),
			"%s, a final read, returned %d, but the acknowledged adds sum to %d%s, and no subset of the %d uncertain adds explains the difference",
			r.name(read), value, start+total.certain, withStart(start), total.uncertain)
	}
}

// withOptional returns the sums that are possible if n may be added, as sorted,
// disjoint spans.
func withOptional(sums []span, n int64) []span {
	for _, s := range sums {
		sums = append(sums, span{s.low + n, s.high + n})
	}
	return merged(sums)
}

// merged returns one or more spans as sorted, disjoint ones.
func merged(sums []span) []span {
	slices.SortFunc(sums, func(a, b span) int { return cmp.Compare(a.low, b.low) })
	disjoint := sums[:1]
	for _, s := range sums[1:] {
		if last := &disjoint[len(disjoint)-1]; s.low <= last.high+1 {
			last.high = max(last.high, s.high)
		} else {
			disjoint = append(disjoint, s)
		}
	}
	return disjoint
}
