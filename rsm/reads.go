package rsm

import (
	"slices"
	"sort"

	"github.com/tenet-go/tenet/machine"
)

// Reads holds a node's pending reads until its replica has applied their read
// index. The log supplies that index; Raft does so once a quorum has confirmed
// the leader. The zero value is empty. A crash only loses the reads, which are
// safe to retry.
type Reads struct {
	// waiting is ordered by index, and by arrival for equal ones.
	waiting []read
}

type read struct {
	index uint64
	id    machine.RequestID
}

// Add makes a request wait until the log is applied up to index. The host never
// reuses an ID, but a duplicated message can make the log respond twice. A
// pending request then keeps its first index. Either index is valid, because
// both were determined after the request began. The host must ignore responses
// for a request that was already served or canceled.
func (r *Reads) Add(id machine.RequestID, index uint64) {
	if slices.ContainsFunc(r.waiting, func(x read) bool { return x.id == id }) {
		return
	}
	at := sort.Search(len(r.waiting), func(i int) bool { return r.waiting[i].index > index })
	r.waiting = slices.Insert(r.waiting, at, read{index, id})
}

// Due removes the requests whose index is at most applied, and appends them to
// ids in the order in which they became due.
func (r *Reads) Due(applied uint64, ids []machine.RequestID) []machine.RequestID {
	n := 0
	for n < len(r.waiting) && r.waiting[n].index <= applied {
		ids = append(ids, r.waiting[n].id)
		n++
	}
	r.waiting = slices.Delete(r.waiting, 0, n)
	return ids
}

// Cancel removes a request, and reports whether it was pending.
func (r *Reads) Cancel(id machine.RequestID) bool {
	at := slices.IndexFunc(r.waiting, func(x read) bool { return x.id == id })
	if at < 0 {
		return false
	}
	r.waiting = slices.Delete(r.waiting, at, at+1)
	return true
}

// Len returns the number of pending requests.
func (r *Reads) Len() int { return len(r.waiting) }
