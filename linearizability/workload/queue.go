package workload

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
)

// totalQueue is the check of jepsen.checker/total-queue: every enqueued element
// must come out, in any order. Dequeues and drains must return an element at
// least as often as its enqueue was acknowledged, and no element that was never
// enqueued. Elements that come out more often than they were enqueued are
// counted, and so are elements that come out although their enqueue was not
// acknowledged.
//
// A missing element is certainly lost only if the queue was drained at the end
// and no dequeue of unknown outcome may have taken the element. Otherwise a
// note in the verdict says so. If the outcome of a drain is unknown, Jepsen
// refuses to judge; here, a missing element then makes the verdict undecided.
var totalQueue = check{
	name:        "total-queue",
	description: "whatever was enqueued is dequeued or drained, in any order, and nothing else",
	functions:   []string{"enqueue", "dequeue", "drain"},
	judge:       judgeTotalQueue,
}

// jepsenQueue is the check of jepsen.checker/queue with an unordered queue:
// each time that an element is dequeued, there must be another enqueue of it
// that was called before. Elements that stay in the queue do not matter.
var jepsenQueue = check{
	name:        "jepsen-queue",
	description: "every element that is dequeued was to be enqueued before",
	functions:   []string{"enqueue", "dequeue", "drain"},
	judge:       judgeQueue,
}

// passage is what happened to one element of a queue.
type passage struct {
	value        history.Value
	attempts     []int32 // enqueues
	acknowledged []int32 // those that returned ok
	removals     []int32 // dequeues and drains, once for each time that they returned it
}

// passages lists the elements in the order in which they appear.
func (r *run) passages() ([]*passage, error) {
	var all []*passage
	index := map[history.Value]*passage{}
	of := func(v history.Value) *passage {
		if index[v] == nil {
			index[v] = &passage{value: v}
			all = append(all, index[v])
		}
		return index[v]
	}
	for _, i := range r.ops {
		op := r.op(i)
		if op.F == "enqueue" {
			p := of(op.Input)
			p.attempts = append(p.attempts, i)
			if op.Status == history.OK {
				p.acknowledged = append(p.acknowledged, i)
			}
			continue
		}
		removed, err := r.removed(i)
		if err != nil {
			return nil, err
		}
		for _, v := range removed {
			p := of(v)
			p.removals = append(p.removals, i)
		}
	}
	return all, nil
}

// removed returns what a dequeue or a drain took out.
func (r *run) removed(i int32) ([]history.Value, error) {
	op := r.op(i)
	switch {
	case op.Status != history.OK, r.result(i).IsNil():
		return nil, nil
	case op.F == "dequeue":
		return []history.Value{op.Output}, nil
	}
	if k := op.Output.Kind(); k != history.KindList && k != history.KindSet {
		return nil, r.errorf(i, "drain of a queue: expected a list of elements, found the %s %s", k, brief(op.Output))
	}
	return op.Output.Elems(), nil
}

// firstDrain returns the time by which a drain had emptied the queue, or history.Never.
func (r *run) firstDrain() int64 {
	if drains := r.completed("drain"); len(drains) > 0 {
		return r.op(drains[0]).Return
	}
	return history.Never
}

// mayBeLeft reports whether removal i counts as that of an element from an earlier run.
func (r *run) mayBeLeft(i int32, isEnqueued bool, drained int64) bool {
	return r.op(i).Call <= drained && r.mayBeOld(i, isEnqueued)
}

func judgeTotalQueue(r *run) error {
	passages, err := r.passages()
	if err != nil {
		return err
	}
	drains, open, silent := 0, 0, 0 // drains of known and unknown outcome, dequeues of unknown outcome
	for _, i := range r.ops {
		switch op := r.op(i); {
		case op.F == "drain" && op.Status == history.OK:
			drains++
		case op.F == "drain" && op.Status == history.Info:
			open++
		case op.F == "dequeue" && op.Status == history.Info:
			silent++
		}
	}
	drained := r.firstDrain()
	attempted, acknowledged, ok, lost, unexpected, duplicated, recovered := 0, 0, 0, 0, 0, 0, 0
	for _, p := range passages {
		in, sure, out := len(p.attempts), len(p.acknowledged), len(p.removals)
		attempted += in
		acknowledged += sure
		ok += min(in, out)
		recovered += max(0, min(in, out)-sure)
		switch {
		case in == 0 && r.mayBeLeft(p.removals[0], false, drained):
		case in == 0:
			unexpected += out
			r.find("unexpected", p.removals[:1], "%s returned %s, which was never enqueued", r.name(p.removals[0]), brief(p.value))
		case out > in:
			duplicated += out - in
			r.note("element %s came out %d times, and was to be enqueued %d", brief(p.value), out, in)
		}
		if missing := sure - out; missing > 0 {
			lost += missing
			if open == 0 {
				r.find("lost", append(p.acknowledged[:sure:sure], p.removals...), "%s of element %s was acknowledged, but the element never came out%s",
					r.name(p.acknowledged[sure-1]), brief(p.value), often(out, sure))
			}
		}
	}
	switch {
	case lost == 0:
	case open > 0:
		r.undecided(fmt.Sprintf("%d elements never came out, and a drain of unknown outcome may have taken them", lost))
	case drains == 0:
		r.note("the queue was not drained, so that what did not come out may still be in it; Jepsen calls it lost")
	case silent > 0:
		r.note("%d dequeues of unknown outcome may have taken what did not come out; Jepsen calls it lost", silent)
	}
	for _, s := range []Stat{
		{"attempted", int64(attempted)}, {"acknowledged", int64(acknowledged)}, {"ok", int64(ok)}, {"lost", int64(lost)},
		{"unexpected", int64(unexpected)}, {"duplicated", int64(duplicated)}, {"recovered", int64(recovered)},
	} {
		r.count(s.Name, int(s.Count))
	}
	return nil
}

// often says how often an element was enqueued and came out, if it came out at
// all.
func often(out, in int) string {
	if out == 0 {
		return ""
	}
	return fmt.Sprintf(" for that: it was enqueued %d times and came out %d", in, out)
}

func judgeQueue(r *run) error {
	passages, err := r.passages()
	if err != nil {
		return err
	}
	removed := 0
	drained := r.firstDrain()
	for _, p := range passages {
		removed += len(p.removals)
		old := 0 // copies from before the history
		for k, i := range p.removals {
			before := 0 // enqueues that were called before this removal returned
			for before < len(p.attempts) && r.op(p.attempts[before]).Call <= r.op(i).Return {
				before++
			}
			if before+old > k {
				continue
			}
			if r.mayBeLeft(i, len(p.attempts) > 0, drained) {
				old++
				continue
			}
			r.find("unexpected", append(p.attempts[:before:before], p.removals[:k+1]...), "%s returned %s, which until then was to be enqueued %d times and had come out %d",
				r.name(i), brief(p.value), before, k)
			break
		}
	}
	r.count("dequeued", removed)
	return nil
}
