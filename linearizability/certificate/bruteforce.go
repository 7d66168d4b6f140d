package certificate

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// DefaultBudget is a budget for BruteForce that takes at most some seconds and
// some hundred megabytes.
const DefaultBudget = 1 << 20

// Op is an operation to be placed in an order.
type Op = model.Timed

// BruteForce decides whether ops are linearizable under m by trying orders,
// depth first. At each step it tries every operation that need not come after
// another unplaced operation. It remembers the configurations it has visited. A
// configuration is the set of placed operations and the state to which they
// lead. ops must be in the order of Call; otherwise BruteForce does not decide.
//
// BruteForce gives up when ctx ends or the budget is spent; decided is then
// false. Each configuration costs one unit of the budget and, to limit the
// memory too, one more unit for each 64 bytes of its encoding. If linearizable
// is true, order lists the placed operations, as positions in ops.
func BruteForce(ctx context.Context, m model.Model, ops []Op, budget int) (decided, linearizable bool, order []int) {
	if !slices.IsSortedFunc(ops, func(a, b Op) int { return cmp.Compare(a.Call, b.Call) }) {
		return false, false, nil
	}
	s := search{ctx: ctx, ops: ops, placed: make([]bool, len(ops)), seen: map[string]bool{}, budget: budget}
	required := 0 // operations that must be placed
	for i := range ops {
		if !ops[i].Optional {
			required++
		}
	}
	linearizable = s.place(m.Init(), 0, -1, required)
	return linearizable || !s.stopped, linearizable, s.order
}

type search struct {
	ctx     context.Context
	ops     []Op
	placed  []bool
	order   []int // the placed operations
	seen    map[string]bool
	key     []byte
	budget  int
	stopped bool
}

// place tries to place the remaining operations. required of them must be
// placed. All operations before first are placed, and none after last.
func (s *search) place(state model.State, first, last, required int) bool {
	if required == 0 {
		return true
	}
	for s.placed[first] {
		first++
	}
	if s.beenHere(state, first, last) || s.stopped {
		return false
	}
	due := int64(history.Never) // the first return of an operation that must still be placed
	optional := -1              // the last optional operation that was tried here
	for i := first; i < len(s.ops) && s.ops[i].Call <= due; i++ {
		if s.placed[i] {
			continue
		}
		if s.ops[i].Optional {
			// An equal one that was called earlier can take its place in any order.
			if optional >= 0 && s.ops[optional].Action == s.ops[i].Action {
				continue
			}
			optional = i
		}
		left := required
		if !s.ops[i].Optional {
			left--
			due = min(due, s.ops[i].Return)
		}
		next, allowed := state.Step(s.ops[i].Action)
		if !allowed {
			continue
		}
		s.placed[i], s.order = true, append(s.order, i)
		if s.place(next, first, max(last, i), left) {
			return true
		}
		s.placed[i], s.order = false, s.order[:len(s.order)-1]
	}
	return false
}

// beenHere reports whether the search has visited this configuration before, or
// must stop.
func (s *search) beenHere(state model.State, first, last int) bool {
	// The placed operations are 0..last, except the listed ones.
	s.key = binary.AppendUvarint(s.key[:0], uint64(last+1))
	for i := first; i < last; i++ {
		if !s.placed[i] {
			s.key = binary.AppendUvarint(s.key, uint64(i+1))
		}
	}
	s.key = state.AppendKey(append(s.key, 0))
	s.budget -= 1 + len(s.key)/64
	s.stopped = s.stopped || s.budget < 0 || s.ctx.Err() != nil
	if s.stopped || s.seen[string(s.key)] {
		return true
	}
	s.seen[string(s.key)] = true
	return false
}

// ofIndex returns the model of the object on which the operations act.
func ofIndex(m model.Model, h *history.History, index []int32) model.Model {
	if len(index) == 0 {
		return m
	}
	return model.OfKey(m, h.Operations[index[0]].Key)
}
