package workload

import (
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

// causalReverse is the check of jepsen.tests.causal-reverse: every value is
// written once, and reads return all values. A read that sees a value must also
// see every value whose write had returned before the write of that value was
// called. Strict serializability requires this; serializability alone does not.
//
// For every value that a read has seen, Jepsen checks that the read has seen
// the values before it. The value whose write was called last has the most
// values before it, so it is enough to check that one.
var causalReverse = check{
	name:        "causal-reverse",
	description: "a read that sees a write sees all that had returned before that write began",
	functions:   []string{"write", "read"},
	judge:       judgeCausalReverse,
}

func judgeCausalReverse(r *run) error {
	written := map[history.Value]int32{} // the first write of each value
	for _, i := range r.ops {
		if op := r.op(i); op.F == "write" {
			if _, twice := written[op.Input]; !twice {
				written[op.Input] = i
			}
		}
	}
	acknowledged := r.completed("write")
	reads := r.completed("read")
	old := r.oldValues(reads, written)
	slices.Sort(reads)
	for _, i := range reads {
		values, err := r.elements(i)
		if err != nil {
			return err
		}
		seen := make(map[history.Value]bool, len(values))
		last := int32(none)
		for _, v := range values {
			seen[v] = true
			if w, known := written[v]; known && !old[v] && w > last { // writes are in order of their calls
				last = w
			} else if !known {
				r.ignoreElement(i, v)
			}
		}
		if last == none {
			continue
		}
		for _, w := range acknowledged {
			if r.op(w).Return >= r.op(last).Call {
				break
			}
			if !seen[r.op(w).Input] {
				r.find("missing", []int32{w, last, i}, "%s returned %s and not %s, though %s had returned before %s was called",
					r.name(i), brief(r.op(last).Input), brief(r.op(w).Input), r.name(w), r.name(last))
				break
			}
		}
	}
	r.count("writes", len(written))
	r.count("reads", len(reads))
	return nil
}

// oldValues returns the written values that count as left by an earlier run. That needs
// a sign of one: the first read has returned a value before its write was called.
func (r *run) oldValues(reads []int32, written map[history.Value]int32) map[history.Value]bool {
	always := r.inAllReads(reads)
	for v := range always {
		if w, isWritten := written[v]; isWritten && r.op(reads[0]).Return < r.op(w).Call && r.mayBeOld(reads[0], true) {
			return always
		}
	}
	return nil
}
