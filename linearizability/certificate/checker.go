package certificate

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// CheckOrder verifies that order is a linearization of the operations of h that
// index lists. If it is not, the error says what is wrong. Both list positions
// in h.Operations; index must be increasing.
//
// An order is a linearization if each operation is in it at most once; if it
// has all operations whose outcome is known and that the model does not skip;
// if no operation comes after one that was called only after it returned; and
// if the model allows every step from its initial state.
func CheckOrder(m model.Model, h *history.History, index, order []int32) error {
	latest := int64(math.MinInt64) // the latest call so far
	return checkOrder(m, h, index, order, func(_ int32, op Op) bool {
		latest = max(latest, op.Call)
		return op.Return >= latest
	})
}

// CheckSequentialOrder verifies that order proves the operations in index
// sequentially consistent. It is like CheckOrder, but has another rule instead
// of real time: the operations of each process must be in the order in which
// the process called them. A history need not be sequentially consistent if its
// parts are, so index should list all operations of the history.
func CheckSequentialOrder(m model.Model, h *history.History, index, order []int32) error {
	last := map[int64]int32{} // process -> its latest operation in the order
	return checkOrder(m, h, index, order, func(i int32, _ Op) bool {
		process := h.Operations[i].Process
		before, some := last[process]
		last[process] = i
		return !some || before < i // a history lists operations in the order of their calls
	})
}

// checkOrder verifies everything except the order in time. For that it calls
// inTime for one operation after the other.
func checkOrder(m model.Model, h *history.History, index, order []int32, inTime func(int32, Op) bool) error {
	placed := make([]bool, len(index))
	state := ofIndex(m, h, index).Init()
	for _, i := range order {
		at, member := slices.BinarySearch(index, i)
		if !member || placed[at] {
			return fmt.Errorf("order: operation %d occurs twice, or is not in the partition", i)
		}
		placed[at] = true
		op, err := read(m, h, i, history.Never)
		if err != nil {
			return err
		}
		if op.Action.Op == model.Skip {
			return fmt.Errorf("order: operation %d did not happen", i)
		}
		if !inTime(i, op) {
			return fmt.Errorf("order: operation %d stands after one that must follow it", i)
		}
		next, allowed := state.Step(op.Action)
		if !allowed {
			return fmt.Errorf("order: operation %d cannot happen in the state %s", i, state)
		}
		state = next
	}
	for at, i := range index {
		if placed[at] {
			continue
		}
		op, err := read(m, h, i, history.Never)
		if err != nil {
			return err
		}
		if !op.Optional {
			return fmt.Errorf("order: operation %d is missing", i)
		}
	}
	return nil
}

// read decodes operation i of h as it was known at the moment cut. An operation
// that had not returned by then never returns and is optional. An operation
// that the model skips is optional too.
func read(m model.Model, h *history.History, i int32, cut int64) (Op, error) {
	op := &h.Operations[i]
	if op.Status == history.Info || op.Return > cut {
		pending := *op
		pending.Status, pending.Return, pending.Output = history.Info, history.Never, history.Nil
		op = &pending
	}
	action, err := model.Decode(m, op)
	if err != nil {
		return Op{}, fmt.Errorf("operation %d: %w", i, err)
	}
	return Op{Action: action, Call: op.Call, Return: op.Return, Optional: op.Status == history.Info || action.Op == model.Skip}, nil
}

// Witness is a part of a history that should prove that the whole history is
// not linearizable.
type Witness struct {
	// Ops are the operations of the part, as positions in History.Operations.
	Ops []int32
	// Cut is a moment in the units of Operation.Call. Operations called after
	// it are left out, and operations that returned after it count as pending.
	// This is allowed since prefixes of linearizable histories are
	// linearizable. If Cut is history.Never, nothing is cut.
	Cut int64
}

// Verdict is the result of CheckWitness.
type Verdict string

// The verdicts.
const (
	Certified   Verdict = "certified"   // the witness proves its history not linearizable
	Refuted     Verdict = "refuted"     // the witness does not prove it
	Uncertified Verdict = "uncertified" // the search gave up: the witness may prove it
)

// CheckWitness verifies that w proves the operations of h that index lists not
// linearizable. It first verifies that a linearizable history stays
// linearizable without the operations that w leaves out. Then it verifies, by
// BruteForce with the given budget, that the rest is not linearizable. The
// error says why w is refuted.
//
// Before the cut, w may leave out two kinds of operations. The first kind are
// those that the model calls ReadOnly or skips, either as recorded or as known
// at the cut: an order without them is still an order. The second kind are
// those that model.LeaveOut permits to leave out.
func CheckWitness(ctx context.Context, m model.Model, h *history.History, index []int32, w Witness, budget int) (Verdict, error) {
	keep := map[int32]bool{}
	for _, i := range w.Ops {
		keep[i] = true
	}
	var kept []Op
	found := 0
	for _, i := range index {
		op, idle, _, err := w.read(m, h, i)
		if err != nil {
			return Refuted, fmt.Errorf("witness: %w", err)
		}
		if keep[i] && op.Call <= w.Cut {
			found++
			if !idle {
				kept = append(kept, op)
			}
		}
	}
	if found != len(keep) {
		return Refuted, fmt.Errorf("witness: %d of its %d operations are in the partition, and not after its cut", found, len(keep))
	}
	m, kept, needed := model.LeaveOut(ofIndex(m, h, index), kept, func(yield func(Op) bool) {
		for _, i := range index {
			if op, _, changes, _ := w.read(m, h, i); changes && !keep[i] && !yield(op) {
				return
			}
		}
	})
	if needed != nil {
		return Refuted, fmt.Errorf("witness: leaves out %s, on which others may depend", model.Describe(m, needed.Action))
	}
	decided, linearizable, _ := BruteForce(ctx, m, kept, budget)
	switch {
	case !decided:
		return Uncertified, nil
	case linearizable:
		return Refuted, errors.New("witness: the part is linearizable")
	}
	return Certified, nil
}

// read decodes operation i of h as it was known at the cut. idle is true if the
// model skips the operation, either as recorded or as known at the cut. changes
// is true if the operation may have changed the state before the cut.
func (w *Witness) read(m model.Model, h *history.History, i int32) (op Op, idle, changes bool, err error) {
	recorded, err := read(m, h, i, history.Never)
	op, errCut := read(m, h, i, w.Cut)
	idle = op.Action.Op == model.Skip || recorded.Action.Op == model.Skip
	return op, idle, !idle && !recorded.Action.ReadOnly && op.Call <= w.Cut, errors.Join(err, errCut)
}
