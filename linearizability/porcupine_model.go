package linearizability

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"sync"
	"sync/atomic"

	"github.com/anishathalye/porcupine"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// adapter makes a Porcupine model a model.Model. The A of an action is the
// index of its operation in ops.
type adapter struct {
	model   porcupine.Model
	options Options
	ctx     context.Context // for steps
	// interrupted is set if a step returned after ctx had ended.
	interrupted atomic.Bool

	ops        []porcupineOp
	keyed      bool             // the model has partitioned ops
	history    *history.History // ops, as the engines and the certificates read them
	recordOnce sync.Once

	// States have numbers, because Porcupine's states need not be comparable.
	mu     sync.Mutex
	states map[uint64][]*adapterState // by hash
	count  uint64
}

// record fills in the history.
func (a *adapter) record() {
	a.history = &history.History{Name: "porcupine", Operations: make([]history.Operation, len(a.ops))}
	for i := range a.ops {
		from, op := &a.ops[i], &a.history.Operations[i]
		op.Process, op.Input, op.Status = int64(from.client), history.Int(int64(i)), history.OK
		op.Call, op.Return, op.CallTime, op.ReturnTime = from.start, from.end, history.NoTime, history.NoTime
		op.Key = a.key(from)
	}
}

func (a *adapter) key(op *porcupineOp) history.Value {
	if a.keyed {
		return history.Int(int64(op.partition))
	}
	return history.Nil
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

func (a *adapter) Name() string { return "object" }

func (a *adapter) Shape() model.Shape { return model.Opaque }

func (a *adapter) Init() model.State { return a.intern(a.model.Init(), fingerprint{}) }

func (a *adapter) Decode(op *history.Operation) (model.Action, error) {
	return model.Action{Op: model.Other, Known: op.Status == history.OK, A: op.Input}, nil
}

// Describe uses the model's own description if it has one.
func (a *adapter) Describe(action model.Action) string {
	i, _ := action.A.Int()
	return a.describe(&a.ops[i])
}

func (a *adapter) describe(op *porcupineOp) string {
	if a.model.DescribeOperation != nil {
		return a.model.DescribeOperation(op.input, op.output)
	}
	return fmt.Sprintf("%v -> %v", op.input, op.output)
}

func (a *adapter) describeState(state any) string {
	if a.model.DescribeState != nil {
		return a.model.DescribeState(state)
	}
	return fmt.Sprint(state)
}

func (a *adapter) step(ctx context.Context, state any, op *porcupineOp) (bool, any) {
	if a.model.StepContext != nil {
		return a.model.StepContext(ctx, state, op.input, op.output)
	}
	return a.model.Step(state, op.input, op.output)
}

func (a *adapter) equal(x, y any) bool {
	if a.model.Equal != nil {
		return a.model.Equal(x, y)
	}
	return x == y
}

var stateSeed = maphash.MakeSeed()

// hash returns the same number for equal states. It returns 0 and false if the
// model has Equal but no Hash.
func (a *adapter) hash(state any) (uint64, bool) {
	switch n, isInt := state.(int); {
	case a.model.Equal == nil && isInt:
		return mix(uint64(n)), true
	case a.model.Equal == nil:
		return maphash.Comparable(stateSeed, state), true
	case a.model.Hash != nil:
		return mix(a.model.Hash(state)), true
	}
	return 0, false
}

// fingerprint is a 128-bit hash of a set of operations. The zero value is that
// of the empty set.
type fingerprint struct{ low, high uint64 }

// with adds operation i, which must not be in the set.
func (f fingerprint) with(i int32) fingerprint {
	return fingerprint{f.low + mix(2*uint64(i)+1), f.high + mix(2*uint64(i)+2)}
}

// mix returns the nth output of the generator SplitMix64.
func mix(n uint64) uint64 {
	n *= 0x9e3779b97f4a7c15
	n = (n ^ n>>30) * 0xbf58476d1ce4e5b9
	n = (n ^ n>>27) * 0x94d049bb133111eb
	return n ^ n>>31
}

// intern returns the state with the given value, to which the applied
// operations have led. A value without a hash is compared only with other
// results of the same operations: comparing it with all would be quadratic.
func (a *adapter) intern(value any, applied fingerprint) *adapterState {
	hash, ok := a.hash(value)
	if !ok {
		hash = applied.low
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, s := range a.states[hash] {
		if a.equal(s.value, value) {
			return s
		}
	}
	if a.states == nil {
		a.states = map[uint64][]*adapterState{}
	}
	s := &adapterState{a, value, applied, a.count}
	a.states[hash] = append(a.states[hash], s)
	a.count++
	return s
}

type adapterState struct {
	adapter *adapter
	value   any
	applied fingerprint
	number  uint64
}

// Step calls the model's step. Package explain also asks for operations of
// unknown outcome: these either take effect with the output that was recorded,
// or do not take effect.
func (s *adapterState) Step(action model.Action) (model.State, bool) {
	a := s.adapter
	i, _ := action.A.Int()
	ok, next := a.step(a.ctx, s.value, &a.ops[i])
	if a.model.StepContext != nil && a.ctx.Err() != nil {
		a.interrupted.Store(true)
	}
	if !ok {
		return nil, false
	}
	return a.intern(next, s.applied.with(int32(i))), true
}

func (s *adapterState) AppendKey(b []byte) []byte { return binary.AppendUvarint(b, s.number) }

func (s *adapterState) String() string { return s.adapter.describeState(s.value) }
