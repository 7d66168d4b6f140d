package linearizability

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// CheckPorcupine is like Check, but takes a Porcupine model and history. It has
// the same engines, limits and certificates. If the model has a Partition
// function, each partition becomes a part of the verdict, with the partition's
// number as its key. As in Porcupine itself, every operation must take effect,
// even if its Return is far in the future. Operations in the verdict are
// positions in ops or, if the model has a Partition, positions in the
// concatenated partitions.
//
// The limits also apply while a step runs. The context passed to StepContext
// ends when a limit is reached, and a result returned after that is discarded.
// A Step cannot be interrupted: CheckPorcupine returns without waiting for it,
// and its goroutine ends when the Step returns.
func CheckPorcupine(ctx context.Context, m porcupine.Model, ops []porcupine.Operation, o Options) (*Verdict, error) {
	if m.Init == nil || m.Step == nil && m.StepContext == nil {
		return nil, errors.New("porcupine model: expected Init, and Step or StepContext")
	}
	if t := reflect.TypeOf(m.Init()); m.Equal == nil && t != nil && !t.Comparable() {
		return nil, fmt.Errorf("porcupine model: its states, of type %v, cannot be compared by ==: expected Equal", t)
	}
	a := &adapter{model: m, numbers: map[uint64][]int{}}
	partitions := [][]porcupine.Operation{ops}
	if m.Partition != nil {
		partitions = m.Partition(ops)
	}
	h := &history.History{Name: "porcupine"}
	for n, partition := range partitions {
		for _, op := range partition {
			if op.Return < op.Call {
				return nil, fmt.Errorf("operation %s of client %d returns at %d, before its call at %d", a.describe(op), op.ClientId, op.Return, op.Call)
			}
			key := history.Nil
			if m.Partition != nil {
				key = history.Int(int64(n))
			}
			h.Operations = append(h.Operations, history.Operation{
				Process: int64(op.ClientId), F: a.describe(op), Key: key, Input: history.Int(int64(len(a.ops))),
				Call: op.Call, Return: min(op.Return, math.MaxInt64-1),
				CallTime: history.NoTime, ReturnTime: history.NoTime, Status: history.OK,
			})
			a.ops = append(a.ops, op)
		}
	}
	slices.SortStableFunc(h.Operations, func(a, b history.Operation) int { return cmp.Compare(a.Call, b.Call) })
	return a.check(ctx, h, o)
}

// stepGrace is the time that Check gets to return by itself after a limit was
// reached.
const stepGrace = 500 * time.Millisecond

// check is Check, except that it does not wait for a step after a limit was
// reached.
func (a *adapter) check(ctx context.Context, h *history.History, o Options) (*Verdict, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	start := time.Now()
	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}
	ctx, stop := WithMemoryLimit(ctx, o.Memory)
	defer stop()
	a.ctx = ctx
	type answer struct {
		verdict *Verdict
		err     error
	}
	answers := make(chan answer, 1)
	go func() {
		v, err := Check(ctx, a, h, o)
		answers <- answer{v, err}
	}()
	select {
	case r := <-answers:
		return r.verdict, r.err
	case <-ctx.Done():
	}
	select {
	case r := <-answers:
		return r.verdict, r.err
	case <-time.After(stepGrace):
	}
	return &Verdict{
		Model: a, Consistency: o.Consistency, Operations: len(h.Operations), Known: len(h.Operations),
		Why: stopped(context.Cause(ctx)) + " within a step of the model", Elapsed: time.Since(start),
	}, nil
}

// interruption returns the limit that cut a step short, or nil. Results found
// after that prove nothing. The adapter's context ends a moment before those
// that Check derives from it, so only the adapter can tell.
func (c *check) interruption() error {
	if a, ok := c.verdict.Model.(*adapter); ok && a.interrupted.Load() {
		return context.Cause(a.ctx)
	}
	return nil
}

// adapter makes a Porcupine model a model.Model. The A of an action is the
// number of its operation.
type adapter struct {
	model porcupine.Model
	ctx   context.Context // for steps
	// interrupted is set if a step returned false after ctx had ended.
	interrupted atomic.Bool
	ops         []porcupine.Operation

	// States have numbers, because Porcupine's states need not be comparable.
	// Equal states have equal numbers.
	mu      sync.Mutex
	states  []any
	numbers map[uint64][]int // hash -> numbers of states
}

func (a *adapter) Name() string { return "object" }

func (a *adapter) Shape() model.Shape { return model.Opaque }

func (a *adapter) Init() model.State { return a.number(a.model.Init()) }

func (a *adapter) Decode(op *history.Operation) (model.Action, error) {
	return model.Action{Op: model.Other, Known: op.Status == history.OK, A: op.Input}, nil
}

// Describe uses the model's own description if it has one.
func (a *adapter) Describe(action model.Action) string {
	i, _ := action.A.Int()
	return a.describe(a.ops[i])
}

func (a *adapter) describe(op porcupine.Operation) string {
	if a.model.DescribeOperation != nil {
		return a.model.DescribeOperation(op.Input, op.Output)
	}
	return fmt.Sprintf("%v -> %v", op.Input, op.Output)
}

func (a *adapter) number(state any) model.State {
	var hash uint64
	if a.model.Hash != nil {
		hash = a.model.Hash(state)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, n := range a.numbers[hash] {
		if a.equal(a.states[n], state) {
			return adapterState{a, n}
		}
	}
	n := len(a.states)
	a.states = append(a.states, state)
	a.numbers[hash] = append(a.numbers[hash], n)
	return adapterState{a, n}
}

func (a *adapter) equal(x, y any) bool {
	if a.model.Equal != nil {
		return a.model.Equal(x, y)
	}
	return x == y
}

type adapterState struct {
	adapter *adapter
	number  int
}

func (s adapterState) value() any {
	s.adapter.mu.Lock()
	defer s.adapter.mu.Unlock()
	return s.adapter.states[s.number]
}

// Step calls the model's step. Package explain also asks for operations of
// unknown outcome: these either take effect with the output that was recorded,
// or do not take effect.
func (s adapterState) Step(action model.Action) (model.State, bool) {
	i, _ := action.A.Int()
	op := s.adapter.ops[i]
	var ok bool
	var next any
	if m := s.adapter.model; m.StepContext != nil {
		ok, next = m.StepContext(s.adapter.ctx, s.value(), op.Input, op.Output)
	} else {
		ok, next = m.Step(s.value(), op.Input, op.Output)
	}
	if !ok {
		if s.adapter.model.StepContext != nil && s.adapter.ctx.Err() != nil {
			s.adapter.interrupted.Store(true)
		}
		return nil, false
	}
	return s.adapter.number(next), true
}

func (s adapterState) AppendKey(b []byte) []byte {
	return binary.AppendUvarint(b, uint64(s.number))
}

func (s adapterState) String() string {
	if describe := s.adapter.model.DescribeState; describe != nil {
		return describe(s.value())
	}
	return fmt.Sprint(s.value())
}
