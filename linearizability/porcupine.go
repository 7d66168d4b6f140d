package linearizability

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/tenet-go/tenet/linearizability/history"
)

// CheckPorcupine is like Check, but takes a Porcupine model and history. It has
// the same limits, and certifies its verdicts. With a Partition function, each
// partition becomes a part of the verdict, with the partition's number as its
// key. As in Porcupine itself, every operation must take effect, even if its
// Return is far in the future. Operations in the verdict are positions in ops
// or, if the model has a Partition, positions in the concatenated partitions.
// The verdict has no History. Print it for a sentence, or draw it with
// [Verdict.WritePage].
//
// The search tries orders in the same sequence as Porcupine. The engines of
// Check run only if that search outgrows its share of the memory, or if the
// options name engines or another consistency.
//
// The limits also apply while a step runs. The context passed to StepContext
// ends when a limit is reached, and a result returned after that is discarded.
// A Step cannot be interrupted: CheckPorcupine returns without waiting for it,
// and its goroutine ends when the Step returns.
//
// The page of a violation shows up to 400 operations of its partition, those
// nearest to the failing one.
func CheckPorcupine(ctx context.Context, m porcupine.Model, ops []porcupine.Operation, o Options) (*Verdict, error) {
	a, err := newAdapter(m, len(ops))
	if err != nil {
		return nil, err
	}
	partitions := [][]porcupine.Operation{ops}
	if m.Partition != nil {
		partitions, a.keyed = m.Partition(ops), true
	}
	for n, partition := range partitions {
		for i := range partition {
			op := &partition[i]
			c := porcupineOp{
				input: op.Input, output: op.Output, client: op.ClientId, partition: int32(n), position: int32(len(a.ops)),
				start: min(op.Call, history.Never-1), end: min(op.Return, history.Never-1),
			}
			if op.Return < op.Call {
				return nil, fmt.Errorf("operation %s of client %d returns at %d, before its call at %d", a.describe(&c), op.ClientId, op.Return, op.Call)
			}
			a.ops = append(a.ops, c)
		}
		sortByCall(a.ops[len(a.ops)-len(partition):])
	}
	return a.check(ctx, o)
}

// CheckPorcupineEvents is CheckPorcupine for a history of events, which the
// model's PartitionEvent divides. Each call needs one later return with the same
// Id. Operations in the verdict are the positions of their calls in events or,
// if the model has a PartitionEvent, in the concatenated partitions.
func CheckPorcupineEvents(ctx context.Context, m porcupine.Model, events []porcupine.Event, o Options) (*Verdict, error) {
	a, err := newAdapter(m, len(events)/2)
	if err != nil {
		return nil, err
	}
	partitions := [][]porcupine.Event{events}
	if m.PartitionEvent != nil {
		if o.Consistency == Sequential {
			return nil, errors.New("porcupine model: PartitionEvent loses the order of each client, which sequential consistency needs: use CheckPorcupine")
		}
		partitions, a.keyed = m.PartitionEvent(events), true
	}
	offset := 0
	for n, partition := range partitions {
		if err := a.addEvents(partition, int32(n), offset); err != nil {
			return nil, err
		}
		offset += len(partition)
	}
	return a.check(ctx, o)
}

// porcupineOp is an operation of a Porcupine history.
type porcupineOp struct {
	input, output any
	start, end    int64
	client        int
	partition     int32
	position      int32 // its number in the verdict
}

func sortByCall(ops []porcupineOp) {
	slices.SortFunc(ops, func(a, b porcupineOp) int {
		return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.position, b.position))
	})
}

func newAdapter(m porcupine.Model, operations int) (*adapter, error) {
	if m.Init == nil || m.Step == nil && m.StepContext == nil {
		return nil, errors.New("porcupine model: expected Init, and Step or StepContext")
	}
	if m.Equal == nil {
		if t := reflect.TypeOf(m.Init()); t != nil && !t.Comparable() {
			return nil, fmt.Errorf("porcupine model: its states, of type %v, cannot be compared by ==: expected Equal", t)
		}
	}
	return &adapter{model: m, ops: make([]porcupineOp, 0, operations)}, nil
}

