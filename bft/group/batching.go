package group

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/bft/group/internal/format"
)

// batcher chooses the calls of a client's next batch. The nodes respond when they
// have executed all of a batch, so in one that is too large every call misses its
// deadline. It is deterministic: methods take the time as an argument.
type batcher struct {
	// A batch takes about base, plus perCall for each call after the first.
	base, perCall time.Duration
	// perCall is at most excess/calls: sums in which a batch weighs half of the next.
	excess, calls float64
	last          int // calls in the last batch
}

// measure records how long a batch has taken.
func (b *batcher) measure(calls int, took time.Duration) {
	if b.base == 0 || took < b.base {
		b.base = max(took, 1)
	}
	if calls > 1 {
		b.excess, b.calls = b.excess/2+float64(took-b.base), b.calls/2+float64(calls-1)
		b.perCall = time.Duration(b.excess / b.calls)
	} else { // no smaller batch would have been faster
		b.base += (took - b.base) / 4
	}
	b.perCall, b.last = min(b.perCall, took/time.Duration(max(calls, 1))), calls
}

// choose returns the oldest calls, if they would all meet their deadlines. Otherwise
// it returns those with the most time left, as many as take half of that time. It
// rejects none, since a prediction can be wrong.
func (b *batcher) choose(now time.Time, queue []*call) []*call {
	spare := func(k *call) time.Duration {
		if k.deadline.IsZero() {
			return math.MaxInt64
		}
		return k.deadline.Sub(now) - b.base
	}
	oldest := fitting(queue)
	if !slices.ContainsFunc(oldest, func(k *call) bool { return spare(k) < b.execution(len(oldest)) }) {
		return slices.Clone(oldest)
	}
	chosen := fitting(slices.SortedStableFunc(slices.Values(queue), func(x, y *call) int { return cmp.Compare(spare(y), spare(x)) }))
	least := 1
	if b.last <= 1 {
		least = 2 // or perCall would never be measured again
	}
	n := len(chosen)
	for n > least && b.execution(n) > spare(chosen[n-1])/2 {
		n--
	}
	return chosen[:n]
}

// execution returns what a batch takes beyond base.
func (b *batcher) execution(calls int) time.Duration { return time.Duration(calls-1) * b.perCall }

// fitting returns the longest prefix of calls within the limits of a batch.
func fitting(calls []*call) []*call {
	size := 0
	for i, k := range calls {
		if size += len(k.Text); size > MaxCommand || i == format.MaxOps {
			return calls[:i]
		}
	}
	return calls
}
