package workload

import (
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
)

// This file handles a store that was in use.

// wasInUse is called if only a used store explains the result of operation i. It raises
// that question, and returns the answer of this reading.
func (r *run) wasInUse(i int32) bool {
	r.account.FoundOld(account.Old{Read: *r.op(i)})
	return r.answers.InUse()
}

// mayBeOld is wasInUse for an element, which the history may have written too.
func (r *run) mayBeOld(i int32, isWritten bool) bool {
	if isWritten && r.account.IsDistinct() {
		return false
	}
	r.account.FoundOld(account.Old{Read: *r.op(i), Repeats: isWritten})
	return r.answers.InUse()
}

// inAllReads returns the elements that each of the reads has returned.
func (r *run) inAllReads(reads []int32) map[history.Value]bool {
	var common map[history.Value]bool
	for _, i := range reads {
		kept := map[history.Value]bool{}
		for _, v := range r.op(i).Output.Elems() {
			if common == nil || common[v] {
				kept[v] = true
			}
		}
		if common = kept; len(common) == 0 {
			break
		}
	}
	return common
}

// counterStart narrows down the initial value of a counter.
type counterStart struct {
	*run
	possible []span
	// witness is the first operation that rules out 0, or none.
	witness int32
	// isContradicted is true once a result fits none of the possible values. That
	// result is a violation, so later ones do not count.
	isContradicted bool
}

// newCounterStart begins with all values from least on.
func (r *run) newCounterStart(least int64) *counterStart {
	return &counterStart{run: r, possible: []span{{least, maxStart}}, witness: none}
}

// maxStart limits the magnitude of an initial value, so that sums with it fit 64 bits.
const maxStart = math.MaxInt64 / 4

// observe takes the result of operation i, and what the adds may have summed to.
func (s *counterStart) observe(i int32, sums []span) {
	value, isInt := s.op(i).Output.Int()
	if !isInt || s.isContradicted { // the check reports errors
		return
	}
	var possible []span
	for _, p := range s.possible {
		for _, sum := range sums {
			low, lowFits := add(value, -sum.high)
			high, highFits := add(value, -sum.low)
			if both := (span{max(p.low, low), min(p.high, high)}); lowFits && highFits && both.low <= both.high {
				possible = append(possible, both)
			}
		}
	}
	if s.isContradicted = len(possible) == 0; s.isContradicted {
		return
	}
	s.possible = merged(possible)
	if s.witness == none && !contains(s.possible, 0) {
		s.witness = i
	}
}

// value returns the initial value in this reading.
func (s *counterStart) value() int64 {
	if s.witness == none || !s.wasInUse(s.witness) {
		return 0
	}
	s.note("the counter starts as %d", s.possible[0].low)
	return s.possible[0].low
}

func contains(spans []span, n int64) bool {
	return slices.ContainsFunc(spans, func(s span) bool { return s.low <= n && n <= s.high })
}

// withStart returns the words that follow a sum which includes an initial value.
func withStart(start int64) string {
	if start == 0 {
		return ""
	}
	return fmt.Sprintf(" with the initial value %d", start)
}