// addEvents pairs the calls and returns of a partition, whose first event has
// the position offset.
func (a *adapter) addEvents(events []porcupine.Event, partition int32, offset int) error {
	open := map[int]int{} // Id -> index in a.ops
	for i := range events {
		e, position := &events[i], offset+i
		op, called := open[e.Id]
		switch {
		case e.Kind == porcupine.CallEvent && called:
			return fmt.Errorf("event %d is a second call with Id %d: expected a unique Id for each operation", position, e.Id)
		case e.Kind == porcupine.CallEvent:
			open[e.Id] = len(a.ops)
			a.ops = append(a.ops, porcupineOp{input: e.Value, start: int64(position), client: e.ClientId, partition: partition, position: int32(position)})
		case called:
			a.ops[op].output, a.ops[op].end = e.Value, int64(position)
			delete(open, e.Id)
		default:
			return fmt.Errorf("event %d is a return with Id %d: expected a call with that Id before it", position, e.Id)
		}
	}
	if len(open) == 0 {
		return nil
	}
	first := len(a.ops)
	for _, op := range open {
		first = min(first, op)
	}
	return fmt.Errorf("event %d is a call without a return: if its outcome is unknown, add a return at the end of the history", a.ops[first].position)
}

// stepGrace is the time that a check gets to return by itself after a limit was
// reached.
const stepGrace = 500 * time.Millisecond

// check runs decide under the limits.
func (a *adapter) check(ctx context.Context, o Options) (*Verdict, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	a.options = o
	start := time.Now()
	v, err := a.decideOrAbandon(ctx)
	if err == nil {
		v.Elapsed = time.Since(start)
	}
	return v, err
}

// decideOrAbandon runs decide in a goroutine, so that it need not wait for a
// step after a limit was reached.
func (a *adapter) decideOrAbandon(ctx context.Context) (*Verdict, error) {
	steps, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	defer cancel(nil)
	if ctx.Err() != nil {
		cancel(context.Cause(ctx))
	}
	a.ctx = steps
	var result struct {
		verdict *Verdict
		err     error
	}
	done := make(chan struct{})
	go func() {
		growStack(0)
		result.verdict, result.err = a.decide()
		close(done)
	}()
	limit := a.await(ctx, done)
	if limit == nil {
		return result.verdict, result.err
	}
	cancel(limit)
	select {
	case <-done:
		return result.verdict, result.err
	case <-time.After(stepGrace):
	}
	return &Verdict{
		Model: a, Consistency: a.options.Consistency, Operations: len(a.ops), Known: len(a.ops),
		Why: stopped(limit) + " within a step of the model",
	}, nil
}

// await returns nil when done is closed, or the limit that was reached before.
// It has a single timer, because a context for each limit would cost more than
// checking a tiny history.
func (a *adapter) await(ctx context.Context, done <-chan struct{}) error {
	start, timeout := time.Now(), cmp.Or(a.options.Timeout, math.MaxInt64)
	for left := timeout; left > 0; left = timeout - time.Since(start) {
		select {
		case <-done:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(min(left, memoryInterval)):
		}
		if err := checkMemory(a.options.Memory); err != nil {
			return err
		}
	}
	return context.DeadlineExceeded
}

// growStack grows the stack of a new goroutine while it is nearly empty. Copying
// a deep stack takes longer than checking a tiny history.
//
//go:noinline
func growStack(i int) byte {
	var frame [4 << 10]byte
	return frame[i]
}

// decide returns the verdict of the direct search or, failing that, of Check.
func (a *adapter) decide() (*Verdict, error) {
	if o := &a.options; o.Consistency == Linearizable && len(o.Engines) == 0 && len(a.ops) > 0 {
		if v, ok := a.searchAll(); ok {
			a.renumber(v)
			return v, nil
		}
	}
	sortByCall(a.ops)
	a.record()
	v, err := Check(a.ctx, a, a.history, a.options)
	if err == nil {
		a.renumber(v)
	}
	return v, err
}

// renumber replaces the indexes of a.ops in v with the caller's positions.
func (a *adapter) renumber(v *Verdict) {
	v.History = nil // it is in another order
	replace := func(ops []int32) []int32 {
		for k, i := range ops {
			ops[k] = a.ops[i].position
		}
		return ops
	}
	for i := range v.Parts {
		part := &v.Parts[i]
		replace(part.Order)
		slices.Sort(replace(part.Index))
		if part.Witness != nil { // it is the Part of the explanation
			slices.Sort(replace(part.Witness.Ops))
		}
	}
	if e := v.Explanation; e != nil {
		e.Earliest = a.ops[e.Earliest].position
	}
}
